"""Tests for the marks and the late penalty that each run keeps, without a database."""

from decimal import Decimal

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.shown_prices import describe
from tournament.classroom.grades.terms import (
    FIELDS,
    Terms,
    document_of,
    with_rate,
    with_runs_kept,
)
from tournament.classroom.marks.scheme import Measure, Scheme
from tournament.domain.tournaments.late_rate import LateRate

WINS = {"measure": "matches", "baseline": 7, "steps": [[50, 4]]}
LADDER = {"measure": "best-baseline", "steps": [[7, 4]]}
FIRST, SECOND, THIRD = ({"parts": parts_of(participation=marks)} for marks in (1, 2, 3))


def kept(terms, *runs):
    return {"terms": terms, "runs": list(runs)}


def test_terms_are_read_from_the_parts_and_the_fields_of_a_column():
    fields = {"parts": [WINS, *parts_of(rank=Decimal("2.5"))], "maximum": "10", "confidence": 90}
    scheme = Terms.read(fields | {"is_exact": True}).scheme
    parts = [(part.measure, part.most, part.baselines) for part in scheme.parts]
    assert parts == [(Measure.MATCHES, 4, (7,)), (Measure.RANK, 2.5, ())]
    assert (scheme.maximum, scheme.confidence, scheme.is_exact) == (10, 90, True)
    assert Terms.read({}) == Terms(Scheme(), LateRate())


def test_only_the_parts_that_a_migration_marked_are_read_as_converted():
    scheme = Terms.read({"parts": [WINS, LADDER | {"is_converted": True}]}).scheme
    assert [part.is_converted for part in scheme.parts] == [False, True]


def test_a_cap_counts_only_with_a_late_penalty():
    cap = {"late_penalty_cap": "30"}
    assert Terms.read(cap | {"late_penalty": "0.1"}).late == (Decimal("0.1"), 30)
    assert Terms.read(cap).late == LateRate()


def test_a_document_has_only_the_fields_that_are_set_with_decimals_as_text():
    fields = {
        "name": "Cup",
        "maximum": Decimal("12.50"),
        "late_penalty": Decimal(),
        "confidence": 90,
    }
    assert document_of(dict.fromkeys(FIELDS) | fields) == {"maximum": "12.5", "confidence": 90}


@pytest.mark.parametrize(
    ("part", "confidence", "expected"),
    [(LADDER, 90, True), (LADDER, None, False), (WINS, 90, False)],
)
def test_ratings_are_needed_only_to_beat_a_baseline_with_a_confidence(part, confidence, expected):
    assert Terms.read({"parts": [part], "confidence": confidence}).needs_ratings == expected


def test_fractions_are_doubted_in_both_the_marks_and_the_late_penalty():
    terms = Terms.read({"parts": [WINS | {"steps": [[0.5, 4]]}], "late_penalty": "0.1"})
    threshold, penalty = terms.doubts
    assert ("50" in threshold, "10" in penalty) == (True, True)


def test_the_digest_changes_with_the_marks_but_not_with_the_late_penalty():
    def digest(**changes):
        return Terms.read({"parts": [WINS]} | changes).marks_digest

    changes = {"parts": [WINS | {"baseline": 8}], "maximum": "5", "confidence": 90, "is_exact": 1}
    assert digest() not in [digest(**{name: value}) for name, value in changes.items()]
    assert digest(late_penalty="10") == digest(maximum="4.00") == digest()


def test_the_digest_equals_the_one_that_released_grades_have_stored():
    assert Terms.read({"parts": [WINS]}).marks_digest == "916671ae"


def test_started_runs_keep_the_terms_that_they_started_with():
    once = with_runs_kept(None, FIRST, SECOND, [8, 1])
    assert once == [kept(FIRST, 1, 8)]
    assert with_runs_kept(once, SECOND, THIRD, [1, 8, 9]) == [kept(FIRST, 1, 8), kept(SECOND, 9)]


def test_a_run_that_no_longer_counts_as_started_loses_its_terms():
    earlier = [kept(FIRST, 1, 2), kept(SECOND, 3)]
    assert with_runs_kept(earlier, SECOND, THIRD, [2]) == [kept(FIRST, 2)]


def test_a_change_that_is_undone_leaves_no_trace():
    assert with_runs_kept([kept(FIRST, 1)], SECOND, FIRST, [1]) is None
    assert with_runs_kept([kept(FIRST, 1)], SECOND, FIRST, [1, 2]) == [kept(SECOND, 2)]


def test_a_new_maximum_applies_to_the_runs_with_the_same_parts():
    earlier, raised = [kept(FIRST, 1)], SECOND | {"maximum": "4"}
    assert with_runs_kept(earlier, SECOND, raised, [1, 2]) == earlier
    assert with_runs_kept(earlier, raised, SECOND, [1, 2]) == earlier
    assert with_runs_kept(earlier, raised, raised | {"maximum": "3"}, [1, 2]) == earlier


def test_a_run_that_gets_a_new_maximum_keeps_its_late_penalty():
    old, maximum = FIRST | {"late_penalty": "10"}, {"maximum": "4"}
    raised = with_runs_kept(None, old, FIRST | maximum, [1])
    assert raised == [kept(old | maximum, 1)]
    assert with_runs_kept(raised, FIRST | maximum, FIRST, [1]) == [kept(old, 1)]


def test_a_return_to_earlier_parts_gives_their_runs_the_current_maximum():
    old, new = (one | {"maximum": "4"} for one in (SECOND, FIRST))
    assert with_runs_kept([kept(FIRST, 1)], old, new, [1, 2]) == [kept(old, 2)]


def test_runs_with_different_maximums_keep_them_until_the_marks_change():
    earlier, current = [kept(FIRST, 1)], FIRST | {"maximum": "4"}
    assert with_runs_kept(earlier, current, current | {"late_penalty": "10"}, [1]) == earlier
    assert with_runs_kept(earlier, current, current | {"maximum": "5"}, [1]) is None


def test_the_digest_of_a_column_has_the_kept_terms_whatever_the_order_of_their_keys():
    def digest(earlier):
        return Grading(**SECOND, earlier_terms=earlier).digest_values

    assert digest([kept(FIRST, 1)]) == digest([{"runs": [1], "terms": FIRST}])
    others = (None, [kept(FIRST, 2)], [kept(FIRST | {"is_exact": True}, 1)])
    assert digest([kept(FIRST, 1)]) not in map(digest, others)
    assert digest([kept(SECOND | {"is_exact": True}, 1)]) != digest(None)


def test_one_run_gets_another_penalty_and_keeps_its_other_terms():
    old, new = {"maximum": "5", "late_penalty": "20"}, {"maximum": "9"}
    earlier, rate = [{"terms": old, "runs": [1, 2]}], LateRate(Decimal(10), Decimal(30))
    priced = {"late_penalty": "10", "late_penalty_cap": "30"}
    assert with_rate(earlier, new, 2, rate) == [
        {"terms": old, "runs": [1]},
        {"terms": old | priced, "runs": [2]},
    ]
    assert with_rate(earlier, new, 3, rate) == [*earlier, {"terms": new | priced, "runs": [3]}]


def test_each_price_that_teams_were_shown_is_named():
    rate = LateRate(Decimal(10))
    text = describe({"Pilot": LateRate(), "Week 2": rate})
    assert ("Pilot (no penalty)" in text, f"Week 2 ({rate})" in text) == (True, True)
    assert describe({}) == ""
