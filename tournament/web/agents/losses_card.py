"""The card on *My team* that adds up the analyses of recent losses."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from pacman_engine.match.analysis import Finding, analyse
from pacman_engine.match.analysis.series import FindingTally
from pacman_engine.match.analysis.table import Column, Totals
from pacman_engine.match.replay import ReplayError, parse_replay
from pacman_engine.match.text import format_count
from pacman_engine.teams.faults import Side
from tournament.core.cache import TimedCache
from tournament.core.files import store
from tournament.web.agents.recent_losses import Loss, RecentLosses

_DAY = 24 * 3600


class _SideAnalysis(NamedTuple):
    columns: Sequence[Column]
    agents: Sequence[Totals]
    finding: Finding | None


# A stored replay never changes, so its digest is a sufficient key.
_analyses: TimedCache[tuple[str, Side], _SideAnalysis | None] = TimedCache(
    size=10_000, max_age=_DAY
)


class FigureRow(NamedTuple):
    column: Column
    texts: list[str]


@dataclass(frozen=True)
class MainPattern:
    """The kind of mistake that cost the most in recent losses, with an example and any tip."""

    label: str
    frequency: str
    example: str
    tip: str
    url: str


@dataclass(frozen=True)
class LossesCard:
    caption: str
    rows: list[FigureRow]
    pattern: MainPattern | None


def losses_card(recent: RecentLosses | None) -> LossesCard | None:
    analysed = [(loss, _analysis_of(loss)) for loss in recent.losses] if recent else []
    found = [(loss, analysis) for loss, analysis in analysed if analysis]
    if not recent or not found:
        return None
    columns = found[0][1].columns
    # Figures from before a change of the course's rules may mean something else.
    found = [(loss, analysis) for loss, analysis in found if analysis.columns == columns]
    by_agent = zip(*(analysis.agents for _, analysis in found), strict=True)
    totals = [Totals(*map(sum, zip(*matches, strict=True))) for matches in by_agent]
    note = "" if recent.is_active else ", which is no longer active"
    losses = format_count(len(found), "loss", "losses")
    return LossesCard(
        f"Totals for {losses} with v{recent.submission.version}{note}",
        [FigureRow(column, [one.text(column) for one in totals]) for column in columns],
        _main_pattern(found),
    )


def _main_pattern(found: Sequence[tuple[Loss, _SideAnalysis]]) -> MainPattern | None:
    tally: FindingTally[Loss] = FindingTally()
    for loss, analysis in found:
        tally.add(analysis.finding, loss)
    main = tally.main()
    if main is None:
        return None
    finding, url = main.example, f"{main.match.url}#move={main.example.move}"
    frequency = f"in {main.matches} of {len(found)} losses" if len(found) > 1 else ""
    return MainPattern(finding.pattern.label, frequency, finding.sentence, finding.tip, url)


def _analysis_of(loss: Loss) -> _SideAnalysis | None:
    key = loss.replay_sha256, loss.side
    try:
        return _analyses.get(key, partial(_analyse_stored, *key), refresh_after=_DAY)
    except store.Missing:
        return None


def _analyse_stored(sha256: str, side: Side) -> _SideAnalysis | None:
    try:
        analysis = analyse(parse_replay(store.get(sha256)))
    except ReplayError:
        return None
    if analysis is None:
        return None
    agents = [row.totals for row in analysis.rows if Side.of(row.agent) is side]
    return _SideAnalysis(analysis.columns, agents, analysis.findings.get(side))
