"""A Python sandbox runtime for tests that runs a whole job inside a runtime image.

It implements the imports of `guest/world.wit`. The first guest runs the job program, which opens
further guests for the teams.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.constants import FUEL_PER_SECOND, MEMORY, WASMTIME
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.metering import Metering
from pymw_bridge.interpreter.traps import TrapInfo
from pymw_bridge.interpreter.wasm import Guest

OUTPUT_EDGE_BYTES = 64 * 1024  # see pymw_bridge/interpreter/nested/wasm.py
ONE_HOUR_OF_FUEL = 3_600 * FUEL_PER_SECOND


class Ended(Exception):
    """Raised when a call to a team's guest ends without returning a reply."""

    def __init__(self, ending: TrapInfo) -> None:
        super().__init__(ending)
        self.ending = ending


class TeamGuest(Guest):
    """A team's sandboxed guest that raises `Ended` on failure.

    The program that referees the job thus receives the raw details of the failure.
    """

    judge = staticmethod(Ended)


class Program(Guest):
    """The sandboxed guest that referees a job.

    It has extra host functions for opening the teams' guests, reading files and saving checkpoints.
    """

    def __init__(self, image: Image, functions: dict[str, Callable[..., Any]]) -> None:
        self._functions = functions
        memory = 4 * MEMORY  # enough for the largest text a team's guest can produce
        super().__init__(image, seed=b"program", write=lambda stream, data: None, memory=memory)

    def _instantiate(self, linker: Any, component: Any) -> Callable[..., Any]:
        with linker.root() as root:
            self._imports._add(root, self._functions)
        return super()._instantiate(linker, component)


class Host:
    """A sandbox runtime that runs the BOINC task in the folder `slot` inside a runtime image.

    `shares` collects the reported progress fractions, and `checkpoint` holds the last saved
    checkpoint.
    """

    def __init__(self, slot: Path, image: Image) -> None:
        self._slot = slot
        self._image = image
        self._guests: list[TeamGuest] = []
        self._printed: dict[int, bytearray] = {}
        self.shares: list[float] = []
        self.checkpoint = ""

    def run(self) -> tuple[str, bytes]:
        """Run the task, and return its exit status (such as "done") and its output bytes."""
        word, _, content = in_guest_thread(self._answer).partition("\n")
        return word, content.encode("latin-1")

    def _answer(self) -> str:
        program = Program(self._image, self._functions())
        try:
            return program.call("task", ONE_HOUR_OF_FUEL)
        finally:
            program.close()

    def _functions(self) -> dict[str, Callable[..., Any]]:
        names = ("guest-open", "guest-call", "guest-printed", "guest-close", "image-label")
        more = ("file-read", "job-progress", "checkpoint-save", "checkpoint-load")
        return {name: getattr(self, name.replace("-", "_")) for name in (*names, *more)}

    def guest_open(self, context: object, image: str, seed: str, terms: str) -> str:
        wasmtime, memory, *costs = terms.split()
        if (wasmtime, image) != (WASMTIME, self._image.sha256):
            return "no such image, or not this wasmtime"
        guest = TeamGuest(
            self._image,
            seed=seed.encode("latin-1"),
            write=self._write,
            memory=int(memory),
            metering=Metering(*map(int, costs)),
        )
        self._guests.append(guest)
        return f"ok {len(self._guests) - 1}"

    def _write(self, stream: int, data: bytes) -> None:
        self._printed.setdefault(stream, bytearray()).extend(data)

    def guest_call(self, context: object, number: int, fuel: int, request: str) -> str:
        guest = self._guests[number]
        self._printed = {}
        try:
            reply = guest.call(request, fuel)
        except Ended as error:
            ending = error.ending
            kind = "refused" if ending.refused else "failed" if ending.failed else "none"
            reason = ending.refused or ending.failed
            return f"ended {ending.left} {self._streams()} {kind} {reason}\n{ending.error}"
        return f"ok {guest.fuel} {self._streams()}\n{reply}"

    def _streams(self) -> str:
        return "+" + "".join(str(stream) for stream in self._printed if stream in (1, 2, 3))

    def guest_printed(self, context: object, number: int, stream: int) -> str:
        data = bytes(self._printed[stream])
        kept = (
            data
            if len(data) <= 2 * OUTPUT_EDGE_BYTES
            else data[:OUTPUT_EDGE_BYTES] + data[-OUTPUT_EDGE_BYTES:]
        )
        return f"{len(data)}\n{kept.decode('latin-1')}"

    def guest_close(self, context: object, number: int) -> None:
        self._guests[number].close()

    def image_label(self, context: object, image: str) -> str:
        return self._image.label if image == self._image.sha256 else ""

    def file_read(self, context: object, name: str) -> str:
        path = self._slot / Path(name).name
        return f"ok\n{path.read_bytes().decode('latin-1')}" if path.is_file() else "no"

    def job_progress(self, context: object, share: float) -> None:
        self.shares.append(share)

    def checkpoint_save(self, context: object, text: str) -> None:
        self.checkpoint = text

    def checkpoint_load(self, context: object) -> str:
        return self.checkpoint
