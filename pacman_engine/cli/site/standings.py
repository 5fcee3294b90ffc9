"""The `standings` command, which shows the leaderboard or a tournament's standings."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from pacman_engine.cli.site.command import Outcome, Session, open_session, site_command
from pacman_engine.cli.site.text import format_rating, format_time
from pacman_engine.cli.tables import format_table
from pacman_engine.client.connection import MAX_PAGE_SIZE
from pacman_engine.client.lookups import find_in_course

Row = Mapping[str, Any]
_TOTALS = ("won", "drawn", "lost")


@site_command
def run(options: argparse.Namespace) -> Outcome:
    with open_session(options) as session:
        session.refresh_settings()
        if options.tournament:
            return _standings(session, options.tournament)
        return _leaderboard(session)


def _leaderboard(session: Session) -> Outcome:
    course = session.course
    rows = session.connection.items(session.path("ratings"))
    table = _table(
        session,
        rows,
        ("rating", *_TOTALS),
        lambda row: (_rating(row), *(row[key] for key in _TOTALS)),
    )
    empty = "It is empty until the results of a rated tournament are public."
    lines = [f"{course['name']}, leaderboard", *(table if rows else [empty])]
    return Outcome({"course": course, "tournament": None, "items": rows}, lines)


def _rating(row: Row) -> str:
    """Format a team's rating, adding "from vN" if another submission, vN, earned it."""
    rating = format_rating(row["rating"], row["margin"])
    is_inherited = row["rated_version"] not in (None, row["version"])
    return f"{rating} from v{row['rated_version']}" if is_inherited else rating


def _standings(session: Session, wanted: str) -> Outcome:
    connection, course = session.connection, session.course
    tournament = find_in_course(connection, course["slug"], "tournament", wanted)
    path = f"/tournaments/{tournament['slug']}/standings"
    pages = list(connection.pages(path, limit=MAX_PAGE_SIZE))
    rows = [row for page in pages for row in page["items"]]
    state = {key: pages[0][key] for key in ("is_final", "frozen_at")}
    if state["frozen_at"]:
        title = f"standings frozen at {format_time(state['frozen_at'], course)}"
    else:
        title = "final standings" if state["is_final"] else "provisional standings"
    table = _table(
        session,
        rows,
        ("points", *_TOTALS, "score", "forfeits"),
        lambda row: (
            *(row[key] for key in ("points", *_TOTALS)),
            f"{row['score_difference']:+}",
            row["forfeits"],
        ),
    )
    lines = [f"{tournament['name']}, {title}", *(table if rows else ["No results yet."])]
    return Outcome({"course": course, "tournament": tournament, **state, "items": rows}, lines)


def _table(
    session: Session,
    rows: Sequence[Row],
    headings: Sequence[str],
    numbers: Callable[[Row], Sequence[object]],
) -> list[str]:
    own = session.course["team"] and session.course["team"]["slug"]
    marks = ["*" if row["team"]["slug"] == own else "" for row in rows]
    cells = [
        (mark, row["rank"] or "-", _team_name(row), *numbers(row))
        for mark, row in zip(marks, rows, strict=True)
    ]
    table = format_table([("", "rank", "team", *headings), *cells], left={2})
    return [*table, "", "* your team"] if any(marks) else table


def _team_name(row: Row) -> str:
    name = str(row["team"]["name"])
    if row.get("state", "active") != "active":
        return f"{name} ({row['state']})"
    return f"{name} (baseline)" if row["is_baseline"] else name
