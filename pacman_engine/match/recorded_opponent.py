"""Playing a team against the moves that its opponent made in a recorded match.

The layout, side, seed, noise and time limits are those of the replay, so unchanged code repeats the
match without the opponent's source. The recorded moves fit only as long as the team repeats its own
moves. After the team's first different move, a substitute team plays the other side.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any, NamedTuple

from pacman_engine.match.referee import Contestant, MatchSpec, Opener
from pacman_engine.match.replay import ACTIONS, End, Replay, faults_of
from pacman_engine.match.rerun import spec_of_replay
from pacman_engine.observation import Observation
from pacman_engine.state import AGENTS, State
from pacman_engine.teams.faults import AT_ANY_TIME, Fault, FaultKind, Side
from pacman_engine.teams.helper_teams import IdleTeam
from pacman_engine.teams.interface import Team, TeamFault, TeamSetup
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits

_FORFEIT = "The opponent forfeited here in the recorded match."


class Divergence(NamedTuple):
    """The first move at which a team's code behaved differently than in the recorded match."""

    move: int
    agent: int
    text: str


class ErrorStatus(StrEnum):
    """The outcome for a team's error when a recorded match is played again."""

    NONE = "none"
    NEW = "new"
    REPEATED = "repeated"
    CHANGED = "changed"
    GONE = "gone"
    NOT_REACHED = "not_reached"


_VERDICTS = {
    ErrorStatus.NONE: "Your code ran without an error.",
    ErrorStatus.NEW: "Your code has a new error at move {after.move}.",
    ErrorStatus.REPEATED: "Not fixed: your code repeated every move and failed again at move "
    "{after.move}.",
    ErrorStatus.CHANGED: "Your code still fails, now at move {after.move}.",
    ErrorStatus.GONE: "The error at move {before.move} is gone.",
    ErrorStatus.NOT_REACHED: "The error may still be there: your code did not fail, but it never "
    "reached the position of move {before.move}.",
}


class RecordedMatch:
    """The arguments for `play_match` with which the team on `side` plays `replay` again.

    `open_team` starts the team's code, and `open_substitute` starts the team that replaces the
    recorded opponent. `engine_version` applies to both teams. An instance can play only one match.
    """

    def __init__(
        self,
        replay: Replay,
        side: Side,
        open_team: Opener,
        open_substitute: Opener,
        engine_version: str,
        library: Library | None = None,
    ) -> None:
        evidence = replay.get("evidence", {})
        self.spec: MatchSpec = replace(
            spec_of_replay(replay, library), engine_version=engine_version
        )
        self.limits = TimeLimits.parse(evidence.get("limits", {}))
        options = evidence.get("options", [{}, {}])[list(Side).index(side)]
        recording = _Recording(replay)
        own = _WrappingOpener(open_team, lambda setup: _TrackedTeam(open_team(setup), recording))
        other = _WrappingOpener(
            open_substitute,
            lambda setup: _RecordedTeam(setup, recording, open_substitute, self.limits),
        )
        self.red, self.blue = (
            Contestant(replay[one], own, options)
            if one is side
            else Contestant(replay[one], other, {})
            for one in Side
        )


def with_recorded_moves(open_team: Opener, replay: Replay) -> Opener:
    """Return a factory for a team that runs on every turn, but makes the moves of `replay`.

    The team's own choices count only after the last recorded move. The match therefore reaches the
    recorded position even under rules that would change those choices.
    """
    recording = _Recording(replay)
    return _WrappingOpener(open_team, lambda setup: _OverriddenTeam(open_team(setup), recording))


def find_divergence(recorded: Replay, played: Replay, side: Side) -> Divergence | None:
    """Return where the team on `side` first deviated from `recorded`, or None if it has not.

    `played` may be a match that is still running.
    """
    moves = zip(recorded["moves"], played["moves"], strict=False)
    for move, (was, now) in enumerate(moves):
        if was != now:
            agent = _agent_at(recorded, move)
            change = f"Agent {agent} chose {ACTIONS[now]} instead of {ACTIONS[was]}"
            return Divergence(move, agent, f"{change}, so a baseline took over the other side")
    before, after = (_fault_of(replay, side) for replay in (recorded, played))
    if before and len(played["moves"]) > before.move:
        text = f"Agent {before.agent} got past the error, so a baseline took over the other side"
        return Divergence(before.move, before.agent, text)
    if after and after != before:
        text = f"Agent {after.agent} had an error that the recorded match does not have"
        return Divergence(after.move, after.agent, text)
    if before and not after and _is_over(played):
        return Divergence(before.move, before.agent, f"Agent {before.agent} got past the error")
    return None


def error_status(recorded: Replay, played: Replay, side: Side) -> ErrorStatus:
    """Compare a team's errors in two finished matches.

    Replays do not store exceptions, so `REPEATED` means the same kind of fault at the same move.
    """
    before, after = (_fault_of(replay, side) for replay in (recorded, played))
    if before is None:
        return ErrorStatus.NEW if after else ErrorStatus.NONE
    is_reached = played["moves"].startswith(recorded["moves"])
    if after is None:
        return ErrorStatus.GONE if is_reached else ErrorStatus.NOT_REACHED
    return ErrorStatus.REPEATED if is_reached and after == before else ErrorStatus.CHANGED


def describe_repetition(recorded: Replay, played: Replay, side: Side) -> str:
    """Say whether the team's error is gone, and where `played` diverged from `recorded`."""
    status = error_status(recorded, played, side)
    before, after = (_fault_of(replay, side) for replay in (recorded, played))
    verdict = _VERDICTS[status].format(before=before, after=after)
    if found := find_divergence(recorded, played, side):
        difference = f"The match differs from the recorded one at move {found.move}."
        return f"{verdict} {difference} {found.text}."
    return verdict if after else f"{verdict} It repeated every move of the recorded match."


def _is_over(replay: Replay) -> bool:
    return bool(replay["end"] != End.LENGTH or len(replay["moves"]) == replay["length"])


def _agent_at(replay: Replay, move: int) -> int:
    return int(replay["starter"] + move) % AGENTS


def _fault_of(replay: Mapping[str, Any], side: Side) -> Fault | None:
    return next((fault for fault in faults_of(replay) if fault.team is side), None)


@dataclass
class _Recording:
    """A replay, and whether the new match has followed it so far."""

    replay: Replay
    is_followed: bool = True

    def move_number(self, state: State) -> int:
        return int(self.replay["length"]) - state.timeleft

    def action(self, state: State) -> str | None:
        """Return the recorded action in this state, or None if the recorded match had ended."""
        move = self.move_number(state)
        return ACTIONS.get(self.replay["moves"][move : move + 1])


@dataclass(frozen=True)
class _WrappingOpener:
    """Wraps the team factory `inner`: calls `create` instead, but keeps `needs_guest_thread`."""

    inner: Opener
    create: Callable[[TeamSetup], Team]

    @property
    def needs_guest_thread(self) -> bool:
        return bool(getattr(self.inner, "needs_guest_thread", False))

    def __call__(self, setup: TeamSetup) -> Team:
        return self.create(setup)


class _TrackedTeam:
    """A `Team` wrapper that compares each action with the recorded one."""

    def __init__(self, team: Team, recording: _Recording) -> None:
        self._team = team
        self._recording = recording

    def __getattr__(self, name: str) -> Any:
        return getattr(self._team, name)

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        action, taken = self._team.act(agent, observation, seconds)
        self._recording.is_followed &= action == self._recording.action(observation.state)
        return action, taken


class _OverriddenTeam(_TrackedTeam):
    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        action, taken = super().act(agent, observation, seconds)
        return self._recording.action(observation.state) or action, taken


class _RecordedTeam(IdleTeam):
    """A `Team` that repeats one side's recorded moves, and its forfeit if it had one.

    Once the match leaves the recording, a substitute team plays this side. It starts only then, so
    an exact repetition needs only one sandbox.
    """

    def __init__(
        self, setup: TeamSetup, recording: _Recording, open_substitute: Opener, limits: TimeLimits
    ) -> None:
        super().__init__(setup)
        self._recording = recording
        self._open_substitute = open_substitute
        self._limits = limits
        self._fault = _fault_of(recording.replay, Side.of(setup.agents[0]))
        self._substitute: Team | None = None

    @property
    def fuel(self) -> int:
        """Always 0. With None, the referee would record no fuel for either team."""
        return 0

    def load(self, seconds: float) -> float:
        kinds = {FaultKind.LOAD, FaultKind.CREATE_TEAM}
        is_void = self._recording.replay["end"] == End.VOID
        if self._fault and (is_void or self._fault.kind in kinds):
            raise TeamFault(self._fault.kind, _FORFEIT)
        return 0.0

    def start(self, agent: int, state: State, seconds: float) -> float:
        self._initial_state = state
        # At move 0, these kinds may have occurred during the move if it was this agent's turn.
        in_turn = agent == self._recording.replay["starter"]
        kinds = {FaultKind.START, *(() if in_turn else AT_ANY_TIME)}
        self._repeat_forfeit(agent, state, kinds)
        return 0.0

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        self._repeat_forfeit(agent, observation.state, set(FaultKind) - {FaultKind.FINAL})
        action = self._recording.action(observation.state)
        if action is not None and self._recording.is_followed:
            return action, 0.0
        self._recording.is_followed = False
        return (self._substitute or self._start_substitute()).act(agent, observation, seconds)

    def final(self, agent: int, state: State, seconds: float) -> float:
        self._repeat_forfeit(agent, state, {FaultKind.FINAL})
        return 0.0

    def close(self) -> None:
        if self._substitute is not None:
            self._substitute.close()

    def _repeat_forfeit(self, agent: int, state: State, kinds: set[FaultKind]) -> None:
        fault, here = self._fault, (agent, self._recording.move_number(state))
        is_due = fault and (fault.agent, fault.move) == here and self._recording.is_followed
        if fault and is_due and fault.kind in kinds:
            raise TeamFault(fault.kind, _FORFEIT)

    def _start_substitute(self) -> Team:
        team = self._substitute = self._open_substitute(self.setup)
        team.load(self._limits.startup)
        team.create(self._limits.startup)
        for agent in self.setup.agents:
            team.start(agent, self._initial_state, self._limits.startup)
        return team
