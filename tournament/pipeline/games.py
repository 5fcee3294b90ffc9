"""Changing a course's game and its library.

Drafts and series follow the game in each setting that staff have not changed for them. A tournament
that has started, or is waiting to start, keeps its game.
"""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from copy import copy
from dataclasses import dataclass, field
from typing import Any

from django.conf import settings
from django.db import transaction

from pacman_engine.layout import LayoutError
from pacman_engine.rules import Rules
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.library_process import read_and_try
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.sandbox_backends import backend_status, packages_elsewhere
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, CourseEvent, Team
from tournament.domain.agents.public_sources import baselines
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, Course, CourseRole, Enrolment
from tournament.domain.games.comparison import LABELS, GameFields
from tournament.domain.games.labels import game_changes, joined
from tournament.domain.games.libraries import load_library, store_library
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.selectors import layouts_named
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.entrants import entrants_of
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import LIVE_STATES, UPCOMING_STATES, TournamentState
from tournament.pipeline.submissions import rechecks, uploads
from tournament.pipeline.submissions.fitness import entrant_obstacles
from tournament.results.notices.services import Notification, notify_users


@dataclass
class GameChange:
    """The effects of a change of game, with the names of the drafts and series concerned.

    `differing` has the labels of the settings in which each one now differs from the game.
    `baselines` names the built-in baselines whose code was updated.
    """

    before: CourseGame
    after: CourseGame
    sentences: list[str] = field(default_factory=list)
    followed: list[str] = field(default_factory=list)
    differing: dict[str, list[str]] = field(default_factory=dict)
    running: list[str] = field(default_factory=list)
    baselines: list[str] = field(default_factory=list)
    rechecks: int = 0

    @property
    def is_changed(self) -> bool:
        return bool(self.sentences)


@transaction.atomic
def change_game(
    course: AnyCourse, actor: User | None, *, announces: bool = True, **fields: Any
) -> GameChange:
    """Store validated values for fields of `CourseGame`, and notify the students.

    Empty `layouts` mean all of the course's, and `library` is a `Library` or None. Without an
    `actor`, as in the `run` command, nothing is logged or announced, and no submission is checked
    again. A caller that will lock more rows passes `announces=False` and calls `announce_game`
    last. Raises Refusal if the course is archived.
    """
    row = lock(course)
    before = game_of(row)
    game = _with_fields(before, fields)
    change = GameChange(before, game)
    if not (sentences := _sentences(before, game)):
        return change
    _require_layouts(game, before)
    upcoming = row.tournaments.filter(state__in=UPCOMING_STATES)
    locked = list(filter(_follows_game, upcoming.select_for_update().order_by("pk")))
    game.save()
    waiting = [one.pk for one in locked if one.state == TournamentState.STARTING]
    Tournament.objects.filter(pk__in=waiting).update(library=game.library)
    change.sentences, change.running = sentences, _running(row, waiting)
    old, new = GameFields.of(before), GameFields.of(game)
    # Code that passed on one layout still does after others are added.
    has_lost_layouts = bool(game.layouts) and not set(old.layouts) <= set(new.layouts)
    if actor and (_checked_parts(before) != _checked_parts(game) or has_lost_layouts):
        rechecks.discard(row)
        if not game.rule_set.carries_food:
            change.baselines = _update_built_in_baselines(row)
        change.rechecks = rechecks.queue(row)
    if old.differences(new):
        _update_drafts(row, locked, actor, old, new, change)
    if change.baselines:
        sentences.append(f"Updated the built-in code of {joined(change.baselines)}.")
    if actor:
        for sentence in sentences:
            CourseEvent.objects.create(course=row, actor=actor, sentence=sentence)
    if actor and announces:
        announce_game(change)
    return change


def announce_game(change: GameChange) -> None:
    if not change.is_changed:
        return
    course = change.after.course_id
    text = f"{' '.join(change.sentences)} Tournaments that have started keep their game."
    key = f"game-{secrets.token_hex(8)}"
    notification = Notification(key, "The game has changed", text, "rules/", "Course rules")
    students = Enrolment.objects.filter(course=course, role=CourseRole.STUDENT, has_left=False)
    notify_users(course, dict.fromkeys(students.values_list("user", flat=True), notification))


def read_library(
    data: bytes, filename: str, game: CourseGame, teams: Iterable[tuple[str, str]]
) -> tuple[Library, list[str]]:
    """Read and try a library that is to replace that of `game`. Return it with notes for staff.

    `teams` has the name and the SHA-256 of each submission that will play with it. Raises
    `ArchiveError` if the library is invalid, or breaks something that worked or that they need.
    """
    paths = ((name, store.path(sha256)) for name, sha256 in teams if store.has(sha256))
    can_run = settings.SANDBOX == "wasm" or backend_status(settings.SANDBOX).complete
    return read_and_try(
        data,
        filename,
        startup=TimeLimits.parse(game.limits).startup if can_run else None,
        elsewhere=packages_elsewhere(native=settings.NATIVE_TRUSTED),
        previous=store.get(game.library) if store.has(game.library) else b"",
        teams=[(name, str(path)) for name, path in paths],
        backend=settings.SANDBOX,
    )


def copy_game(*, former: Course, course: Course) -> None:
    """Copy the game of the course `former` to `course`, which must already have its layouts."""
    game = game_of(former)
    if game.pk:
        fields = {name: getattr(game, name) for name in (*LABELS, "maze_dialect")}
        change_game(course, None, library=load_library(game.library), **fields)


def _with_fields(before: CourseGame, fields: Mapping[str, Any]) -> CourseGame:
    game = copy(before)
    game.rules = Rules.named(fields.get("rules", game.rules)).name
    game.length = fields.get("length", game.length)
    game.limits = TimeLimits.parse(fields.get("limits", game.limits)).document()
    game.layouts = list(fields.get("layouts", game.layouts))
    game.maze_dialect = fields.get("maze_dialect", game.maze_dialect)
    if "library" in fields:
        library = fields["library"]
        game.library = store_library(game.course_id, library) if library else ""
    return game


def _require_layouts(game: CourseGame, before: CourseGame) -> None:
    """Refuse a layout that was deleted after the settings had been validated."""
    try:
        layouts_named(set(game.layouts) - set(before.layouts), game.course_id)
    except LayoutError as error:
        raise Refusal(f"Nothing was saved, because a layout no longer exists. {error}") from error


def _checked_parts(game: CourseGame) -> tuple[object, ...]:
    return game.rules, TimeLimits.parse(game.limits), game.library


def _update_built_in_baselines(course: Course) -> list[str]:
    """Submit the current code for baselines that are built-in teams of an earlier release.

    The old code returns home with its food, even under rules in which food need not be carried.
    """
    names = {old.sha256: name for name in baselines() for old in earlier_teams(name)}
    agents = Agent.objects.filter(team__course=course, team__is_baseline=True)
    newest = {agent.team_id: agent for agent in agents.select_related("team").order_by("version")}
    outdated = [
        agent
        for agent in newest.values()
        if agent.sha256 in names and agent.sha256 != baselines()[names[agent.sha256]].sha256
    ]
    lock_rows(Team.objects.filter(pk__in=[agent.team_id for agent in outdated]))
    for agent in outdated:
        name = names[agent.sha256]
        added = uploads.add_version(
            team=agent.team, user=None, filename=name, archive=baselines()[name], quota=False
        )
        if agent.published:
            Agent.objects.filter(pk=added.pk).update(published=True)
    return sorted(agent.team.name for agent in outdated)


def _follows_game(tournament: Tournament) -> bool:
    """A requested start fixes the game, unless it waits for teams that the game may have broken."""
    if tournament.state == TournamentState.DRAFT:
        return True
    return bool(entrant_obstacles(tournament, entrants_of(tournament)))


def _running(course: Course, following: list[int]) -> list[str]:
    running = course.tournaments.filter(state__in=(*LIVE_STATES, TournamentState.STARTING))
    return list(running.exclude(pk__in=following).order_by("pk").values_list("name", flat=True))


def _update_drafts(
    course: Course,
    drafts: list[Tournament],
    actor: User | None,
    old: GameFields,
    new: GameFields,
    change: GameChange,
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
    for draft in drafts:
        if fields := follow(draft.name, vars(draft)):
            Tournament.objects.filter(pk=draft.pk).update(**fields)
            sentence = "Updated the draft to follow the course's game."
            record(tournament=draft, actor=actor, action=Action.EDIT, sentence=sentence)


def _sentences(before: CourseGame, after: CourseGame) -> list[str]:
    sentences = game_changes(before, after)
    if before.maze_dialect != after.maze_dialect:
        sentences.append(f"Changed the game's maze generator to {after.maze_dialect}.")
    if before.library != after.library:
        verb = "Removed" if not after.library else "Replaced" if before.library else "Added"
        digests = " with ".join(one.library[:12] for one in (before, after) if one.library)
        sentences.append(f"{verb} the course library {digests}.")
    return sentences
