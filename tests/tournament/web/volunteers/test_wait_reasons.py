"""Tests for the message that explains why a BOINC workunit is still waiting."""

from __future__ import annotations

import pytest

from tournament.volunteers.states import Reach
from tournament.web.volunteers.result_phases import Phase
from tournament.web.volunteers.wait_reasons import (
    Attempt,
    OnlineHost,
    WaitingWorkunit,
    explain_wait,
)

UNSENT = Attempt(Phase.UNSENT)
TRUSTED_ONLY = Attempt(Phase.UNSENT, for_trusted=True)
ALREADY_COMPUTED = "already computed"
NEXT_HOST = "next host that asks"


def wait_reason(attempts=(UNSENT,), present=(), *, reach=Reach.VOLUNTEERS, master=True, **fields):
    return explain_wait(
        WaitingWorkunit(reach=reach, attempts=attempts, **fields), present, master=master
    )


def test_the_reason_names_the_kind_of_host_that_is_missing():
    assert wait_reason() == "No host is online"
    assert wait_reason(reach=Reach.TRUSTED) == "No trusted host is online"
    assert wait_reason(present=[OnlineHost(7)], reach=Reach.TRUSTED) == "No trusted host is online"


def test_members_of_the_two_teams_are_not_eligible():
    reason = wait_reason(present=[OnlineHost(7), OnlineHost(8)], excluded=frozenset({7, 8}))
    assert "member of one of the two teams" in reason


def test_an_owner_who_already_computed_the_job_is_not_eligible():
    had = Attempt(Phase.PROVISIONAL, owner=7)
    assert ALREADY_COMPUTED in wait_reason([had, UNSENT], [OnlineHost(7), OnlineHost(7)])
    assert NEXT_HOST in wait_reason([had, UNSENT], [OnlineHost(7), OnlineHost(8)])


@pytest.mark.parametrize("phase", [Phase.BROKEN, Phase.MISSED, Phase.LEFT])
def test_an_owner_whose_attempt_failed_may_retry_later(phase):
    lost, has = Attempt(phase, owner=7), Attempt(Phase.PROVISIONAL, owner=8)
    assert "retry" in wait_reason([lost, has, UNSENT], [OnlineHost(7), OnlineHost(8)])
    again = Attempt(Phase.PROVISIONAL, owner=7)
    assert ALREADY_COMPUTED in wait_reason(
        [lost, again, has, UNSENT], [OnlineHost(7), OnlineHost(8)]
    )


def test_busy_hosts_are_counted():
    busy = OnlineHost(7, busy=True)
    assert wait_reason(present=[busy]) == "The only eligible host is busy"
    assert wait_reason(present=[busy, busy]) == "All 2 eligible hosts are busy"
    assert NEXT_HOST in wait_reason(present=[busy, OnlineHost(8)])
    assert wait_reason(present=[busy, OnlineHost(8)], excluded=frozenset({8})).endswith(
        "host is busy"
    )


def test_a_trusted_only_result_waits_for_the_server_or_a_trusted_host():
    trusted = OnlineHost(7, trusted=True)
    assert "this server or a trusted host" in wait_reason([TRUSTED_ONLY])
    assert "no trusted host is online" in wait_reason([TRUSTED_ONLY], [OnlineHost(8)], master=False)
    assert "confirmation by a trusted host" in wait_reason([TRUSTED_ONLY], [trusted], master=False)


def test_an_overdue_job_waits_for_the_server_or_any_host():
    assert wait_reason([UNSENT, TRUSTED_ONLY]).startswith("This server will play")
    assert wait_reason([UNSENT, TRUSTED_ONLY], master=False) == "No host is online"


def test_a_job_in_progress_has_no_reason_unless_it_is_being_confirmed():
    computing = Attempt(Phase.COMPUTING, owner=7)
    assert wait_reason([computing]) == ""
    assert "is confirming" in wait_reason([Attempt(Phase.PROVISIONAL, owner=8), computing])


@pytest.mark.parametrize("state", ["being_checked", "has_result"])
def test_steps_that_need_the_master_report_that_it_is_not_running(state):
    assert "master process is not running" in wait_reason([], master=False, **{state: True})


def test_a_workunit_between_two_results_waits_for_the_master():
    assert wait_reason([Attempt(Phase.MISSED, owner=7)]).startswith("Waiting for this server to")
    assert wait_reason([], master=False) == "The site's master process is not running"


def test_a_finished_or_failed_workunit_has_no_reason():
    assert wait_reason([], has_result=True) == ""
    assert wait_reason([UNSENT], has_failed=True) == ""


def test_a_missing_volunteer_app_is_reported():
    assert "volunteer app" in wait_reason(present=[OnlineHost(7)], has_program=False)
