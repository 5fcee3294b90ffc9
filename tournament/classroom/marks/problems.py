"""The reasons why a scheme is invalid, or cannot be used for a tournament."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from decimal import Decimal
from itertools import pairwise
from typing import NamedTuple

from tournament.domain.tournaments.formats import MAX_POINTS, MAX_TEAMS, RankedBy, System

from .scheme import (
    BY_BEATING,
    LAST,
    MAX_MARKS,
    MAX_MAXIMUM,
    MAX_PARTS,
    MAX_ROWS,
    SHARES,
    WITH_TABLE,
    Against,
    Measure,
    Names,
    Part,
    Scheme,
)
from .text import marks, plain


class SchemeProblem(NamedTuple):
    """An error in a marking scheme.

    `key` names the faulty setting. `item` is the index of its row or the ID of its baseline.
    """

    message: str
    key: str = "measure"
    item: int = 0
    part: int | None = None

    def __str__(self) -> str:
        return self.message if self.part is None else f"Part {self.part + 1}: {self.message}"


class Plan(NamedTuple):
    """The facts about a tournament that limit what a scheme can measure. `teams` may be unknown."""

    baselines: Collection[int]
    system: str = System.ROUND_ROBIN
    ranked_by: str = RankedBy.PAIRINGS
    teams: int | None = None


def scheme_problems(scheme: Scheme) -> list[SchemeProblem]:
    found = [
        one._replace(part=number)
        for number, part in enumerate(scheme.parts)
        for one in _part_problems(part)
    ]
    return found or list(_total_problems(scheme))


def plan_problems(scheme: Scheme, plan: Plan, names: Names) -> list[SchemeProblem]:
    return [
        one._replace(part=number)
        for number, part in enumerate(scheme.parts)
        for one in _unsupplied(part, plan, names)
    ]


def ranking_note(scheme: Scheme, plan: Plan) -> str:
    """Return a warning if marks count both rank and matches, but the rank counts pairings."""
    is_mixed = scheme.part(Measure.RANK) and scheme.part(Measure.MATCHES)
    if not is_mixed or plan.ranked_by != RankedBy.PAIRINGS or plan.system == System.KNOCKOUT:
        return ""
    return "These marks count matches, but the tournament ranks the teams by pairings."


def _total_problems(scheme: Scheme) -> Iterator[SchemeProblem]:
    maximum, reachable = scheme.maximum, scheme.reachable
    if len(scheme.parts) > MAX_PARTS:
        yield SchemeProblem(f"Use at most {MAX_PARTS} parts.", "parts")
    elif any([part.measure for part in scheme.parts].count(one) > 1 for one in BY_BEATING):
        yield SchemeProblem("Only one part can give marks for the best baseline beaten.", "parts")
    elif not scheme.parts:
        yield SchemeProblem("Add a part that gives more than 0 marks.", "parts")
    elif maximum is not None and not 0 < maximum <= MAX_MAXIMUM:
        yield SchemeProblem(f"The maximum must be above 0, and at most {MAX_MAXIMUM}.", "maximum")
    elif maximum is not None and reachable > maximum:
        yield SchemeProblem(
            f"The tables give up to {marks(reachable)}, which exceeds the maximum of"
            f" {plain(maximum)}. Raise the maximum, or make a part extra credit.",
            "maximum",
        )
    elif not scheme.most:
        yield SchemeProblem("Every part is extra credit, so the grade needs a maximum.", "maximum")


def _part_problems(part: Part) -> Iterator[SchemeProblem]:
    if not part.most:
        yield SchemeProblem("Give more than 0 marks, or remove this part.")
    for number, row in enumerate(part.rows):
        if not 0 <= row.marks <= MAX_MARKS:
            yield SchemeProblem(f"Marks must be from 0 to {MAX_MARKS}.", "marks", number)
    if part.measure is Measure.BASELINES_BEATEN and not part.baselines:
        yield SchemeProblem("Choose at least one baseline.", "baselines")
    if part.measure in WITH_TABLE:
        yield from list(_threshold_problems(part)) or _order_problems(part)
    if part.measure in SHARES:
        yield from _points_problems(part)
    if part.condition and not 0 < part.condition.win_rate <= 100:
        yield SchemeProblem("The condition must be above 0% and at most 100%.", "condition_rate")


def _points_problems(part: Part) -> Iterator[SchemeProblem]:
    if not 0 < part.win <= MAX_POINTS:
        yield SchemeProblem(f"A win must give more than 0 points, and at most {MAX_POINTS}.", "win")
    elif not 0 <= part.draw <= part.win:
        yield SchemeProblem("A draw must give between 0 and the points for a win.", "draw")
    if part.measure is Measure.OPPONENTS and not 50 < part.win_rate <= 100:
        message = "The win rate must be above 50% and at most 100%, so that only one side wins."
        yield SchemeProblem(message, "win_rate")


def _threshold_problems(part: Part) -> Iterator[SchemeProblem]:
    if len(part.rows) > MAX_ROWS:
        yield SchemeProblem(f"A table can have at most {MAX_ROWS} rows.")
    for number, (at, _) in enumerate(part.rows):
        if part.measure is not Measure.RANK:
            if not 0 <= at <= 100:
                yield SchemeProblem("A share must be from 0 to 100%.", "at", number)
        elif at != LAST and not (1 <= at <= MAX_TEAMS and at == int(at)):
            yield SchemeProblem(f"A rank must be from 1 to {MAX_TEAMS}, or “last”.", "at", number)
    are_fractions = all(at <= 1 for at, _ in part.rows) and any(0 < at < 1 for at, _ in part.rows)
    if are_fractions and part.measure is not Measure.RANK:
        yield SchemeProblem(
            "Shares are percentages. For a half, enter 50.", "at", len(part.rows) - 1
        )


def _order_problems(part: Part) -> Iterator[SchemeProblem]:
    """Report only the first problem, which usually causes the others."""
    for number, (before, row) in enumerate(pairwise(part.rows), 1):
        if row.at <= before.at:
            first, second = _named(part, before.at), _named(part, row.at)
            order = f"{first} comes before {second}" if first != second else f"{first} is repeated"
            yield SchemeProblem(f"The thresholds are out of order: {order}.", "at", number)
            return
    for number, pair in enumerate(pairwise(part.rows), 1):
        worse, better = pair[::-1] if part.measure is Measure.RANK else pair
        if better.marks < worse.marks:
            yield SchemeProblem(
                f"A better result cannot give fewer marks, but {_named(part, better.at)} gives"
                f" {plain(better.marks)} and {_named(part, worse.at)} gives {plain(worse.marks)}.",
                "marks",
                number,
            )
            return


def _named(part: Part, at: Decimal) -> str:
    if part.measure is not Measure.RANK:
        return f"{plain(at)}%"
    return "the last rank" if at == LAST else f"rank {plain(at)}"


def _unsupplied(part: Part, plan: Plan, names: Names) -> Iterator[SchemeProblem]:
    uses = [("baselines", team) for team in part.baselines]
    for key, team in uses + ([("condition", part.condition.baseline)] if part.condition else []):
        if team not in plan.baselines:
            absent = f"{names[team]} does not play in this tournament"
            yield SchemeProblem(f"{absent}, so marks cannot depend on it.", key, team)
    if part.measure is Measure.POINTS and plan.ranked_by == RankedBy.SCORE:
        yield SchemeProblem("A tournament that is ranked by average score gives no points.")
    if part.measure not in SHARES or part.baselines:
        return
    if part.against is Against.BASELINES and not plan.baselines:
        yield SchemeProblem("No baseline plays in this tournament.", "against")
    elif part.against is Against.TEAMS and plan.system == System.BASELINES:
        yield SchemeProblem("Teams play only against baselines in this tournament.", "against")
    elif part.against is Against.TEAMS and plan.teams == 1:
        yield SchemeProblem(
            "Only one team plays, so it has no match against another team.", "against"
        )
