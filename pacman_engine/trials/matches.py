"""Trial matches: full-length matches that follow a successful upload check.

Trial matches measure a team's level, and find problems that appear only late in a match or on
another layout. They never reject a team. `plan` decides which matches are played.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING, Any

from pacman_engine.check.background_call import BackgroundCall
from pacman_engine.check.times import slow_moves_warning, summarise_times, time_limit_warnings
from pacman_engine.match.fault_text import describe_fault, own_move_number
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.match.log import LogDoc
from pacman_engine.match.referee import MatchRecord
from pacman_engine.match.replay import Replay
from pacman_engine.match.timeout_search import MAX_CPU_SECONDS
from pacman_engine.teams.backends import opener, safety_timer
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.faults import Side
from pacman_engine.teams.helper_teams import RecordingOpener, TimeUsage
from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pacman_engine.trials.plan import Document
from pacman_engine.trials.standalone_match import OWN_NAME, Player, StandaloneMatch
from pacman_engine.trials.text import GIVEN_UP, idle_warnings, opponent_label
from pymw_bridge.interpreter.timers import wall_timer

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

SAFETY_FACTOR = 5.0
"""A match is given up after this multiple of the time that its limits allow both teams.

`safety_timer` counts real seconds, and a reference second can take several of them.
"""
ProgressCallback = Callable[[float], None]
StoreCallback = Callable[[Replay, Mapping[Side, LogDoc]], Document]


def distinct_forfeits(trial: Mapping[str, Any]) -> list[Document]:
    """Return the trial's forfeited matches, keeping only the first for each distinct fault."""
    found: dict[str, Document] = {}
    for match in trial["matches"]:
        if match["fault"]:
            found.setdefault(describe_fault({**match["fault"], "own_move": None}), match)
    return list(found.values())


def play(
    match: Mapping[str, Any],
    archive: TeamArchive,
    *,
    backend: str,
    opponent: TeamArchive | None = None,
    image: Image | None = None,
    game: Game = DEFAULT_GAME,
    nice: int = 0,
    watch: ProgressCallback | None = None,
    keep: StoreCallback | None = None,
) -> Document:
    """Play one trial match and return a copy of `match` with the results filled in.

    `opponent` is needed only if the match's opponent is not a built-in team.

    `keep` receives the replay and the team's own logs, and the dict that it returns is merged into
    the result. `watch` is called in the caller's thread about twice a second with the completed
    fraction. The match pauses between two moves until `watch` returns, and an exception from it
    aborts the match. `nice` lowers the match's CPU priority on systems that support it.

    Raises `BackendUnavailable` or `HostFault` if this machine cannot play the match.
    """
    if opponent is None:
        opponent = archive if match["opponent"] == "self" else builtin_team(match["opponent"])
    run = _TrialMatch(match, archive, opponent, backend, image, game)
    record = run.play(nice, watch or (lambda share: None))
    if record is None:
        return {**match, "state": "played", "end": GIVEN_UP}
    kept = keep(run.match.replay(record), run.own_logs(record)) if keep else {}
    return {**match, "state": "played", **run.outcome(record), **kept}


class _TrialMatch:
    """One trial match, in a background thread because a call into a team cannot be interrupted."""

    def __init__(
        self,
        match: Mapping[str, Any],
        archive: TeamArchive,
        opponent: TeamArchive,
        backend: str,
        image: Image | None,
        game: Game,
    ) -> None:
        self._limits, self._length = game.limits, game.length
        side, is_mirror = Side(match["side"]), match["opponent"] == "self"
        self._own = {
            one: RecordingOpener(opener(backend, archive, image))
            for one in ((side, side.other) if is_mirror else (side,))
        }
        names = (str(side), str(side.other)) if is_mirror else (OWN_NAME, opponent_label(match))
        team = Player(names[0], archive, open=self._own[side])
        other = Player(names[1], opponent, open=self._own.get(side.other))
        self.match = StandaloneMatch.new(match, team, other, game, image, backend)
        self._moves = 0
        self._abandoned = threading.Event()
        self._pause = threading.Lock()
        self._paused_seconds = 0.0

    def play(self, nice: int, watch: ProgressCallback) -> MatchRecord | None:
        """Play the match and return its record, or None if it exceeds the safety limit."""
        show_progress, timer = partial(self._call_paused, watch), safety_timer(self.match.backend)
        call = BackgroundCall(partial(self.match.play, cut=self._should_stop), nice)
        seconds = SAFETY_FACTOR * len(Side) * self._limits.team
        try:
            record = call.result(seconds, show_progress, lambda: timer() - self._paused_seconds)
        finally:
            self._abandoned.set()
        if record is None:
            if self.match.backend == "none":  # the team's modules would disturb the next match
                call.join()
        elif sides := self.match.timed_out(record, self._own):
            search = BackgroundCall(partial(self.match.locate_timeouts, record, sides), nice)
            search.result(MAX_CPU_SECONDS, show_progress)
        return record

    def _call_paused(self, watch: ProgressCallback) -> None:
        with self._pause:
            waited = wall_timer()
            watch(self._moves / self._length)
            self._paused_seconds += waited()

    def _should_stop(self, moves: int) -> bool:
        self._moves = moves
        with self._pause:
            return self._abandoned.is_set()

    def _seconds_used(self) -> float:
        return sum(sum(team.account.calls.values()) for team in self._own.values())

    def own_logs(self, record: MatchRecord) -> dict[Side, LogDoc]:
        """Return the team's logs by side. There are two if the team played against itself."""
        return {side: record.logs[side] for side in self._own}

    def outcome(self, record: MatchRecord) -> Document:
        """Return the result fields of the match, from the point of view of the team on trial."""
        replay = record.replay
        side = next(iter(self._own))
        logs = self.own_logs(record)
        forfeiting = next((one for one, log in logs.items() if log["fault"]), None)
        fault = (
            self._fault(forfeiting, readable_fault(logs[forfeiting]["fault"]))
            if forfeiting
            else None
        )
        return {
            "end": replay["end"],
            "moves": len(replay["moves"]),
            "score": replay["score"] if side is Side.RED else -replay["score"],
            "seconds": round(self._seconds_used(), 3),
            "fault": fault,
            "warnings": [describe_fault(fault)] if fault else [*self._warnings(replay, logs)],
        }

    def _fault(self, side: Side, fault: Document) -> Document:
        """Return a copy of `fault` with `own_move`, its move number among the agent's own moves."""
        return {**fault, "own_move": own_move_number(fault, self._own[side].account.calls)}

    def _warnings(self, replay: Replay, logs: Mapping[Side, LogDoc]) -> Iterator[str]:
        account = max((team.account for team in self._own.values()), key=_total_seconds)
        yield from time_limit_warnings(
            summarise_times(account, self._limits, self._length), self._limits
        )
        slow = sorted(move["move"] for log in logs.values() for move in log["warnings"])
        if slow:
            yield slow_moves_warning(slow, "practice", self._limits)
        yield from idle_warnings(replay, next(iter(logs)))


def _total_seconds(account: TimeUsage) -> float:
    return sum(account.calls.values())
