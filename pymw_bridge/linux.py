"""Linux system calls that Python offers only if it was compiled on a recent system.

Portable builds, such as conda-forge's, lack `os.pidfd_open`, `os.memfd_create` and
`signal.pidfd_send_signal`, although the kernel that they run on has these calls.
"""

from __future__ import annotations

import ctypes
import os
from functools import cache

_PIDFD_SEND_SIGNAL, _PIDFD_OPEN = 424, 434  # the same on every architecture
_MFD_CLOEXEC = 1


def pidfd_open(pid: int) -> int:
    """Return a descriptor that refers to the process, and becomes readable when it has exited."""
    return _system_call(_PIDFD_OPEN, pid, 0)


def pidfd_send_signal(pidfd: int, number: int) -> None:
    _system_call(_PIDFD_SEND_SIGNAL, pidfd, number, 0, 0)


def memfd_create(name: str) -> int:
    """Return the descriptor of a new file in memory, which child programs do not inherit."""
    return _checked(_libc().memfd_create(name.encode(), _MFD_CLOEXEC))


def _system_call(*arguments: int) -> int:
    return _checked(_libc().syscall(*map(ctypes.c_long, arguments)))


@cache
def _libc() -> ctypes.CDLL:
    return ctypes.CDLL(None, use_errno=True)


def _checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result
