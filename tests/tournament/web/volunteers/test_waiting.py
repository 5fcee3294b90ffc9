from __future__ import annotations

import pytest

from tournament.volunteers.states import Reach
from tournament.web.volunteers.result_phases import Phase
from tournament.web.volunteers.wait_reasons import Attempt, Present, Waiting, why_it_waits

UNSENT = Attempt(Phase.UNSENT)
TRUSTED_ONLY = Attempt(Phase.UNSENT, for_trusted=True)
ALREADY_COMPUTED = "already computed"
NEXT_HOST = "next host that asks"


def why(attempts=(UNSENT,), present=(), *, reach=Reach.VOLUNTEERS, master=True, **fields):
    return why_it_waits(Waiting(reach=reach, attempts=attempts, **fields), present, master=master)


def test_without_hosts_it_says_which_kind_is_missing():
    assert why() == "No host is online"
    assert why(reach=Reach.TRUSTED) == "No trusted host is online"
    assert why(present=[Present(7)], reach=Reach.TRUSTED) == "No trusted host is online"


def test_people_whose_teams_play_do_not_get_the_job():
    sentence = why(present=[Present(7), Present(8)], excluded=frozenset({7, 8}))
    assert "member of one of the two teams" in sentence


def test_an_owner_who_had_it_does_not_get_it_again():
    had = Attempt(Phase.PROVISIONAL, owner=7)
    assert ALREADY_COMPUTED in why([had, UNSENT], [Present(7), Present(7)])
    assert NEXT_HOST in why([had, UNSENT], [Present(7), Present(8)])


@pytest.mark.parametrize("phase", [Phase.BROKEN, Phase.MISSED, Phase.LEFT])
def test_an_owner_who_lost_it_gets_it_again_after_a_while(phase):
    lost, has = Attempt(phase, owner=7), Attempt(Phase.PROVISIONAL, owner=8)
    assert "retry" in why([lost, has, UNSENT], [Present(7), Present(8)])
    again = Attempt(Phase.PROVISIONAL, owner=7)
    assert ALREADY_COMPUTED in why([lost, again, has, UNSENT], [Present(7), Present(8)])


def test_busy_hosts_are_counted():
    busy = Present(7, busy=True)
    assert why(present=[busy]) == "The only eligible host is busy"
    assert why(present=[busy, busy]) == "All 2 eligible hosts are busy"
    assert NEXT_HOST in why(present=[busy, Present(8)])
    assert why(present=[busy, Present(8)], excluded=frozenset({8})).endswith("host is busy")


def test_what_must_be_confirmed_waits_for_the_server_or_a_trusted_host():
    trusted = Present(7, trusted=True)
    assert "this server or a trusted host" in why([TRUSTED_ONLY])
    assert "no trusted host is online" in why([TRUSTED_ONLY], [Present(8)], master=False)
    assert "confirmation by a trusted host" in why([TRUSTED_ONLY], [trusted], master=False)


def test_what_no_host_took_in_time_waits_for_the_server_and_for_any_host():
    assert why([UNSENT, TRUSTED_ONLY]).startswith("This server will play")
    assert why([UNSENT, TRUSTED_ONLY], master=False) == "No host is online"


def test_nothing_is_waited_for_while_a_host_computes_it():
    computing = Attempt(Phase.COMPUTING, owner=7)
    assert why([computing]) == ""
    assert "is confirming" in why([Attempt(Phase.PROVISIONAL, owner=8), computing])


@pytest.mark.parametrize("state", ["being_checked", "has_result"])
def test_what_only_a_master_can_do_waits_for_one(state):
    assert "master process is not running" in why([], master=False, **{state: True})


def test_a_workunit_between_two_results_waits_for_the_master():
    assert why([Attempt(Phase.MISSED, owner=7)]).startswith("Waiting for this server to")
    assert why([], master=False) == "The site's master process is not running"


def test_a_finished_or_failed_workunit_waits_for_nothing():
    assert why([], has_result=True) == ""
    assert why([UNSENT], has_failed=True) == ""


def test_a_job_that_no_published_program_can_play_says_so():
    assert "volunteer app" in why(present=[Present(7)], has_program=False)
