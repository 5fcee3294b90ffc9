"""The referee's side of the request and reply protocol for teams, independent of the transport.

Replies come from untrusted code, so every field is validated and limited in size.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from pacman_engine.observation import Observation
from pacman_engine.state import State
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import (
    MAX_VARIABLE_NAME,
    MAX_VARIABLE_VALUE,
    MAX_VARIABLES,
    Frame,
    HostFault,
    MissingModule,
    Output,
    TeamFault,
    TeamSetup,
    Variable,
)
from pacman_engine.teams.limits import ResourceLimits
from pacman_engine.teams.runners.output import OutputByCall
from pacman_engine.teams.runners.wire import observation_message, state_message

MAX_ACTION_LENGTH = 200
_MAX_FRAMES = 40
MAX_MISSING = 20
_DETAILS_SECONDS = 2.0
_TEXTS = {"error": 100, "message": 2_100, "module": 100}
_FRAME_TEXTS = {"file": 200, "function": 100, "code": 200}
T = TypeVar("T")


def action_in(reply: Any) -> str | None:
    """Return the action in a reply, or None if it has no string of acceptable length."""
    action = reply.get("ok")
    if not isinstance(action, str) or len(action) > MAX_ACTION_LENGTH:
        return None
    return _text(action, MAX_ACTION_LENGTH)


def checked_action(reply: Any, seconds: float) -> str:
    action = action_in(reply)
    if action is None:
        raise call_fault("act", FaultKind.REPLY, "It sent a reply that is no action.", seconds)
    return action


def fault_in(reply: Any, kind: FaultKind, seconds: float) -> TeamFault | None:
    """Return the `TeamFault` for an error reply or a malformed reply, or else None."""
    if isinstance(reply, dict) and set(reply) == {"ok"}:
        return None
    try:
        return _read_fault(reply, kind, seconds)
    except TypeError, KeyError, ValueError, AttributeError:
        malformed_kind = kind if kind is FaultKind.FINAL else FaultKind.REPLY
        return TeamFault(
            malformed_kind, "It sent a reply that the referee cannot read.", seconds=seconds
        )


def _read_fault(reply: Any, kind: FaultKind, seconds: float) -> TeamFault:
    fault = reply["fault"]
    texts = {name: _text(fault[name], limit) for name, limit in _TEXTS.items()}
    if texts["error"] == "MemoryError" and kind is not FaultKind.FINAL:
        kind = FaultKind.MEMORY
    frames = fault["traceback"]
    if not isinstance(frames, list) or len(frames) > _MAX_FRAMES:
        raise ValueError("too many frames")
    return TeamFault(
        kind,
        texts["message"],
        error=texts["error"],
        module=texts["module"],
        traceback=tuple(_frame(frame) for frame in frames),
        missing=missing_in(fault.get("missing")),
        seconds=seconds,
    )


def missing_in(entries: Any) -> tuple[MissingModule, ...]:
    """Parse the list of missing modules in a team's reply.

    Return () if the list is malformed or absent. Older runtime images do not send it.
    """
    try:
        return tuple(_missing(each) for each in entries[:MAX_MISSING])
    except TypeError, KeyError, ValueError, AttributeError:
        return ()


def _missing(entry: Any) -> MissingModule:
    texts = {name: _text(entry[name], 200) for name in ("module", "file", "used_in")}
    line, used = _line(entry["line"]), _line(entry["used_line"])
    return MissingModule(
        module=texts["module"],
        file=texts["file"],
        line=line,
        used_in=texts["used_in"],
        used_line=used,
    )


def _text(value: Any, limit: int) -> str:
    if not isinstance(value, str):
        raise TypeError("no text")
    # Replace lone surrogates, which cannot be stored or displayed.
    return value[:limit].encode("utf-8", "replace").decode("utf-8")


def _frame(frame: Any) -> Frame:
    line, own = _line(frame["line"]), frame["own"]
    if type(own) is not bool:
        raise TypeError("no frame")
    texts = {name: _text(frame[name], limit) for name, limit in _FRAME_TEXTS.items()}
    return Frame(
        file=texts["file"], line=line, function=texts["function"], code=texts["code"], own=own
    )


def _variable(entry: Any) -> Variable:
    name, value = _text(entry["name"], MAX_VARIABLE_NAME), _text(entry["value"], MAX_VARIABLE_VALUE)
    if not (name + value).isprintable():
        raise ValueError("no variable")
    return Variable(name=name, value=value)


def _line(number: Any) -> int:
    if type(number) is not int or not 0 <= number < 10**9:
        raise TypeError("no line")
    return number


KIND_OF_CALL = {
    "load": FaultKind.LOAD,
    "create": FaultKind.CREATE_TEAM,
    "start": FaultKind.START,
    "act": FaultKind.CRASH,
    "final": FaultKind.FINAL,
    "written": FaultKind.FINAL,
    "piece": FaultKind.FINAL,
    "sample": FaultKind.REPLY,
    "variables": FaultKind.REPLY,
    "origin": FaultKind.REPLY,
}
_NAMES = {
    "load": "Loading the file",
    "create": "createTeam",
    "start": "registerInitialState",
    "act": "The move",
    "final": "final",
    "written": "Looking at its files",
    "piece": "Reading one of its files",
    "sample": "Starting the sampler",
    "variables": "Reading its variables",
    "origin": "Finding the line of its action",
}


class RpcTeam(ABC):
    """Base class for a `Team` that turns each call into one request and one reply.

    `files` is the content of the team's folder, including the course's library.
    """

    _limits: ResourceLimits | None = None

    def __init__(
        self, setup: TeamSetup, main: str, files: Mapping[str, bytes] | None = None
    ) -> None:
        self._setup = setup
        self._main = main
        self._files = files or {}
        self.files = setup.library.beside(self._files, main) if setup.library else self._files
        self._output = OutputByCall(setup.length)
        self._spared: tuple[MissingModule, ...] = ()

    @property
    def fuel(self) -> int | None:
        """The fuel used so far, or None unless a subclass measures it."""
        return None

    @property
    def tolerated(self) -> tuple[MissingModule, ...]:
        return self._spared

    @abstractmethod
    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Send a request and return `(reply, seconds)`. Raises `TeamFault` if none arrives."""

    def ready(self) -> None:
        return

    @abstractmethod
    def close(self) -> None:
        """Stop the team and everything that it started. Safe to call more than once."""

    def output(self) -> Output:
        return self._output.so_far()

    def load(self, seconds: float) -> float:
        return self._load([], seconds)

    def _load(self, extra_arguments: list[Any], seconds: float) -> float:
        request = ["load", setup_message(self._setup, self._main), *extra_arguments]
        reply, taken = self._call(request, seconds)
        self._spared = missing_in(reply["ok"])
        return taken

    def create(self, seconds: float) -> float:
        return self._call(["create"], seconds)[1]

    def start(self, agent: int, state: State, seconds: float) -> float:
        return self._call(["start", agent, state_message(state)], seconds, state)[1]

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        request = ["act", agent, observation_message(observation)]
        reply, taken = self._call(request, seconds, observation.state)
        return checked_action(reply, taken), taken

    def locate_action(self, agent: int, action: str) -> tuple[Frame, ...]:
        frames = self._details(["origin", agent, action], _frame, 1)
        return tuple(frame for frame in frames if frame["file"] in self._files)

    def final(self, agent: int, state: State, seconds: float) -> float:
        return self._call(["final", agent, state_message(state)], seconds, state)[1]

    def _call(
        self, request: list[Any], seconds: float, state: State | None = None
    ) -> tuple[Any, float]:
        """Send a request and return `(reply, seconds taken)`, or raise the reply's fault.

        Pass `state` for calls to a single agent, so that output is attributed to the right agent
        and move.
        """
        agent = self._setup.agents[0] if state is None else request[1]
        moves = 0 if state is None else self._setup.length - state.timeleft
        self._output.begin(request[0], agent, moves)
        reply, taken = self.ask(request, seconds)
        self._raise_any_fault(request[0], reply, taken)
        return reply, taken

    def _raise_any_fault(self, call: str, reply: Any, seconds: float) -> None:
        fault = fault_in(reply, KIND_OF_CALL[call], seconds)
        if fault is not None:
            fault.files, fault.main = self._files, self._main
            fault.rules, fault.library = self._setup.rules, self._setup.library
            fault.limits = self._limits
            for frame in fault.traceback:
                if frame["file"] in self.files and frame["file"] not in self._files:
                    frame["own"] = False  # the student cannot change the library
            self._add_variables(fault)
            raise fault

    def _add_variables(self, fault: TeamFault) -> None:
        own = [frame for frame in fault.traceback if frame["own"]]
        if not own or fault.error == "MemoryError":
            return
        request = ["variables", own[-1]["file"], own[-1]["line"]]
        if variables := self._details(request, _variable, MAX_VARIABLES):
            own[-1]["variables"] = variables

    def _details(self, request: list[Any], read: Callable[[Any], T], limit: int) -> list[T]:
        """Return details about a fault that is already decided, or [] if anything goes wrong.

        This is a separate call with its own time limit, so it cannot turn a crash into a timeout,
        and its fuel is not recorded. An older runtime image replies with an error.
        """
        try:
            reply, _ = self.ask(request, _DETAILS_SECONDS)
            return [read(entry) for entry in reply["ok"][:limit]]
        except TeamFault, HostFault, TypeError, LookupError, ValueError:
            return []


def setup_message(setup: TeamSetup, main: str) -> dict[str, Any]:
    """Return the match settings for a team's `load` request as a JSON-compatible dict."""
    return {
        "main": main,
        "red": setup.red,
        "layout": setup.layout.text,
        "layout_name": setup.layout.name,
        "rules": setup.rules.name,
        # Sorted so that the order does not depend on how the options were stored.
        "options": dict(sorted(setup.options.items())),
        "random_key": setup.random_key,
    }


def call_fault(call: str, kind: FaultKind, message: str, seconds: float) -> TeamFault:
    """Return a `TeamFault` for the `Team` method `call`. For "final", `kind` is ignored."""
    return TeamFault(FaultKind.FINAL if call == "final" else kind, message, seconds=seconds)


def timeout_fault(call: str, limit: float, seconds: float) -> TeamFault:
    kind = FaultKind.MOVE_TIME if call == "act" else KIND_OF_CALL[call]
    return call_fault(call, kind, f"{_NAMES[call]} was not done after {limit:.1f} s.", seconds)
