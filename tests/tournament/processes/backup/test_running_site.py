"""Tests that a running site pauses for a restore, and then serves the restored data."""

from __future__ import annotations

import subprocess
import sys
from http.client import HTTPConnection, HTTPException

import pytest

from tests.live_site import ROOT, Site
from tournament.processes.backup.guard import MARKER

pytestmark = pytest.mark.stack
PAUSED_RESTORE = """
import sys, django
django.setup()
from tournament.__main__ import main
from tournament.processes.backup import database

def wait():
    print("paused", flush=True)
    sys.stdin.read()

database.mark_complete = wait
main()
"""
SIGN_IN = """
from django.test import Client
from tournament.domain.accounts.models import User
client = Client()
client.force_login(User.objects.get())
print(client.cookies["sessionid"].value)
"""


def status(site: Site, path: str, session: str = "") -> int | None:
    client = HTTPConnection("127.0.0.1", site.port)
    try:
        client.request("GET", path, headers={"Cookie": f"sessionid={session}"})
        return client.getresponse().status
    except OSError, HTTPException:
        return None
    finally:
        client.close()


def test_a_running_site_is_unavailable_until_the_restore_is_complete(backup, tmp_path):
    with Site(
        tmp_path,
        XDG_CONFIG_HOME=str(tmp_path),
        IMAGES_DIR=str(tmp_path / "images"),
        SANDBOX="process",
        ALLOW_LIGHT_ISOLATION="1",
        WORKER_PROCESSES="1",
    ) as site:
        owner = "SELECT owner FROM tournaments_masterseat"
        first_master = site.wait_for(lambda: site.value(owner), "the master runs")
        site.wait_for(lambda: status(site, "/") == 200, "the site answers")
        with subprocess.Popen(
            [sys.executable, "-c", PAUSED_RESTORE, "restore", backup, "-v0"],
            cwd=ROOT,
            env=site._environment | {"DJANGO_SETTINGS_MODULE": "tournament.settings"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as restore:
            try:
                assert restore.stdout.readline() == "paused\n"
                assert (status(site, "/"), status(site, "/healthz")) == (503, 200)
            finally:
                restore.kill()
        site.wait_for(lambda: "incomplete" in site.log(), "a process refuses the database")
        assert status(site, "/") in (503, None)
        assert site.rows(f"SELECT name FROM sqlite_master WHERE name = '{MARKER}'")
        assert not site.value(owner)

        site.run("manage.py", "restore", str(backup))
        site.wait_for(lambda: site.value(owner) not in (None, "", first_master), "a master runs")
        session = site.run("manage.py", "shell", "-v0", "-c", SIGN_IN).strip()
        site.wait_for(lambda: status(site, "/") == 200, "the site answers")
        # The session is signed with the restored secret key.
        assert (status(site, "/accounts/"), status(site, "/accounts/", session)) == (302, 200)
