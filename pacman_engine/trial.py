"""Whole matches of a team that may play: what shows only late in a match, or on another board.

They follow the check of an upload and reject nobody: they warn. Board, opponent, side and seed of
each stand in the document of the trial, so it can be made again, and `play` with the same seed
plays the same match. A match is stopped when the team's moves have taken `MOST_SECONDS`.
"""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import product
from time import monotonic
from typing import TYPE_CHECKING, Any

from pacman_engine.agents import BASELINE
from pacman_engine.check_times import slow_moves, times, warnings
from pacman_engine.faults import Side
from pacman_engine.layout import Layout, LayoutError, load_layout
from pacman_engine.match_log import LogDoc
from pacman_engine.practice import spec_of
from pacman_engine.referee import Contestant, MatchRecord, play_match
from pacman_engine.replay import End, Replay
from pacman_engine.rerun import with_evidence
from pacman_engine.teams.backends import opener
from pacman_engine.teams.check_teams import Account, Watching
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trial_text import GIVEN_UP, STOPPED, own_move, standing, told

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

FORMAT = "pacman-trial/1"
BOARDS = ("citadel", "glowworm")
"""The largest of our boards and the smallest, where no others matter."""
OPPONENTS = ("baseline", "self")
LENGTH = 1200
MOST_SECONDS = 60.0
"""So long the moves of a team may take in one match, in the seconds of its backend."""
MOST_WALL_SECONDS = 120.0
"""After so long a match is given up, on a machine that is too busy for it."""
_LOOK = 0.5  # seconds
Document = dict[str, Any]
Watch = Callable[[float], None]
Keep = Callable[[Replay, Mapping[Side, LogDoc]], Document]


def new_trial(layouts: Sequence[Layout] = ()) -> Document:
    """The document of a trial of which nothing has been played.

    ``layouts`` are the boards that matter to the team: it plays on the first two, and on no other.
    """
    places = [_place(layout) for layout in layouts[: len(BOARDS)]] or [{"board": b} for b in BOARDS]
    pairs = list(product(OPPONENTS, places * (len(BOARDS) // len(places))))
    return {
        "format": FORMAT,
        "matches": [_planned(number, *pair) for number, pair in enumerate(pairs, start=1)],
    }


def _place(layout: Layout) -> Document:
    """The name of a board and, unless it is one of ours, its text."""
    with suppress(LayoutError):
        if load_layout(layout.name) == layout:
            return {"board": layout.name}
    return {"board": layout.name, "layout": layout.text}


def _planned(number: int, opponent: str, place: Document) -> Document:
    return {
        **place,
        "opponent": opponent,
        "side": str(Side.RED if number % 2 or opponent == "self" else Side.BLUE),
        "seed": str(number),
        "state": "waiting",
        "end": "",
        "moves": 0,
        "score": None,
        "seconds": 0.0,
        "fault": None,
        "warnings": [],
    }


def waiting(trial: Mapping[str, Any]) -> list[int]:
    """The places of the matches that have not been played."""
    return [n for n, match in enumerate(trial["matches"]) if match["state"] == "waiting"]


def faults(trial: Mapping[str, Any]) -> list[Document]:
    """The first match of each different fault."""
    found: dict[str, Document] = {}
    for match in trial["matches"]:
        if match["fault"]:
            found.setdefault(match["warnings"][0], match)
    return list(found.values())


def play(
    match: Mapping[str, Any],
    archive: TeamArchive,
    *,
    backend: str,
    image: Image | None = None,
    limits: TimeLimits | None = None,
    nice: int = 0,
    watch: Watch | None = None,
    keep: Keep | None = None,
) -> Document:
    """Play a match of a trial; returns its document with what it came to.

    ``keep`` gets the replay and the team's own logs; what it returns is added to the document.
    ``watch`` is told the share that is done, about twice a second and in the caller's thread; what
    it raises ends the match. With ``nice`` the match gives way to other programs of this machine,
    where it has such an order. Raises `BackendUnavailable` or `HostFault` when it cannot be played
    here.
    """
    game = _Game(match, archive, backend, image, limits or TimeLimits())
    record = game.played(nice, watch or (lambda share: None))
    if record is None:
        return {**match, "state": "played", "end": GIVEN_UP}
    kept = keep(game.replay(record), game.own_logs(record)) if keep else {}
    return {**match, "state": "played", **game.outcome(record), **kept}


class _Game:
    """One match, played in a thread of its own: a call of a team cannot be ended from outside."""

    def __init__(
        self,
        match: Mapping[str, Any],
        archive: TeamArchive,
        backend: str,
        image: Image | None,
        limits: TimeLimits,
    ) -> None:
        self._limits = limits
        self._image = image
        self._in_this_process = backend == "none"
        self._spec = spec_of({**match, "layout": _layout(match).text, "length": LENGTH}, image)
        side = Side(match["side"])
        team = opener(backend, archive, image)
        self._own = {side: Watching(team)}
        opponent = archive if match["opponent"] == "self" else find_team(BASELINE)
        self._archives = [archive if one is side else opponent for one in Side]
        if match["opponent"] == "self":
            self._own[side.other] = Watching(team)
            self._seats = {one: Contestant(str(one), seat, {}) for one, seat in self._own.items()}
        else:
            baseline = Contestant(BASELINE, opener(backend, opponent, image), {})
            self._seats = {
                side: Contestant("your agent", self._own[side], {}),
                side.other: baseline,
            }
        self._moves = 0
        self._over = threading.Event()
        self._left = threading.Event()
        self._record: MatchRecord | None = None
        self._error: BaseException | None = None

    def played(self, nice: int, watch: Watch) -> MatchRecord | None:
        """The finished match; None if this machine took too long for it."""
        thread = threading.Thread(target=self._run, args=(nice,), name="trial", daemon=True)
        thread.start()
        until = monotonic() + MOST_WALL_SECONDS
        try:
            while not self._over.wait(_LOOK):
                watch(self._moves / LENGTH)
                if monotonic() > until:
                    break
        finally:
            self._left.set()
        if not self._over.is_set():
            if self._in_this_process:  # its folder and modules are in the way of the next match
                thread.join()
            return None
        if self._error is not None:
            raise self._error
        return self._record

    def _run(self, nice: int) -> None:
        try:
            if nice:
                with suppress(AttributeError, OSError):  # other systems have no such order
                    os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), nice)
            red, blue = self._seats[Side.RED], self._seats[Side.BLUE]
            self._record = play_match(self._spec, red, blue, limits=self._limits, cut=self._enough)
        except BaseException as error:  # raised again where the match was asked for
            self._error = error
        finally:
            self._over.set()

    def _enough(self, moves: int) -> bool:
        self._moves = moves
        thought = sum(team.account.calls.get("act", 0.0) for team in self._own.values())
        return self._left.is_set() or thought > MOST_SECONDS

    def _thought(self) -> float:
        return sum(sum(team.account.calls.values()) for team in self._own.values())

    def replay(self, record: MatchRecord) -> Replay:
        """With evidence, unless it was stopped: its agents reckoned with another length then."""
        if self._image is None or record.fuel is None or record.replay["length"] < LENGTH:
            return record.replay
        return with_evidence(record, self._archives, self._image, self._limits)

    def own_logs(self, record: MatchRecord) -> dict[Side, LogDoc]:
        """The logs of the team: two where it played against itself."""
        return {side: record.logs[side] for side in self._own}

    def outcome(self, record: MatchRecord) -> Document:
        """What the match came to, in the view of the team."""
        replay = record.replay
        side = next(iter(self._own))
        logs = self.own_logs(record)
        guilty = next((one for one, log in logs.items() if log["fault"]), None)
        fault = self._fault(guilty, readable_fault(logs[guilty]["fault"])) if guilty else None
        stopped = replay["end"] == End.LENGTH and replay["length"] < LENGTH
        return {
            "end": STOPPED if stopped else replay["end"],
            "moves": len(replay["moves"]),
            "score": replay["score"] if side is Side.RED else -replay["score"],
            "seconds": round(self._thought(), 3),
            "fault": fault,
            "warnings": [told(fault)] if fault else [*self._weaknesses(replay, logs)],
        }

    def _fault(self, side: Side, fault: Document) -> Document:
        """A fault of a log, with ``own_move``: the number of the agent's move, None if in none."""
        return {**fault, "own_move": own_move(fault, self._own[side].account.calls)}

    def _weaknesses(self, replay: Replay, logs: Mapping[Side, LogDoc]) -> Iterator[str]:
        account = max((team.account for team in self._own.values()), key=_sum)
        yield from warnings(times(account, self._limits, LENGTH), self._limits)
        slow = sorted(move["move"] for log in logs.values() for move in log["warnings"])
        if slow:
            yield slow_moves(slow, "self" if len(logs) > 1 else "baseline", self._limits)
        yield from standing(replay, next(iter(logs)))


def _layout(match: Mapping[str, Any]) -> Layout:
    text = match.get("layout")
    return Layout.stored(text, match["board"]) if text else load_layout(match["board"])


def _sum(account: Account) -> float:
    return sum(account.calls.values())
