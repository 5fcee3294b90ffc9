"""Tests for detecting that the master makes no progress on tournaments, practice or disputes."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tournament.classroom.disputes.models import Contest
from tournament.classroom.practice.models import Practice
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.pipeline.dispatch import claims
from tournament.web.stalls import report

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def running(name="Cup", teams=3):
    tournament = make_tournament(name, state="running", length=1200)
    enter_teams(tournament, make_teams(teams))
    return tournament


def claimed():
    running()
    claims.claim_jobs(owner="a master", limit=10)


def scheduled():
    closes = timezone.now() - timedelta(minutes=2)
    make_tournament(starts_itself=True, submissions_close_at=closes)


def starting():
    make_tournament(state="starting", start_asked_at=timezone.now())


def publication():
    make_tournament(state="finished", shown_until=HIDDEN, public_at=timezone.now())


def practice():
    [team] = make_teams(1)
    conditions = {"length": 1200, "limits": {}}
    fields = {"opponents": [], "boards": [], "conditions": conditions, "planned": 2}
    Practice.objects.create(team=team, agent=team.agents.get(), **fields)


def dispute():
    [job] = enter_teams(make_tournament(state="finished"), make_teams(2))
    Contest.objects.create(job=finish_job(job))


ALL_WORK = [running, claimed, scheduled, starting, publication, practice, dispute]


@pytest.mark.parametrize("queue", ALL_WORK)
def test_work_without_a_master_is_reported(stalls, clock, queue):
    queue()
    assert stalls() == []
    clock.shift(timedelta(minutes=2))
    [stall] = stalls()
    assert "start the master" in stall.advice


@pytest.mark.parametrize("queue", ALL_WORK)
def test_work_that_a_running_master_does_not_do_is_reported(stalls, master, queue):
    queue()
    master.idle(minutes=3)
    assert stalls() == []
    master.idle(minutes=30)
    [stall] = stalls()
    assert stall.is_error
    assert "start the master" not in stall.advice
    assert report.site_stalls() == [stall]


def test_a_paused_tournament_is_not_reported_nor_is_one_that_was_just_resumed(stalls, master):
    cup = running()
    controls.pause(tournament=cup, actor=None)
    master.idle(days=3)
    assert stalls() == []
    controls.resume(tournament=cup, actor=None)
    master.idle(minutes=5)
    assert stalls() == []


def test_work_behind_a_tournament_that_moves_is_not_reported(stalls, master):
    first = running(teams=4)
    running("Second cup")
    practice()
    for _ in range(first.jobs.count()):
        [job] = claims.claim_jobs(owner=master.owner, limit=1)
        master.idle(minutes=8)
        assert stalls() == []
        finish_job(job)


def test_a_tournament_that_later_ones_overtake_is_reported(stalls, master):
    running("Stuck cup")
    claims.claim_jobs(owner=master.owner, limit=10)
    master.idle(minutes=11)
    running("Later cup")
    finish_job(claims.claim_jobs(owner=master.owner, limit=10)[0])
    [stall] = stalls()
    assert "Stuck cup" in stall.sentence


def test_a_slow_job_is_reported_only_beyond_the_maximum_job_duration(stalls, master):
    running()
    [job] = claims.claim_jobs(owner=master.owner, limit=1)
    for hours, expected in ((1, 0), (4, 1)):
        master.idle(hours=hours)
        claims.save_progress(owner=master.owner, progress={job.pk: hours / 10})
        assert len(stalls()) == expected


def test_the_tournament_page_gives_the_error_that_keeps_requeueing_jobs(master, client_of, ada):
    cup = running()
    [job] = claims.claim_jobs(owner=master.owner, limit=1)
    claims.release(job=job.pk, owner=master.owner, reason="The disk is full.")
    master.idle(minutes=11)
    assert "The disk is full." in client_of(ada).get(cup.get_absolute_url()).text


def test_practice_wait_time_counts_from_the_last_tournament_or_match(stalls, master):
    cup = running()
    practice()
    master.idle(hours=5)
    controls.cancel(tournament=cup, actor=None)
    assert stalls() == []
    master.idle(hours=5)
    Practice.objects.update(progressed_at=timezone.now())
    assert stalls() == []


def test_a_course_sees_only_its_own_tournaments(stalls, clock, robotics):
    make_tournament(state="running", course=robotics)
    clock.shift(timedelta(hours=1))
    assert stalls() == []
    [stall] = report.site_stalls()
    assert robotics.name in stall.sentence
