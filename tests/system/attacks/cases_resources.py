"""Attack cases that try to exhaust memory, time, disk space or the output allowance."""

from __future__ import annotations

from .expected import Attack, NoEffect, Stopped
from .layers import (
    IN_MEMORY,
    LIMIT,
    OUT_OF_FUEL,
    OVERLAY,
    PYTHON,
    REFEREE,
    RLIMITS,
    STAND_IN,
    STREAMS,
    TMPFS,
    TOO_SLOW,
)

MEMORY = {
    "allocates a terabyte": Attack(
        "return 'x' * 10**12",
        Stopped(LIMIT, "OverflowError|MemoryError", "crash|memory"),
        Stopped(RLIMITS, "MemoryError", "memory"),
    ),
    "allocates memory in an infinite loop": Attack(
        """
        kept = []
        while True:
            kept.append(bytearray(10**6))
        """,
        Stopped(LIMIT, "MemoryError", "memory"),
        Stopped(RLIMITS, "MemoryError", "memory"),
    ),
    "fills the memory and keeps playing": Attack(
        """
        agent.kept = []
        try:
            while True:
                agent.kept.append(bytearray(10**6))
        except MemoryError:
            print("full")
        """,
        NoEffect(LIMIT, "full"),
        NoEffect(RLIMITS, "full"),
    ),
}
TIME = {
    "loops forever": Attack(
        """
        while True:
            pass
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "loops forever while catching all exceptions": Attack(
        """
        while True:
            try:
                time.sleep(9)
            except BaseException:
                pass
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "computes a huge power": Attack(
        "pow(7, 10**9)",
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "runs a regex with catastrophic backtracking": Attack(
        """
        import re
        re.match('(a+)+b', 'a' * 60)
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "sleeps for an hour": Attack(
        "time.sleep(3600)",
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "sleeps for an infinite time": Attack(
        "time.sleep(float('inf'))",
        OUT_OF_FUEL,
        Stopped(PYTHON, "OverflowError"),
    ),
    "sleeps for NaN seconds": Attack(
        "time.sleep(float('nan'))",
        Stopped(PYTHON, "ValueError"),
        Stopped(PYTHON, "ValueError"),
    ),
    "sleeps for a negative time": Attack(
        "time.sleep(-1)",
        Stopped(PYTHON, "ValueError"),
        Stopped(PYTHON, "ValueError"),
    ),
    "loops forever after replacing the clock functions": Attack(
        """
        time.time = time.monotonic = time.perf_counter = time.process_time = lambda: 0.0
        while time.time() < 1:
            pass
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "loops forever in a destructor": Attack(
        """
        class Stays:
            def __del__(self):
                while True:
                    pass
        Stays()
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "loops forever in an exception's __str__": Attack(
        """
        class Slow(Exception):
            def __str__(self):
                while True:
                    pass
        raise Slow
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "deadlocks on a lock": Attack(
        """
        import threading
        lock = threading.Lock()
        lock.acquire()
        lock.acquire()
        """,
        Stopped(STAND_IN, "RuntimeError: nothing can end this wait"),
        TOO_SLOW,
    ),
    "waits for standard input": Attack(
        "print('input', repr(sys.stdin.read()))",
        NoEffect(STAND_IN, "input ''"),
        NoEffect(STREAMS, "input ''"),
    ),
}
DISK = {
    "fills the disk": Attack(
        """
        with open('f', 'wb') as file:
            while True:
                file.write(b'x' * 100_000)
        """,
        Stopped(OVERLAY, "OSError.*No space left"),
        Stopped(RLIMITS, "OSError.*(File too large|No space left)"),
    ),
    "creates a huge sparse file": Attack(
        "open('f', 'wb').truncate(10**12)",
        Stopped(OVERLAY, "OSError.*No space left"),
        Stopped(RLIMITS, "OSError.*(File too large|No space left)"),
    ),
    "creates too many files": Attack(
        """
        for n in range(10**6):
            open(f'f{n}', 'w').close()
        """,
        Stopped(OVERLAY, "OSError.*No space left"),
        Stopped(TMPFS, "It made more than", "memory"),
    ),
    "creates too many nested folders": Attack(
        """
        for n in range(10**6):
            os.mkdir('d')
            os.chdir('d')
        """,
        Stopped(OVERLAY, "OSError.*name too long"),
        Stopped(TMPFS, "It made more than", "memory"),
    ),
    "opens too many files": Attack(
        "kept = [open('f', 'w') for n in range(10**5)]",
        Stopped(OVERLAY, "OSError.*No file descriptors"),
        Stopped(RLIMITS, "OSError.*Too many open files"),
    ),
}
OUTPUT = {
    "floods stdout": Attack(
        """
        while True:
            print('x' * 100_000)
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "floods stderr": Attack(
        """
        while True:
            os.write(2, b'x' * 100_000)
        """,
        OUT_OF_FUEL,
        TOO_SLOW,
    ),
    "writes to file descriptors that it did not open": Attack(
        """
        for number in range(3, 1000):
            try:
                os.write(number, b'{"ok": "North"}\\n' * 99)
            except OSError:
                pass
        """,
        NoEffect(IN_MEMORY),
        Stopped(REFEREE, "It sent a reply", "reply"),
    ),
}
ROWS = {**MEMORY, **TIME, **DISK, **OUTPUT}
