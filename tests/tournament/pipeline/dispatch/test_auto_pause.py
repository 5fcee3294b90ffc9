"""Tests that a tournament is paused, without losing jobs, when the server cannot play it."""

from __future__ import annotations

import pytest

from pacman_engine.runtime import WASMTIME_VERSION
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.progress import progress
from tournament.domain.tournaments.selectors import course_todos, tournament_todos
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.dispatch import job_tasks

pytestmark = pytest.mark.django_db(transaction=True)
MISSING_RUNTIME = {"image": "ab" * 32, "wasmtime": WASMTIME_VERSION}
"""A description of a sandbox runtime whose WebAssembly image is not installed."""
NO_BACKEND = "tests.tournament.pipeline.dispatch.faulty_workers:natives_without_bubblewrap"


def status_of(tournament):
    """Return the tournament's state, its job states, its job failure counts and its latest event.

    The job states and the failure counts are sets. The event is returned as text.
    """
    tournament.refresh_from_db()
    jobs = tournament.jobs.all()
    message = tournament.events.order_by("-pk").first().sentence
    return tournament.state, {j.state for j in jobs}, {j.failures for j in jobs}, message


PAUSED = (TournamentState.PAUSED, {JobState.WAITING}, {0})


def change_specs(tournament, **changes):
    """Apply `changes` to the spec of every job in the tournament, and return the tournament."""
    for job in tournament.jobs.all():
        job.spec |= changes
        job.save()
    return tournament


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"backend": "native", "runtime": {"image": "", "wasmtime": ""}}, "NATIVE_TRUSTED=1"),
        ({"backend": "none", "runtime": {"image": "", "wasmtime": ""}}, "the 'none' backend"),
        ({"format": "pacman-job/1", "runtime": None}, "started with format pacman-job/1"),
        ({"engine_version": "0.9"}, "engine version 0.9, but this server has"),
        ({"rules_version": "0"}, "rules version 0, but this server has"),
        ({"runtime": MISSING_RUNTIME}, "runtime image abab"),
        (
            {"runtime": {"image": "ab" * 32, "wasmtime": "49.0.0"}},
            "fuel table '49.0.0'",
        ),
    ],
)
def test_an_unplayable_tournament_is_paused_with_the_reason(changes, words):
    tournament = change_specs(
        started_tournament(make_builtin_teams("baseline", "greedy", "wanderer")), **changes
    )
    run_master(workers=1)
    *held, message = status_of(tournament)
    assert tuple(held) == PAUSED
    assert words in message
    assert not Match.objects.exists()


def test_a_tournament_can_be_resumed_once_the_cause_is_fixed(ada):
    tournament = started_tournament(make_builtin_teams("baseline", "greedy"), length=12)
    runtime = tournament.jobs.get().spec["runtime"]
    change_specs(tournament, runtime=MISSING_RUNTIME)
    run_master(workers=1)
    assert status_of(tournament)[:3] == PAUSED
    change_specs(tournament, runtime=runtime)
    controls.resume(tournament=tournament, actor=ada)
    run_master(workers=1)
    assert status_of(tournament)[:2] == (TournamentState.FINISHED, {JobState.DONE})


def test_an_automatic_pause_needs_attention_until_it_is_resumed(ada):
    tournament = change_specs(
        started_tournament(make_builtin_teams("baseline", "greedy"), length=12),
        runtime=MISSING_RUNTIME,
    )
    run_master(workers=1)
    tournament.refresh_from_db()
    (item,) = tournament_todos(tournament, progress(tournament))
    assert item.sentence.startswith("Paused automatically")
    assert f"runtime image {MISSING_RUNTIME['image']} is missing" in item.sentence
    assert [need.sentence for need in course_todos(FIRST)] == [
        f"{tournament.name}: {item.sentence}"
    ]
    controls.resume(tournament=tournament, actor=ada)
    controls.pause(tournament=tournament, actor=ada)
    assert course_todos(FIRST) == []


@pytest.mark.system
def test_a_missing_native_jail_pauses_only_native_tournaments(monkeypatch, settings):
    settings.NATIVE_TRUSTED = True
    teams = make_builtin_teams("baseline", "greedy", "wanderer")
    native = started_tournament(teams, name="Native", length=12, backend="native")
    sandboxed = started_tournament(teams, name="Sandboxed", length=12)
    monkeypatch.setattr(job_tasks, "PLAY_JOB_TASK", NO_BACKEND)
    run_master(workers=1)
    assert status_of(native)[:3] == PAUSED
    assert "lacks bubblewrap" in status_of(native)[3]
    assert status_of(sandboxed)[:2] == (TournamentState.FINISHED, {JobState.DONE})


def test_the_job_deadline_covers_all_time_limits_of_its_agents():
    spec = started_tournament(make_builtin_teams("baseline", "greedy")).jobs.get().spec
    limits = spec["limits"]
    reference = 3 * 4 * (limits["startup"] + limits["total"] + limits["final"])
    assert job_tasks.job_timeout(spec) > reference * job_tasks.WALL_FACTOR
