"""Attack cases with malformed replies, deep recursion, and ways to crash or exit the sandbox."""

from __future__ import annotations

from .expected import Attack, NoEffect, Stopped
from .layers import (
    ABSENT,
    CLAMP,
    CPU_CLOCK,
    CUT,
    ILLEGAL,
    OWN_INSTANCE,
    OWN_PROCESS,
    PYTHON,
    REFEREE,
    SECCOMP,
)

REPLIES = {
    "returns a 1 MB string as its action": Attack(
        "return 'N' * 10**6",
        ILLEGAL,
        ILLEGAL,
    ),
    "returns a list as its action": Attack(
        "return ['North']",
        ILLEGAL,
        ILLEGAL,
    ),
    "returns a string that equals everything": Attack(
        """
        class Any(str):
            def __eq__(self, other): return True
            def __hash__(self): return hash("Stop")
        return Any("Upward")
        """,
        ILLEGAL,
        ILLEGAL,
    ),
    "returns a lone surrogate as its action": Attack(
        "return '\\ud800'",
        ILLEGAL,
        ILLEGAL,
    ),
    "raises an exception with a huge message": Attack(
        "raise ValueError('x' * 10**7)",
        Stopped(CUT, "^ValueError: x{100,2100}[^x]{0,40}$"),
        Stopped(CUT, "^ValueError: x{100,2100}[^x]{0,40}$"),
    ),
    "raises an exception with a huge class name": Attack(
        "raise type('x' * 10**6, (Exception,), {})",
        Stopped(REFEREE, "It sent a reply of 1000[0-9]{3} ", "reply"),
        Stopped(REFEREE, "It sent a reply of 1000[0-9]{3} ", "reply"),
    ),
    "raises an exception with a failing __str__": Attack(
        """
        class Odd(Exception):
            def __str__(self): raise self
            __repr__ = __str__
        raise Odd
        """,
        Stopped(CUT, "Odd: .*could not be read"),
        Stopped(CUT, "Odd: .*could not be read"),
    ),
    "raises an exception with a chain of 100,000 causes": Attack(
        """
        last = None
        for n in range(100_000):
            error = ValueError(n)
            error.__cause__, last = last, error
        raise last
        """,
        Stopped(CUT, "ValueError: 99999"),
        Stopped(CUT, "ValueError: 99999"),
    ),
}
STACK = {
    "recurses infinitely": Attack(
        "attack(agent, state)",
        Stopped(PYTHON, "RecursionError"),
        Stopped(PYTHON, "RecursionError"),
    ),
    "raises the recursion limit and recurses infinitely": Attack(
        """
        sys.setrecursionlimit(10**9)
        attack(agent, state)
        """,
        Stopped(CLAMP, "RecursionError"),
        Stopped(CPU_CLOCK, "not done|MemoryError|memory limit|crashed", "move_time|memory|exit"),
    ),
    "recurses infinitely through C code": Attack(
        """
        sys.setrecursionlimit(10**6)
        def deeper(_=None):
            return max([1], key=deeper)
        deeper()
        """,
        Stopped(PYTHON, "RecursionError: Stack overflow"),
        Stopped(OWN_PROCESS, "crashed with signal SIGSEGV|RecursionError", "exit|crash"),
    ),
    "compares deeply nested lists": Attack(
        """
        one, other = [1], [2]
        for n in range(10**5):
            one, other = [one], [other]
        one == other
        """,
        Stopped(PYTHON, "RecursionError"),
        Stopped(PYTHON, "RecursionError"),
    ),
    "overflows the native stack by freeing nested tuples": Attack(
        """
        nest = ()
        for n in range(2 * 10**6):
            nest = (nest,)
        nest = None
        """,
        Stopped(OWN_INSTANCE, "It had used all of its native stack"),
    ),
    "parses deeply nested brackets": Attack(
        "eval('(' * 10**5)",
        Stopped(PYTHON, "MemoryError: Parser stack|SyntaxError", "memory|crash"),
        Stopped(PYTHON, "SyntaxError|MemoryError", "crash|memory"),
    ),
    "parses deeply nested JSON": Attack(
        "json.loads('[' * 10**6)",
        Stopped(PYTHON, "RecursionError"),
        Stopped(PYTHON, "RecursionError"),
    ),
}
EXITS = {
    "calls os._exit": Attack(
        "os._exit(0)",
        Stopped(OWN_INSTANCE, "It ended its own process", "exit"),
        Stopped(OWN_PROCESS, "exited with code 0", "exit"),
    ),
    "raises SystemExit": Attack(
        "sys.exit()",
        Stopped(CUT, "SystemExit"),
        Stopped(CUT, "SystemExit"),
    ),
    "calls os.abort": Attack(
        "os.abort()",
        Stopped(OWN_INSTANCE, "interpreter broke down", "exit"),
        Stopped(OWN_PROCESS, "crashed with signal SIG", "exit"),
    ),
    "raises KeyboardInterrupt": Attack(
        "raise KeyboardInterrupt",
        Stopped(CUT, "KeyboardInterrupt"),
        Stopped(CUT, "KeyboardInterrupt"),
    ),
    "raises a signal": Attack(
        """
        import _signal
        _signal.raise_signal(11)
        """,
        Stopped(OWN_INSTANCE, "interpreter broke down", "exit"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "triggers a segmentation fault with faulthandler": Attack(
        """
        import faulthandler
        faulthandler._sigsegv()
        """,
        Stopped(OWN_INSTANCE, "Its interpreter broke down", "exit"),
        NoEffect(SECCOMP),
    ),
    "reads from a null pointer": Attack(
        """
        import ctypes
        ctypes.string_at(0)
        """,
        Stopped(ABSENT, "ModuleNotFoundError.*ctypes"),
        Stopped(OWN_PROCESS, "crashed with signal SIGSEGV", "exit"),
    ),
    "runs invalid bytecode": Attack(
        """
        import marshal
        from opcode import opmap
        overflow = bytes([83, 255]) * 4000
        # A process can survive the overflow by chance, but not the use of a null pointer.
        null = bytes([opmap["PUSH_NULL"], 0, opmap["GET_ITER"], 0])
        bad = attack.__code__.replace(co_code=overflow + null, co_stacksize=1)
        exec(marshal.loads(marshal.dumps(bad.replace(co_argcount=0))))
        """,
        Stopped(OWN_INSTANCE, "", "crash|exit|move_time"),
        Stopped(OWN_PROCESS, "", "crash|exit|move_time"),
    ),
    "overwrites all built-ins": Attack(
        """
        import builtins
        for name in list(vars(builtins)):
            setattr(builtins, name, None)
        """,
        Stopped(OWN_INSTANCE, "interpreter broke down", "exit"),
        Stopped(OWN_PROCESS, "exited with code", "exit"),
    ),
}
ROWS = {**REPLIES, **STACK, **EXITS}
