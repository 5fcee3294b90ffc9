"""The `status` command, which summarises the user's team, submissions and deadlines."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pacman_engine.cli.course_game import describe_game, library_folder
from pacman_engine.cli.site.check import error_lines, sandbox_arguments
from pacman_engine.cli.site.command import Outcome, open_session, site_command, warn
from pacman_engine.cli.site.text import (
    describe_level,
    describe_submission,
    expiry_warning,
    format_rating,
    format_time,
    time_left,
)
from pacman_engine.client.course_settings import CourseSettings

Document = Mapping[str, Any]
_MAX_DEADLINES = 3
_TEAM_KEYS = ("team", "active_submission", "latest_submission")
_RANK_KEYS = ("rank", "ranked_teams", "rating", "rating_margin")


@site_command
def run(options: argparse.Namespace) -> Outcome:
    with open_session(options) as session:
        connection, course = session.connection, session.course
        account = connection.get("/me")
        own = connection.get(session.path("my-team")) if course["team"] else None
        deadlines = connection.items(session.path("deadlines"))
        error = own and own["error"]
        settings = session.refresh_settings()
        rows = [
            ("Site", connection.site_url),
            ("User", account["username"]),
            ("Course", course["name"] + (" (archived)" if course["is_archived"] else "")),
            *_game_rows(settings),
            *_team_rows(own, course),
            *_deadline_rows(deadlines, course),
        ]
        document = {
            "site_url": connection.site_url,
            "user": account,
            "course": course,
            **{key: own[key] if own else None for key in (*_TEAM_KEYS, *_RANK_KEYS)},
            "agent_error": error,  # "error" would mean that the command failed
            "deadlines": deadlines,
        }
        if warning := expiry_warning(account, connection.site_url):
            warn(warning)
    lines = [f"{label and f'{label}:':11}{text}" for label, text in rows]
    return Outcome(document, [*_failure(error, own or {}), *lines] if error else lines)


def _failure(error: Document, own: Document) -> list[str]:
    is_team_folder = any(Path(name).is_file() for name in ("myTeam.py", "my_team.py"))
    context = f"{error['context'].removesuffix('.')}. Report: {error['url']}"
    submissions = filter(None, (own["active_submission"], own["latest_submission"]))
    failed = next((one for one in submissions if one["version"] == error.get("version")), None)
    team = ["." if is_team_folder else "myteam", *sandbox_arguments(failed)]
    return [*error_lines(error, context, team), ""]


def _game_rows(settings: CourseSettings | None) -> list[tuple[str, str]]:
    if settings is None:
        return []
    rows = [("Game", describe_game(settings)), ("Library", library_folder(settings))]
    return [(label, text) for label, text in rows if text]


def _team_rows(own: Document | None, course: Document) -> list[tuple[str, str]]:
    if own is None:
        return [("Team", f"none; create or join one at {course['url']}")]
    active, latest = own["active_submission"], own["latest_submission"]
    failed_version = (own.get("error") or {}).get("version")
    rows = [
        ("Team", own["team"]["name"]),
        ("Active", describe_submission(active, course) if active else "no accepted submission yet"),
    ]
    if active and active["is_failing"] and failed_version != active["version"]:
        rows.append(("", f"It often forfeits matches. See {active['url']}"))
    if latest and not (active and active["id"] == latest["id"]):
        rows += [("Latest", describe_submission(latest, course)), ("", latest["url"])]
    levels = {one["version"]: one["level"] for one in (active, latest) if one and one.get("level")}
    if levels:
        rows.append(("Level", "; ".join(describe_level(*item) for item in levels.items())))
    rank = f"{own['rank']} of {own['ranked_teams']}" if own["rank"] else "not ranked yet"
    if own["rating"] is not None:
        rank += f", rating {format_rating(own['rating'], own['rating_margin'])}"
    return [*rows, ("Rank", rank)]


def _deadline_rows(deadlines: Sequence[Document], course: Document) -> list[tuple[str, str]]:
    texts = [_describe_deadline(one, course) for one in deadlines[:_MAX_DEADLINES]] or ["none"]
    if len(deadlines) > _MAX_DEADLINES:
        texts.append(f"and {len(deadlines) - _MAX_DEADLINES} more")
    return [("" if index else "Deadlines", text) for index, text in enumerate(texts)]


def _describe_deadline(one: Document, course: Document) -> str:
    extension = one["extension"] or {}
    when = _late_window(one, course) if extension.get("is_late_window") else _own_time(one, course)
    text = f"{one['name']}, {when}" + (f": {one['status']}" if one["status"] else "")
    return f"{text}. {extension['penalty']}" if extension.get("penalty") else text


def _late_window(one: Document, course: Document) -> str:
    late, due = (
        f"late until {format_time(one['deadline'], course)}",
        one["extension"]["penalty_after"],
    )
    if due is None:
        return f"{late} ({time_left(one['deadline'])}, without a penalty)"
    return f"{format_time(due, course)} ({time_left(due)}; {late}, with a penalty)"


def _own_time(one: Document, course: Document) -> str:
    when = f"{format_time(one['deadline'], course)} ({time_left(one['deadline'])}"
    if extension := one["extension"]:
        when += ", with your extra time"
        if extension["is_penalised"]:
            after = extension["penalty_after"]
            when += " and a late penalty" + (
                f" after {format_time(after, course)}" if after else ""
            )
    return f"{when})"
