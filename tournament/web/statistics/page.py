"""The statistics page of a tournament, a league or a course."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from tournament.core.plurals import counted
from tournament.web.statistics import layout_cards, result_cards, style_cards
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.cards import Card
from tournament.web.statistics.text import gaps, matches

_CARDS = (
    style_cards.styles_card,
    style_cards.habits_card,
    style_cards.computing_card,
    layout_cards.teams_by_layout_card,
    layout_cards.layouts_card,
    layout_cards.sides_card,
    result_cards.upsets_card,
    result_cards.endings_card,
)


@dataclass(frozen=True)
class StatisticsPage:
    """Template data for `statistics/_page.html`."""

    audience: Audience

    @cached_property
    def cards(self) -> list[Card]:
        if not self.audience.overview.total.matches:
            return []
        return [card for build in _CARDS if (card := build(self.audience))]

    @property
    def gaps(self) -> list[str]:
        return gaps(self.audience.overview)

    @property
    def lead(self) -> str:
        overview, total = self.audience.overview, self.audience.overview.total
        text = f"{matches(total.matches)}: {total.red + total.blue:,} won, {total.drawn:,} drawn"
        text += f", {total.void:,} void." if total.void else "."
        if overview.is_single:
            return text
        is_league = len({one.series_id or -one.pk for one in overview.tournaments}) == 1
        sources = counted(len(overview.tournaments), "run" if is_league else "tournament")
        return f"{sources} with {text} A team's figures cover its newest submission."
