"""Handlers for requests from a web page to the engine, which runs as WebAssembly in the browser.

A request is a JSON object whose `do` key is one of the names in `_HANDLERS`. Team archives are
passed as files. Responses and progress updates are also JSON. If a file is not a valid team, the
response has a `refused` message. If a team that should play has a syntax error, the response also
describes the error as `fault`.

A request that starts new matches has the course's `game`, as `Game.document` writes it. If the game
or the replay names a library, the library is passed as the file `library`.
"""

from __future__ import annotations

import base64
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from pacman_engine.check import check_in_turn
from pacman_engine.layout import Layout
from pacman_engine.match.evidence import library_of
from pacman_engine.match.game import Game, WrongLibrary
from pacman_engine.match.replay import unsupported_rules_error, verify
from pacman_engine.match.rerun import (
    first_difference,
    fuel_note,
    rerun_match,
    unsupported_version_error,
)
from pacman_engine.runtime import find_image
from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import Side
from pacman_engine.teams.library import Library, sha256_of
from pacman_engine.teams.upload.archive import ArchiveError, TeamArchive, read_upload
from pacman_engine.teams.upload.canonical_zip import parse_archive
from pacman_engine.trials.comparison import Comparison, Plan, Result
from pacman_engine.trials.practice import plain_match, practise, practise_against_recording

Document = dict[str, Any]
_PAIRS_PER_REQUEST = 10  # the page requests the next batch with fresh memory
_NO_CODEC = "A source file uses an encoding that this page cannot read. Save the file as UTF-8."


@dataclass(frozen=True)
class RequestIO:
    """Callbacks to read a request's files, send partial results and report progress."""

    read: Callable[[str], bytes]
    send_update: Callable[[Document], None]
    progress: Callable[[float], None]


class _InvalidSource(Exception):
    """A syntax error in one of a team's files, with the `fault` for the page to show."""

    def __init__(self, message: str, fault: Document) -> None:
        super().__init__(message)
        self.fault = fault


def handle_request(request: Document, slot: RequestIO) -> Document:
    """Handle a request from the web page to the in-browser engine, and return the response.

    Raises `HostFault` if this machine cannot run the request.
    """
    try:
        return _HANDLERS[request["do"]](request, slot)
    except ArchiveError as error:
        return {"refused": error.sentence, "choices": error.choices}
    except WrongLibrary as error:
        return {"refused": f"{error} Reload the page."}
    except _InvalidSource as error:
        return {"refused": str(error), "fault": error.fault}


def _reject_syntax_error(fault: Document | None, version: str = "", is_open: bool = True) -> None:
    """Raise `_InvalidSource` if `fault` is Python's failure to compile one of the team's files.

    Python compiles a file when the team imports it, so unused files are ignored, as on the server.
    `version` names the team in the message. If `is_open` is false (the editor shows another
    version), the fault gets no traceback, because the page would mark the line in different code.
    """
    if not fault or not fault["traceback"]:
        return
    frame = fault["traceback"][-1]
    if frame["own"] and not frame["function"]:  # only a syntax error's frame has no function
        location = ", ".join(filter(None, (version, frame["file"], f"line {frame['line']}")))
        shown = fault if is_open else {**fault, "traceback": []}
        raise _InvalidSource(f"Syntax error in {location}.", shown)


def _team(request: Document, slot: RequestIO, file: str = "upload") -> TeamArchive:
    """Read a team from one of the request's files, validating it like an upload to the site."""
    name, main = request["name"], request["main"]
    try:
        return read_upload(slot.read(file), name, main=main)
    except LookupError as error:
        raise ArchiveError("source_encoding", _NO_CODEC) from error


def _library(sha256: str, slot: RequestIO) -> Library | None:
    return Library.parse(slot.read("library")) if sha256 else None


def _game(request: Document, slot: RequestIO) -> Game:
    document = request.get("game", {})
    return Game.parse(document, _library(document.get("library", ""), slot))


def _open(request: Document, slot: RequestIO) -> Document:
    team = _team(request, slot)
    files = [[name, base64.b64encode(data).decode()] for name, data in sorted(team.files.items())]
    return {"files": files, "main": team.main, "warnings": team.notes}


def _play(request: Document, slot: RequestIO) -> Document:
    stored = slot.read("opponent")
    team, opponent = _team(request, slot), parse_archive(stored) if stored else None
    image, game = find_image(request["image"]), _game(request, slot)
    played = practise(request["match"], team, opponent, image, slot.send_update, game)
    _reject_syntax_error(played["fault"])
    return played


def _debug(request: Document, slot: RequestIO) -> Document:
    if foreign := unsupported_rules_error(request["replay"]):
        return {"refused": foreign}
    played = practise_against_recording(
        request["replay"],
        Side(request["side"]),
        _team(request, slot),
        parse_archive(slot.read("opponent")),
        find_image(request["image"]),
        slot.send_update,
        _library(library_of(request["replay"]) or request.get("library", ""), slot),
    )
    _reject_syntax_error(played["fault"])
    return played


def _check(request: Document, slot: RequestIO) -> Document:
    return check_in_turn(
        _team(request, slot),
        baseline=parse_archive(slot.read("opponent")),
        image=find_image(request["image"]),
        layouts=[Layout.stored(text, name) for name, text in request["layouts"]],
        on_step=slot.send_update,
        game=_game(request, slot),
    )


def _compare(request: Document, slot: RequestIO) -> Document:
    """Play a few more matches between a team's two versions, and return the results so far.

    Matches are played in pairs, one match per version. The web page gets an update before each
    pair.

    `request["pairs"]` has the results of earlier requests. `request["versions"]` has the `name` and
    `main` values with which to load the uploaded files `old` and `new`. The opponents are in the
    files `opponent-0`, `opponent-1` and so on.
    """
    plan = Plan(request["opponents"], len(request["layouts"]), request["seed"])
    before = ((Result(*old), Result(*new)) for old, new in request["pairs"])
    comparison = Comparison(plan, request["names"], before)
    files = zip(request["versions"], ("old", "new"), strict=True)
    teams = [_team(version, slot, file) for version, file in files]
    image, until = find_image(request["image"]), len(comparison.pairs) + _PAIRS_PER_REQUEST
    game = _game(request, slot)

    def play_pair(game: Game) -> tuple[Result, Result]:
        setup = plan[len(comparison.pairs)]
        board, layout = request["layouts"][setup.board]
        match = {"board": board, "layout": layout, "side": setup.side, "seed": setup.seed}
        opponent = parse_archive(slot.read(f"opponent-{setup.opponent}"))
        old, new = (plain_match(match, team, opponent, image, game).play() for team in teams)
        old_name, new_name = request["names"]
        _reject_syntax_error(new.logs[setup.side]["fault"], new_name)
        _reject_syntax_error(old.logs[setup.side]["fault"], old_name, is_open=False)
        return Result.of(old.replay, setup.side), Result.of(new.replay, setup.side)

    if not comparison.pairs:
        play_pair(replace(game, length=AGENTS))  # one move per agent finds a syntax error
    found = {**comparison.document(), "pairs": comparison.pairs}
    while not comparison.is_over and len(comparison.pairs) < until:
        slot.send_update(found)
        comparison.add(play_pair(game))
        found = {**comparison.document(), "pairs": comparison.pairs}
    return found


def _verify(request: Document, slot: RequestIO) -> Document:
    """Verify a replay and return a dict with the first `difference` (None if it is valid).

    If the request's `agents` is true, the agents are re-run as well. The dict then has a `note` if
    their fuel could not be compared.
    """
    replay = request["replay"]
    if (
        foreign := unsupported_version_error(replay)
        if request["agents"]
        else unsupported_rules_error(replay)
    ):
        return {"refused": foreign}
    if problems := verify(replay):
        return {"difference": problems[0]}
    if not request["agents"]:
        return {"difference": None}
    teams = [parse_archive(slot.read(side)) for side in ("red", "blue")]
    library = _library(library_of(replay), slot)
    found = [*(team.sha256 for team in teams), sha256_of(library)]
    if found != [*replay["evidence"]["archives"], library_of(replay)]:
        return {
            "difference": (
                "The code downloaded from the site does not match the code that played this match."
            )
        }
    image = find_image(replay["evidence"]["runtime"]["image"])
    played = rerun_match(replay, teams, image, library=library, progress=slot.progress)
    note = fuel_note(replay["evidence"]["runtime"])
    return {"difference": first_difference(replay, played), **({"note": note} if note else {})}


_HANDLERS = {
    "open": _open,
    "play": _play,
    "debug": _debug,
    "check": _check,
    "compare": _compare,
    "prove": _verify,
}
