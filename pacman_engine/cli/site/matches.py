"""The `matches` command, which lists tournament matches with their IDs."""

from __future__ import annotations

import argparse
from collections.abc import Mapping
from typing import Any

from pacman_engine.cli.site.command import Outcome, open_session, site_command
from pacman_engine.cli.tables import format_table
from pacman_engine.client.lookups import find_in_course
from pacman_engine.client.shell import command

Match = Mapping[str, Any]
_OPPONENTS = {"red": "blue", "blue": "red"}


@site_command
def run(options: argparse.Namespace) -> Outcome:
    with open_session(options) as session:
        session.refresh_settings()
        connection, course = session.connection, session.course
        team, tournament = None if options.all else course["team"], None
        if options.team:
            team = find_in_course(connection, course["slug"], "team", options.team)
        if options.tournament:
            tournament = find_in_course(
                connection, course["slug"], "tournament", options.tournament
            )
        found = connection.items(
            session.path("matches"),
            at_most=options.limit + 1,
            team=team and team["slug"],
            tournament=tournament and tournament["slug"],
        )
        matches, has_more = found[: options.limit], len(found) > options.limit
        whose = f" of {team['name']}" if team else ""
        subject = f"{whose} in {(tournament or course)['name']}"
        if matches:
            lines = [f"Matches{subject}, newest first", *_table(matches, team), ""]
            lines += ["There are more matches. Raise --limit to list them."] if has_more else []
            lines.append(f"To watch a match, run: {command()} view {matches[0]['id']}")
        else:
            lines = [f"There are no matches{subject} to show yet."]
    filters = {"course": course, "team": team, "tournament": tournament}
    return Outcome({**filters, "has_more": has_more, "items": matches}, lines)


def _table(matches: list[Match], team: Mapping[str, Any] | None) -> list[str]:
    if team:
        headings = ("side", "opponent", "result", "score")
        middles = [_team_cells(match, team["slug"]) for match in matches]
    else:
        headings = ("red", "blue", "winner", "score")
        middles = [
            (_name(match, "red"), _name(match, "blue"), match["winner"], f"{match['score']:+}")
            for match in matches
        ]
    rows = [
        (match["id"], match["tournament"]["name"], *middle, match["layout"], _remarks(match))
        for match, middle in zip(matches, middles, strict=True)
    ]
    return format_table([("ID", "tournament", *headings, "layout", ""), *rows], {1, 2, 3, 4, 6, 7})


def _team_cells(match: Match, slug: str) -> tuple[str, str, str, str]:
    side = "red" if match["red"]["team"]["slug"] == slug else "blue"
    opponent = _OPPONENTS[side]
    result = {side: "won", opponent: "lost"}.get(match["winner"], "draw")
    score = match["score"] if side == "red" else -match["score"]
    return f"{side} (v{match[side]['version']})", _name(match, opponent), result, f"{score:+}"


def _name(match: Match, side: str) -> str:
    return str(match[side]["team"]["name"])


def _remarks(match: Match) -> str:
    remarks = [f"{error['side']} {error['description']}" for error in match["errors"]]
    if match["pairing"]["annulled"]:
        remarks.append("annulled")
    elif match["ruling"] and match["ruling"]["decision"] != "stands":
        remarks.append(f"ruling: {match['ruling']['decision']}")
    return "; ".join(remarks)
