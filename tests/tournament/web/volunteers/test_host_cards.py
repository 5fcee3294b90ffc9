"""Tests for the texts that describe a volunteer's host."""

import pytest

from tournament.volunteers.models import Device, Host
from tournament.web.volunteers.host_details import HostDetails
from tournament.web.volunteers.queries.own_hosts import HostRow


def row(host, trust="ordinary"):
    return HostRow(host, "here", trust, "", admitted=True, running=[])


@pytest.mark.parametrize(("key", "prefix"), [("pc", ""), ("Laptop", "Laptop · ")])
def test_the_summary_names_an_account_key_with_a_different_name(key, prefix):
    host = Host(domain_name="pc", os_name="Linux", ncpus=2, device=Device(name=key))
    assert row(host).summary == f"{prefix}Linux · 2 cores"


@pytest.mark.parametrize(
    ("trust", "text"), [("ordinary", "Waiting for work."), ("distrusted", "No jobs in progress.")]
)
def test_a_blocked_host_is_not_waiting_for_work(trust, text):
    assert row(Host(), trust).idle_text == text


@pytest.mark.parametrize(("elapsed", "text"), [(0.0, ""), (12.0, "12 s")])
def test_the_average_job_time_is_shown_once_it_is_known(elapsed, text):
    assert HostDetails(Host(elapsed=elapsed), is_own=True).average_job_time == text
