"""Tests that background work is reported when it makes no progress, but not when merely queued."""

from __future__ import annotations

from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import call_command
from django.utils import timezone

from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tournament.core.background import work
from tournament.domain.agents.models import Check
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, InvitationMail
from tournament.domain.games.models import Recheck
from tournament.pipeline import controls
from tournament.results.ratings.models import Refresh
from tournament.results.replays.models import Gif
from tournament.web.stalls.background import record_sweep

pytestmark = [pytest.mark.django_db, pytest.mark.database]
MINUTE = timedelta(minutes=1)


def uploads(number):
    return [Check.objects.create(agent=team.agents.get()) for team in make_teams(number)]


def test_an_idle_worker_is_reported_by_the_dashboard_and_doctor(stalls, clock, client_of, ada, eve):
    appoint(course=FIRST, user=eve, role="assistant")
    uploads(2)
    assert stalls() == []
    clock.shift(2 * MINUTE)
    record_sweep()
    [stall] = stalls()
    assert "broker" in stall.advice
    for user, page in ((ada, "/instructor/"), (eve, "/instructor/")):
        assert stall.sentence in client_of(user).get(page).text
    with pytest.raises(SystemExit) as exited:
        call_command("doctor", stdout=(out := StringIO()))
    assert exited.value.code == 1
    assert stall.sentence in out.getvalue()
    assert stall.hint in out.getvalue()


@pytest.mark.parametrize(
    "queue",
    [
        lambda: uploads(1),
        lambda: Recheck.objects.create(agent=make_teams(1)[0].agents.get()),
        lambda: Refresh.objects.create(course_id=FIRST),
    ],
)
def test_any_kind_of_work_without_a_worker_is_reported(stalls, clock, queue):
    record_sweep()
    queue()
    clock.shift(2 * MINUTE)
    [stall] = stalls()
    assert "to start the background worker" in stall.advice


def test_a_task_whose_worker_hangs_is_reported_once_its_lease_expires(stalls, clock):
    work.claim(Check, uploads(1)[0].pk)
    clock.shift(2 * MINUTE)
    assert stalls() == []
    clock.shift(2 * MINUTE)
    assert len(stalls()) == 1


def test_a_long_queue_that_moves_is_not_reported(stalls, clock):
    for check in uploads(12):
        claimed = work.claim(Check, check.pk)
        clock.shift(2 * MINUTE)
        assert stalls() == []
        work.finish(claimed)
        assert stalls() == []


def test_work_that_is_retried_but_never_finishes_is_reported(stalls, clock):
    [check] = uploads(1)
    for expected in (0, 1):
        clock.shift(10 * MINUTE)
        work.postpone(work.claim(Check, check.pk))
        assert len(stalls()) == expected


def test_work_counts_as_waiting_only_from_when_it_is_due(stalls, clock, master):
    tournament = make_tournament(state="running")
    [job] = enter_teams(tournament, make_teams(2))
    Gif.objects.create(match=finish_job(job).matches.first())
    master.idle(minutes=5)
    record_sweep()
    assert stalls() == []
    controls.pause(tournament=tournament, actor=None)
    assert stalls() == []
    master.idle(minutes=2)
    record_sweep()
    assert len(stalls()) == 1


def test_a_transient_error_gives_a_warning_with_the_reason(stalls, clock):
    [check] = uploads(1)
    clock.shift(60 * MINUTE)
    work.back_off(work.claim(Check, check.pk), "The disk is full.")
    [stall] = stalls()
    assert "The disk is full." in stall.sentence
    assert not stall.is_error


def test_an_email_that_is_backing_off_is_not_reported(stalls, clock, course, bob):
    enrolment = course.enrolments.get(user=bob)
    email = InvitationMail.objects.create(enrolment=enrolment, deferred_since=timezone.now())
    for _ in range(3):
        work.postpone(work.claim(InvitationMail, email.pk), retry_at=timezone.now() + 30 * MINUTE)
        clock.shift(30 * MINUTE - timedelta(seconds=5))
        record_sweep()
        assert stalls() == []
        clock.shift(timedelta(seconds=10))
        assert stalls() == []


def test_the_dashboard_does_not_hide_failed_work(client_of, ada):
    before = client_of(ada).get("/instructor/").context["backlogs"]
    work.fail(work.claim(Check, uploads(1)[0].pk), "A bug.", permanent=True)
    assert len(client_of(ada).get("/instructor/").context["backlogs"]) == len(before) + 1
