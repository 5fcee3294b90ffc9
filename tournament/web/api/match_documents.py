"""The API's replays and logs, which tournament, practice and trial matches share.

Both are in the formats of the engine's files, so the command line can save them unchanged.
"""

from __future__ import annotations

from typing import Any, Literal

from django.http import Http404, HttpRequest, HttpResponse
from ninja import Field, Schema

from pacman_engine.cli.local.logs_file import LOGS_FORMAT
from pacman_engine.match.log import LogDoc, log_for_display, stored_log
from pacman_engine.match.replay import FORMAT, End, ReplayError
from pacman_engine.teams.faults import Side
from tournament.core.sanitize import plain_document
from tournament.domain.permissions import Resource, require
from tournament.results.replays.labels import labelled_file
from tournament.web.common.match_viewer import WatchableMatch, load_replay


class ReplayFault(Schema):
    team: Side
    agent: int
    move: int
    kind: str


class MatchReplay(Schema):
    """The record of a match. `pacman-engine view`, `debug` and `verify` read this document."""

    format: str = Field(description=f"`{FORMAT}`.")
    rules: str
    rules_version: str
    engine_version: str
    layout_name: str
    layout: str = Field(description="The layout as text.")
    seed: str
    starter: int = Field(description="The index of the agent that moves first.")
    length: int = Field(description="The move limit.")
    red: str = Field(description="The red team's name.")
    blue: str
    moves: str = Field(description="One letter per move: `N`, `S`, `E`, `W`, or `-` for Stop.")
    end: End
    score: int = Field(description="Red's lead over blue.")
    faults: list[ReplayFault]
    digest: str
    evidence: dict[str, Any] = Field(
        {}, description="The runtime, the code's digests, the time limits and the fuel used."
    )


class LogFrame(Schema):
    # Do not add `variables`: released command lines reject a log with an unknown key.
    file: str
    line: int
    function: str
    code: str
    own: bool = Field(description="True if the file is part of the team's submission.")


class LogFault(Schema):
    """The error by which the team forfeited."""

    kind: str
    agent: int
    move: int
    message: str
    traceback: list[LogFrame]
    hint: str = Field(description="Advice, which may end with a stable code in square brackets.")


class LogSeconds(Schema):
    total: float
    slowest: float
    slowest_move: int


class LogWarning(Schema):
    """A move that got a time warning."""

    agent: int
    move: int
    seconds: float


class LogCall(Schema):
    """The output of one call to the team's code."""

    call: str = Field(
        description="The kind of call, or `match` if the output is not split by call."
    )
    agent: int
    move: int
    stdout: str
    stderr: str
    drawn: str = Field(description="The debug drawings, in the encoding that the viewer reads.")
    truncated: bool


class TeamLog(Schema):
    fault: LogFault | None
    seconds: LogSeconds
    warnings: list[LogWarning]
    calls: list[LogCall]


class MatchLogs(Schema):
    """One team's log, in the format of the `.logs.json` file next to a replay."""

    format: str = Field(description=f"`{LOGS_FORMAT}`.")
    digest: str = Field(description="The digest of the match's replay.")
    logs: dict[Literal["red", "blue"], TeamLog] = Field(description="Only the requested side.")


def replay_response(match: WatchableMatch) -> HttpResponse:
    """Return the replay's file. Declare the response as `MatchReplay`."""
    data = labelled_file(match.replay_sha256, match.labels)
    return HttpResponse(data, content_type="application/json")


def match_logs(request: HttpRequest, match: WatchableMatch, side: Side) -> dict[str, Any]:
    """Return the content of `MatchLogs`, if the caller may read the log of that side."""
    if side not in match.logs:
        raise Http404("There is no log for this team in this match.")
    require(request.user, Resource.LOGS, match.logs[side].team)
    try:
        digest = load_replay(match)["digest"]
    except ReplayError as error:
        raise Http404(f"This replay cannot be loaded: {error}") from error
    log = _by_call(log_for_display(match.logs[side].read()), side)
    return {"format": LOGS_FORMAT, "digest": digest, "logs": {side.value: plain_document(log)}}


def _by_call(log: LogDoc, side: Side) -> LogDoc:
    """Return a log with its output in `calls`. Older logs do not split the output by call."""
    if not log["calls"] and (log["stdout"] or log["stderr"]):
        output = {name: log[name] for name in ("stdout", "stderr", "truncated")}
        call = {"call": "match", "agent": int(side is Side.BLUE), "move": 0, "drawn": ""}
        log = {**log, "calls": [{**call, **output}]}
    return stored_log(log, by_call=True)
