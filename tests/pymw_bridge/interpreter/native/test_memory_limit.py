"""Tests that a jail's memory stays bounded when packages have widened its address space."""

from __future__ import annotations

from contextlib import closing
from dataclasses import replace
from textwrap import dedent

import pytest

from pymw_bridge.interpreter.native.client import ImportFailed
from pymw_bridge.interpreter.native.limits import MEGABYTE, ProcessLimits
from pymw_bridge.interpreter.native.memory import MemoryWatch, TooMuchMemory
from tests.native_packages import write_packages

from .probing import ask

pytestmark = pytest.mark.system

LIMITS = ProcessLimits(memory=100 * MEGABYTE, package_memory=150 * MEGABYTE)
MARGIN, STEP = 64 * MEGABYTE, 3 * MEGABYTE
LIBC = """
import ctypes, mmap, os, time
from mmap import MAP_ANONYMOUS, MAP_PRIVATE, MAP_SHARED, PROT_READ, PROT_WRITE
libc = ctypes.CDLL(None, use_errno=True)
P, N, I = ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int
libc.mmap.restype, libc.mmap.argtypes = ctypes.c_ssize_t, [P, N, I, I, I, N]
libc.mprotect.argtypes, libc.munmap.argtypes = [P, N, I], [P, N]
PIECE, MAP_FIXED, MAP_GROWSDOWN = 20 << 20, 0x10, 0x100
def mapped(size, flags, file=-1, at=None, rights=PROT_READ | PROT_WRITE):
    address = libc.mmap(at, size, rights, flags, file, 0)
    if address == -1:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return address
def memory_file():
    if (file := libc.memfd_create(b'x', 0)) == -1:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return file
def filled(flags, file=-1, at=None):
    return ctypes.memset(mapped(PIECE, flags, file, at), 1, PIECE)
"""
PACKAGES = {
    # Like torch, it maps far more than it uses.
    "large": f"{LIBC}\nlibraries = mapped(3 << 30, MAP_PRIVATE | MAP_ANONYMOUS, rights=0)\n"
    "data = b'x' * 80_000_000",
    "greedy": "data = b'x' * 300_000_000",
    "crashing": "import os; os._exit(1)",
    "endless": "while True: pass",
    "curious": f"""{LIBC}
import os, socket, threading
files, refused = os.listdir('.'), []
for attempt in (socket.socket, os.fork, threading.Thread(target=print).start,
                memory_file, lambda: os.listdir('/')):
    try:
        attempt()
    except (OSError, RuntimeError):
        refused.append(True)
""",
}
REFUSED = {
    "private memory": "kept = [b'x' * PIECE for _ in range(15)]",
    "private mappings": "for _ in range(15): filled(MAP_PRIVATE | MAP_ANONYMOUS)",
    "shared mappings of which one page stays mapped": """
for _ in range(15): libc.munmap(filled(MAP_SHARED | MAP_ANONYMOUS) + 4096, PIECE - 4096)
""",
    "shared mappings of /dev/zero": """
zero = os.open('/dev/zero', os.O_RDWR)
for _ in range(15): libc.munmap(filled(MAP_SHARED, zero) + 4096, PIECE - 4096)
""",
    "a read-only shared mapping of /dev/zero, made writable": """
address = mapped(15 * PIECE, MAP_SHARED, os.open('/dev/zero', os.O_RDONLY), rights=PROT_READ)
if libc.mprotect(address, 15 * PIECE, PROT_READ | PROT_WRITE): raise OSError
""",
    "files in memory": "for _ in range(15): os.write(memory_file(), bytes(PIECE))",
    "deleted files that stay mapped": """
for _ in range(40):
    with open('f', 'w+b') as file:
        file.write(bytes(8 << 20)); file.flush()
        mapped(4096, MAP_SHARED, file.fileno())
    os.remove('f')
""",
    "the stack of a Python thread": "import threading; threading.Thread(target=print).start()",
    "the stack of a C thread": """
if libc.pthread_create(ctypes.byref(P()), None, libc.getpid, None): raise OSError
""",
    "a higher limit": "import resource; resource.setrlimit(resource.RLIMIT_DATA, (-1, -1))",
    "the system calls of the set-up": "if libc.prctl(1, 0, 0, 0, 0): raise OSError",
}
REFUSALS = ("MemoryError", "OSError", "PermissionError", "RuntimeError", "ValueError")
UNSEEN_BY_RLIMITS = {
    "pages that became read-only": """
for _ in range(15): libc.mprotect(filled(MAP_PRIVATE | MAP_ANONYMOUS), PIECE, PROT_READ)
""",
    "stacks": "for _ in range(15): filled(MAP_PRIVATE | MAP_ANONYMOUS | MAP_GROWSDOWN)",
    "pages in the place of libraries": """
import large
for at in range(large.libraries, large.libraries + 15 * PIECE, PIECE):
    libc.mprotect(filled(MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, at=at), PIECE, PROT_READ)
""",
    "page tables": """
for n in range(40_000):
    at = (1 << 40) + (n << 30)
    ctypes.string_at(mapped(4096, MAP_PRIVATE | MAP_ANONYMOUS, at=at, rights=PROT_READ), 1)
""",
}


@pytest.fixture
def packages(tmp_path):
    return write_packages(tmp_path, {f"{name}.py": source for name, source in PACKAGES.items()})


@pytest.fixture
def with_package(prober, packages):
    return prober.open(limits=LIMITS, packages=packages, imports=["large"])


def test_imported_packages_leave_the_whole_limit_to_the_program(with_package):
    source = "import large; kept = b'x' * 70_000_000; result = len(large.data)"
    assert ask(with_package, source).result == "80000000"
    assert ask(with_package, "b'x' * 110_000_000").error == "MemoryError"


@pytest.mark.parametrize("name", REFUSED)
def test_memory_beyond_the_limit_is_refused(prober, with_package, name):
    for cell in (with_package, prober.open(limits=LIMITS)):
        answer = ask(cell, LIBC + REFUSED[name])
        assert answer.error in REFUSALS, answer


@pytest.mark.parametrize("name", UNSEEN_BY_RLIMITS)
def test_memory_that_no_rlimit_counts_ends_the_call(with_package, name):
    with pytest.raises(TooMuchMemory):
        ask(with_package, f"{LIBC}{UNSEEN_BY_RLIMITS[name]}\ntime.sleep(99)")


def test_memory_that_grows_over_many_short_calls_is_noticed(with_package):
    step = "import large as l; l.libc.mprotect(l.filled(0x22), l.PIECE, 1)"

    def grow():
        for _ in range(40):
            assert not ask(with_package, step).refused

    with pytest.raises(TooMuchMemory):
        grow()


def usage(cell):
    with closing(MemoryWatch(cell.process.number, LIMITS, has_packages=False)) as watch:
        return watch.read()


def allocate(cell, size, flags):
    """The call then computes for longer than the interval between two readings."""
    source = f"""
    ctypes.memset(mapped({size}, MAP_PRIVATE | MAP_ANONYMOUS | {flags}), 1, {size})
    end = time.process_time() + 0.05
    while time.process_time() < end: pass
    result = 'done'
    """
    assert ask(cell, LIBC + dedent(source)).result == "done"


def test_real_use_may_exceed_the_limit_by_the_margin_and_no_more(prober, packages):
    cell = prober.open(limits=LIMITS, packages=packages)
    allocate(cell, 1, "0")
    allocate(cell, LIMITS.memory + MARGIN - STEP - usage(cell).used, "MAP_GROWSDOWN")
    with pytest.raises(TooMuchMemory):
        allocate(cell, 2 * STEP, "MAP_GROWSDOWN")


@pytest.mark.parametrize("size", ["mapped", "writable"])
def test_memory_is_nearly_full_within_the_margin_of_its_limit(prober, packages, size):
    limits = replace(LIMITS, memory=200 * MEGABYTE)
    cell = prober.open(limits=limits, packages=packages if size == "writable" else None)
    allocate(cell, 1, "0")
    allocate(cell, limits.memory - MARGIN - STEP - getattr(usage(cell), size), "0")
    assert not cell.memory_was_nearly_full
    allocate(cell, 2 * STEP, "0")
    assert cell.memory_was_nearly_full


def test_the_address_space_is_bounded_too(with_package):
    source = LIBC + "mapped(2 << 30, MAP_PRIVATE | MAP_ANONYMOUS, rights=PROT_READ)"
    assert ask(with_package, source).error == "OSError"


def test_a_package_is_isolated_and_sees_no_untrusted_file(prober, packages):
    cell = prober.open({"curious.py": b"1 / 0"}, packages=packages, imports=["curious"])
    source = "import curious; result = curious.files, len(curious.refused)"
    assert ask(cell, source).result == "([], 5)"


def test_packages_see_one_processor_and_nothing_else_in_proc(with_package):
    source = "result = open('/proc/cpuinfo').read().count('processor\\t')"
    assert ask(with_package, source).result == "1"
    assert ask(with_package, "open('/proc/self/status')").refused
    assert ask(with_package, "open('/proc/cpuinfo', 'a')").refused


def test_the_jail_inherits_no_file_in_memory_from_the_set_up(with_package):
    source = """
    import os, stat
    result = []
    for descriptor in range(3, 1000):
        try:
            result.append(stat.S_ISFIFO(os.fstat(descriptor).st_mode))
        except OSError:
            pass
    """
    assert ask(with_package, source).result == "[True, True, True]"


@pytest.mark.parametrize("module", ["greedy", "crashing", "endless"])
def test_an_import_that_fails_or_exceeds_a_limit_is_named(prober, packages, module):
    seconds = 1 if module == "endless" else 300
    limits = ProcessLimits(LIMITS.memory, package_memory=150 * MEGABYTE, import_seconds=seconds)
    with pytest.raises(ImportFailed) as caught:
        prober.open(limits=limits, packages=packages, imports=["no.such.module", module])
    assert caught.value.module == module
