"""The referee, which plays one match and enforces the turn order, time limits and forfeits.

Only the referee has the true game state. Teams receive filtered observations and reply with short
strings. The referee calls them through the `Team` protocol, and they cannot call the referee.

A fault occurs at the same point of a game as in the original engines, with two deliberate
differences. First, a forfeit scores at most the team's current score, so that crashing is
never better than losing. Second, time limits are enforced from outside the agent. An agent that
catches the timeout exception forfeits, whereas the original engines only warned it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from hashlib import blake2b
from time import monotonic
from typing import Any, TypeVar

from pacman_engine import ENGINE_VERSION
from pacman_engine.layout import Layout
from pacman_engine.match.clock import Clock, TimeLimitExceeded
from pacman_engine.match.fuel import FuelDoc, FuelRecorder
from pacman_engine.match.log import LogDoc, TeamLog
from pacman_engine.match.replay import End, Replay, Winner, build_replay
from pacman_engine.observation import match_noise, observe
from pacman_engine.rules import Rules, legal_actions, successor
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import Fault, FaultKind, Side, score_after_faults
from pacman_engine.teams.interface import HostFault, Team, TeamFault, TeamSetup
from pacman_engine.teams.library import Library, sha256_of
from pacman_engine.teams.limits import TimeLimits
from pymw_bridge.interpreter.errors import WallClock
from pymw_bridge.interpreter.guest_thread import in_calling_thread, in_guest_thread

Opener = Callable[[TeamSetup], Team]
"""A function that starts a team.

It may have a true `needs_guest_thread` attribute. The match then runs in a dedicated thread whose
stack is large enough for the sandbox.
"""
A = TypeVar("A")
R = TypeVar("R")
MAX_ACTION_TEXT_LENGTH = 80
_PROGRESS_EVERY = 20


@dataclass(frozen=True)
class MatchSpec:
    """All inputs that determine a match, apart from the two teams and their runtime image.

    `engine_version` is the engine version in that image (see `pacman_engine.runtime.versions`).
    """

    layout: Layout
    rules: Rules
    seed: str
    starter: int
    length: int
    engine_version: str = ENGINE_VERSION
    library: Library | None = None

    def __post_init__(self) -> None:
        if self.starter != self.rules.first_agent(self.starter):
            raise ValueError("These rules let red move first.")


@dataclass(frozen=True)
class Contestant:
    """A team's display name, the function that starts it, and the options for its `createTeam`."""

    name: str
    open: Opener
    options: Mapping[str, str | int]


@dataclass(frozen=True)
class MatchRecord:
    """A finished match: its replay, the teams' private logs, and its wall-clock seconds.

    `fuel` is the fuel record (see `pacman_engine.match.fuel`), or None if the backend does not
    count fuel. `library` is the SHA-256 of the course's library, or empty.
    """

    replay: Replay
    logs: dict[Side, LogDoc]
    seconds: float
    fuel: FuelDoc | None = None
    library: str = ""

    @property
    def winner(self) -> Winner:
        return Winner.by_score(self.replay["score"])


def random_key(seed: str, side: Side) -> str:
    """Return the seed for a team's `random` module, which is a one-way hash of the match seed.

    The team must not learn the match seed itself, because that seed determines the noise in the
    distances that its agents observe.
    """
    return blake2b(f"{seed}:{side}".encode(), digest_size=16, person=b"pacman-agents").hexdigest()


def play_match(
    spec: MatchSpec,
    red: Contestant,
    blue: Contestant,
    *,
    limits: TimeLimits | None = None,
    cut: Callable[[int], bool] | None = None,
    progress: Callable[[float], None] | None = None,
    watch: Callable[[State], None] | None = None,
    follow: Callable[[Callable[[], MatchRecord]], None] | None = None,
) -> MatchRecord:
    """Play a match and return its record. Both teams are always closed afterwards.

    The callbacks are optional:

    - `cut` is called before every move except the first, with the number of moves played. If it
      returns True, the match ends and that number becomes the replay's length. Unlike the others,
      it may be called in another thread, which saves two thread switches per move.
    - `progress` receives the completed fraction of the match.
    - `watch` receives the full game state before the first move and after every move. Its run time
      is not charged to the teams.
    - `follow` is called at the same points as `watch`, with a function that returns the record so
      far.

    Raises `HostFault` or `BackendUnavailable` if this machine cannot play the match.
    """
    match = _Match(spec, {Side.RED: red, Side.BLUE: blue}, limits or TimeLimits())
    match.watch, match.follow = _in_caller_thread(watch), _in_caller_thread(follow)
    _run_in_required_thread(match, lambda: match.play_and_close(cut, _in_caller_thread(progress)))
    return match.record()


def _run_in_required_thread(match: _Match, play: Callable[[], None]) -> None:
    """Call `play`, in a dedicated thread with a large stack if a sandboxed team needs one."""
    needs_thread = any(
        getattr(c.open, "needs_guest_thread", False) for c in match.contestants.values()
    )
    try:
        in_guest_thread(play) if needs_thread else play()
    except WallClock as error:
        raise HostFault(str(error)) from error


def _in_caller_thread(function: Callable[[A], R] | None) -> Callable[[A], R] | None:
    """Wrap a callback so that it runs in the thread that called `play_match`."""
    if function is None:
        return None
    callback = function
    return lambda argument: in_calling_thread(lambda: callback(argument))


class _Forfeit(Exception):
    """Raised to end the match after a fault has been recorded."""


class _Match:
    def __init__(
        self, spec: MatchSpec, contestants: dict[Side, Contestant], limits: TimeLimits
    ) -> None:
        self.spec = spec
        self.contestants = contestants
        self.clock = Clock(limits)
        self.fuel = FuelRecorder()
        self.state = State.initial(spec.layout, spec.rules, spec.length)
        self.actions: list[str] = []
        self.faults: list[Fault] = []
        self.length = spec.length
        self.teams: dict[Side, Team] = {}
        self.team_logs = {side: TeamLog() for side in Side}
        self.watch: Callable[[State], None] | None = None
        self.follow: Callable[[Callable[[], MatchRecord]], None] | None = None
        self.began = monotonic()

    def play_and_close(
        self, cut: Callable[[int], bool] | None, progress: Callable[[float], None] | None
    ) -> None:
        try:
            self.play(cut, progress)
        finally:
            self.close()

    def play(
        self, cut: Callable[[int], bool] | None, progress: Callable[[float], None] | None
    ) -> None:
        try:
            self._load_teams()
            for agent in range(AGENTS):
                self._start(agent)
            self._moves(cut, progress)
            for agent in range(AGENTS):
                self._final(agent)
        except _Forfeit:
            return

    def _load_teams(self) -> None:
        """Start and load both teams.

        Blue is loaded even if red fails, so that a match between two broken teams is void.
        """
        for side in Side:
            self.teams[side] = self.contestants[side].open(self._setup(side))
            self.fuel.register_team(self.teams[side].fuel)
        for side in Side:
            try:
                self._load(side)
            except TeamFault as fault:
                self._record_fault(fault, _first_agent(side))
        if self.faults:
            raise _Forfeit

    def _load(self, side: Side) -> None:
        team = self.teams[side]
        agent = _first_agent(side)
        for call in (team.load, team.create):
            before = team.fuel
            self.clock.record_startup(agent, call(self.clock.startup_left(agent)))
            self.fuel.record_startup(agent, before, team.fuel)

    def _setup(self, side: Side) -> TeamSetup:
        return TeamSetup(
            red=side is Side.RED,
            layout=self.spec.layout,
            rules=self.spec.rules,
            length=self.spec.length,
            random_key=random_key(self.spec.seed, side),
            options=self.contestants[side].options,
            seconds=self.clock.limits.team,
            library=self.spec.library,
        )

    def _start(self, agent: int) -> None:
        team = self.teams[Side.of(agent)]
        try:
            before, left = team.fuel, self.clock.startup_left(agent)
            self.clock.record_startup(agent, team.start(agent, self.state, left))
            self.fuel.record_startup(agent, before, team.fuel)
        except TeamFault as fault:
            self._forfeit(fault, agent)

    def _moves(
        self, cut: Callable[[int], bool] | None, progress: Callable[[float], None] | None
    ) -> None:
        self._show()
        while not self.state.over and len(self.actions) < self.spec.length:
            moves = len(self.actions)
            if cut is not None and moves and cut(moves):
                self.length = moves
                return
            if progress is not None and moves % _PROGRESS_EVERY == 0:
                progress(moves / self.spec.length)
            self._move((self.spec.starter + moves) % AGENTS)

    def _move(self, agent: int) -> None:
        side = Side.of(agent)
        team = self.teams[side]
        before = team.fuel
        try:
            action = self._timed_action(team, agent, self.team_logs[side])
            if action not in legal_actions(self.state, agent):
                shown = action[:MAX_ACTION_TEXT_LENGTH]
                origin = team.locate_action(agent, action)
                raise TeamFault(FaultKind.ILLEGAL, f"Illegal action {shown}", traceback=origin)
        except TeamFault as fault:
            self._forfeit(fault, agent)
        self.state = successor(self.state, agent, action)
        self.actions.append(action)
        self.fuel.record_move(before, team.fuel)
        self._show()

    def _show(self) -> None:
        if self.watch is not None:
            self.watch(self.state)
        if self.follow is not None:
            self.follow(self._partial_record)

    def _partial_record(self) -> MatchRecord:
        for side, team in self.teams.items():
            self.team_logs[side].printed(team.output())
        return self.record()

    def _timed_action(self, team: Team, agent: int, log: TeamLog) -> str:
        """Return the agent's action. Raises `TeamFault` if it fails or exceeds a time limit."""
        number = len(self.actions)
        noise = match_noise(self.spec.seed, number, agent)
        try:
            action, seconds = team.act(
                agent, observe(self.state, agent, noise), self.clock.move_left(agent)
            )
        except TeamFault as fault:
            log.record_move(number, fault.seconds)
            if fault.kind is FaultKind.MOVE_TIME:
                raise self.clock.record_timeout(agent) from fault
            raise
        log.record_move(number, seconds)
        try:
            if self.clock.record_move(agent, seconds):
                log.warn(agent, number, seconds)
        except TimeLimitExceeded as over:
            log.warn(agent, number, seconds)
            raise over.fault from over
        return action

    def _final(self, agent: int) -> None:
        try:
            self.teams[Side.of(agent)].final(agent, self.state, self.clock.limits.final)
        except TeamFault as fault:
            self._forfeit(fault, agent)

    def _forfeit(self, fault: TeamFault, agent: int) -> None:
        self._record_fault(fault, agent)
        raise _Forfeit

    def _record_fault(self, fault: TeamFault, agent: int) -> None:
        side = Side.of(agent)
        self.faults.append(Fault(side, agent, len(self.actions), fault.kind))
        self.team_logs[side].fault(fault, agent, len(self.actions))

    def close(self) -> None:
        with ExitStack() as stack:  # an error in closing one team must not leave the other open
            for side, team in self.teams.items():
                stack.callback(self._close_team, side, team)

    def _close_team(self, side: Side, team: Team) -> None:
        team.close()
        self.team_logs[side].printed(team.output())

    def _end(self) -> End:
        if self.faults:
            return End.FAULT if len(self.faults) == 1 else End.VOID
        return End.RETURNED if self.state.over else End.LENGTH

    def replay(self) -> dict[str, Any]:
        return build_replay(
            rules=self.spec.rules.name,
            layout=self.spec.layout,
            seed=self.spec.seed,
            starter=self.spec.starter,
            length=self.length,
            names=(self.contestants[Side.RED].name, self.contestants[Side.BLUE].name),
            actions=self.actions,
            end=self._end(),
            score=score_after_faults(self.state.score, self.faults, self.spec.rules.forfeit_points),
            faults=self.faults,
            engine_version=self.spec.engine_version,
        )

    def record(self) -> MatchRecord:
        logs = {side: log.document() for side, log in self.team_logs.items()}
        fuel = self.fuel.document(self.spec.starter)
        return MatchRecord(
            self.replay(), logs, monotonic() - self.began, fuel, sha256_of(self.spec.library)
        )


def _first_agent(side: Side) -> int:
    return 0 if side is Side.RED else 1
