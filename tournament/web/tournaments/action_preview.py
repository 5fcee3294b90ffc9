"""The confirmation for an action that changes teams' marks, such as removing a team."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render

from tournament.classroom.grades.comparison.action_effects import (
    ColumnEffect,
    Effect,
    RunChange,
    effect_on_marks,
)
from tournament.classroom.grades.comparison.regrade import FINAL_GRADES_KEPT
from tournament.classroom.marks.text import plain
from tournament.core.errors import Refusal
from tournament.core.plurals import counted, listed
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.transitions import IllegalTransition

MAX_ROWS = 100  # keeps the page under 150 kB
_NOT_POSTED_AGAIN = ("csrfmiddlewaretoken", "effect")


class ColumnCard(NamedTuple):
    title: str
    rows: list[tuple[str, list[str]]]
    notes: list[str]


class Question(NamedTuple):
    """The confirmation page's wording. `back` is the URL of the page that made the request."""

    title: str
    button: str
    back: str
    is_harmful: bool = False
    note: str = ""


@dataclass(frozen=True)
class EffectCards:
    effect: Effect

    @property
    def warning(self) -> str:
        if not (names := self.effect.reopened):
            return ""
        return (
            f"Pairings may be added to {listed(names)}. Their results can change any team's marks."
        )

    @property
    def cards(self) -> list[ColumnCard]:
        columns = self.effect.columns
        return [_card(one, MAX_ROWS // len(columns)) for one in columns]


def confirmation_page(
    request: HttpRequest,
    question: Question,
    run: Tournament,
    act: Callable[[], object],
    *,
    own: Team | None = None,
    all_runs: bool = False,
) -> HttpResponse | None:
    """Return a page that previews an action's effect on marks, and asks for confirmation.

    Returns None if the action changes no marks, is confirmed, or will be refused anyway. The
    arguments after `question` are those of `effect_on_marks`.
    """
    find = partial(effect_on_marks, run, act, own=own, all_runs=all_runs)
    return preview_page(request, question, find)


def preview_page(
    request: HttpRequest, question: Question, find_effect: Callable[[], Effect | None]
) -> HttpResponse | None:
    """Like `confirmation_page`, with any effect. A question with a `note` is always asked."""
    try:
        effect = find_effect() or (Effect([], []) if question.note else None)
    except Refusal, IllegalTransition:
        return None
    if effect is None or effect.digest == request.POST.get("effect"):
        return None
    posted = [one for one in request.POST.items() if one[0] not in _NOT_POSTED_AGAIN]
    context = {"question": question, "preview": EffectCards(effect), "posted": posted}
    return render(request, "tournaments/action_preview.html", context)


def _card(column: ColumnEffect, limit: int) -> ColumnCard:
    rows = [(team, list(map(_change, changes))) for team, changes in column.teams[:limit]]
    notes = []
    if rest := column.teams[limit:]:
        notes.append(f"The marks of {counted(len(rest), 'more team')} change too.")
    if column.kept:
        notes.append(f"{FINAL_GRADES_KEPT} Kept: {listed(column.kept, limit)}.")
    return ColumnCard(f"{column.name}: marks out of {plain(column.most)}", rows, notes)


def _change(change: RunChange) -> str:
    marks = f"{plain(change.before)} → {plain(change.after)}"
    return f"{change.day:%-d %b}: {marks}" if change.day else marks
