"""Tests that a late or replaced submission leaves the other teams' results as they are."""

import json
import random

import pytest

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    HOUR,
    make_baselines,
    play_quickly,
    play_to_completion,
    update_ratings,
)
from tournament.classroom.disputes.services import preview
from tournament.classroom.grades.results.baseline_comparison import comparisons
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Match, Tournament
from tournament.pipeline import entry_controls
from tournament.pipeline.dispatch.claims import claim_jobs
from tournament.pipeline.dispatch.result_storage import Claim, assimilate
from tournament.pipeline.planning.extension_preview import possible_changes
from tournament.pipeline.planning.extensions import extend
from tournament.results.ratings.models import TeamRating
from tournament.results.standings.selectors import head_to_head, standings
from tournament.web.extensions.granting import has_published_code
from tournament.web.standings.cross_table import cells_of

# In a knockout, a late submission counts for both sides. See test_knockout.py.
WITH_ONE_SIDED_ENTRIES = [one for one in System.values if one != System.KNOCKOUT]


def play_randomly():
    """Store results that depend only on the two submissions' hashes and the round."""
    for job in claim_jobs(owner="here", limit=1000):
        rng = random.Random(f"{job.round} {job.first_agent.sha256} {job.second_agent.sha256}")
        winner = rng.randrange(2)
        sign = -1 if winner else 1
        scores = (rng.randint(1, 9) * sign, rng.choice((-1, 1)), 2 * sign)
        result = made_up_result(job, winner=winner, scores=scores)
        assert assimilate(claim=Claim.of(job), result=result, seconds=1)


def submit(team, rng):
    return add_agent(team, sha256=rng.randbytes(32).hex())


def enter(cup, team, **options):
    outcome = extend(tournament=cup, team=team, until=None, reason="ill", actor=None, **options)
    assert not outcome.is_refused


def results(cup, without=()):
    """Return everything that must stand, for each team that is not in `without`, in rank order."""
    cup = Tournament.objects.get(pk=cup.pk)
    assert cup.state == "finished"
    cells, ways = cells_of(cup.jobs.all(), ()), comparisons([cup])
    baselines = cup.entries.filter(team__is_baseline=True).values_list("agent", flat=True)
    return [
        (
            (line.entry.team, line.tally, line.opponents, line.faults, line.entry.totals.against),
            {pair: cell.jobs for pair, cell in cells.items() if pair[0] == line.entry.pk},
            [way(line.entry.agent_id, one) for way in ways for one in baselines],
        )
        for line in standings(cup)
        if line.entry.team not in without
    ]


def tournament_of(teams, system, **options):
    rounds = 3 if system == System.SWISS else 1
    return started_tournament(
        teams, system=system, rounds=rounds, group_size=3, finalists=2, secret="7" * 64, **options
    )


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("system", WITH_ONE_SIDED_ENTRIES)
def test_other_teams_results_stand(db, system, seed):
    rng = random.Random(f"{system} {seed}")
    teams, late = make_teams(4 + seed), make_teams(2)
    for team in teams:
        submit(team, rng)
    cup = tournament_of([*teams, *make_baselines(1)], system)
    play_to_completion(play_randomly)
    if seed == 2:
        entry = cup.entries.get(team=teams.pop())
        entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    pairings = {line.entry.team: line.tally.jobs for line in standings(cup)}
    steps = [*late, *rng.sample(teams, 2)]
    rng.shuffle(steps)
    for team in (*steps, rng.choice(steps)):
        before = results(cup, without=[team])
        agent = submit(team, rng)
        enter(cup, team)
        play_to_completion(play_randomly)
        assert results(cup, without=[team]) == before
        (own,) = (line for line in standings(cup) if line.entry.team == team)
        assert own.entry.agent == agent
        assert own.tally.jobs > 0
        assert seed == 2 or own.tally.jobs == pairings.get(team, own.tally.jobs)
    for job in cup.jobs.all():
        assert all(one.sha256 in str(job.spec) for one in (job.first_agent, job.second_agent))


@pytest.mark.parametrize("system", [System.SWISS, System.GROUPS])
def test_an_entry_during_the_tournament_does_not_change_later_pairings(db, clock, system):
    *teams, late = make_teams(7)
    cup = tournament_of(teams, system)
    add_agent(teams[5])
    for team in (late, teams[5]):
        enter(cup, team)
    clock.shift(HOUR)
    play_to_completion(play_quickly)
    assert not cup.entries.filter(one_sided=True).exists()
    regular = cup.jobs.count()
    play_to_completion(play_quickly)
    assert cup.entries.filter(one_sided=True).count() == 2
    assert cup.jobs.filter(extra=0).count() == regular < cup.jobs.count()


def test_a_late_team_gains_no_rank_from_its_additional_pairing(db):
    first, late, *others = make_teams(5)
    cup = started_tournament([first, *others])
    play_to_completion(play_quickly)
    enter(cup, late)
    play_to_completion(play_quickly)
    top = [(line.entry.team, line.rank, line.tally.points) for line in standings(cup)[:2]]
    assert top == [(first, 1, 9), (late, 2, 9)]


@pytest.mark.database
def test_a_replaced_submission_keeps_its_pairings_but_not_its_forfeits(db, anonymous):
    teams = make_teams(3)
    cup, old = started_tournament(teams), teams[0].agents.get()
    play_to_completion(crashes=teams[:1])
    match = Match.objects.filter(faults__isnull=False).first()
    new = add_agent(teams[0], sha256="cd" * 32)
    enter(cup, teams[0])
    play_to_completion()
    update_ratings()
    (line,) = (line for line in standings(cup) if line.entry.agent == new)
    assert (line.tally.won, line.tally.jobs, line.faults) == (2, 2, 0)
    assert [one.tally.won for one in head_to_head(teams[0])] == [1, 1]
    rating = TeamRating.objects.get(team=teams[0])
    assert (rating.rated_version, rating.matches) == (2, 6)
    match = Match.objects.get(pk=match.pk)
    assert old in match.submissions
    assert "counts only for" in anonymous.get(match.job.get_absolute_url()).text
    assert all(
        a.tally == b.tally for a, b in preview(match, "draw").changes if a.key == line.entry.pk
    )
    document = json.loads(anonymous.get(f"{cup.get_absolute_url()}jobs.json").getvalue())
    replaced = [
        job for job in document["jobs"] if job["counts_for_first"] != job["counts_for_second"]
    ]
    assert (len(replaced), document["replaced_secrets"]) == (4, [[teams[0].name, 1, ""]])


@pytest.mark.parametrize("system", WITH_ONE_SIDED_ENTRIES)
def test_results_can_count_for_all_after_a_one_sided_entry(db, system):
    teams = make_teams(4)
    cup = tournament_of([*teams, *make_baselines(1)], system)
    play_to_completion(play_quickly)
    before = {line.entry.team: line.tally.jobs for line in standings(cup)}
    for team, counts_for_all in ((teams[0], False), (teams[1], False), (teams[0], True)):
        add_agent(team)
        enter(cup, team, counts_for_all=counts_for_all)
        play_to_completion(play_quickly)
    assert {line.entry.team: line.tally.jobs for line in standings(cup)} == before


def test_counting_for_all_needs_a_preview_that_contains_the_outcome(db, client_of, ada):
    teams = make_teams(3)
    cup = started_tournament(teams)
    play_to_completion(crashes=teams[:1])
    add_agent(teams[0])
    staff, url = client_of(ada), f"{cup.get_absolute_url()}teams/"
    given = {"team": teams[0].pk, "reason": "ill", "counts_for_all": "on"}
    changes = staff.post(url, given).context["changes"]
    assert [(one.line.entry.team, one.lowest, one.highest) for one in changes] == [
        (teams[1], 3, 6),
        (teams[2], 0, 3),
    ]
    assert not cup.extensions.exists()
    staff.post(url, given | {"confirm": ""})
    play_to_completion()
    assert [line.tally.points for line in standings(cup)] == [6, 3, 0]


def test_the_preview_lists_a_late_team_that_made_up_a_round_against_another_late_team(db):
    earlier, later, *teams = make_teams(5)
    cup = tournament_of(teams, System.SWISS)
    play_to_completion(play_quickly)
    for team in (earlier, later):
        enter(cup, team)
        play_to_completion(play_quickly)
    assert cup.jobs.filter(first__team=later, second__team=earlier).exists()
    add_agent(earlier)
    expected = {one.line.entry.team: one.highest for one in possible_changes(cup, earlier)}
    enter(cup, earlier, counts_for_all=True)
    play_to_completion(play_quickly)
    points = {line.entry.team: line.tally.points for line in standings(cup)}
    assert expected == {later: points[later]}


def test_the_instructor_is_warned_if_only_a_replaced_submission_is_public(db):
    teams = make_teams(2)
    cup = started_tournament(teams)
    play_to_completion(play_quickly)
    teams[0].agents.update(published=True)
    add_agent(teams[0])
    enter(cup, teams[0])
    assert has_published_code(cup)
