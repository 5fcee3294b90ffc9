"""Replacement for `interpreter.wasm` that lets sandboxed code start further sandboxes (guests).

This module calls the four functions below, which the sandbox runtime provides (see
`guest/world.wit`). Only the first guest of a job has access to them. Fuel is wasmtime's instruction
count. The output streams are numbered 1 to 3.

`guest-open` starts a guest. It takes the runtime image's SHA-256, a random seed and a settings
string. That string contains the wasmtime version, the memory limit and the fields of `Metering` in
order, separated by spaces. The result is "ok NUMBER" with the new guest's number, or "no REASON".

`guest-call` sends a request to a guest. On success it returns "ok FUEL STREAMS", a newline and the
reply. After a crash it returns "ended LEFT STREAMS CAUSE MESSAGE", a newline and the crash's error
text.

- FUEL is the fuel that the guest has used in all its calls.
- LEFT is the fuel that remains of this call's budget.
- STREAMS is "+" followed by the number of each stream that the call wrote to.
- CAUSE is "refused" if the guest made a forbidden request, "failed" if a function of the sandbox
  runtime failed, and otherwise "none". MESSAGE has the details.

`guest-printed` returns the last call's output on one stream: the byte count, a newline and the
bytes. Output longer than twice the constant `KEPT` is cut to its first and last `KEPT` bytes.

`guest-close` discards a guest.
"""

from __future__ import annotations

from dataclasses import astuple
from typing import Any

import wit_world  # type: ignore[import-not-found]

from pymw_bridge.interpreter.constants import MEMORY, WASMTIME
from pymw_bridge.interpreter.errors import InterpreterError
from pymw_bridge.interpreter.metering import DEFAULT_METERING, Metering
from pymw_bridge.interpreter.traps import TrapInfo, classify_trap

KEPT = 64 * 1024
_CHUNK_SIZE = 1 << 20


def unavailable_reason() -> None:
    """Return None: code that already runs in a sandbox can always start further ones."""


class Guest:
    """Proxy for a guest that the host runs, with the interface of `interpreter.wasm.Guest`.

    Fuel counts and exceptions are the same as with that class.
    """

    def __init__(
        self,
        image: Any,
        *,
        seed: bytes,
        write: Any,
        memory: int = MEMORY,
        metering: Metering = DEFAULT_METERING,
    ) -> None:
        self.fuel = 0
        self._write = write
        terms = " ".join(map(str, (WASMTIME, memory, *astuple(metering))))
        response = wit_world.guest_open(image.sha256, seed.decode("latin-1"), terms)
        status, _, rest = response.partition(" ")
        if status != "ok":
            raise InterpreterError(f"this machine could not start the sandbox: {rest}")
        self._number = int(rest)
        self._is_open = True

    def call(self, request: str, fuel: int) -> str:
        """Send a request to the guest with a budget of `fuel`, and return the reply.

        Raises the same exceptions as `interpreter.wasm.Guest.call`.
        """
        if not self._is_open:
            raise InterpreterError("this guest has ended")
        response = wit_world.guest_call(self._number, fuel, request)
        head, _, text = response.partition("\n")
        status, count, streams, *cause = head.split(" ", 4)
        for stream in streams[1:]:
            self._forward_output(int(stream))
        if status == "ok":
            self.fuel = int(count)
            return str(text)
        self.close()
        kind, message = cause
        left = int(count)
        raise classify_trap(
            TrapInfo(text, left, fuel - left, **({} if kind == "none" else {kind: message}))
        )

    def _forward_output(self, stream: int) -> None:
        size, _, text = wit_world.guest_printed(self._number, stream).partition("\n")
        data = text.encode("latin-1")
        left_out = int(size) - len(data)
        self._write(stream, data[:KEPT])
        # Pad with zeros in place of the omitted bytes. No output buffer keeps bytes this far from
        # both ends.
        for start in range(0, left_out, _CHUNK_SIZE):
            self._write(stream, bytes(min(_CHUNK_SIZE, left_out - start)))
        self._write(stream, data[KEPT:])

    def close(self) -> None:
        """Free the guest's memory. Safe to call more than once."""
        if self._is_open:
            self._is_open = False
            wit_world.guest_close(self._number)
