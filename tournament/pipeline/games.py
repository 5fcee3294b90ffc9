"""Changing a course's game and its library.

Drafts and series follow the game in each setting that staff have not changed for them. A tournament
that has started, or is waiting to start, keeps its game.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import copy
from dataclasses import dataclass, field
from typing import Any

from django.db import transaction

from pacman_engine.rules import Rules
from pacman_engine.rules.text import title
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, Course
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.libraries import store_library
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.settings_table import LIMITS, SETTINGS
from tournament.domain.tournaments.states import LIVE_STATES, TournamentState

_MAX_LISTED = 5


@dataclass
class GameChange:
    """The effects of a change, with the names of the drafts, series and tournaments concerned.

    `differing` has the labels of the settings in which each one now differs from the game.
    """

    is_changed: bool = False
    followed: list[str] = field(default_factory=list)
    differing: dict[str, list[str]] = field(default_factory=dict)
    running: list[str] = field(default_factory=list)
    rechecks: int = 0


@transaction.atomic
def change_game(
    course: AnyCourse,
    actor: User | None,
    rules: str,
    length: int,
    limits: Mapping[str, Any],
    layouts: Sequence[str],
) -> GameChange:
    """Store validated settings. Empty `layouts` stand for all that the course offers.

    Raises Refusal if the course is archived.
    """
    row = lock(course)
    game = game_of(row)
    before = copy(game)
    game.rules, game.length, game.layouts = Rules.named(rules).name, length, list(layouts)
    game.limits = TimeLimits.parse(limits).document()
    sentences = _sentences(before, game)
    if not sentences:
        return GameChange()
    game.save()
    change = GameChange(is_changed=True, running=_running(row))
    _update_drafts(row, actor, GameFields.of(before), GameFields.of(game), change)
    _log(row, actor, sentences)
    return change


@transaction.atomic
def replace_library(course: AnyCourse, actor: User | None, library: Library | None) -> GameChange:
    """Make `library` the course's library, or remove it. Raises Refusal if archived."""
    row = lock(course)
    game = game_of(row)
    old, new = game.library, store_library(row, library) if library else ""
    if old == new:
        return GameChange()
    game.library = new
    game.save()
    change = GameChange(is_changed=True, running=_running(row))
    verb = "Removed" if not new else "Replaced" if old else "Added"
    hashes = " with ".join(one[:12] for one in (old, new) if one)
    _log(row, actor, [f"{verb} the course library {hashes}."])
    return change


def listed(names: Sequence[str]) -> str:
    """Return "a, b and c". A long list ends with the number of further names."""
    if len(names) > _MAX_LISTED + 1:
        names = [*names[:_MAX_LISTED], f"{len(names) - _MAX_LISTED} more"]
    return " and ".join(filter(None, (", ".join(names[:-1]), *names[-1:])))


def _running(course: Course) -> list[str]:
    running = course.tournaments.filter(state__in=(*LIVE_STATES, TournamentState.STARTING))
    return list(running.order_by("pk").values_list("name", flat=True))


def _update_drafts(
    course: Course, actor: User | None, old: GameFields, new: GameFields, change: GameChange
) -> None:
    def follow(name: str, fields: Mapping[str, Any]) -> dict[str, Any]:
        own = old.replaced(fields)
        updated = own.following(old, new)
        if differences := updated.differences(new):
            change.differing[name] = differences
        if updated == own:
            return {}
        change.followed.append(name)
        return vars(updated)

    for series in course.series.all():
        if fields := follow(series.name, series.pattern):
            series.pattern |= fields
            series.save(update_fields=["pattern"])
    drafts = course.tournaments.filter(state=TournamentState.DRAFT)
    for draft in list(drafts.select_for_update().order_by("pk")):
        if fields := follow(draft.name, vars(draft)):
            drafts.filter(pk=draft.pk).update(**fields)
            sentence = "Updated the draft to follow the course's game."
            record(tournament=draft, actor=actor, action=Action.EDIT, sentence=sentence)


def _sentences(before: CourseGame, after: CourseGame) -> list[str]:
    old, new = _described(before), _described(after)
    sentences = [
        f"Changed the game's “{SETTINGS[name].label}” from {old[name]} to {new[name]}."
        for name in old
        if old[name] != new[name]
    ]
    if set(before.layouts) != set(after.layouts):
        names = listed(after.layouts) or "all that the course offers"
        sentences.append(f"Changed the game's layouts to {names}.")
    return sentences


def _described(game: CourseGame) -> dict[str, str]:
    limits = TimeLimits.parse(game.limits).document()
    return {
        "rules": f"“{title(game.rule_set)}”",
        "length": str(game.length),
        **{name: f"{limits[name]:.15g}" for name in LIMITS},
    }


def _log(course: Course, actor: User | None, sentences: list[str]) -> None:
    for sentence in sentences if actor else ():
        CourseEvent.objects.create(course=course, actor=actor, sentence=sentence)
