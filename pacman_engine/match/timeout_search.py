"""Finding the source line at which a team timed out, in a second run after the match.

The match itself is never observed, because that would change its fuel counts. Instead, a new guest
receives the team's calls again, and its stack is sampled during the call that failed. The calls
follow from the replay, so the opponent's code is not needed. Only the `wasm` backend is supported.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, Any

from pacman_engine.match.log import LogDoc
from pacman_engine.match.referee import MatchRecord, random_key
from pacman_engine.match.replay import Replay, play_through
from pacman_engine.match.rerun import spec_of_replay
from pacman_engine.observation import match_noise, observe
from pacman_engine.state import AGENTS
from pacman_engine.teams.diagnosis.timeout_location import Location, location_in, with_location
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pymw_bridge.interpreter.errors import WallClock
from pymw_bridge.interpreter.guest_thread import in_guest_thread

if TYPE_CHECKING:
    from pacman_engine.runtime import Image
    from pacman_engine.teams.runners.wasm import WasmTeam

SEARCHED_KINDS = frozenset(
    {FaultKind.LOAD, FaultKind.CREATE_TEAM, FaultKind.START}
    | {FaultKind.MOVE_TIME, FaultKind.WARNINGS, FaultKind.FINAL}
)
"""The kinds of fault that can be a timeout with a source line."""
MAX_SECONDS = 60.0
"""Maximum reference seconds for one search, including the calls before the failing call."""
MAX_CPU_SECONDS = 900.0
"""Safety limit for one search. Only code that is far slower than its fuel suggests reaches it."""
MAX_MOVES_SECONDS = 15.0
"""Approximate reference seconds for repeating earlier moves. A slow team repeats only its last."""
_MAX_EXTRA_SECONDS = 1.5
_NOT_DONE = re.compile(r"[\w ]+ was not done after (\d+(?:\.\d+)?) s\.")
_Call = Callable[[float], Any]


def is_timeout(log: LogDoc) -> bool:
    """Return True if a team's match log ends with a timeout that has no source location yet."""
    return _failing_seconds(log) > 0


def _failing_seconds(log: LogDoc) -> float:
    """Return the seconds that the call which timed out had taken, or 0 if there was none."""
    fault = log["fault"]
    if not fault or fault["traceback"] or fault["kind"] not in SEARCHED_KINDS:
        return 0.0
    if fault["kind"] == FaultKind.WARNINGS:
        return float(log["warnings"][-1]["seconds"]) if log["warnings"] else 0.0
    found = _NOT_DONE.fullmatch(fault["message"])
    return float(found[1]) if found else 0.0


@dataclass(frozen=True)
class TeamTimeouts:
    """Finds the source lines at which the team in `archive` timed out.

    `image` is the match's runtime image, or None if the match was played with another backend.
    `options` are the arguments for the team's `createTeam`, and `library` is the course library
    that the match used.
    """

    archive: TeamArchive
    image: Image | None
    options: Mapping[str, str | int] = field(default_factory=dict)
    library: Library | None = None

    def update_log(self, record: MatchRecord, side: Side) -> None:
        """If the team on `side` timed out, add the source location to the fault in its log.

        Never use this on a match of a job, whose logs must be identical on all computers.
        """
        log = record.logs[side]
        if location := self.locate(record.replay, side, log):
            record.logs[side] = {**log, "fault": with_location(log["fault"], location)}

    def locate(self, replay: Replay, side: Side, log: LogDoc) -> Location | None:
        """Return where the team on `side` spent the time of the call that timed out.

        Return None if there was no timeout, or if the search fails for any reason.
        """
        image, seconds = self.image, _failing_seconds(log)
        if image is None or not 0 < seconds < MAX_SECONDS / 2:
            return None
        try:
            return in_guest_thread(lambda: self._run(image, replay, side, log))
        except TeamFault, HostFault, BackendUnavailable, WallClock:
            return None

    def _run(self, image: Image, replay: Replay, side: Side, log: LogDoc) -> Location | None:
        from pacman_engine.teams.runners.wasm import WasmTeam  # lazy, as in `backends`

        spec, key = spec_of_replay(replay, self.library), random_key(replay["seed"], side)
        setup = TeamSetup(
            side is Side.RED,
            spec.layout,
            spec.rules,
            spec.length,
            key,
            self.options,
            library=self.library,
        )
        team = WasmTeam(image, self.archive, setup)
        try:
            *earlier, failing = _calls(team, setup, replay, log)
            return self._sample(team, earlier, failing, log)
        finally:
            team.close()

    def _sample(
        self, team: WasmTeam, earlier: list[_Call], failing: _Call, log: LogDoc
    ) -> Location | None:
        kind, seconds = log["fault"]["kind"], _failing_seconds(log)
        is_slow_move = kind == FaultKind.WARNINGS
        # Sampling slows the code down. Without extra time, it might not reach an infinite loop.
        budget = seconds if is_slow_move else seconds + min(seconds, _MAX_EXTRA_SECONDS)
        for call in earlier:
            call(max(MAX_SECONDS - budget - team.seconds, 0.0))
        if kind in (FaultKind.CREATE_TEAM, FaultKind.START) and team.seconds > seconds:
            return None  # Start-up has one limit, and the earlier calls used most of it.
        team.start_sampling(budget)
        before = team.seconds
        try:
            failing(budget)
        except TeamFault as fault:
            if not _NOT_DONE.fullmatch(fault.message):
                raise
            return location_in(team.samples(), budget, self.archive.files)
        taken = team.seconds - before
        # A search that watches the clock ends on time again, but it is still too slow.
        is_slow_again = is_slow_move and taken > seconds / 2
        return location_in(team.samples(), taken, self.archive.files) if is_slow_again else None


def _calls(team: WasmTeam, setup: TeamSetup, replay: Replay, log: LogDoc) -> Iterator[_Call]:
    """Yield the calls that the team received in the match, up to and including the failing call.

    Each call takes its time limit as its argument.
    """
    kind, last_agent = log["fault"]["kind"], log["fault"]["agent"]
    yield team.load
    if kind == FaultKind.LOAD:
        return
    yield team.create
    if kind == FaultKind.CREATE_TEAM:
        return
    states = list(play_through(replay))
    for agent in setup.agents:
        if kind != FaultKind.START or agent <= last_agent:
            yield partial(team.start, agent, states[0])
    if kind == FaultKind.START:
        return
    turns = len(states) - (kind == FaultKind.FINAL)
    for move in range(_first_repeated_move(turns, log), turns):
        if (agent := (replay["starter"] + move) % AGENTS) in setup.agents:
            noise = match_noise(replay["seed"], move, agent)
            yield partial(team.act, agent, observe(states[move], agent, noise))
    for agent in setup.agents:
        if kind == FaultKind.FINAL and agent <= last_agent:
            yield partial(team.final, agent, states[-1])


def _first_repeated_move(turns: int, log: LogDoc) -> int:
    """Return the move from which to re-run the team, to stay within `MAX_MOVES_SECONDS`."""
    seconds = log["seconds"]["total"] - _failing_seconds(log)
    if seconds <= MAX_MOVES_SECONDS:
        return 0
    return max(turns - 1 - int(turns * MAX_MOVES_SECONDS / seconds), 0)
