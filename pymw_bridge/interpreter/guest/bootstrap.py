"""Installs the emulated operating system in a guest, before any untrusted code is loaded.

Each real system function is replaced in every imported module that refers to it, because
`from os import stat` copies the reference. Code that manages to find an original function gains
nothing, because the guest is not linked to the host's operating system.
"""

from __future__ import annotations

import gc
import os
import random
import shutil
import sys
import time
from collections.abc import Callable, Mapping
from typing import Any, Protocol

from pymw_bridge.interpreter.constants import ENVIRONMENT
from pymw_bridge.interpreter.guest import blocked, numpy_support, signals, threads
from pymw_bridge.interpreter.guest.clocks import Clocks
from pymw_bridge.interpreter.guest.files import MemoryFiles
from pymw_bridge.interpreter.guest.os_calls import System
from pymw_bridge.interpreter.guest.sampler import Sampler
from pymw_bridge.interpreter.guest.scheduler import SCHEDULER, SECOND
from pymw_bridge.interpreter.guest.streams import empty_input, text_stream

HOME = ENVIRONMENT["HOME"]
MAX_RECURSION = 50_000
_CHUNK_SIZE = 60 * 1024
_FILLERS = 40_000
"""About 33,000 of the smallest objects fit into the heap's gaps that are shorter than a page."""


class Host(Protocol):
    """The host functions that every guest can call, as declared in `world.wit`."""

    def host_clock(self) -> int: ...

    def host_sleep(self, nanoseconds: int) -> None: ...

    def host_random(self, count: int) -> str: ...

    def host_write(self, target: int, text: str) -> None: ...


class Machine:
    """The guest's emulated operating system, including the in-memory file system `files`."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self.files = MemoryFiles()
        self._system = System(self.files, self._print)
        for folder in (HOME, ENVIRONMENT["TMPDIR"]):
            self.files.make_folder(folder)
        self.files.mount_sink(os.devnull)

    def install(self) -> None:
        self._replace_system()
        self._replace_streams()
        for part in (threads, signals, blocked, numpy_support):
            part.install()
        self._limit_recursion()
        os.environ.clear()
        os.environ.update(ENVIRONMENT)
        sys.argv[:] = ["agent"]
        sys.path[:] = []
        sys.path_importer_cache.clear()
        sys.dont_write_bytecode = True
        self.files.enter(HOME)

    def note(self, text: str) -> None:
        """Send debug data, such as an agent's drawings, out of the sandbox on stream 3."""
        self._host.host_write(3, text)

    def start_sampling(self, seconds: float) -> None:
        """Write samples of the program's stack to the debug data stream (see `sampler`)."""
        Sampler(self._host.host_clock, self.note, round(seconds * SECOND)).start()

    def freeze(self) -> None:
        """Prepare the interpreter for the memory snapshot, as the last step of an image build."""
        _seed_cheaply()
        gc.collect()
        # Objects in the image are never freed, and scanning them would touch all their memory
        # pages.
        gc.freeze()
        # `malloc` uses the smallest gaps first. Unless they are filled, a guest's objects are
        # scattered over the snapshot, and the system has to copy a page for every few of them.
        self._fillers = [object() for _ in range(_FILLERS)]

    def _replace_system(self) -> None:
        posix: Any = sys.modules["posix"]
        replaced: dict[int, Any] = {}
        # Keep the originals alive, or a new object could get the `id` of one and be replaced too.
        originals = []
        SCHEDULER.clock, SCHEDULER.advance_clock = self._host.host_clock, self._host.host_sleep
        clocks = Clocks(SCHEDULER.time, SCHEDULER.sleep)
        for module, functions in (
            (posix, {**self._system.functions(), "urandom": self._urandom}),
            (time, clocks.functions()),
            (sys.modules["_io"], self._openers()),
        ):
            for name, function in functions.items():
                if hasattr(module, name):
                    originals.append(getattr(module, name))
                    replaced[id(originals[-1])] = function
                setattr(module, name, function)
        os_module: Any = os
        os_module.system = self._system.system
        _replace_everywhere(replaced)
        self._disable_fd_functions()

    def _openers(self) -> dict[str, Callable[..., Any]]:
        opened = self._system.opened
        return {"open": opened.open, "open_code": opened.open_code}

    def _disable_fd_functions(self) -> None:
        """Declare descriptor-based file operations unsupported, so that libraries use paths."""
        for name in ("supports_dir_fd", "supports_fd", "supports_follow_symlinks"):
            getattr(os, name).clear()
        tree: Any = shutil.rmtree
        tree.avoids_symlink_attacks = False
        module: Any = shutil
        module._use_fd_functions = False

    def _replace_streams(self) -> None:
        sys.stdin = sys.__stdin__ = empty_input()  # type: ignore[misc]
        sys.stdout = sys.__stdout__ = text_stream(1, self._host.host_write)  # type: ignore[misc]
        sys.stderr = sys.__stderr__ = text_stream(2, self._host.host_write)  # type: ignore[misc]

    def _print(self, target: int, data: bytes) -> None:
        for start in range(0, len(data), _CHUNK_SIZE):
            piece = data[start : start + _CHUNK_SIZE]
            self._host.host_write(target, piece.decode("latin-1"))

    def _urandom(self, size: int, /) -> bytes:
        if size < 0:
            raise ValueError("negative argument not allowed")
        pieces = []
        for start in range(0, size, _CHUNK_SIZE):
            count = min(_CHUNK_SIZE, size - start)
            pieces.append(self._host.host_random(count).encode("latin-1"))
        return b"".join(pieces)

    def _limit_recursion(self) -> None:
        real = sys.setrecursionlimit

        def setrecursionlimit(limit: int, /) -> None:
            real(min(limit, MAX_RECURSION))

        sys.setrecursionlimit = setrecursionlimit


def _seed_cheaply() -> None:
    """Make the first `random.seed()` call read only 32 random bytes.

    `random` is seeded whenever a sandboxed guest starts, before it handles a request. By default,
    seeding reads 2,500 bytes one at a time, which takes two milliseconds.
    """
    module: Any = random
    real = random.seed

    def seed(a: Any = None, version: int = 2) -> None:
        module.seed = real
        real(os.urandom(32) if a is None else a, version)

    module.seed = seed


def _replace_everywhere(replaced: Mapping[int, Any]) -> None:
    """Replace functions in all imported modules. `replaced` maps `id(old)` to the new function."""
    for module in list(sys.modules.values()):
        for name, value in list(vars(module).items()):
            if id(value) in replaced:
                setattr(module, name, replaced[id(value)])
