"""Grades of teams that played without members, such as imported anonymous submissions."""

from __future__ import annotations

from tournament.classroom.grades import overrides
from tournament.classroom.grades.calculation import graded_tournaments, reason_for_zero
from tournament.classroom.grades.comparison.decision_text import explained
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.grades.results.team_marks import team_marks
from tournament.classroom.grades.rules import ZERO, Decision, Mark, with_overrides
from tournament.classroom.marks.text import rounded
from tournament.domain.tournaments.lateness import days_late

_NOBODY = 0


def memberless_grades(grading: Grading) -> dict[int, Grade]:
    """Return unsaved grades without a person, by the team's ID. Teams' overrides are applied.

    Only people's grades are released, so these grades always come from the current results. A
    grading for a series grades people across runs, and therefore has no such grades.
    """
    tournament = grading.tournament
    if not (tournament and tournament.started_at):
        return {}
    entries = tournament.entries.filter(participants=None, team__is_baseline=False)
    memberless = set(entries.values_list("pk", flat=True))
    if not memberless:
        return {}
    sources, most = graded_tournaments(grading), rounded(grading.most)
    late = days_late(sources) if grading.has_late_penalty else {}
    changes, found = overrides.of_grading(grading), {}
    for one in team_marks(grading, sources, late):
        if one.entry.pk in memberless:
            team = one.entry.team_id
            is_graded = reason_for_zero(grading) or not one.is_absent
            base = Mark(one.value, most, one.value, explanation=one.explanation)
            mark = with_overrides(
                base if is_graded else Mark(ZERO, most), changes.of(_NOBODY, team)
            )
            if new := explained(Decision(None, mark, mark), is_manual=False).new:
                found[team] = Grade(value=new.value, most=most, reason=new.explanation.text)
    return found
