"""Descriptions of grading schemes in words, for students and staff."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.marks.description import describe_part
from tournament.classroom.marks.scheme import BY_BEATING, Names
from tournament.classroom.marks.text import marks, plain
from tournament.core.plurals import counted


def describe(grading: Grading) -> list[str]:
    """Return one line for each rule of a scheme. The lines reveal no results."""
    return describe_all([grading])[grading.pk]


def describe_all(gradings: Iterable[Grading]) -> dict[int, list[str]]:
    """Return each scheme's description by primary key. Load tournament and series with them."""
    schemes = list(gradings)
    names = baseline_names({team for one in schemes for team in one.scheme.named_baselines})
    return {one.pk: [*_source(one), *_parts(one, names), *_deductions(one)] for one in schemes}


def describe_parts(grading: Grading) -> list[str]:
    """Return the lines that do not depend on the tournament. The scheme may be unsaved."""
    names = baseline_names(grading.scheme.named_baselines)
    return [*_parts(grading, names), _maximum(grading), *_deductions(grading)]


def _maximum(grading: Grading) -> str:
    return f"The maximum is {marks(grading.most)}."


def _source(grading: Grading) -> Iterator[str]:
    maximum = _maximum(grading)
    if grading.series:
        first, last, runs = grading.first_day, grading.last_day, grading.best_runs
        days = f" from {first:%-d %b %Y}" if first else ""
        days += f" until {last:%-d %b %Y}" if last else ""
        best = f"the average of your best {runs} runs" if runs > 1 else "your best run"
        yield f"The grade is {best} of “{grading.series}”{days}. {maximum}"
        yield "Each run is graded with the team that you were in. A missed run is worth 0 marks."
    elif grading.tournament:
        yield f"The grade is based on your team's results in “{grading.tournament}”. {maximum}"
    elif grading.is_manual:
        yield f"Staff enter these grades by hand. {maximum}"
    else:
        yield f"The tournament has not been chosen yet. {maximum}"


def _parts(grading: Grading, names: Names) -> Iterator[str]:
    scheme = grading.scheme
    beating = [part for part in scheme.parts if part.measure in BY_BEATING]
    for part in scheme.parts:
        yield describe_part(part, scheme, names)
        if beating and part is beating[-1]:
            yield _beating_rule(grading)


def _beating_rule(grading: Grading) -> str:
    earlier = grading.nights - 1 if grading.tournament and grading.tournament.night else 0
    runs = f" Its results in up to {counted(earlier, 'earlier run')} count too."
    rule = (
        "your submission wins more pairings against it than it loses"
        if grading.confidence is None
        else f"the results show with at least {grading.confidence}% confidence that your"
        " submission is stronger"
    )
    return f"A baseline counts as beaten if {rule}.{runs if earlier else ''}"


def _deductions(grading: Grading) -> Iterator[str]:
    if grading.late_penalty:
        cap = f", up to {plain(grading.late_penalty_cap)}%" if grading.late_penalty_cap else ""
        yield (
            f"Late penalty: {plain(grading.late_penalty)}% of the maximum for each started day that"
            f" a submission is late without an excuse{cap}. A grade cannot go below 0."
        )
    if grading.absent_get_zero:
        yield "Students who do not take part get 0 marks."
    elif grading.tournament and grading.tournament.has_qualification:
        yield "Students who are not in a team that qualifies get 0 marks."
