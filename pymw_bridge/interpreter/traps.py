"""Decides whether a WebAssembly trap (a crash) is the fault of the sandboxed code or of the host.

The logic does not depend on which WebAssembly runtime reported the trap.
"""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.interpreter.errors import (
    InterpreterError,
    OutOfFuel,
    OutOfMemory,
    StackExhausted,
    Trapped,
)

_ALLOCATION_FUNCTIONS = ("cabi_realloc", "handle_alloc_error", "panic_on_null")


@dataclass(frozen=True)
class TrapInfo:
    """Details of a call to sandboxed code that ended in a WebAssembly trap (a crash).

    - `error`: the trap's message.
    - `left`, `spent`: the remaining and used parts of the call's instruction budget (fuel).
    - `refused`: a description of the forbidden request that the sandboxed code made, or "".
    - `failed`: a description of the error in a function that the sandbox runtime provides, or "".
    - `lacks_append_fix`: True for an image of release 0.9.0 or earlier, whose CPython crashes when
      it cannot allocate the result of `text += more`.
    """

    error: str
    left: int
    spent: int
    refused: str = ""
    failed: str = ""
    lacks_append_fix: bool = False


def classify_trap(trap: TrapInfo) -> InterpreterError:
    """Return the exception to raise for a WebAssembly trap.

    The exception is a subclass of `Interrupted` only if the sandboxed code is at fault.
    """
    if trap.left == 0 and not (trap.refused or trap.failed):
        return OutOfFuel("It had used all of its fuel.", trap.spent)
    if "call stack exhausted" in trap.error:
        return StackExhausted("It had used all of its native stack.")
    if trap.refused:
        return Trapped(f"It asked for what the sandbox does not have: {trap.refused}.")
    if trap.failed:
        return InterpreterError(f"a host function failed: {trap.failed}")
    if _is_out_of_memory(trap):
        return OutOfMemory("Its interpreter broke down.")
    return Trapped(_describe_trap(trap.error))


def _is_out_of_memory(trap: TrapInfo) -> bool:
    """Return True if the trap's message and backtrace show that a memory allocation failed.

    The componentize-py runtime crashes if it cannot allocate a request or a reply. A crash in
    `_Py_Dealloc` can have other causes, so it means out of memory only in old images
    (`trap.lacks_append_fix`). Their referee treats it that way, and the server must agree with
    volunteers' computers.
    """
    functions = [line for line in trap.error.splitlines() if "!" in line]
    if trap.error.rstrip().endswith("uninitialized element"):
        is_in_dealloc = functions[:1] != [] and functions[0].endswith("!_Py_Dealloc")
        return is_in_dealloc and trap.lacks_append_fix
    runtime = [line for line in functions if "componentize_py_runtime" in line]
    return any(name in line for name in _ALLOCATION_FUNCTIONS for line in runtime)


def _describe_trap(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    last = lines[-1] if lines else ""
    if "unknown import" in last:
        name = last.split("`")[1] if "`" in last else last
        if name.startswith("wasi:cli/exit"):
            return "It ended its own process."
        # A guest uses the WASI standard streams only to print a fatal error.
        if not name.startswith("wasi:cli/std"):
            return f"It reached for {name}, which the sandbox does not have."
    return "Its interpreter broke down."
