"""Tests for the selection of a team's matches."""

from dataclasses import replace
from itertools import product

import pytest

from tests.tournament.factories import (
    add_agent,
    enter_teams,
    finish_job,
    make_played_tournament,
    make_tournament,
)
from tournament.domain.tournaments.models import Fault, Match, ReplacedSubmission, Ruling
from tournament.domain.tournaments.rulings import result_for
from tournament.results.standings.aggregates import counted_results, tallies
from tournament.results.team_matches import RANDOM_MAZES, TeamMatches
from tournament.web.agents.match_rows import KEY, match_rows

pytestmark = [pytest.mark.django_db, pytest.mark.database]


def selected(team, **filters):
    return set(TeamMatches(team, **filters).newest_first())


def jobs_in(matches):
    return {match.job for match in matches}


def test_results_and_colours_agree_with_the_rule_for_one_match():
    cup = make_played_tournament(2, rounds=20)
    matches = list(Match.objects.select_related("job"))
    cases = product((True, False), ("red", "blue", "draw"), ("length", "void"), Ruling.values)
    for match, case in zip(matches, cases, strict=True):
        match.red_is_first, match.winner, match.end, match.ruling = case
    Match.objects.bulk_update(matches, ["red_is_first", "winner", "end", "ruling"])
    for entry in cup.entries.all():
        ruled = {match: result_for(match, entry) for match in matches}
        counted = {match: result for match, result in ruled.items() if result.counts}
        assert selected(entry.team) == set(counted)
        assert selected(entry.team, result="uncounted") == set(ruled) - set(counted)
        counts = TeamMatches(entry.team).counts()
        for result in ("won", "drawn", "lost"):
            expected = {match for match, one in counted.items() if one.ruled == result}
            assert selected(entry.team, result=result) == expected
            assert getattr(counts, result) == len(expected)
        for colour in ("red", "blue"):
            expected = {match for match, one in counted.items() if one.side == colour}
            assert selected(entry.team, colour=colour) == expected


def test_only_the_pairings_of_the_standings_count_and_every_other_has_a_reason():
    cup = make_played_tournament(5, rounds=2)
    entries = list(cup.entries.all())
    cup.entries.filter(pk=entries[4].pk).update(state="withdrawn")
    jobs = list(cup.jobs.exclude(first=entries[4]).exclude(second=entries[4]))
    jobs[0].annulled, jobs[1].one_sided = "Wrong layout", True
    for job, side in ((jobs[2], "first"), (jobs[3], "second")):
        entry = getattr(job, side)
        earlier = ReplacedSubmission.objects.create(entry=entry, agent=entry.agent)
        setattr(job, f"{side}_replaced", earlier)
    for job in jobs[:4]:
        job.save()
    table = tallies(counted_results(cup))
    for entry in entries:
        counted, others = (TeamMatches(entry.team, result=one) for one in ("", "uncounted"))
        pairings = table[entry.pk].jobs if entry.pk in table else 0
        assert (counted.counts().matches, others.counts().matches) == (
            3 * pairings,
            3 * (8 - pairings),
        )
        for selection in (counted, others):
            rows = match_rows(selection, list(selection.newest_first().values_list(*KEY)))
            assert all(bool(row.uncounted_reason) == (selection is others) for row in rows)


def test_a_cancelled_tournament_counts_only_if_it_is_named():
    cup = make_played_tournament(2)
    cup.state = "cancelled"
    cup.save()
    team = cup.entries.first().team
    assert selected(team) == selected(team, tournament=cup, result="uncounted") == set()
    assert selected(team, tournament=cup) == selected(team, result="uncounted") != set()


def test_a_forfeit_is_an_own_error_without_a_ruling(job):
    team, rival = job.first.team, job.second.team
    forfeit, excused, _ = job.matches.all()
    Fault.objects.create(match=excused, entry=job.first, side="blue", agent=1, move=1, kind="crash")
    Match.objects.filter(pk=excused.pk).update(ruling=Ruling.DRAW)
    assert selected(team, result="forfeited") == {forfeit}
    assert selected(rival, result="forfeited") == set()


def test_a_submission_selects_the_pairings_that_it_played():
    cup = make_played_tournament(3, rounds=2)
    entry, opponent, _ = cup.entries.all()
    earlier = ReplacedSubmission.objects.create(entry=entry, agent=entry.agent)
    cup.entries.filter(pk=entry.pk).update(agent=add_agent(entry.team))
    cup.jobs.filter(first=entry, second=opponent).update(first_replaced=earlier)
    cup.jobs.filter(first=opponent, second=entry).update(second_replaced=earlier)
    old = selected(entry.team, submission=1, result="uncounted")
    assert old == selected(entry.team, opponent=opponent.team, result="uncounted")
    assert len(jobs_in(old)) == 2
    assert selected(entry.team, submission=1) == set()
    assert selected(entry.team, submission=2) == selected(entry.team) != set()
    assert selected(entry.team, submission=2, result="uncounted") == set()


def test_a_maze_is_random_unless_its_own_tournament_lists_it():
    first = make_played_tournament(2)
    teams = [entry.team for entry in first.entries.all()]
    second = make_tournament("Autumn cup", state="finished", layouts=["one", "RANDOM7"])
    finish_job(*enter_teams(second, teams))
    Match.objects.filter(number=3).update(layout_name="RANDOM7")
    mazes = TeamMatches(teams[0], layout=RANDOM_MAZES)
    assert [one.job.tournament for one in mazes.newest_first()] == [first]
    named = replace(mazes, layout="RANDOM7")
    assert [one.job.tournament for one in named.newest_first()] == [second, first]
