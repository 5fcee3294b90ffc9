"""Tests for browser tabs that compute jobs as volunteer hosts.

They cover a tab's account key and the conditions under which jobs wait for a tab.
"""

from __future__ import annotations

import pytest

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.protocol.request import SchedulerRequest
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tournament.volunteers import project
from tournament.volunteers.models import Host
from tournament.volunteers.services import devices
from tournament.web.volunteers.queries.public_stats import platforms

pytestmark = pytest.mark.django_db


def attach(client):
    account = client.post("/volunteer/tab/").json()
    request = SchedulerRequest(authenticator=account["key"], platforms=(account["platform"],))
    client.post(account["scheduler"], write_request(request), content_type="text/xml")
    return account["key"]


def test_all_tabs_of_a_browser_share_one_key_until_it_is_revoked(client_of, bob):
    browser = client_of(bob)
    key = attach(browser)
    assert attach(browser) == key
    devices.revoke_device(device=bob.devices.get())
    assert attach(browser) != key


def test_a_new_browser_takes_the_place_of_the_least_recent_one(client_of, bob, monkeypatch):
    monkeypatch.setattr(devices, "MAX_BROWSERS", 2)
    for _ in range(3):
        attach(client_of(bob))
    assert [one.revoked_at is None for one in bob.devices.all()] == [False, True, True]


def test_without_a_published_worker_jobs_need_an_active_admitted_tab(client_of, bob, ada):
    attach(client_of(bob))
    assert project.playable_apps() == set()
    attach(client_of(ada))
    assert project.APPS[ENGINE_VERSION] in project.playable_apps()
    assert platforms() == []
    Host.objects.update(last_rpc=1.0)
    assert project.playable_apps() == set()
