"""The `Team` protocol that the referee uses with every backend, and its data and error types."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import NotRequired, Protocol, TypedDict

from pacman_engine.layout import Layout
from pacman_engine.observation import Observation
from pacman_engine.rules import MODERN, Rules
from pacman_engine.state import State
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import Resource, ResourceLimits

MAX_VARIABLES = 8
MAX_VARIABLE_NAME, MAX_VARIABLE_VALUE = 60, 100  # characters


class BackendUnavailable(Exception):
    """The backend cannot run on this machine. The message names what is missing and the fix."""

    task_error_code = "backend-unavailable"


class HostFault(Exception):
    """A failure of the machine and not of a team. The match has no result and must be re-run."""


class Variable(TypedDict):
    """A name or an attribute chain in a line of code, and a short description of its value."""

    name: str
    value: str


class Frame(TypedDict):
    """One frame of a traceback.

    `own` is True for the student's files, whose paths are relative to the team's archive. Only the
    innermost of these frames can have `variables`, and only if the runtime image reports them.
    """

    file: str
    line: int
    function: str
    code: str
    own: bool
    variables: NotRequired[list[Variable]]


class MissingModule(TypedDict):
    """A module that the team imports but that is not available.

    `file` and `line` locate the import. `used_in` and `used_line` locate the first use of the
    module, and are "" and 0 if the module is never used.
    """

    module: str
    file: str
    line: int
    used_in: str
    used_line: int


class TeamFault(Exception):
    """An error or rule violation by a team, which forfeits the match.

    - `seconds` is the time that the failed call had taken.
    - `error` is the exception's class name, or empty if there was no exception.
    - `module` is the name of a module that could not be imported, or empty.
    - `missing` lists all required modules that are unavailable, if a failed import caused the
      fault.

    The referee's process sets more attributes, which are used to choose advice for the
    student:

    - `files` maps each path in the submission to the file's contents.
    - `main` is the path of the submission's main file.
    - `rules` and `library` are those of the match.
    - `limits` are those of the backend, or None if it has none.
    - `exhausted` is the resource for which the backend ended the team, if it knows.
    """

    def __init__(
        self,
        kind: FaultKind,
        message: str,
        *,
        error: str = "",
        module: str = "",
        traceback: tuple[Frame, ...] = (),
        missing: tuple[MissingModule, ...] = (),
        seconds: float = 0.0,
    ) -> None:
        super().__init__(message)
        self.kind = kind
        self.message = message
        self.error = error
        self.module = module
        self.traceback = traceback
        self.missing = missing
        self.seconds = seconds
        self.files: Mapping[str, bytes] = {}
        self.main = ""
        self.rules: Rules = MODERN
        self.library: Library | None = None
        self.limits: ResourceLimits | None = None
        self.exhausted: Resource | None = None

    @property
    def library_modules(self) -> list[str]:
        return self.library.modules if self.library else []

    @property
    def is_syntax_error(self) -> bool:
        return self.error in ("SyntaxError", "IndentationError", "TabError")


@dataclass(frozen=True)
class TeamSetup:
    """The match settings that a team receives before it is loaded.

    `options` are passed to `createTeam` as keyword arguments, and `random_key` seeds the team's
    `random` module. `seconds` is an upper bound on the time that both agents may use in the whole
    match. If `patient` is true, time that the team spends waiting for a busy machine is not
    counted. Otherwise the deadline is strict.
    """

    red: bool
    layout: Layout
    rules: Rules
    length: int
    random_key: str
    options: Mapping[str, str | int] = field(default_factory=dict)
    seconds: float = 2_000.0
    patient: bool = True
    library: Library | None = None

    @property
    def agents(self) -> tuple[int, int]:
        return (0, 2) if self.red else (1, 3)


class CallOutput(TypedDict):
    """The text that a team printed and the debug drawings that it made during one call.

    - `call` is the name of the `Team` method that was called.
    - `move` is the number of moves made before the call.
    - `drawn` holds the drawings, encoded as text. Parse it with `debug_draw.read_drawing`.
    - `truncated` is True if some output was dropped.
    """

    call: str
    agent: int
    move: int
    stdout: str
    stderr: str
    drawn: str
    truncated: bool


@dataclass(frozen=True)
class Output:
    """Everything that a team printed. If `truncated` is true, only the start and end are included.

    `calls` lists, in order, the calls in which the team printed or drew something.
    """

    stdout: str = ""
    stderr: str = ""
    truncated: bool = False
    calls: tuple[CallOutput, ...] = ()


class Team(Protocol):
    """One team playing one match, on any backend.

    Each call is limited to `seconds`, if the backend can enforce that, and returns the seconds that
    it took. A call raises `TeamFault` if the team failed and `HostFault` if the machine failed.
    After a fault, only `close` and `output` may be called.
    """

    @property
    def fuel(self) -> int | None:
        """The fuel (WebAssembly instruction count) used so far, or None if it is not measured."""

    @property
    def tolerated(self) -> tuple[MissingModule, ...]:
        """The imports that failed during loading but were tolerated because no code uses them."""

    def ready(self) -> None:
        """Wait until the team can accept calls. The wait does not count towards its time limits."""

    def load(self, seconds: float) -> float:
        """Import the team's main file."""

    def create(self, seconds: float) -> float:
        """Call the team's `createTeam` or `create_team`."""

    def start(self, agent: int, state: State, seconds: float) -> float:
        """Call the agent's `registerInitialState` with the fully visible initial state."""

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        """Return the agent's action and the seconds taken.

        The action is a short string. The caller must check that it is a legal move.
        """

    def locate_action(self, agent: int, action: str) -> tuple[Frame, ...]:
        """Return the line that returned an illegal action as a traceback, or (). Never fails."""

    def final(self, agent: int, state: State, seconds: float) -> float:
        """Call the agent's `final` method with the last state of the match."""

    def close(self) -> None:
        """Stop the team and everything that it started. Safe to call more than once."""

    def output(self) -> Output:
        """Return the output that the team has printed so far."""
