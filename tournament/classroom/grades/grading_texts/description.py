"""Descriptions of gradings in words, for students and staff."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from typing import Any

from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.grades.terms import Terms
from tournament.classroom.marks.description import describe_part
from tournament.classroom.marks.scheme import BY_BEATING, Names
from tournament.classroom.marks.text import marks, plain
from tournament.core.plurals import counted
from tournament.domain.tournaments.late_rate import NO_PENALTY
from tournament.domain.tournaments.models import Tournament


def describe(grading: Grading) -> list[str]:
    """Return one line for each rule of a grading. The lines reveal no results."""
    return describe_all([grading])[grading.pk]


def describe_all(gradings: Iterable[Grading]) -> dict[int, list[str]]:
    """Return descriptions by grading ID. The caller should preload tournaments and series."""
    gradings = list(gradings)
    used = (terms.scheme for one in gradings for terms in one.all_terms)
    names = baseline_names({team for scheme in used for team in scheme.named_baselines})
    kept = [run for one in gradings for group in one.earlier_terms or () for run in group["runs"]]
    runs = Tournament.objects.filter(pk__in=kept).order_by("night")
    days = dict(runs.values_list("pk", "night"))
    return {
        one.pk: [
            *_source(one),
            *_terms(one, one.terms_of(one.tournament_id), names),
            *_absence(one),
            *_earlier_terms(one, days, names),
        ]
        for one in gradings
    }


def describe_parts(grading: Grading) -> list[str]:
    """Describe a grading, even an unsaved one, without mentioning its tournament."""
    terms, names = grading.terms, baseline_names(grading.scheme.named_baselines)
    return [*_terms(grading, terms, names), _maximum(grading), *_absence(grading)]


def runs_phrase(days: Sequence[date]) -> str:
    """Return a phrase such as "the runs from 4 Mar to 18 Mar". The `days` are in order."""
    first, last = f"{days[0]:%-d %b}", f"{days[-1]:%-d %b}"
    return f"the runs from {first} to {last}" if days[1:] else f"the run of {first}"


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


def _terms(grading: Grading, terms: Terms, names: Names) -> Iterator[str]:
    scheme = terms.scheme
    beating = [part for part in scheme.parts if part.measure in BY_BEATING]
    for part in scheme.parts:
        yield describe_part(part, scheme, names)
        if beating and part is beating[-1]:
            yield _beating_rule(grading, scheme.confidence)
    if scheme.is_exact:
        yield "A share is not rounded before it is compared with a threshold."
    if terms.late.daily:
        yield f"Late penalty: {terms.late}. A grade cannot go below 0."


def _earlier_terms(grading: Grading, days: Mapping[int, Any], names: Names) -> Iterator[str]:
    """Describe where earlier runs were graded differently. A changed scheme is listed in full."""
    current = list(_terms(grading, grading.terms, names))
    for terms in grading.all_terms[:-1] if grading.series_id else ():
        own = [day for run, day in days.items() if grading.terms_of(run) is terms]
        scheme = terms.scheme
        changed = () if scheme.parts == grading.scheme.parts else scheme.parts
        parts = [describe_part(part, scheme, names) for part in changed]
        lines = [one for one in _terms(grading, terms, names) if one in parts or one not in current]
        if grading.late_penalty and not terms.late.daily:
            lines.append(NO_PENALTY)
        if terms.scheme.most != grading.most:
            lines.append(f"The {marks(terms.scheme.most)} are scaled to {plain(grading.most)}.")
        if lines and (graded := list(filter(grading.covers, own))):
            yield f"Earlier terms, kept for {runs_phrase(graded)}: {' '.join(lines)}"


def _beating_rule(grading: Grading, confidence: int | None) -> str:
    earlier = grading.nights - 1 if grading.tournament and grading.tournament.night else 0
    runs = f" Its results in up to {counted(earlier, 'earlier run')} count too."
    rule = (
        "your submission wins more pairings against it than it loses"
        if confidence is None
        else f"the results show with at least {confidence}% confidence that your"
        " submission is stronger"
    )
    return f"A baseline counts as beaten if {rule}.{runs if earlier else ''}"


def _absence(grading: Grading) -> Iterator[str]:
    if grading.absent_get_zero:
        yield "Students who do not take part get 0 marks."
    elif grading.tournament and grading.tournament.has_qualification:
        yield "Students who are not in a team that qualifies get 0 marks."
