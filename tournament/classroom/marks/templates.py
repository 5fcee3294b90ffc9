"""Preset marking schemes and parts, which staff can start from in the scheme editor."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from decimal import Decimal
from typing import NamedTuple

from .scheme import (
    HUNDRED,
    MAX_PARTS,
    ONE,
    ZERO,
    Against,
    Measure,
    Part,
    Row,
    best_baseline,
    in_proportion,
)

Parts = tuple[Part, ...]
_MAJORITY = Decimal(51)


class Template(NamedTuple):
    """A preset for the editor. `build` takes the IDs of the playing baselines, weakest first."""

    name: str
    build: Callable[[Sequence[int]], Parts]
    needs_baselines: bool = False


def _rows(*pairs: tuple[int, int]) -> tuple[Row, ...]:
    return tuple(Row(Decimal(at), Decimal(marks)) for at, marks in pairs)


def _rising(baselines: Sequence[int], most: int = 100) -> Part:
    steps = enumerate(baselines, 1)
    return best_baseline(
        {team: Decimal(max(1, round(most * step / len(baselines)))) for step, team in steps}
    )


def _win_rates(baselines: Sequence[int]) -> Parts:
    part = Part(Measure.MATCHES, (Row(_MAJORITY, Decimal(10)),), win=ONE, draw=ZERO)
    return tuple(replace(part, baselines=(team,)) for team in baselines[:MAX_PARTS])


def proportional(**marks: int) -> Parts:
    """Return parts whose marks rise evenly with the result. `rank=10` gives up to 10 for rank."""
    return tuple(in_proportion(Measure[name.upper()], Decimal(one)) for name, one in marks.items())


_CURVE = Part(Measure.MATCHES, _rows((0, 0), (25, 40), (50, 70), (90, 100)), has_lines=True)
_PRIZES = Part(Measure.RANK, _rows((1, 100), (2, 75), (3, 50)))
POINTS_AND_RANK = proportional(points=60, rank=20, participation=20)
TEMPLATES = {
    "baselines": Template("Beat the baselines", lambda teams: (_rising(teams),), True),
    "curve": Template("Curve against baselines", lambda _: (_CURVE,), True),
    "win-rates": Template("Win rates", _win_rates, True),
    "prizes": Template("Prizes by place", lambda _: (_PRIZES,)),
    "points": Template("Points and rank", lambda _: POINTS_AND_RANK),
}


def suggested(baselines: Sequence[int]) -> Parts:
    return (_rising(baselines),) if baselines else (in_proportion(Measure.POINTS, HUNDRED),)


def new_part(measure: Measure, baselines: Sequence[int]) -> Part:
    if measure is Measure.BASELINES:
        return _rising(baselines, 10)
    if measure is Measure.RANK:
        return Part(measure, _rows((1, 10)))
    part = in_proportion(measure, Decimal(10))
    if measure is Measure.OPPONENTS:
        return replace(part, against=Against.ALL, win_rate=_MAJORITY)
    has_teams = measure is Measure.MATCHES and not baselines
    return replace(part, against=Against.TEAMS) if has_teams else part
