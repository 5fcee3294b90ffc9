"""Helper teams for checking an upload: an idle opponent, and a wrapper that records time usage."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from pacman_engine.observation import Observation
from pacman_engine.state import State
from pacman_engine.teams.interface import Frame, MissingModule, Output, Team, TeamFault, TeamSetup


class IdleTeam:
    """A `Team` whose agents never move. All its calls take zero seconds."""

    def __init__(self, setup: TeamSetup) -> None:
        self.setup = setup

    tolerated: tuple[MissingModule, ...] = ()

    @property
    def fuel(self) -> int | None:
        return None

    def ready(self) -> None:
        """Return immediately, because an idle team needs no start-up."""

    def load(self, seconds: float) -> float:
        return 0.0

    def create(self, seconds: float) -> float:
        return 0.0

    def start(self, agent: int, state: State, seconds: float) -> float:
        return 0.0

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        return "Stop", 0.0

    def locate_action(self, agent: int, action: str) -> tuple[Frame, ...]:
        return ()

    def final(self, agent: int, state: State, seconds: float) -> float:
        return 0.0

    def close(self) -> None:
        """Do nothing, because an idle team holds no resources."""

    def output(self) -> Output:
        return Output()


@dataclass
class TimeUsage:
    """The time that a team has used while its upload is checked, in seconds.

    - `startup` maps each agent's index to its start-up time. The time for importing the team's code
      and for `createTeam` is charged to the first of the team's two agents.
    - `moves` lists `(agent, seconds)` for each move, in order.
    - `calls` maps the name of each `Team` method to the total time spent in it.
    - `tolerated` lists the imports that failed but were tolerated because no code uses them.
    - `final_fault` is an error from an agent's `final` method after a shortened match. The error
      might not occur in a full match.
    """

    startup: dict[int, float] = field(default_factory=dict)
    moves: list[tuple[int, float]] = field(default_factory=list)
    calls: dict[str, float] = field(default_factory=dict)
    fault: TeamFault | None = None
    tolerated: tuple[MissingModule, ...] = ()
    final_fault: TeamFault | None = None

    def start(self, agent: int, seconds: float) -> None:
        self.startup[agent] = self.startup.get(agent, 0.0) + seconds

    def call(self, name: str, seconds: float) -> None:
        self.calls[name] = self.calls.get(name, 0.0) + seconds


class RecordingTeam:
    """A `Team` wrapper that records each call's duration and fault in `account`.

    `reached` is a progress callback. After `load` and after `create`, it is called with that
    method's name and `account`.
    """

    def __init__(
        self,
        team: Team,
        setup: TeamSetup,
        account: TimeUsage,
        reached: Callable[[str, TimeUsage], None],
    ) -> None:
        self._team = team
        self._first = setup.agents[0]
        self._reached = reached
        self.account = account

    @property
    def fuel(self) -> int | None:
        return self._team.fuel

    @property
    def tolerated(self) -> tuple[MissingModule, ...]:
        return self._team.tolerated

    def ready(self) -> None:
        self._team.ready()

    def load(self, seconds: float) -> float:
        taken = self._run_startup_step("load", self._team.load, seconds)
        self.account.tolerated = self._team.tolerated
        return taken

    def create(self, seconds: float) -> float:
        return self._run_startup_step("create", self._team.create, seconds)

    def _run_startup_step(self, name: str, call: Callable[[float], float], seconds: float) -> float:
        try:
            taken = call(seconds)
        except TeamFault as fault:
            self._record_fault(name, fault)
            raise
        self.account.start(self._first, taken)
        self.account.call(name, taken)
        self._reached(name, self.account)
        return taken

    def start(self, agent: int, state: State, seconds: float) -> float:
        try:
            taken = self._team.start(agent, state, seconds)
        except TeamFault as fault:
            self._record_fault("start", fault)
            raise
        self.account.start(agent, taken)
        self.account.call("start", taken)
        return taken

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        try:
            action, taken = self._team.act(agent, observation, seconds)
        except TeamFault as fault:
            self._record_fault("act", fault)
            raise
        self.account.moves.append((agent, taken))
        self.account.call("act", taken)
        return action, taken

    def locate_action(self, agent: int, action: str) -> tuple[Frame, ...]:
        return self._team.locate_action(agent, action)

    def final(self, agent: int, state: State, seconds: float) -> float:
        """Call the agent's `final` method and return the seconds taken.

        If the check ended the match early, a fault is stored in `account.final_fault` and not
        raised, because it might not occur in a full match.
        """
        if self.account.final_fault is not None:
            return 0.0
        try:
            return self._team.final(agent, state, seconds)
        except TeamFault as fault:
            if not state.over and state.timeleft:
                self.account.final_fault = fault
                return 0.0
            self._record_fault("final", fault)
            raise

    def _record_fault(self, name: str, fault: TeamFault) -> None:
        self.account.fault = fault
        self.account.call(name, fault.seconds)

    def close(self) -> None:
        self._team.close()

    def output(self) -> Output:
        return self._team.output()


class RecordingOpener:
    """A team factory that collects the time usage of all its teams in `account`."""

    def __init__(
        self,
        open_team: Callable[[TeamSetup], Team],
        reached: Callable[[str, TimeUsage], None] = lambda call, account: None,
    ) -> None:
        self._open_team = open_team
        self._reached = reached
        self.account = TimeUsage()

    @property
    def needs_guest_thread(self) -> bool:
        return bool(getattr(self._open_team, "needs_guest_thread", False))

    def __call__(self, setup: TeamSetup) -> Team:
        return RecordingTeam(self._open_team(setup), setup, self.account, self._reached)
