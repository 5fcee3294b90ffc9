"""Guests that the host runs for a program, which is a guest itself.

Only the first guest of a job is linked to the functions used here (`inside/world.wit`).

    guest-open     image by its SHA-256, seed, terms: version of wasmtime, most memory, and the
                   fields of `Metering` in their order, with blanks between them
                   -> "ok NUMBER" or "no WHY"
    guest-call     -> "ok FUEL STREAMS" with the fuel of all its calls, a line feed, the reply;
                   or "ended LEFT STREAMS CAUSE WORDS", a line feed, the text of the trap. LEFT is
                   fuel of the call; CAUSE is "none", or "refused" or "failed" for what a host
                   function did, in WORDS. STREAMS has a digit for each of the streams 1 to 3 that
                   the call wrote to, after a "+"
    guest-printed  what the last call wrote to a stream: how many bytes, a line feed, the bytes; of
                   more than 2 * `KEPT` only so many from the beginning and from the end
    guest-close    forgets a guest
"""

from __future__ import annotations

from dataclasses import astuple
from typing import Any

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.interpreter.constants import MEMORY, WASMTIME
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.metering import TODAY, Metering
from pymw_bridge.interpreter.traps import Ending, verdict

KEPT = 64 * 1024
_PIECE = 1 << 20


def missing_part() -> None:
    """The host has all that guests need, for this program is one."""


class Guest:
    """The same calls, fuel and errors as those of a guest in this very process."""

    def __init__(
        self,
        image: Any,
        *,
        seed: bytes,
        write: Any,
        memory: int = MEMORY,
        metering: Metering = TODAY,
    ) -> None:
        self.fuel = 0
        self._write = write
        terms = " ".join(map(str, (WASMTIME, memory, *astuple(metering))))
        told = wit_world.guest_open(image.sha256, seed.decode("latin-1"), terms)
        word, _, rest = told.partition(" ")
        if word != "ok":
            raise InterpreterError(f"this machine could not start the sandbox: {rest}")
        self._number = int(rest)
        self._living = True

    def call(self, request: str, fuel: int) -> str:
        """Hand over a request with so much fuel; returns the reply, or raises as there."""
        if not self._living:
            raise InterpreterError("this guest has ended")
        told = wit_world.guest_call(self._number, fuel, request)
        head, _, text = told.partition("\n")
        word, count, streams, *cause = head.split(" ", 4)
        for stream in streams[1:]:
            self._hear(int(stream))
        if word == "ok":
            self.fuel = int(count)
            return str(text)
        self.close()
        kind, words = cause
        left = int(count)
        raise verdict(Ending(text, left, fuel - left, **({} if kind == "none" else {kind: words})))

    def _hear(self, stream: int) -> None:
        size, _, text = wit_world.guest_printed(self._number, stream).partition("\n")
        data = text.encode("latin-1")
        left_out = int(size) - len(data)
        self._write(stream, data[:KEPT])
        for start in range(0, left_out, _PIECE):  # nobody keeps what is so far from both ends
            self._write(stream, bytes(min(_PIECE, left_out - start)))
        self._write(stream, data[KEPT:])

    def close(self) -> None:
        """Give back its memory; may be called twice."""
        if self._living:
            self._living = False
            wit_world.guest_close(self._number)
