"""Tests for a match's result for a team, and for the effect of rulings on a job."""

from itertools import product
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from tests.tournament import factories
from tournament.domain.tournaments import rulings
from tournament.domain.tournaments.models import Entry, Job, Match, ReplacedSubmission
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR, job_result

FIRST, SECOND = Entry(pk=1, team_id=2), Entry(pk=2, team_id=1)
OPPOSITE = {"won": "lost", "lost": "won", "drawn": "drawn", "void": "void"}


@pytest.mark.parametrize(
    ("winner", "end", "ruling", "as_played", "ruled", "counts"),
    [
        ("red", "length", "", "won", "won", True),
        ("blue", "fault", "", "lost", "lost", True),
        ("draw", "length", "", "drawn", "drawn", True),
        ("draw", "void", "", "void", "void", True),
        ("red", "length", "blue", "won", "lost", True),
        ("red", "length", "draw", "won", "drawn", True),
        ("red", "length", "annulled", "won", "void", False),
        ("draw", "void", "red", "void", "won", True),
        ("draw", "void", "draw", "void", "drawn", True),
    ],
)
def test_the_result_of_a_match_for_both_teams(winner, end, ruling, as_played, ruled, counts):
    rulings.team_result.cache_clear()
    job = Job(first=FIRST, second=SECOND)
    for red, blue in ((FIRST, SECOND), (SECOND, FIRST)):
        match = Match(job=job, red_is_first=red is FIRST, winner=winner, end=end, ruling=ruling)
        of_red, of_blue = rulings.result_for(match, red), rulings.result_for(match, blue)
        assert of_red == ("red", as_played, ruled, counts)
        assert of_blue == ("blue", OPPOSITE[as_played], OPPOSITE[ruled], counts)
        row = [getattr(match, name) for name in rulings.MATCH_COLUMNS]
        assert rulings.team_result(red is FIRST, *row) == of_red
        assert list(match.by_side(FIRST, SECOND).items()) == [("red", red), ("blue", blue)]


@pytest.mark.parametrize(
    ("outcome", "result"),
    [("first", "won"), ("second", "lost"), ("draw", "drawn"), ("void", "void")],
)
def test_the_result_of_a_pairing_for_both_teams(outcome, result):
    job = Job(first=FIRST, second=SECOND, outcome=outcome)
    assert rulings.pairing_result_for(job, FIRST) == result
    assert rulings.pairing_result_for(job, SECOND) == OPPOSITE[result]


@pytest.mark.parametrize(
    ("pairing", "ruling", "counts"),
    [
        ({}, "", (True, True)),
        ({}, "blue", (True, True)),
        ({}, "annulled", (False, False)),
        ({"annulled": "Why"}, "", (False, False)),
        ({"one_sided": True}, "", (True, False)),
        ({"first_replaced_id": 1}, "", (False, True)),
    ],
)
def test_a_match_counts_only_for_the_teams_for_which_its_pairing_does(pairing, ruling, counts):
    job = Job(first=FIRST, second=SECOND, **pairing)
    match = Match(job=job, red_is_first=True, winner="red", end="length", ruling=ruling)
    assert (rulings.counts_for(match, FIRST), rulings.counts_for(match, SECOND)) == counts


def test_a_job_finds_a_team_and_its_opponent():
    job = Job(first=FIRST, second=SECOND)
    for own, other in ((FIRST, SECOND), (SECOND, FIRST)):
        assert (job.entry_of(own.team_id), job.opponent_of(own.pk)) == (own, other)


def played(scores, decisions=("", "", ""), forfeited=None):
    """A score is red's, or None for a void match. The first team is blue in match 2."""
    return [
        SimpleNamespace(
            number=number,
            red_is_first=number != 2,
            score=score or 0,
            winner="draw" if not score else "red" if score > 0 else "blue",
            end="void" if score is None else "length",
            ruling=ruling,
            reason="",
            evidence_digest=f"digest {number}",
            faults=SimpleNamespace(exists=Mock(return_value=number == forfeited)),
            save=Mock(),
        )
        for number, score, ruling in zip((1, 2, 3), scores, decisions, strict=True)
    ]


@pytest.mark.parametrize(
    ("scores", "decisions", "result"),
    [
        ((5, 3, 7), ("", "", ""), ("first", 2, 1, 0, 9, 3)),
        ((5, 3, 7), ("red", "", ""), ("first", 2, 1, 0, 9, 3)),
        ((5, 3, 7), ("blue", "", ""), ("second", 1, 2, 0, 3, 2)),
        ((5, 3, -7), ("", "", "red"), ("first", 2, 1, 0, 3, 1)),
        ((5, 5, 7), ("", "", "draw"), ("draw", 1, 1, 0, 0, 3)),
        ((5, 3, 7), ("", "", "annulled"), ("first", 1, 1, 1, 2, 1)),
        ((5, 3, 7), ("annulled",) * 3, ("void", 0, 0, 3, 0, 3)),
        ((5, None, None), ("annulled", "", ""), ("void", 0, 0, 1, 0, 2)),
        ((None, None, 0), ("", "", ""), ("draw", 0, 0, 0, 0, 3)),
        ((None, None, None), ("draw", "", ""), ("draw", 0, 0, 0, 0, 1)),
    ],
)
def test_the_result_of_a_job_follows_the_rulings(scores, decisions, result):
    job = Job()
    rulings.apply_rulings(job, played(scores, decisions))
    assert tuple(getattr(job, name) for name in rulings.RESULT_FIELDS) == result


@pytest.mark.parametrize(
    ("scores", "decisions", "shown"),
    [
        ((5, -3, 7), ("", "", "blue"), 1),  # The largest victory was overturned.
        ((5, -3, 7), ("", "", "draw"), 1),
        ((-9, -3, -7), ("", "", "red"), 2),  # The awarded match ended with the loser's victory.
        ((-7, 3, 1), ("red", "", ""), 3),  # The awarded victory is as large as the real one.
        ((1, 3, -7), ("", "", "red"), 1),
        ((9, -3, 7), ("annulled", "red", "blue"), 2),  # No match agrees.
        ((9, -3, 0), ("annulled", "draw", "blue"), 3),
    ],
)
def test_the_representative_agrees_with_the_outcome_after_a_ruling(scores, decisions, shown):
    job = Job()
    rulings.apply_rulings(job, played(scores, decisions))
    assert job.representative == shown


@pytest.mark.parametrize(
    ("outcome", "scores", "decisions", "agree"),
    [
        ("first", (5, 3, 7), ("", "", "red"), [True, False, True]),
        ("first", (5, 3, 7), ("draw", "blue", "annulled"), [False, False, False]),
        ("second", (5, 3, -7), ("", "", ""), [False, True, True]),
        ("draw", (0, None, None), ("", "", "draw"), [True, False, False]),
    ],
)
def test_a_match_agrees_with_the_outcome_only_if_it_does_as_played_and_as_ruled(
    outcome, scores, decisions, agree
):
    job, matches = Job(outcome=outcome), played(scores, decisions)
    assert [rulings.agrees_with_outcome(one, job) for one in matches] == agree


def test_a_completed_match_represents_a_job_rather_than_a_forfeit():
    job = Job()
    rulings.apply_rulings(job, played((5, 3, 7), forfeited=3))
    assert job.representative == 1


def test_a_ruling_is_restored_only_for_a_match_that_came_out_as_before():
    job = Mock(former={"rulings": {"digest 3": ["blue", "Why"], "other": ["draw", "Old"]}})
    matches = played((5, 3, 7))
    rulings.restore_rulings(job, matches)
    assert [(one.ruling, one.reason) for one in matches] == [("", ""), ("", ""), ("blue", "Why")]
    assert job.outcome == "second"
    matches[2].save.assert_called_once_with(update_fields=["ruling", "reason"])
    job.save.assert_called_once_with(update_fields=rulings.RESULT_FIELDS)


@pytest.mark.parametrize("former", [None, {"outcome": "first"}])
def test_a_job_without_earlier_rulings_is_not_saved_again(former):
    job = Mock(former=former)
    rulings.restore_rulings(job, played((5, 3, 7)))
    job.save.assert_not_called()


@pytest.mark.django_db
@pytest.mark.database
def test_the_filters_for_the_jobs_that_count_agree_with_the_model():
    tournament = factories.make_played_tournament(4, rounds=3)
    entry = tournament.entries.get(number=2)
    tournament.entries.filter(pk=entry.pk).update(state="withdrawn")
    old = ReplacedSubmission.objects.create(entry=entry, agent=entry.agent)
    jobs = list(Job.objects.select_related("first", "second"))
    cases = product(("", "Annulled"), (False, True), (None, old), (None, old))
    for job, case in zip(jobs, cases, strict=False):
        job.annulled, job.one_sided, job.first_replaced, job.second_replaced = case
        job.save()
    assert list(Job.objects.filter(COUNTED)) == [job for job in jobs if job.counts]
    for side, condition in COUNTS_FOR.items():
        found = list(Job.objects.filter(condition))
        assert found == [job for job in jobs if job.counts_for(getattr(job, side).pk)]
        assert found == [job for job in jobs if job_result(job).counts_for(first=side == "first")]
