"""Measures a jailed process's memory from outside, and derives its memory limits.

No rlimit counts the memory that a process really uses. `RLIMIT_AS` also counts mapped libraries,
which can take gigabytes. `RLIMIT_DATA` misses stacks, page tables and pages that were made
read-only after they were filled. `RLIMIT_AS` therefore only bounds the worst case, `RLIMIT_DATA`
gives ordinary code its `MemoryError`, and the parent process watches the real use.
"""

from __future__ import annotations

import contextlib
import os
from typing import NamedTuple

from pymw_bridge.interpreter.native.limits import MEGABYTE, ProcessLimits

_MARGIN = 64 * MEGABYTE
"""Room for the stack and page tables, so that ordinary code meets `RLIMIT_DATA` first."""


class TooMuchMemory(Exception):
    """The jailed process really uses more memory than its limit, although no allocation failed."""


class Usage(NamedTuple):
    """Bytes of address space, of private writable mappings, and of memory that is really used."""

    mapped: int = 0
    writable: int = 0
    used: int = 0


class MemoryWatch:
    """The memory of one process. Without `/proc`, every reading is zero."""

    def __init__(self, process: int, limits: ProcessLimits, *, has_packages: bool) -> None:
        self._limits, self._has_packages = limits, has_packages
        self._last = Usage()
        self._packages = Usage()
        self._file = -1
        with contextlib.suppress(OSError):
            self._file = os.open(f"/proc/{process}/status", os.O_RDONLY | os.O_CLOEXEC)

    def read(self) -> Usage:
        try:
            rows = [line.split() for line in os.pread(self._file, 8192, 0).splitlines()]
        except OSError:  # The process has exited.
            return Usage()
        sizes = {row[0]: 1024 * int(row[1]) for row in rows if len(row) == 3 and row[2] == b"kB"}
        used = sum(sizes.get(name, 0) for name in (b"RssAnon:", b"VmSwap:", b"VmPTE:"))
        return Usage(sizes.get(b"VmSize:", 0), sizes.get(b"VmData:", 0), used)

    def exempt_growth_since(self, before: Usage) -> None:
        """Raise the limits by the memory that imports used. Call before any untrusted code runs."""
        growth = (max(now - then, 0) for now, then in zip(self.read(), before, strict=True))
        self._packages = Usage(*growth)

    def rlimits(self) -> dict[str, int]:
        memory = self._limits.memory
        if not self._has_packages:
            return {"RLIMIT_AS": memory}
        return {
            "RLIMIT_AS": memory + self._packages.mapped + self._limits.library_bytes,
            "RLIMIT_DATA": memory + min(self._packages.writable, self._limits.package_memory),
        }

    def check(self) -> None:
        usage = self.read()
        if usage.mapped:
            self._last = usage
        if usage.used > self._limits.memory + self._packages.used + _MARGIN:
            raise TooMuchMemory

    @property
    def was_nearly_full(self) -> bool:
        """True if the last `check` was near a limit, where C code often crashes silently."""
        sizes = {"RLIMIT_AS": self._last.mapped, "RLIMIT_DATA": self._last.writable}
        return any(sizes[name] > limit - _MARGIN for name, limit in self.rlimits().items())

    def close(self) -> None:
        if self._file >= 0:
            os.close(self._file)
            self._file = -1
