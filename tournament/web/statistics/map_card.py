"""The card with the map of where a team goes and where it is eaten."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from math import ceil, dist, sqrt
from operator import attrgetter
from typing import NamedTuple

from pacman_engine.layout import Cell
from pacman_engine.teams.faults import Side
from tournament.domain.agents.models import Team
from tournament.results.statistics.team_maps import Example, TeamMap
from tournament.web.layouts.svg import CELL, Drawing
from tournament.web.statistics.links import Link, Links
from tournament.web.statistics.text import matches, number_of, times

_SHADES, _MAX_LISTED, _MAX_EXAMPLES, _MAX_MAJOR = 5, 3, 3, 8


class Marker(NamedTuple):
    """A cell's deaths. A phone has room only for the numbers of major markers, drawn larger."""

    x: int
    y: int
    radius: str
    deaths: int
    is_major: bool


@dataclass(frozen=True)
class MapPicture:
    """One map. `links` gives the URLs of the matches in which the team was eaten."""

    map: TeamMap
    links: Links
    team_of_entry: Mapping[int, Team]

    @cached_property
    def drawing(self) -> Drawing:
        return Drawing(self.map.layout.text, has_food=False)

    def _corner(self, cell: Cell) -> tuple[int, int]:
        return cell[0] * CELL, (self.map.layout.height - 1 - cell[1]) * CELL

    @property
    def shades(self) -> list[tuple[int, str]]:
        """The SVG path of the cells of each shade. One cell where an agent waits outshines none."""
        numbers = sorted(self.map.visits.values())
        typical = numbers[len(numbers) * 19 // 20] if numbers else 1
        paths = defaultdict(list)
        for cell, visits in self.map.visits.items():
            x, y = self._corner(cell)
            shade = min(_SHADES, ceil(_SHADES * sqrt(visits / typical)))
            paths[shade].append(f"M{x} {y}h{CELL}v{CELL}h-{CELL}z")
        return [(shade, "".join(paths[shade])) for shade in sorted(paths)]

    @property
    def markers(self) -> list[Marker]:
        """The markers in drawing order. Major ones are on top, and never on neighbouring cells."""
        deaths = self.map.deaths.most_common()
        major: list[Cell] = []
        for cell, _ in deaths[:_MAX_MAJOR]:
            if all(dist(cell, other) >= 2 for other in major):
                major.append(cell)
        markers = []
        for cell, number in deaths:
            x, y = (one + CELL // 2 for one in self._corner(cell))
            radius = 4 + 3 * sqrt((number - 1) / deaths[0][1])
            markers.append(Marker(x, y, f"{radius:.1f}", number, cell in major))
        return sorted(markers, key=attrgetter("is_major", "deaths"))

    @property
    def caption(self) -> str:
        found = self.map
        colours = "as both colours, drawn as red" if found.is_turned else f"as {found.side}"
        start = "left" if found.side is Side.RED else "right"
        return f"{found.layout.name}, {matches(found.matches)} {colours}. Home is on the {start}."

    @property
    def description(self) -> str:
        """The text alternative, which also serves as the card's finding."""
        found, deaths = self.map, self.map.deaths
        colour = "" if found.is_turned else f" as {found.side}"
        where = f"{matches(found.matches)}{colour} on {found.layout.name}"
        if not deaths:
            return f"In {where}, it was never eaten."
        cell, number = deaths.most_common(1)[0]
        text = f"In {where}, it was eaten {times(deaths.total())}"
        if number == 1:
            return f"{text}." if len(deaths) == 1 else f"{text}, each time on another cell."
        share = "always" if len(deaths) == 1 else f"{number:,} of them"
        return f"{text}, {share} on the cell {cell}."

    @property
    def busiest(self) -> str:
        cells = (
            f"{cell}, {number_of(n, 'move')}"
            for cell, n in self.map.visits.most_common(_MAX_LISTED)
        )
        return f"Most visited cells: {'; '.join(cells)}."

    @property
    def places(self) -> list[tuple[str, list[Link]]]:
        """The cells with the most deaths, each with links to the moments of the first ones."""
        found = []
        for cell, number in self.map.deaths.most_common(_MAX_LISTED):
            examples = sorted(self.map.examples[cell], reverse=True)
            links = map(self._link, (one for one in examples if one.match.has_replay))
            shown = [link for link in links if link.url][:_MAX_EXAMPLES]
            found.append((f"Eaten {times(number)} on {cell}", shown))
        return found

    def _link(self, example: Example) -> Link:
        _, match, move = example
        text = f"vs {self.team_of_entry[match.opponent]} as {match.side}, move {move}"
        return Link(text, self.links.watch(match.pk, move))


class LayoutChoice(NamedTuple):
    """A link to another layout's map, in the form of `components/filters.html`."""

    word: str
    url: str
    current: bool


@dataclass(frozen=True)
class MapChart:
    """The maps of one layout. The site links to the others, and a report has them `folded`."""

    pictures: Sequence[MapPicture]
    choices: Sequence[LayoutChoice] = ()
    folded: Sequence[MapPicture] = ()

    template = "statistics/_maps.html"
