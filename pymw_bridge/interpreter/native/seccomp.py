"""Helpers that assemble and install seccomp system call filters. The policy is in `syscalls`.

A filter is a BPF program that the kernel runs; see seccomp(2). A rejected call fails with EPERM,
which Python raises as `PermissionError`.
"""

from __future__ import annotations

import ctypes
import platform
import struct
import sys

PR_SET_SECCOMP, _FILTER = 22, 2
ALLOW, REFUSE = 0x7FFF0000, 0x00050000 | 1  # SECCOMP_RET_ALLOW, SECCOMP_RET_ERRNO | EPERM
LOAD, JUMP_IF_EQUAL, JUMP_IF_ABOVE, JUMP_IF_ANY_BIT, RETURN = 0x20, 0x15, 0x35, 0x45, 0x06
_NUMBER_OFFSET, _ARCHITECTURE_OFFSET, _ARGUMENTS_OFFSET = 0, 4, 16
MACHINES = ("x86_64", "aarch64")
"""The supported architectures, in the order of the columns in the system call tables."""
_AUDIT = {"x86_64": 0xC000003E, "aarch64": 0xC00000B7}


class _Program(ctypes.Structure):
    _fields_ = [("length", ctypes.c_ushort), ("code", ctypes.c_char_p)]


def available() -> bool:
    """Return True if the architecture is supported and the kernel has seccomp."""
    if not sys.platform.startswith("linux") or platform.machine() not in _AUDIT:
        return False
    libc = ctypes.CDLL(None, use_errno=True)
    return int(libc.prctl(21, 0, 0, 0, 0)) >= 0  # PR_GET_SECCOMP


def step(code: int, value: int, if_true: int = 0, if_false: int = 0) -> bytes:
    """Encode one BPF instruction. For a jump, `if_true` and `if_false` are instructions to skip."""
    return struct.pack("=HBBI", code, if_true, if_false, value)


def argument(index: int) -> int:
    """Return the offset in `seccomp_data` of the low 32 bits of a call's argument (0 = first)."""
    return _ARGUMENTS_OFFSET + 8 * index


def head(machine: str) -> list[bytes]:
    """Return the BPF instructions that start every filter.

    They reject calls made for another architecture and then load the system call number.
    """
    return [
        step(LOAD, _ARCHITECTURE_OFFSET),
        step(JUMP_IF_EQUAL, _AUDIT[machine], 1, 0),
        step(RETURN, REFUSE),
        step(LOAD, _NUMBER_OFFSET),
    ]


def restrict(code: bytes) -> None:
    """Install the BPF filter `code` in this process permanently.

    The process must already have set the "no new privileges" flag. Raises `OSError` if the kernel
    rejects the filter.
    """
    libc = ctypes.CDLL(None, use_errno=True)
    filters = _Program(len(code) // 8, code)
    if libc.prctl(PR_SET_SECCOMP, _FILTER, ctypes.byref(filters), 0, 0):
        raise OSError(ctypes.get_errno(), "the kernel rejected the system call filter")
