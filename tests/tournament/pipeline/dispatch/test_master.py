"""Tests that play whole tournaments with the real master, real agents and real validation."""

from __future__ import annotations

import json

import pytest

from pacman_engine.match.replay import verify
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.files import store
from tournament.domain.tournaments.models import Fault, Job, MasterSeat, Match
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.results.replays.models import Gif
from tournament.results.standings.selectors import standings

pytestmark = pytest.mark.django_db(transaction=True)


def read_json(sha256):
    return json.loads(store.get(sha256))


def test_a_tournament_is_played_and_its_results_match_its_replays(ada, finish_work):
    tournament = started_tournament(
        make_builtin_teams("baseline", "greedy", "crasher"), actor=ada, length=60
    )
    run_master()
    tournament.refresh_from_db()
    assert tournament.state == TournamentState.FINISHED
    assert [job.state for job in tournament.jobs.all()] == [JobState.DONE] * 3
    assert Match.objects.count() == 9
    for match in Match.objects.all():
        replay = read_json(match.replay_sha256)
        assert verify(replay) == []
        assert (replay["score"], replay["digest"]) == (match.score, match.digest)
    lines = standings(tournament)
    assert sum(line.tally.jobs for line in lines) == 6
    assert {line.entry.team.name for line in lines if line.faults} <= {"crasher"}
    finish_work()
    assert [gif.state for gif in Gif.objects.all()] == ["done"] * 3
    assert all(store.get(gif.sha256).startswith(b"GIF89a") for gif in Gif.objects.all())
    assert MasterSeat.objects.get().owner == ""


def test_a_traceback_appears_only_in_the_logs_of_the_crashing_team():
    started_tournament(make_builtin_teams("crasher", "baseline"), length=120)
    run_master()
    job = Job.objects.get()
    names = {job.first_logs: job.first.team.name, job.second_logs: job.second.team.name}
    faults = {name: [log["fault"] for log in read_json(sha256)] for sha256, name in names.items()}
    crashed = [fault for fault in faults["crasher"] if fault]
    assert faults["baseline"] == [None] * 3
    assert len(crashed) == Fault.objects.filter(entry__team__name="crasher").count() > 0
    assert all(fault["traceback"] for fault in crashed)


def test_a_missing_archive_pauses_the_tournament():
    teams = make_builtin_teams("baseline", "greedy")
    gone = teams[0].agents.get()
    gone.sha256 = "0" * 64
    gone.save()
    tournament = started_tournament(teams)
    run_master()
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.WAITING, 0)
    tournament.refresh_from_db()
    assert tournament.state == TournamentState.PAUSED
    assert "A submission is missing" in tournament.events.order_by("-pk").first().sentence


def test_a_corrupt_archive_is_a_host_failure_and_costs_no_team_anything():
    teams = make_builtin_teams("baseline", "greedy")
    tournament = started_tournament(teams)
    store.path(teams[0].agents.get().sha256).write_bytes(b"rotten")
    run_master()
    job = tournament.jobs.get()
    assert (job.state, job.failures) == (JobState.UNDECIDED, 3)
    assert "SHA-256" in job.reason
    assert [line.tally.jobs for line in standings(tournament)] == [0, 0]


@pytest.mark.parametrize("interface", ["generic", "inline"])
def test_every_local_interface_can_play_a_tournament(interface, settings):
    settings.PYMW_INTERFACE = interface
    tournament = started_tournament(make_builtin_teams("baseline", "greedy", "wanderer"), length=12)
    run_master()
    assert [job.state for job in tournament.jobs.all()] == [JobState.DONE] * 3
