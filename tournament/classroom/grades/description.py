"""Descriptions of grading schemes in words, for students and staff."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from tournament.core.plurals import counted
from tournament.domain.agents.models import Team

from .models import Grading
from .team_marks import marks, plain


def describe(grading: Grading) -> list[str]:
    """Return one line for each rule of a scheme. The lines reveal no results."""
    return describe_all([grading])[grading.pk]


def describe_all(gradings: Iterable[Grading]) -> dict[int, list[str]]:
    """Return each scheme's description by primary key. Load tournament and series with them."""
    schemes = list(gradings)
    used = {team for one in schemes for team in (*one.baselines, *one.threshold_marks)}
    names = dict(Team.objects.filter(pk__in=used).values_list("pk", "name"))
    return {one.pk: [*_source(one), *_parts(one, names), *_deductions(one)] for one in schemes}


def _source(grading: Grading) -> Iterator[str]:
    maximum = f"The maximum is {marks(grading.most)}."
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


def _parts(grading: Grading, names: dict[int, str]) -> Iterator[str]:
    if grading.for_playing:
        yield f"Participation: {marks(grading.for_playing)} for taking part."
    if grading.for_baselines:
        chosen = ", ".join(f"“{names[team]}”" for team in grading.baselines if team in names)
        is_one = len(grading.baselines) == 1
        share = "for beating" if is_one else "an equal share for beating each of"
        yield f"Baselines beaten: {marks(grading.for_baselines)}, {share} {chosen}."
    if thresholds := grading.threshold_marks:
        steps = ", ".join(
            f"{marks(worth)} for beating “{names[team]}”"
            for team, worth in thresholds.items()
            if team in names
        )
        yield f"Baselines: {steps}. Only the best baseline that your team beats counts."
    if grading.compares_with_baselines:
        earlier = grading.nights - 1 if grading.tournament and grading.tournament.night else 0
        runs = f" Its results in up to {counted(earlier, 'earlier run')} count too."
        rule = (
            "your submission wins more pairings against it than it loses"
            if grading.confidence is None
            else f"the results show with at least {grading.confidence}% confidence that your"
            " submission is stronger"
        )
        yield f"A baseline counts as beaten if {rule}.{runs if earlier else ''}"
    if grading.for_place:
        yield f"Rank: {marks(grading.for_place)} for first place, falling evenly to 0 for last."
    if grading.for_points:
        yield (
            f"Tournament points: up to {marks(grading.for_points)}, in proportion to the points"
            " that your team won."
        )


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
