"""Display data for a layout's card in `layouts/_card.html`."""

from __future__ import annotations

from dataclasses import dataclass

from django.utils.text import slugify

from pacman_engine.layout import Layout
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.web.layouts.svg import Drawing

MAX_TOURNAMENTS_NAMED = 5


@dataclass(frozen=True)
class LayoutCard:
    """A layout and the tournaments that use it. `row` is None for a built-in layout."""

    layout: Layout
    row: CourseLayout | None = None
    tournaments: tuple[Tournament, ...] = ()
    may_manage: bool = False

    @property
    def drawing(self) -> Drawing:
        return Drawing(self.layout.text)

    @property
    def named_tournaments(self) -> tuple[Tournament, ...]:
        return self.tournaments[:MAX_TOURNAMENTS_NAMED]

    @property
    def more_tournaments(self) -> int:
        return len(self.tournaments) - len(self.named_tournaments)

    @property
    def is_retired(self) -> bool:
        return self.row is not None and bool(self.row.retired)

    @property
    def may_restore(self) -> bool:
        return self.may_manage and self.is_retired

    @property
    def may_retire(self) -> bool:
        """True if *Retire* is offered. It replaces deletion for a layout that a tournament uses."""
        return self.may_manage and bool(self.tournaments) and not self.is_retired

    @property
    def may_delete(self) -> bool:
        return self.may_manage and not self.tournaments

    @property
    def deletion_id(self) -> str:
        return slugify(f"remove-{self.row.name_key}") if self.row else ""

    @property
    def deletion_question(self) -> str:
        return f"Delete {self.row.name}?" if self.row else ""
