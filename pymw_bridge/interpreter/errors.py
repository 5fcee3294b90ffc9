"""Exceptions of the WebAssembly sandbox, which distinguish a guest's faults from the host's."""

from __future__ import annotations


class InterpreterError(Exception):
    """Base class of all sandbox errors. The message gives the cause and, if possible, a remedy."""


class ImageError(InterpreterError):
    """A runtime image is missing, cannot be built or read, or does not match its hash."""


class Interrupted(InterpreterError):
    """The sandboxed guest was terminated during a call and cannot be used again.

    `fuel` is the number of instructions that the call used, or 0 if that number could differ
    between machines.
    """

    def __init__(self, message: str, fuel: int = 0) -> None:
        super().__init__(message)
        self.fuel = fuel


class OutOfFuel(Interrupted):
    """The guest used up the fuel (instruction budget) for the call."""


class StackExhausted(Interrupted):
    """The sandboxed guest overflowed its native stack."""


class OutOfMemory(Interrupted):
    """The sandboxed guest crashed because it reached its memory limit."""


class Trapped(Interrupted):
    """The guest exited, aborted, or called a function that the sandbox does not provide."""


class WallClock(InterpreterError):
    """A call into the sandbox took far more CPU time than its instruction budget allows for.

    The sandboxed code is not blamed, because the machine may be at fault.
    """
