"""Tests for reporting and fixing a tournament that no available volunteer host may compute."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from pacman_engine import ENGINE_VERSION
from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tests.tournament.volunteers.boinc_factories import (
    make_app_version,
    make_host,
    make_result,
    make_returned_result,
    make_sent_result,
    make_volunteer,
    make_workunit,
)
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline.dispatch import claims
from tournament.volunteers.models import Host
from tournament.volunteers.project import APPS
from tournament.volunteers.states import Reach, ValidateState
from tournament.web.volunteers.queries.availability import shortage_of
from tournament.web.volunteers.wait_reasons import Shortage

pytestmark = [pytest.mark.django_db, pytest.mark.database]
APP = APPS[ENGINE_VERSION]


@pytest.fixture(autouse=True)
def hosts(settings, clock, bob, eve):
    """The computers (BOINC hosts) of two approved volunteers.

    Both are online, but neither is marked as trusted.
    """
    settings.PYMW_INTERFACE = "boinc"
    make_app_version()
    return [make_host(make_volunteer(user).user) for user in (bob, eve)]


@pytest.fixture
def cup(master):
    tournament = make_tournament(state="running")
    enter_teams(tournament, make_teams(3))
    claims.claim_jobs(owner=master.owner, limit=10)
    return tournament


def workunit_of(cup, **fields):
    return make_workunit(cup.jobs.first(), batch=cup.slug, app_name=APP, **fields)


@pytest.mark.parametrize("fix", ["allow-volunteers", "play-on-server"])
def test_a_draft_without_eligible_hosts_gets_a_warning_and_a_fix(stalls, client_of, ada, fix):
    draft, staff = make_tournament(), client_of(ada)
    [stall] = stalls()
    assert stall.sentence in staff.get("/instructor/").text
    plan, action = staff.get(stall.url).text, f"{draft.get_absolute_url()}{fix}/"
    assert stall.advice in plan
    assert action in plan
    assert stall.advice not in staff.post(action, follow=True).text
    assert stalls() == []


def test_the_shortage_of_a_draft_is_predicted_for_its_start_time():
    closes = timezone.now() + timedelta(days=2)
    by_hand = make_tournament("By hand", submissions_close_at=closes)
    scheduled = {"submissions_close_at": closes, "starts_itself": True}
    assert shortage_of(by_hand) == Shortage.NO_TRUSTED_HOST
    assert shortage_of(make_tournament("Scheduled", **scheduled)) is None
    hidden = make_tournament("Hidden", shown_until=HIDDEN, **scheduled)
    assert shortage_of(hidden) == Shortage.NO_TRUSTED_HOST
    Host.objects.update(trusted=True)
    assert shortage_of(by_hand) is None


def test_one_volunteer_is_not_enough_and_absent_hosts_matter_only_near_the_start(stalls, hosts):
    closes = timezone.now() + timedelta(days=2)
    draft = make_tournament(submissions_close_at=closes, starts_itself=True)
    Host.objects.filter(pk=hosts[0].pk).update(last_rpc=0)
    assert shortage_of(draft) == Shortage.NO_SECOND_OWNER
    Host.objects.update(last_rpc=0)
    assert shortage_of(draft) == Shortage.NO_HOST
    assert stalls() == []
    draft.submissions_close_at -= timedelta(hours=40)
    draft.save()
    assert len(stalls()) == 1


def test_the_shortage_of_a_running_tournament_depends_on_its_workunits(cup, hosts, bob, eve):
    workunit = workunit_of(cup, excluded=[bob.pk, eve.pk])
    make_result(workunit)
    assert shortage_of(cup) == Shortage.CONFLICT_OF_INTEREST
    workunit.excluded = [eve.pk]
    workunit.save()
    assert shortage_of(cup) is None
    make_returned_result(workunit, hosts[0], ValidateState.INCONCLUSIVE)
    assert shortage_of(cup) == Shortage.NO_SECOND_OWNER
    make_result(workunit, for_trusted=True)
    assert shortage_of(cup) is None


def test_moving_a_tournament_to_the_server_requeues_only_unfinished_jobs(
    stalls, cup, client_of, ada
):
    make_result(workunit_of(cup, reach=Reach.TRUSTED))
    finish_job(cup.jobs.last())
    [stall] = stalls()
    assert stall.is_error
    staff, action = client_of(ada), f"{cup.get_absolute_url()}play-on-server/"
    assert action in staff.get(stall.url).text
    for _ in range(2):  # The second request must change nothing.
        staff.post(action)
        jobs = cup.jobs.values_list("state", "generation")
        assert list(jobs) == [("waiting", 1), ("waiting", 1), ("done", 0)]
    assert stalls() == []


def test_only_an_instructor_of_a_site_with_volunteers_can_allow_them(
    cup, client_of, ada, bob, settings
):
    action = f"{cup.get_absolute_url()}allow-volunteers/"
    assert client_of(bob).post(action).status_code == 403
    settings.PYMW_INTERFACE = "multicore"
    client_of(ada).post(action)
    cup.refresh_from_db()
    assert cup.computed_by == "deadline"


def test_a_host_shortage_is_only_a_warning_with_server_fallback(stalls, cup, settings):
    settings.PYMW_INTERFACE = "fallback"
    [stall] = stalls()
    assert not stall.is_error


def test_results_that_a_host_holds_without_progress_are_reported(stalls, cup, hosts, master):
    make_sent_result(workunit_of(cup), hosts[0], ago=0.0)
    master.idle(minutes=5)
    assert stalls() == []
    master.idle(minutes=6)
    [stall] = stalls()
    assert "1 host" in stall.sentence
