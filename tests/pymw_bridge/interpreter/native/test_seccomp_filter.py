"""Tests for the native jail's seccomp filter: its system call numbers and its BPF program."""

from __future__ import annotations

import mmap
import re
import struct
from functools import cache
from pathlib import Path

import pytest

from pymw_bridge.interpreter.native import seccomp, syscalls

pytestmark = pytest.mark.system

HEADERS = {
    "x86_64": Path("/usr/include/x86_64-linux-gnu/asm/unistd_64.h"),
    "aarch64": Path("/usr/include/asm-generic/unistd.h"),
}
COMMANDS = {name: numbers for name, (numbers, _) in syscalls._COMMANDS.items()}
SPECIAL = {**COMMANDS, **syscalls._EXIT_CALLS, **syscalls._MAPPING_CALLS}
TABLE = {**syscalls.ALLOWED, **SPECIAL, **syscalls._SET_UP_CALLS}
ALLOWED, REFUSED = seccomp.ALLOW, seccomp.REFUSE


@cache
def steps_for(machine):
    return list(struct.iter_unpack("=HBBI", syscalls.program(machine)))


def run(machine, number, *arguments, audit=None):
    """Return the filter's verdict on a system call, using a minimal BPF interpreter."""
    audit = seccomp._AUDIT[machine] if audit is None else audit
    values = [*arguments, *[0] * (6 - len(arguments))]
    data = struct.pack("<IIQ6Q", number, audit, 0, *values)
    steps = steps_for(machine)
    counter = loaded = 0
    while True:
        code, if_true, if_false, value = steps[counter]
        counter += 1
        if code == seccomp.RETURN:
            return value
        if code == seccomp.LOAD:
            (loaded,) = struct.unpack_from("<I", data, value)
        elif code == seccomp.JUMP_IF_EQUAL:
            counter += if_true if loaded == value else if_false
        else:
            assert code == seccomp.JUMP_IF_ANY_BIT
            counter += if_true if loaded & value else if_false


@pytest.mark.parametrize("machine", seccomp.MACHINES)
def test_system_call_numbers_match_the_kernel_headers(machine):
    if not HEADERS[machine].exists():
        pytest.skip(f"the kernel's header for {machine} is not installed")
    text = HEADERS[machine].read_text()
    known = dict(re.findall(r"#define __NR(?:3264)?_(\w+) (\d+)", text))
    known.setdefault("newfstatat", known.get("fstatat"))
    column = seccomp.MACHINES.index(machine)
    for name, numbers in TABLE.items():
        if numbers[column] is not None:
            assert known[name] == str(numbers[column]), name


@pytest.mark.parametrize("machine", seccomp.MACHINES)
def test_exactly_the_listed_calls_are_allowed(machine):
    column = seccomp.MACHINES.index(machine)
    listed = {numbers[column] for numbers in syscalls.ALLOWED.values()} - {None}
    special = {numbers[column] for numbers in SPECIAL.values()}
    for number in {*range(600), 0x40000000, 0x40000001, 2**32 - 1} - special:
        expected = ALLOWED if number in listed else REFUSED
        assert run(machine, number) == expected, number


@pytest.mark.parametrize("machine", seccomp.MACHINES)
def test_calls_that_take_a_command_allow_only_the_listed_commands(machine):
    column = seccomp.MACHINES.index(machine)
    for numbers, commands in syscalls._COMMANDS.values():
        for command in (*range(64), *range(1024, 1040), *range(0x5400, 0x5460)):
            expected = ALLOWED if command in commands else REFUSED
            assert run(machine, numbers[column], 0, command) == expected


@pytest.mark.parametrize("machine", seccomp.MACHINES)
def test_an_exit_code_that_looks_like_a_signal_is_rejected(machine):
    column = seccomp.MACHINES.index(machine)
    for numbers in syscalls._EXIT_CALLS.values():
        for code in range(512):
            expected = REFUSED if code & 0xFF >= 128 else ALLOWED
            assert run(machine, numbers[column], code) == expected


@pytest.mark.parametrize("machine", seccomp.MACHINES)
def test_only_mappings_that_are_both_shared_and_anonymous_are_refused(machine):
    number = syscalls._MAPPING_CALLS["mmap"][seccomp.MACHINES.index(machine)]
    for flags in range(512):
        expected = REFUSED if flags & mmap.MAP_SHARED and flags & mmap.MAP_ANONYMOUS else ALLOWED
        assert run(machine, number, 0, 4096, 3, flags) == expected


def test_calls_of_another_architecture_are_refused():
    assert run("x86_64", 0, audit=0x40000003) == REFUSED  # 32-bit x86, where 0 is another call
