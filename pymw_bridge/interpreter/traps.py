"""What it means that a guest did not come back from a call, whoever ran it."""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.interpreter.errors import (
    InterpreterError,
    OutOfFuel,
    OutOfMemory,
    StackExhausted,
    Trapped,
)

_WITHOUT_MEMORY = ("cabi_realloc", "handle_alloc_error", "panic_on_null")


@dataclass(frozen=True)
class Ending:
    """How a call ended.

    ``error`` is the text of the trap, ``left`` and ``spent`` the fuel of the call. ``refused`` says
    what the guest asked for and is not given, ``failed`` what went wrong in a host function.
    """

    error: str
    left: int
    spent: int
    refused: str = ""
    failed: str = ""


def verdict(ending: Ending) -> InterpreterError:
    """Whose doing it was, as the error to be raised."""
    if ending.left == 0 and not (ending.refused or ending.failed):
        return OutOfFuel("It had used all of its fuel.", ending.spent)
    if "call stack exhausted" in ending.error:
        return StackExhausted("It had used all of its native stack.")
    if ending.refused:
        return Trapped(f"It asked for what the sandbox does not have: {ending.refused}.")
    if ending.failed:
        return InterpreterError(f"a host function failed: {ending.failed}")
    if _wanted_memory(ending.error):
        return OutOfMemory("Its interpreter broke down.")
    return Trapped(_what_trapped(ending.error))


def _wanted_memory(text: str) -> bool:
    """Whether a trap's text, with the functions that it was in, tells of memory that was refused.

    The runtime breaks down when there is none for a request or a reply, CPython 3.14 when there is
    none for ``text += more``: it then drops a text that was never made.
    """
    functions = [line for line in text.splitlines() if "!" in line]
    if text.rstrip().endswith("uninitialized element"):
        return functions[:1] != [] and functions[0].endswith("!_Py_Dealloc")
    runtime = [line for line in functions if "componentize_py_runtime" in line]
    return any(name in line for name in _WITHOUT_MEMORY for line in runtime)


def _what_trapped(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    last = lines[-1] if lines else ""
    if "unknown import" in last:
        name = last.split("`")[1] if "`" in last else last
        if name.startswith("wasi:cli/exit"):
            return "It ended its own process."
        if not name.startswith("wasi:cli/std"):  # else it prints that it is breaking down
            return f"It reached for {name}, which the sandbox does not have."
    return "Its interpreter broke down."
