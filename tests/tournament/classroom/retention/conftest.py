"""Fixtures for a series whose first run is older than the retention period."""

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import DAY, play_jobs, tick
from tournament.classroom.practice.models import Practice
from tournament.classroom.series.models import Series
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Match, Tournament
from tournament.results.replays.models import Gif


@pytest.fixture
def play_run(clock, course, rivals):
    """Return a function that plays the next run of a series, in which Bob's team crashes."""
    series = Series.objects.create(course=course, name="Nightly", at="02:00")
    teams = [*rivals, *make_teams(1)]
    Agent.objects.update(sha256=store.put(b"agent"))

    def play_run():
        clock.shift(DAY)
        day = timezone.now().date()
        run = started_tournament(teams, name=f"Run {day}")
        Tournament.objects.filter(pk=run.pk).update(series=series, night=day)
        play_jobs(crashes=rivals[:1])
        tick()
        for match in Match.objects.filter(job__tournament=run, number=1):
            digest = store.put(f"GIF {match.pk}".encode())
            fields = {"sha256": digest, "still_sha256": digest, "finished_at": timezone.now()}
            Gif.objects.update_or_create(match=match, defaults={"state": "done", **fields})
        return Tournament.objects.get(pk=run.pk)

    return play_run


@pytest.fixture
def run(old_run, settings):
    """Return the first of two runs. Both are older than the retention period of 30 days."""
    settings.RETENTION_DAYS = 30
    return old_run


@pytest.fixture
@built_once
def old_run(play_run, clock):
    first = play_run()
    play_run()
    clock.shift(timedelta(days=31))
    return first


@pytest.fixture
def practice(run, bobs_team):
    """Return a practice request with one match that is older than the retention period."""
    found = Practice.objects.create(
        team=bobs_team,
        agent=bobs_team.agents.get(),
        opponents=["greedy"],
        boards=[["glowworm", ""]],
        conditions={"length": 24, "rules": "modern"},
        seed="00",
        planned=2,
        played=1,
        state="done",
        created_at=run.finished_at,
        progressed_at=run.finished_at,
    )
    found.matches.create(
        number=1,
        score=7,
        forfeited=False,
        opponent_forfeited=False,
        seconds=1,
        replay_sha256=store.put(b"practice replay"),
        logs=store.put(b"practice log"),
    )
    return found
