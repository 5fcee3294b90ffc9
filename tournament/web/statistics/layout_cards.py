"""The cards on layouts, colours and the first move."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import NamedTuple

from tournament.core.plurals import listed
from tournament.results.statistics import findings
from tournament.results.statistics.overview import Overview, TeamStatistics
from tournament.results.statistics.sums import Outcomes, add_up
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.cards import Bar, Card, segments
from tournament.web.statistics.links import Link
from tournament.web.statistics.text import failure_text, layout_label, matches, weak_layout_text

MAX_LAYOUTS = 16
_MAX_NAMED = 3
_SHADES = (1.0, 2.0, 2.75)  # standard errors


class GridCell(NamedTuple):
    text: str
    look: str = ""
    is_weak: bool = False


class GridRow(NamedTuple):
    name: str
    url: str
    is_own: bool
    cells: Sequence[GridCell]


@dataclass(frozen=True)
class LayoutGrid:
    columns: Sequence[str]
    rows: Sequence[GridRow]

    template = "statistics/_layout_grid.html"


def _shown_layouts(overview: Overview, names: Iterable[str], first: Sequence[str]) -> list[str]:
    """Return the layouts in `first`, and the most played of the others, ordered by name."""
    order = sorted(names, key=lambda n: (n not in first, -overview.layouts[n].matches, n))
    return sorted(order[:MAX_LAYOUTS])


def _cell(team: TeamStatistics, layout: str, inflation: float, *, is_weak: bool) -> GridCell:
    if (record := team.layouts.get(layout)) is None:
        return GridCell("")
    z = findings.form(team, record, inflation)
    shade = sum(abs(z) >= step for step in _SHADES)
    look = f"{'above' if z > 0 else 'below'}-{shade}" if shade else ""
    points = f"{record.points:,.1f}".removesuffix(".0")
    return GridCell(f"{points}/{record.matches:,}", look, is_weak)


def teams_by_layout_card(audience: Audience) -> Card:
    overview, links = audience.overview, audience.links
    weak = findings.weak_layouts(overview)
    failures = findings.failures(overview)
    marked = {(one.team, one.name) for one in weak}
    marked |= {(one.team, name) for one in failures for name in one.layouts}
    played = {name for team in overview.teams for name in team.layouts}
    layouts = _shown_layouts(overview, played, [one.name for one in weak[:_MAX_NAMED]])
    inflation = overview.repetition * overview.pairing_effect
    rows = [
        GridRow(
            *(team.team.name, links.team(team.team), audience.is_own(team)),
            [_cell(team, name, inflation, is_weak=(team, name) in marked) for name in layouts],
        )
        for team in audience.listed
    ]
    sentences = [*map(weak_layout_text, weak[:1]), *map(failure_text, failures[:1])]
    finding = " ".join(sentences) or (
        "Among this many results, luck could explain each team's worst layout. A team's own page"
        " looks at fewer, so it can tell more."
    )
    examples: list[Link] = []
    for team, *_ in failures[:_MAX_NAMED]:
        examples += links.examples(team, f"Forfeits of {team.team}", result="forfeited")
    for one in weak[:_MAX_NAMED]:
        text = f"{one.team.team} on {layout_label(one.name)}"
        examples += links.examples(one.team, text, layout=one.name)
    note = (
        "Wins out of matches, where a draw is half a win. Green is better than the team's other"
        " results predict, and purple is worse. The more evidence, the stronger the shade."
    )
    if len(layouts) < len(played):
        note += f" The table has {len(layouts)} of the {len(played):,} layouts."
    grid = LayoutGrid([*map(layout_label, layouts)], rows)
    return Card(
        "teams", "Teams by layout", finding, chart=grid, links=examples, note=note, is_wide=True
    )


def _contest(overview: Overview, sides: dict[str, tuple[int, str]]) -> tuple[str, list[Bar]]:
    """Return the name of the side with an advantage, or "", and a bar for the wins of each."""
    wins = {name: number for name, (number, _) in sides.items()}
    total = sum(wins.values())
    is_clear = findings.has_advantage(overview, *wins.values())
    ahead = max(wins, key=wins.__getitem__) if is_clear else ""
    bars = [
        Bar(
            name,
            f"{number:,} won, {number / total:.0%}",
            segments([(number, look)], total),
            tick="50",
            is_finding=name == ahead,
        )
        for name, (number, look) in sides.items()
        if total
    ]
    return ahead, bars


def sides_card(audience: Audience) -> Card:
    overview, total = audience.overview, audience.overview.total
    colour, colours = _contest(overview, {"Red": (total.red, "red"), "Blue": (total.blue, "blue")})
    moved = {"Moving first": total.first_mover, "Moving second": total.second_mover}
    turn, turns = _contest(overview, {name: (wins, "plain") for name, wins in moved.items()})
    if overview.red_always_starts:
        colour = (
            colour and f"{colour}, which always moves {'first' if colour == 'Red' else 'second'},"
        )
        turn, turns = "", []
    sentences = [f"{one} has an advantage." for one in (colour, turn) if one]
    if not sentences:
        sentences = ["Neither colour nor moving first gives a clear advantage."]
    elif turns and not (colour and turn):
        other = "the order of moves" if colour else "colour"
        sentences.append(f"There is no clear sign that {other} matters.")
    note = f"{matches(total.red + total.blue)} had a winner."
    if overview.red_always_starts:
        note += " Red moves first under these rules, so the two cannot be told apart."
    bars = [one for one in (colours, turns) if one]
    return Card(
        "sides", "Do colour and the first move matter?", " ".join(sentences), bars, note=note
    )


def _prone_text(overview: Overview, field: str, noun: str) -> tuple[list[str], str]:
    count = attrgetter(field)
    names = findings.prone_layouts(overview, count)
    if not names:
        return [], ""
    own = add_up(Outcomes, (overview.layouts[name] for name in names))
    rest, others = count(overview.total) - count(own), overview.total.matches - own.matches
    return names, (
        f"There are more {noun} on {listed([*map(layout_label, names)], _MAX_NAMED)}:"
        f" {count(own):,} in {matches(own.matches)}, against {rest:,} in {others:,} elsewhere."
    )


def _ranking_text(overview: Overview) -> str:
    if (found := findings.leaders(overview)) is None:
        return ""
    best = f"{found.overall.team} has the best record in single matches"
    if not found.without:
        return f"{best}, and no team passes it if any one layout is left out."
    rivals = listed(sorted({one.team.name for one in found.without.values()}), _MAX_NAMED)
    return (
        f"{best}, but leaving out one layout puts {rivals} ahead"
        f" in {len(found.without)} of {len(overview.layouts):,} cases."
    )


def _outcomes_text(own: Outcomes) -> str:
    parts = [
        f"{n:,} {word}" for n, word in ((own.drawn, "drawn"), (own.forfeited, "forfeited")) if n
    ]
    return f"{', '.join(parts) or 0} of {own.matches:,}"


def layouts_card(audience: Audience) -> Card:
    overview, total = audience.overview, audience.overview.total
    drawing, draws = _prone_text(overview, "drawn", "draws")
    forfeiting, forfeits = _prone_text(overview, "forfeited", "forfeits")
    if not forfeiting and (failures := findings.failures(overview)):
        forfeiting, forfeits = failures[0].layouts, failure_text(failures[0])
    prone = [*drawing, *forfeiting]
    finding = f"{draws} {forfeits}".strip() or "No layout clearly gives more draws or forfeits."
    if not (total.drawn or total.forfeited):
        finding = "No match was drawn or forfeited."
    groups = {
        layout_label(name): (overview.layouts[name], name in prone)
        for name in _shown_layouts(overview, overview.layouts, prone)
    }
    if rest := [one for name, one in overview.layouts.items() if layout_label(name) not in groups]:
        groups[f"{len(rest):,} more"] = add_up(Outcomes, rest), False
    bars = [
        Bar(
            label,
            _outcomes_text(own),
            segments([(own.drawn, "plain"), (own.forfeited, "bad")], own.matches),
            is_finding=is_prone,
        )
        for label, (own, is_prone) in groups.items()
    ]
    key = [("Drawn", "plain"), ("Forfeited", "bad")]
    finding = f"{finding} {_ranking_text(overview)}".strip()
    return Card("layouts", "Draws and forfeits by layout", finding, [bars], key=key)
