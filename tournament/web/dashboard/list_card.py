"""The dashboard's card that lists teams, or students without a team."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.core.paginator import Page

from .filters import ALL, ALONE, INACTIVE, Filter

_TEAM_COLUMNS = "Team:-|Members:-|Status:-|Submission:-|Level:-"


@dataclass(frozen=True)
class ListCard:
    shown: Filter
    search: str
    page: Page[Any]
    may_change_teams: bool
    may_manage: bool

    @property
    def lists_students(self) -> bool:
        return self.shown.key == ALONE

    @property
    def columns(self) -> str:
        if self.lists_students:
            return "Student:-|Email address:-|Account:-"
        return f"{_TEAM_COLUMNS}|Action:-" if self.may_manage else _TEAM_COLUMNS

    @property
    def kept_by_search(self) -> list[tuple[str, str]]:
        return [("show", self.shown.key)]

    @property
    def empty_text(self) -> str:
        return "Nothing on this list matches your search." if self.search else self.shown.empty

    @property
    def offers_roster(self) -> bool:
        """True if there are no teams, so the card offers the roster import.

        The checklist offers it too, but a course with a copied plan has no checklist.
        """
        return self.may_manage and self.shown.key == ALL and not (self.search or self.page)

    @property
    def can_assign_teams(self) -> bool:
        return self.lists_students and self._can_act_on_list

    @property
    def can_email(self) -> bool:
        return self.shown.key != INACTIVE and self._can_act_on_list

    @property
    def email_label(self) -> str:
        return "Email these students" if self.lists_students else "Email these teams"

    @property
    def has_footer(self) -> bool:
        return self.can_email or self.page.has_other_pages()

    @property
    def _can_act_on_list(self) -> bool:
        """True if bulk actions are offered. During a search they would affect hidden rows too."""
        return self.may_change_teams and not self.search and bool(self.page)
