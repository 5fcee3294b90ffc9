"""The calls of a team as requests and replies, whatever carries them.

Reading what a team's process answers. It may answer anything.
"""

from __future__ import annotations

import sys
from abc import ABC, abstractmethod
from collections.abc import Mapping
from typing import Any

from pacman_engine.faults import FaultKind
from pacman_engine.observation import Observation
from pacman_engine.state import State
from pacman_engine.teams.interface import Frame, Missing, Output, TeamFault, TeamSetup
from pacman_engine.teams.runners.output import OutputByCall
from pacman_engine.teams.runners.wire import observation_message, state_message

MAX_ACTION = 200
_MAX_FRAMES = 40
MAX_MISSING = 20
_TEXTS = {"error": 100, "message": 2_100, "module": 100}
_FRAME_TEXTS = {"file": 200, "function": 100, "code": 200}


def action_in(reply: Any) -> str | None:
    """The action in a reply, or None if it holds none."""
    action = reply.get("ok")
    if not isinstance(action, str) or len(action) > MAX_ACTION:
        return None
    return _text(action, MAX_ACTION)


def fault_in(reply: Any, kind: FaultKind, seconds: float) -> TeamFault | None:
    """The fault that a reply tells of, or is; None for a good one."""
    if isinstance(reply, dict) and set(reply) == {"ok"}:
        return None
    try:
        return _read_fault(reply, kind, seconds)
    except (TypeError, KeyError, ValueError, AttributeError):
        odd = kind if kind is FaultKind.FINAL else FaultKind.REPLY
        return TeamFault(odd, "It sent a reply that the referee cannot read.", seconds=seconds)


def _read_fault(reply: Any, kind: FaultKind, seconds: float) -> TeamFault:
    told = reply["fault"]
    texts = {name: _text(told[name], limit) for name, limit in _TEXTS.items()}
    if texts["error"] == "MemoryError" and kind is not FaultKind.FINAL:
        kind = FaultKind.MEMORY
    frames = told["traceback"]
    if not isinstance(frames, list) or len(frames) > _MAX_FRAMES:
        raise ValueError("too many frames")
    return TeamFault(
        kind,
        texts["message"],
        error=texts["error"],
        module=texts["module"],
        traceback=tuple(_frame(frame) for frame in frames),
        missing=missing_in(told.get("missing")),
        seconds=seconds,
    )


def missing_in(told: Any) -> tuple[Missing, ...]:
    """The missing modules that a reply tells of; none if it cannot be read, or is an old one."""
    try:
        return tuple(_missing(each) for each in told[:MAX_MISSING])
    except (TypeError, KeyError, ValueError, AttributeError):
        return ()


def _missing(told: Any) -> Missing:
    texts = {name: _text(told[name], 200) for name in ("module", "file", "used_in")}
    line, used = _line(told["line"]), _line(told["used_line"])
    return Missing(
        module=texts["module"],
        file=texts["file"],
        line=line,
        used_in=texts["used_in"],
        used_line=used,
    )


def _text(value: Any, limit: int) -> str:
    if not isinstance(value, str):
        raise TypeError("no text")
    # Lone surrogates cannot be stored or shown.
    return value[:limit].encode("utf-8", "replace").decode("utf-8")


def _frame(frame: Any) -> Frame:
    line, own = _line(frame["line"]), frame["own"]
    if type(own) is not bool:
        raise TypeError("no frame")
    texts = {name: _text(frame[name], limit) for name, limit in _FRAME_TEXTS.items()}
    return Frame(
        file=texts["file"], line=line, function=texts["function"], code=texts["code"], own=own
    )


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
}
_NAMES = {
    "load": "Loading the file",
    "create": "createTeam",
    "start": "registerInitialState",
    "act": "The move",
    "final": "final",
    "written": "Looking at its files",
    "piece": "Reading one of its files",
}


class CallingTeam(ABC):
    """A ``driver.Team`` that turns each call into one request and reads one reply."""

    _python: tuple[int, int] | None = sys.version_info[:2]

    def __init__(
        self, setup: TeamSetup, main: str, files: Mapping[str, bytes] | None = None
    ) -> None:
        self._setup = setup
        self._main = main
        self._files = files or {}
        self._output = OutputByCall(setup.length)
        self._spared: tuple[Missing, ...] = ()

    @property
    def fuel(self) -> int | None:
        """The fuel of all its calls so far: not counted, unless a subclass does."""
        return None

    @property
    def spared(self) -> tuple[Missing, ...]:
        """The imports that failed while it was loaded, and cost it nothing."""
        return self._spared

    @abstractmethod
    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Carry a request and bring back the reply and the seconds it took; TeamFault if none."""

    def ready(self) -> None:
        """Wait until the team can be asked: at once, unless a subclass has to start something."""
        return

    @abstractmethod
    def close(self) -> None:
        """End the team and everything it started; may be called twice."""

    def output(self) -> Output:
        """What the team has printed so far."""
        return self._output.so_far()

    def load(self, seconds: float) -> float:
        """Import the team's file."""
        return self._load([], seconds)

    def _load(self, more: list[Any], seconds: float) -> float:
        """Import the file, with what a subclass has to say besides."""
        request = ["load", setup_message(self._setup, self._main), *more]
        reply, taken = self._call(request, seconds)
        self._spared = missing_in(reply["ok"])
        return taken

    def create(self, seconds: float) -> float:
        """Call its createTeam or create_team."""
        return self._call(["create"], seconds)[1]

    def start(self, agent: int, state: State, seconds: float) -> float:
        """Call ``agent``'s registerInitialState with the whole initial state."""
        return self._call(["start", agent, state_message(state)], seconds, state)[1]

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        """Ask ``agent`` for an action; any short string may come back."""
        request = ["act", agent, observation_message(observation)]
        reply, taken = self._call(request, seconds, observation.state)
        action = action_in(reply)
        if action is None:
            raise call_fault("act", FaultKind.REPLY, "It sent a reply that is no action.", taken)
        return action, taken

    def final(self, agent: int, state: State, seconds: float) -> float:
        """Tell ``agent`` how the match ended."""
        return self._call(["final", agent, state_message(state)], seconds, state)[1]

    def _call(
        self, request: list[Any], seconds: float, state: State | None = None
    ) -> tuple[Any, float]:
        """Ask, with the state that an agent's call is about, and raise the fault in a reply."""
        agent = self._setup.agents[0] if state is None else request[1]
        moves = 0 if state is None else self._setup.length - state.timeleft
        self._output.begin(request[0], agent, moves)
        reply, taken = self.ask(request, seconds)
        fault = fault_in(reply, KIND_OF_CALL[request[0]], taken)
        if fault is not None:
            fault.files, fault.main, fault.python = self._files, self._main, self._python
            raise fault
        return reply, taken


def setup_message(setup: TeamSetup, main: str) -> dict[str, Any]:
    """What a team is told before it is loaded, as plain JSON."""
    return {
        "main": main,
        "red": setup.red,
        "layout": setup.layout.text,
        "layout_name": setup.layout.name,
        "rules": setup.rules.name,
        # In this order wherever they come from: a store of documents may keep another.
        "options": dict(sorted(setup.options.items())),
        "random_key": setup.random_key,
    }


def call_fault(call: str, kind: FaultKind, message: str, seconds: float) -> TeamFault:
    """A fault in one of the calls; after the end of the match all faults are of kind FINAL."""
    return TeamFault(FaultKind.FINAL if call == "final" else kind, message, seconds=seconds)


def too_slow(call: str, limit: float, seconds: float) -> TeamFault:
    """The fault of a call that was not done after ``limit`` seconds."""
    kind = FaultKind.MOVE_TIME if call == "act" else KIND_OF_CALL[call]
    return call_fault(call, kind, f"{_NAMES[call]} was not done after {limit:.1f} s.", seconds)
