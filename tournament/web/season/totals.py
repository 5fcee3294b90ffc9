"""The season table's last column: a team's grade so far, or its average rank."""

from __future__ import annotations

from collections import defaultdict
from typing import NamedTuple

from django.urls import reverse

from pacman_engine.match.text import ordinal
from tournament.classroom.grades.comparison.overview import Overview
from tournament.classroom.grades.gradebook.cells import Cell
from tournament.classroom.marks.text import plain
from tournament.classroom.series.models import Series
from tournament.domain.courses.models import Enrolment
from tournament.results.standings.season import average_ranks

from .cells import NONE


class Total(NamedTuple):
    """`order` is lower for a better team. `change` says what a release would do to the grade."""

    text: str = NONE
    order: float = float("inf")
    change: str = ""


class Totals(NamedTuple):
    heading: str
    note: str
    by_team: dict[int, Total]
    url: str = ""  # followed by a team's ID
    rule: str = ""


def of_ranks(series: Series) -> Totals:
    ranks = {team: float(rank) for team, rank in average_ranks(series.pk).items()}
    found = {team: Total(f"{rank:.1f}", rank) for team, rank in ranks.items()}
    rule = f"In the average rank, a missed run counts as last place ({ordinal(len(found))})."
    return Totals("Average", "rank", found, rule=rule if found else "")


def of_grades(overview: Overview, *, is_current: bool) -> Totals:
    """A team has the grades of its present members. If those differ, it shows their range."""
    grading, members = overview.grading, defaultdict(list)
    enrolled = Enrolment.objects.filter(course=grading.course_id)
    placed = enrolled.filter(user__memberships__course=grading.course_id)
    for person, team in placed.values_list("pk", "user__memberships__team") if is_current else ():
        if person in overview.cells:
            members[team].append(overview.cells[person])
    note = "so far" if overview.is_provisional else f"of {plain(grading.most)}"
    url = reverse("grades:team_override", args=[grading.pk, 0]).removesuffix("0/")
    return Totals("Grade", note, {team: _grade(own) for team, own in members.items()}, url)


def _grade(cells: list[Cell]) -> Total:
    values = sorted({one.latest.value for one in cells if one.latest and not one.latest.is_excused})
    if not values:
        return Total("Excused") if any(one.is_excused for one in cells) else Total()
    text = NONE.join(f"{one:.2f}" for one in dict.fromkeys((values[0], values[-1])))
    changes = {
        "up" if one.upcoming.value > one.value else "down"
        for one in cells
        if one.upcoming and not (one.upcoming.is_excused or one.is_excused)
        if one.upcoming.most == one.most
    }
    return Total(text, -float(values[-1]), "down" if "down" in changes else "".join(changes))
