"""Telling teams and staff about deadlines that have moved, and about a changed game or late window.

The caller compares the deadlines before and after a whole change, so that a team gets one
notification however many of its deadlines move.
"""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, tzinfo
from typing import NamedTuple

from tournament.core.plurals import counted
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.games.labels import game_changes
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import minute_of
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.models import Tournament

from .services import Notification, notify_teams


class OwnDeadline(NamedTuple):
    closes: datetime | None
    penalty_after: datetime | None = None


@dataclass(frozen=True)
class Deadlines:
    """A snapshot of the deadlines of one draft, or of one run that has no draft yet.

    `fixed` maps teams to the end of their extension, if it was given as a date and not in hours.
    `run` is the tournament, which may be unsaved.
    """

    name: str
    common: datetime | None
    teams: Collection[int]
    extended: Mapping[int, OwnDeadline]
    fixed: Mapping[Team, datetime]
    run: Tournament

    def of(self, team: int) -> OwnDeadline:
        return self.extended.get(team) or OwnDeadline(self.common)


class Move(NamedTuple):
    before: Deadlines
    after: Deadlines


def deadlines_of(draft: Tournament) -> Deadlines:
    common = draft.submissions_close_at
    extensions = list(draft.extensions.filter(outcome="", window_until=None).select_related("team"))
    return Deadlines(
        draft.name,
        common,
        set(candidates(draft).values_list("pk", flat=True)),
        {
            one.team_id: OwnDeadline(own.closes, own.free_until)
            for one in extensions
            if common and (own := deadlines.deadline_of(one)).closes > common
        },
        {one.team: one.one_off_until for one in extensions if one.one_off_until and not one.hours},
        draft,
    )


def announce(course: Course, moves: Iterable[Move]) -> list[str]:
    """Notify the teams whose deadlines have moved, and return warnings for staff.

    A team is told the details of its first moved deadline only. Call this last in a transaction,
    because notifications come late in the lock order.
    """
    by_team: dict[int, list[Move]] = defaultdict(list)
    warnings: list[str] = []
    changed: dict[int, Notification] = {}
    for move in moves:
        before, after = move
        if (
            after.common
            and not changed.keys() >= set(after.teams)
            and (news := _changed_terms(move))
        ):
            changed = dict.fromkeys(after.teams, news) | changed
        has_moved = _minutes([before.common]) != _minutes([after.common])
        for team in after.teams if has_moved else after.extended:
            if team in before.teams and _minutes(before.of(team)) != _minutes(after.of(team)):
                by_team[team].append(move)
        if has_moved:
            warnings += _fixed_time_warnings(after, course.zone)
    key = f"moved-{secrets.token_hex(8)}"
    notifications = {
        team: Notification(
            key, own[0].after.name, _sentence(team, own, course.zone), "my-team/", "My team"
        )
        for team, own in by_team.items()
    }
    for found in filter(None, (notifications, changed)):
        notify_teams(course.pk, found)
    return warnings


def _changed_terms(move: Move) -> Notification | None:
    old, new = move.before.run, move.after.run
    sentences = game_changes(old, new)
    if new.late_hours and new.late_hours != old.late_hours:
        hours = counted(new.late_hours, "hour")
        sentences.append(f"You can now submit up to {hours} late. {rate_sentence(new)}")
    elif old.late_hours and not new.late_hours:
        sentences.append("The late window was removed.")
    if not sentences:
        return None
    key = f"terms-{secrets.token_hex(8)}"
    return Notification(key, move.after.name, " ".join(sentences), "rules/", "Course rules")


def _minutes(moments: Iterable[datetime | None]) -> list[datetime | None]:
    return [one and minute_of(one) for one in moments]


def _sentence(team: int, moves: list[Move], zone: tzinfo) -> str:
    old, new = moves[0].before.of(team), moves[0].after.of(team)
    if new.closes is None:
        return "The deadline was removed. You can submit until the tournament starts."
    text = f"Your deadline is now {format_moment(new.closes, zone)}"
    if old.closes and old.closes != new.closes:
        text += f" instead of {format_moment(old.closes, zone)}"
    text += ". This includes your extra time." if team in moves[0].after.extended else "."
    text += deadlines.penalty_note(moves[0].after.run, new.penalty_after)
    if others := len(moves) - 1:
        text += f" {counted(others, 'other deadline')} moved too."
    return text


def _fixed_time_warnings(after: Deadlines, zone: tzinfo) -> Iterator[str]:
    """Yield a warning for each extension whose fixed end did not move with the deadline."""
    for team, until in after.fixed.items():
        is_overtaken = after.common is not None and until <= after.common
        yield (
            f"The extra time of {team} for {after.name} still ends on {format_moment(until, zone)}"
            + (", so it has no effect." if is_overtaken else ".")
            + " To make it follow the deadline, give it again in hours."
        )
