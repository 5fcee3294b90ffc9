"""Tests for telling a teacher's comment from the explanations of earlier exports."""

import pytest

from tournament.classroom.grades.platform_export.earlier_feedback import EarlierExplanations
from tournament.classroom.grades.platform_export.feedback import (
    FIRST_LINE,
    LAST_LINE,
    combine,
    read_feedback,
)

TOTAL = "Total: 0.00 of 50, scaled to 0.00 of 20."


def read(cell, explanation="Another reason"):
    return read_feedback(cell, explanation, EarlierExplanations(["Copied", "Copied (see PDF)"]))


def test_the_fixed_lines_stay_as_gradebooks_have_stored_them():
    cell = "[Pacman grade explanation]\nAnything\n[End of Pacman grade explanation]"
    assert combine("", "Anything") == cell


@pytest.mark.parametrize(
    ("old", "new"),
    [("", ""), ("\n", "   "), ("\n", ""), ("\n", "\r\n"), ("e e", "e\ne"), ("n g", "n\xa0g")],
)
@pytest.mark.parametrize("comment", ["", "Good", "+1", "The team was withdrawn. Why?"])
def test_a_marked_explanation_is_found_however_its_spaces_are_stored(comment, old, new):
    cell = combine(comment, f"Any words {LAST_LINE} at all {FIRST_LINE} here").replace(old, new)
    assert (read(cell).comment, read(cell).is_outdated) == (comment, True)


def test_text_around_several_explanations_is_kept():
    cell = f"{combine('One', 'Old')} two {combine('', 'Older')}three"
    assert read(cell).comment == "One\ntwo\nthree"


def test_the_current_explanation_is_not_outdated():
    assert not read(combine("Good", "Why"), "Why").is_outdated
    assert not read("Good", "Why").is_outdated


@pytest.mark.parametrize("line", [FIRST_LINE, LAST_LINE])
def test_nothing_is_removed_next_to_a_fixed_line_that_lost_its_partner(line):
    found = read(f"One {line} two {combine('', 'Old')}")
    assert (found.comment, found.is_unclear) == ("One\ntwo", True)


@pytest.mark.parametrize(
    "explanation",
    [
        "Participation: 10 of 10 marks. The team played with submission v12.",
        "Baselines beaten: 20 of 40 marks. The team beat 1 of 2 baselines with at least 90%"
        " confidence on the layouts played (Boss (2026): 98%, Greedy: 4%).",
        "Baselines beaten: 0 of 40 marks. The team beat 0 of 0 baselines with at least 90%"
        " confidence on the layouts played.",
        "Rank: 15 of 30 marks. The team ranked 2nd of 3. Total: 15.00 of 30, scaled to 5.00 of 10.",
        "Tournament points: 13.33 of 20 marks. The team won 6 of 9 possible points in the group"
        " stage, counting removed opponents as wins.",
        "The team was disqualified.",
        "Not a member of any team that played in this tournament.",
        "Term total: 7.5 of 60. Weighted part (Rank (a, 5%): b., 50%): 3 of 20 adds 7.5.",
        "Team override: set to 80 of 100. Comment: “A good idea. Well done”",
        "Your earlier result was kept, because a recalculation would have lowered or removed it.",
        "Played with v1: 10 of 10. 2nd of 3: 15 of 30. 6 of 9 points: 13.33 of 20.",
        "1 of 1 baselines beaten with 90 % confidence (Boss 98 %): 40 of 40.",
        "1 of 1 baselines beaten with 90 % confidence on the layouts played (Boss 98 %): 40 of 40.",
        "6 of 9 points in the group stage: 2 of 3. Together 2.00 of 3, which is 6.67 of 10.",
        "6 of 9 points in the group stage, counting removed opponents as wins: 2 of 3.",
        "Was in no team that played.",
    ],
)
def test_the_unmarked_explanations_of_earlier_releases_are_recognised(explanation):
    comment = "Participation: 8 of 10 marks. The team worked well."
    assert read(f"{comment}\n{explanation}").comment == comment


@pytest.mark.parametrize(
    ("rest", "comment", "is_unclear"),
    [
        ("", "", False),
        ("\nSee me", "See me", False),
        (" Copied (see PDF) See me", "See me", False),
        (f" Cheated. Twice. {TOTAL} See me", "See me", False),
        (" Cheated. See me", "Cheated. See me", True),
        (f" Cheated.   See me   {TOTAL}", "Cheated.   See me", True),
        (f" Sorry. Was in no team that played. {TOTAL}", "Sorry.", True),
    ],
)
def test_an_unmarked_accusation_is_removed_only_if_its_end_is_certain(rest, comment, is_unclear):
    found = read(f"The team was disqualified.{rest}")
    assert (found.comment, found.is_unclear) == (comment, is_unclear)
