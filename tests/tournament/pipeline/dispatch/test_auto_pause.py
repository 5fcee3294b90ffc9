"""A tournament that this server may not or cannot go on with is held: nothing of it is lost."""

from __future__ import annotations

import pytest

from pacman_engine.runtime import WASMTIME_VERSION
from tests.tournament.pipeline.real_tournament import enter_agents, play, started
from tournament.domain.tournaments.models import Match
from tournament.domain.tournaments.progress import progress
from tournament.domain.tournaments.selectors import attention, needs_of
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.dispatch import dispatcher

pytestmark = pytest.mark.django_db(transaction=True)
GONE = {"image": "ab" * 32, "wasmtime": WASMTIME_VERSION}
"""A runtime whose image is not here."""
NO_BACKEND = "tests.tournament.pipeline.dispatch.faulty_workers:natives_without_bubblewrap"


def fate(tournament):
    """Its state, the states of its jobs, how many failures they have, the last thing noted."""
    tournament.refresh_from_db()
    jobs = tournament.jobs.all()
    sentence = tournament.events.order_by("-pk").first().sentence
    return tournament.state, {j.state for j in jobs}, {j.failures for j in jobs}, sentence


HELD = (TournamentState.PAUSED, {JobState.WAITING}, {0})


def rewritten(tournament, **changes):
    """The tournament with other contents of the specs of its jobs."""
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
        ({"runtime": GONE}, "runtime image abab"),
        (
            {"runtime": {"image": "ab" * 32, "wasmtime": "49.0.0"}},
            "fuel table '49.0.0'",
        ),
    ],
)
def test_what_this_server_may_not_or_cannot_play_is_paused_with_the_reason(changes, words):
    tournament = rewritten(started(enter_agents("baseline", "greedy", "wanderer")), **changes)
    play(workers=1)
    *held, sentence = fate(tournament)
    assert tuple(held) == HELD
    assert words in sentence
    assert not Match.objects.exists()


def test_it_goes_on_where_it_was_when_that_is_put_right(ada):
    tournament = started(enter_agents("baseline", "greedy"), length=12)
    runtime = tournament.jobs.get().spec["runtime"]
    rewritten(tournament, runtime=GONE)
    play(workers=1)
    assert fate(tournament)[:3] == HELD
    rewritten(tournament, runtime=runtime)
    controls.resume(tournament=tournament, actor=ada)
    play(workers=1)
    assert fate(tournament)[:2] == (TournamentState.FINISHED, {JobState.DONE})


def test_instructors_are_told_until_somebody_resumes_it(ada):
    tournament = rewritten(started(enter_agents("baseline", "greedy"), length=12), runtime=GONE)
    play(workers=1)
    tournament.refresh_from_db()
    (told,) = needs_of(tournament, progress(tournament))
    assert told.sentence.startswith("Paused automatically")
    assert f"runtime image {GONE['image']} is missing" in told.sentence
    assert [need.sentence for need in attention()] == [f"{tournament.name}: {told.sentence}"]
    controls.resume(tournament=tournament, actor=ada)
    controls.pause(tournament=tournament, actor=ada)
    assert attention() == []


@pytest.mark.system
def test_a_jail_that_is_gone_holds_its_own_tournament_and_no_other(monkeypatch, settings):
    settings.NATIVE_TRUSTED = True
    teams = enter_agents("baseline", "greedy", "wanderer")
    native = started(teams, name="Native", length=12, backend="native")
    sandboxed = started(teams, name="Sandboxed", length=12)
    monkeypatch.setattr(dispatcher, "PLAY", NO_BACKEND)
    play(workers=1)
    assert fate(native)[:3] == HELD
    assert "lacks bubblewrap" in fate(native)[3]
    assert fate(sandboxed)[:2] == (TournamentState.FINISHED, {JobState.DONE})


def test_a_job_may_take_as_long_as_all_the_calls_of_its_teams_may():
    spec = started(enter_agents("baseline", "greedy")).jobs.get().spec
    limits = spec["limits"]
    reference = 3 * 4 * (limits["startup"] + limits["total"] + limits["final"])
    assert dispatcher.deadline_of(spec) > reference * dispatcher.WALL_FACTOR
