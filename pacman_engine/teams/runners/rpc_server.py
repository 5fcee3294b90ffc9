"""The team's side of the protocol, which runs student code at the referee's request."""

from __future__ import annotations

import os
import random
import sys
from collections.abc import Mapping
from importlib.util import module_from_spec, spec_from_file_location
from types import ModuleType, TracebackType
from typing import Any

from pacman_engine.agent_api import current_rules
from pacman_engine.agent_api.agent_adapter import make_team
from pacman_engine.agent_api.from_engine_state import full_state, observed_state
from pacman_engine.layout import Layout
from pacman_engine.rules import Rules
from pacman_engine.teams.diagnosis.action_origin import action_origin
from pacman_engine.teams.diagnosis.tracebacks import describe, running_frame
from pacman_engine.teams.diagnosis.variables import variables_at
from pacman_engine.teams.interface import Frame, MissingModule, Variable
from pacman_engine.teams.loader import search_path, unused_imports
from pacman_engine.teams.loader.large_literals import loader_of
from pacman_engine.teams.runners import written_files_guest
from pacman_engine.teams.runners.wire import Message, read_observation, read_state

MAX_ACTION_TEXT = 80
RESERVE = 3 * 1024 * 1024
"""Bytes of memory reserved in advance, so that an out-of-memory error can still be reported.

The reserve is freed after an error. CPython allocates a whole MiB even when it needs space for a
small object.
"""
_traceback_of = vars(BaseException)["__traceback__"].__get__  # A team's exception can hide it.


class TeamServer:
    """Handler for the referee's requests to one team, whose files are in `folder`.

    A request named `x` is dispatched to the method `_x`, so those method names are part of the
    protocol. The agent API's import hook must already be installed. `link` creates symbolic links,
    like `os.symlink`.
    """

    def __init__(self, folder: str, link: search_path.Link = os.symlink) -> None:
        self.folder = folder
        self.link = link
        self.reserve = bytearray()
        self._failure: TracebackType | None = None

    def reply(self, request: list[Any]) -> dict[str, Any]:
        """Execute a request and return `{"ok": result}` or `{"fault": description}`.

        Any exception from the team counts as its fault, including `SystemExit` and
        `KeyboardInterrupt`.
        """
        call, *arguments = request
        try:
            return {"ok": getattr(self, f"_{call}")(*arguments)}
        except BaseException as error:
            self.reserve.clear()
            fault = describe(error, self.folder)
            # After running out of memory, the frames must be freed before the reply is sent.
            self._failure = None if fault["error"] == "MemoryError" else _traceback_of(error)
            return {"fault": {**fault, "missing": unused_imports.missing(error)}}
        finally:
            _flush_output()

    def _supports(self, rules: str) -> bool:
        return Rules.named(rules).name == rules

    def _load(self, setup: Mapping[str, Any]) -> list[MissingModule]:
        self.reserve = self.reserve or bytearray(RESERVE)
        self._setup = setup
        self._layout = Layout.stored(setup["layout"], setup["layout_name"])
        self._rules = Rules.named(setup["rules"])
        current_rules.use(self._rules)
        while True:
            seed_all(setup["random_key"])
            try:
                self._module = load_module(self.folder, setup["main"], self.link)
                return unused_imports.tolerated_imports()
            except ImportError as error:
                if not unused_imports.stub_failed_import(error):
                    raise

    def _create(self) -> None:
        red = self._setup["red"]
        agents = (0, 2) if red else (1, 3)
        team = make_team(self._module, *agents, red, self._setup["options"])
        self._agents = dict(zip(agents, team, strict=True))

    def _start(self, agent: int, message: Message) -> None:
        self._agents[agent].start(full_state(self._state(message)))

    def _act(self, agent: int, message: Message) -> str:
        seen = read_observation(message, agent, self._layout, self._rules)
        return action_text(self._agents[agent].act(observed_state(seen)))

    def _final(self, agent: int, message: Message) -> None:
        self._agents[agent].final(full_state(self._state(message)))

    def _variables(self, file: str, line: int) -> list[Variable]:
        failure, self._failure = self._failure, None
        frame = running_frame(failure, file, line, self.folder)
        return variables_at(frame, line) if frame else []

    def _origin(self, agent: int, action: str) -> list[Frame]:
        return action_origin(self._agents[agent], action, self.folder)

    def _written(self, known: Mapping[str, str]) -> list[str]:
        return written_files_guest.changed_files(self.folder, known)

    def _piece(self, path: str, start: int) -> str:
        return written_files_guest.read_chunk(self.folder, path, start)

    def _state(self, message: Message) -> Any:
        return read_state(message, self._layout, self._rules)


def seed_all(key: str) -> None:
    """Seed `random`, and `numpy.random` if it is loaded, from the match's random key.

    numpy needs reseeding because a runtime image contains the random state from when it was built.
    """
    random.seed(key)
    if "numpy.random" in sys.modules:
        arrays: Any = sys.modules["numpy.random"]
        arrays.seed(random.getrandbits(32))
        random.seed(key)


def _flush_output() -> None:
    """Flush, so that an unfinished line is attributed to the call that printed it."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except BaseException:  # noqa: S112 - the team may have replaced the stream
            continue


def action_text(action: object) -> str:
    """Convert the value that an agent returned as its action to a short string.

    A value that is not a string becomes its `repr` followed by its type name, so it cannot be
    mistaken for a legal action.
    """
    if isinstance(action, str):
        return str(action)[:MAX_ACTION_TEXT]
    return f"{action!r:.{MAX_ACTION_TEXT}} ({type(action).__name__})"


def load_module(folder: str, main: str, link: search_path.Link = os.symlink) -> ModuleType:
    """Import the team's main file under its own name, with its folder as working directory."""
    search_path.enter_team_folder(folder, main, link)
    path = os.path.join(folder, main)
    name = os.path.splitext(os.path.basename(path))[0]
    if name in sys.modules:
        name = f"team_{name}"
    spec = spec_from_file_location(name, path, loader=loader_of(name, path))
    if spec is None or spec.loader is None:
        raise ImportError(f"{main} could not be loaded")
    module = module_from_spec(spec)
    # The file's folder may have the same name, and other files may import it as a package.
    module.__path__ = [os.path.dirname(path)]
    sys.modules[name] = module
    try:
        spec.loader.exec_module(module)
    except ImportError:
        sys.modules.pop(name, None)
        raise
    return module
