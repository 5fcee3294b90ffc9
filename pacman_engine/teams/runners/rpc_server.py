"""The side of a team that runs its code: carries out the referee's requests, one by one."""

from __future__ import annotations

import os
import random
import sys
from collections.abc import Mapping
from importlib.util import module_from_spec, spec_from_file_location
from types import ModuleType
from typing import Any

from pacman_engine.agent_api.from_core import full_state, observed_state
from pacman_engine.agent_api.hooks import make_team
from pacman_engine.layout import Layout
from pacman_engine.rules import Rules
from pacman_engine.teams.diagnosis.tracebacks import describe
from pacman_engine.teams.interface import Missing
from pacman_engine.teams.loader import search_path, unused_imports
from pacman_engine.teams.loader.large_literals import loader_of
from pacman_engine.teams.runners import written_files_guest
from pacman_engine.teams.runners.wire import Message, read_observation, read_state

MAX_SHOWN = 80
RESERVE = 3 * 1024 * 1024
"""Bytes that a team cannot use up: with them it is told that it has used up all others.

CPython asks for a whole MiB when it needs room for something small.
"""


class Guest:
    """One team, loaded from ``folder``. The names that agents import must be installed.

    ``link`` makes symbolic links, as `os.symlink` does.
    """

    def __init__(self, folder: str, link: search_path.Link = os.symlink) -> None:
        self.folder = folder
        self.link = link
        self.reserve = bytearray()

    def reply(self, request: list[Any]) -> dict[str, Any]:
        """Carry out a request: ``{"ok": result}``, or ``{"fault": description}``.

        Whatever the team raises is its fault, SystemExit and KeyboardInterrupt too.
        """
        call, *arguments = request
        try:
            return {"ok": getattr(self, f"_{call}")(*arguments)}
        except BaseException as error:
            self.reserve.clear()
            fault = describe(error, self.folder)
            return {"fault": {**fault, "missing": unused_imports.missing(error)}}
        finally:
            _hand_over_output()

    def _load(self, setup: Mapping[str, Any]) -> list[Missing]:
        self.reserve = bytearray(RESERVE)
        self._setup = setup
        self._layout = Layout.stored(setup["layout"], setup["layout_name"])
        self._rules = Rules.named(setup["rules"])
        while True:
            seed_all(setup["random_key"])
            try:
                self._module = load_module(self.folder, setup["main"], self.link)
                return unused_imports.spared()
            except ImportError as error:
                if not unused_imports.can_go_on(error):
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
        return shown_action(self._agents[agent].act(observed_state(seen)))

    def _final(self, agent: int, message: Message) -> None:
        self._agents[agent].final(full_state(self._state(message)))

    def _written(self, known: Mapping[str, str]) -> list[str]:
        return written_files_guest.changed(self.folder, known)

    def _piece(self, path: str, start: int) -> str:
        return written_files_guest.piece(self.folder, path, start)

    def _state(self, message: Message) -> Any:
        return read_state(message, self._layout, self._rules)


def seed_all(key: str) -> None:
    """Let the match decide what agents draw: an image brings its numpy with a state of its own."""
    random.seed(key)
    if "numpy.random" in sys.modules:
        arrays: Any = sys.modules["numpy.random"]
        arrays.seed(random.getrandbits(32))
        random.seed(key)


def _hand_over_output() -> None:
    """Lines without an end belong to the call that printed them."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except BaseException:  # noqa: S112 - the team may have put anything there
            continue


def shown_action(action: object) -> str:
    """What an agent returned as text; only a plain string can come out as a legal action."""
    if isinstance(action, str):
        return str(action)[:MAX_SHOWN]
    return f"{action!r:.{MAX_SHOWN}} ({type(action).__name__})"


def load_module(folder: str, main: str, link: search_path.Link = os.symlink) -> ModuleType:
    """Run the team's main file as a module under its own name, in the folder where it lies."""
    search_path.settle(folder, main, link)
    path = os.path.join(folder, main)
    name = os.path.splitext(os.path.basename(path))[0]
    if name in sys.modules:
        name = f"team_{name}"
    spec = spec_from_file_location(name, path, loader=loader_of(name, path))
    if spec is None or spec.loader is None:
        raise ImportError(f"{main} could not be loaded")
    module = module_from_spec(spec)
    # Its folder may have the same name, and others may import from that.
    module.__path__ = [os.path.dirname(path)]
    sys.modules[name] = module
    try:
        spec.loader.exec_module(module)
    except ImportError:
        sys.modules.pop(name, None)
        raise
    return module
