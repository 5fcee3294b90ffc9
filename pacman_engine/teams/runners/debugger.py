"""Detection of a debugger in this process, and the file names that it needs to see.

A team runs from a temporary copy, but debuggers match breakpoints by the file name in a code
object. Once a debugger is attached, those names are changed to the user's own files. The module's
`__file__` and the working directory stay in the copy, and without a debugger nothing changes.
"""

from __future__ import annotations

import _imp
import gc
import os
import sys
from collections.abc import Callable, Iterator, Mapping
from functools import cache
from pathlib import Path
from types import CodeType, FunctionType
from typing import Any
from weakref import WeakSet

# Unlike `CodeType.replace`, this function of importlib also reaches code that is already running.
_rename: Callable[[CodeType, str], None] = vars(_imp)["_fix_co_filename"]


def editor_is_attached() -> bool:
    """Return True under pydevd, the debugger behind VS Code (debugpy), PyCharm and Eclipse."""
    current = getattr(sys.modules.get("pydevd"), "get_global_debugger", None)
    return current is not None and current() is not None


def debugger_is_attached() -> bool:
    """Return True under a debugger. Coverage tools and profilers also trace, but do not count."""
    if sys.monitoring.get_tool(sys.monitoring.DEBUGGER_ID) is not None:
        return True
    return _tracing_bdb() is not None or editor_is_attached()


def _tracing_bdb() -> Any:
    """Return the running pdb, or another debugger that is built on `bdb`, or None."""
    tracer = getattr(sys.gettrace(), "__self__", None)
    return tracer if tracer is not None and _is_bdb(tracer) else None


def _is_bdb(value: object) -> bool:
    return issubclass(type(value), getattr(sys.modules.get("bdb"), "Bdb", ()))


class DebugSession:
    """The debugging state that all teams in this process share.

    A session stays `active` once it has seen a debugger, because pdb detaches itself on `continue`.
    `was_quit` is true if the user ended a team's call with `quit` or Ctrl-C.
    """

    def __init__(self, on_attach: Callable[[], None]) -> None:
        self.active = False
        self.was_quit = False
        self._on_attach = on_attach
        self._sources: dict[str, str] = {}  # the path of each copy, and of the user's file
        self._renamed: list[tuple[CodeType, str]] = []

    def add_copy(self, folder: Path, sources: Mapping[str, Path]) -> None:
        """Map the files of a team's temporary `folder` to their originals. Call before loading."""
        for name, source in sources.items():
            self._sources[str(folder / name)] = os.path.abspath(source)

    def remove_copy(self, folder: Path) -> None:
        self.restore_names(folder)
        inside = os.path.join(folder, "")
        self._sources = {k: v for k, v in self._sources.items() if not k.startswith(inside)}

    def poll(self) -> bool:
        """Return True if a debugger is attached now or was attached earlier."""
        if debugger_is_attached():
            self.attach(_tracing_bdb())
        return self.active

    def attach(self, bdb: Any = None) -> None:
        """Activate the session. `bdb` is the `bdb.Bdb` that is about to stop, if there is one."""
        found = [] if bdb is None else [bdb]
        if not self.active:
            self.active = True
            self._on_attach()
            _watched_sessions().add(self)
            for code in _loaded_code():
                self.rename(code)
            found += filter(_is_bdb, gc.get_objects())
        for debugger in found:
            # pdb looks up `break helper.py:3` on the import path, where it finds the copy.
            debugger.fncache.update(self._sources)

    def rename(self, code: CodeType) -> None:
        """Set the file name of `code` and its nested functions to the user's original file."""
        copy = code.co_filename
        if source := self._sources.get(copy) or self._sources.get(os.path.realpath(copy)):
            self._renamed.append((code, copy))
            _rename(code, source)

    def restore_names(self, folder: Path) -> None:
        """Undo `rename` for the code in `folder`, so that error reports see it as the team's."""
        inside = os.path.join(folder, "")
        for code, copy in self._renamed:
            if copy.startswith(inside):
                _rename(code, copy)
        self._renamed = [one for one in self._renamed if not one[1].startswith(inside)]


def _loaded_code() -> Iterator[CodeType]:
    frame: Any = sys._getframe()
    while frame is not None:
        yield frame.f_code
        frame = frame.f_back
    yield from (one.__code__ for one in gc.get_objects() if type(one) is FunctionType)


@cache
def _watched_sessions() -> WeakSet[DebugSession]:
    """Return a set of sessions. An audit hook calls their `rename` on all code before it runs.

    The hook slows Python down and cannot be removed, so it is added on first use.
    """
    sessions: WeakSet[DebugSession] = WeakSet()

    def on_event(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "exec" and isinstance(arguments[0], CodeType):
            for session in sessions:
                session.rename(arguments[0])

    sys.addaudithook(on_event)
    return sessions
