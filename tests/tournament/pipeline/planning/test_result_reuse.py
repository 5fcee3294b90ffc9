"""Tests that an incremental tournament copies the results of pairings that were played before."""

from __future__ import annotations

import pytest

from pacman_engine.teams.upload.archive import find_team
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.background.work import WorkState
from tournament.core.files import store
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Fault, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.pipeline.job_specs import spec_of
from tournament.pipeline.planning import job_creation
from tournament.results.replays.models import Gif
from tournament.results.standings.selectors import standings
from tournament.results.statistics.models import MatchFigures

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.database]


def incremental(teams, **fields):
    name = f"Run {Tournament.objects.count()}"
    return started_tournament(teams, name=name, **{"incremental": True, "secret": "s", **fields})


def matches_by_pairing(tournament):
    return {
        (job.round, job.first.team.name, job.second.team.name): job.spec["matches"]
        for job in tournament.jobs.all()
    }


def unplayed(tournament):
    waiting = tournament.jobs.filter(state=JobState.WAITING)
    return {frozenset((job.first.team.name, job.second.team.name)) for job in waiting}


def table(tournament):
    return [(one.rank, one.entry.team.name, one.tally, one.faults) for one in standings(tournament)]


def test_a_pairing_gets_the_same_matches_whichever_other_teams_take_part():
    teams = make_builtin_teams("baseline", "greedy", "homebound", "pathfinder", "wanderer")
    everyone = matches_by_pairing(incremental(teams, rounds=2))
    for left_out in teams:
        fewer = matches_by_pairing(incremental([one for one in teams if one != left_out], rounds=2))
        assert len(fewer) == 12
        assert fewer.items() <= everyone.items()
    seeds = [match["seed"] for matches in everyone.values() for match in matches]
    assert len(set(seeds)) == len(seeds)


def test_new_code_and_a_new_secret_get_new_seeds():
    teams = make_builtin_teams("baseline", "greedy")
    specs = [incremental(teams).jobs.get().spec, incremental(teams, secret="other").jobs.get().spec]
    teams[0].agents.update(sha256=store.put(find_team("wanderer").to_zip()))
    specs.append(incremental(teams).jobs.get().spec)
    assert len({spec["matches"][0]["seed"] for spec in specs}) == 3


def test_copied_results_have_the_same_standings_faults_and_gifs(finish_work):
    teams = make_builtin_teams("baseline", "crasher", "greedy")
    first = incremental(teams, length=100)
    run_master()
    finish_work()
    Gif.objects.filter(pk=Gif.objects.first().pk).update(state=WorkState.FAILED, sha256="")

    second = incremental(teams, length=100)
    assert unplayed(second) == set()
    assert table(second) == table(first)
    faults = Fault.objects.filter(entry__tournament=second)
    assert {fault.entry.team.name for fault in faults} == {"crasher"}
    assert faults.filter(match__job__tournament=second).count() == 6
    digests = [
        set(Match.objects.filter(job__tournament=one).values_list("digest", "replay_sha256"))
        for one in (first, second)
    ]
    assert digests[0] == digests[1]
    figures = MatchFigures.objects.order_by("match__digest").values_list("counts", "maps")
    original, copied = (list(figures.filter(match__job__tournament=one)) for one in (first, second))
    assert copied == original != []
    gifs = Gif.objects.filter(match__job__tournament=second)
    assert sorted((gif.state, store.has(gif.sha256)) for gif in gifs) == [
        (WorkState.DONE, True),
        (WorkState.DONE, True),
        (WorkState.QUEUED, False),
    ]


def test_only_pairings_with_a_different_spec_are_played_again():
    teams = make_builtin_teams("baseline", "greedy", "wanderer")
    incremental(teams)
    run_master()
    assert unplayed(incremental(teams[1:])) == set()
    for change in ({"length": 28}, {"rules": "classic"}, {"limits": {"move": 2}}, {"secret": "t"}):
        assert len(unplayed(incremental(teams, **change))) == 3
    assert len(unplayed(incremental(teams, incremental=False))) == 3

    teams[0].agents.update(sha256=store.put(find_team("homebound").to_zip()))
    assert unplayed(incremental(teams)) == {
        frozenset(("baseline", "greedy")),
        frozenset(("baseline", "wanderer")),
    }


def test_a_result_from_another_runtime_image_is_reused_and_keeps_its_image(monkeypatch):
    teams = make_builtin_teams("baseline", "greedy")
    first = incremental(teams)
    run_master()

    def other_image(*arguments):
        spec = spec_of(*arguments)
        return {**spec, "runtime": {**spec["runtime"], "image": "0" * 64}}

    monkeypatch.setattr(job_creation, "spec_of", other_image)
    job = incremental(teams).jobs.get()
    assert (job.state, job.spec["runtime"]["image"]) == (JobState.DONE, first.image)


@pytest.mark.parametrize(
    "schedule",
    [{"system": System.SWISS, "rounds": 2}, {"system": System.GROUPS, "group_size": 3}],
    ids=["swiss", "groups"],
)
def test_later_rounds_are_reused_too(schedule):
    teams = make_builtin_teams("baseline", "greedy", "homebound", "pathfinder", "wanderer")
    tournaments = []
    for _ in range(2):
        tournaments.append(incremental(teams, **schedule))
        run_master()
        tournaments[-1].refresh_from_db()
    first, second = tournaments
    assert table(second) == table(first)
    assert second.jobs.count() == first.jobs.count() > first.jobs.filter(round=1).count()
    assert not Job.objects.filter(tournament=second, attempt__gt=0).exists()
