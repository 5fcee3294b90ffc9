"""A host whose first guest is the program of a job: what `inside/world.wit` promises, in Python."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.constants import FUEL_PER_SECOND, MEMORY, WASMTIME
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.metering import Metering
from pymw_bridge.interpreter.traps import Ending
from pymw_bridge.interpreter.wasm import Guest

KEPT = 64 * 1024  # see interpreter/remote/wasm.py
AN_HOUR = 3_600 * FUEL_PER_SECOND


class Ended(Exception):
    """A call of a team's guest did not come back."""

    def __init__(self, ending: Ending) -> None:
        super().__init__(ending)
        self.ending = ending


class TeamGuest(Guest):
    """A guest as it is, whose endings are told to the program as they are."""

    judge = staticmethod(Ended)


class Program(Guest):
    """The guest that may ask for more."""

    def __init__(self, image: Image, functions: dict[str, Callable[..., Any]]) -> None:
        self._functions = functions
        memory = 4 * MEMORY  # room for any text that a guest can make of all its own
        super().__init__(image, seed=b"program", write=lambda stream, data: None, memory=memory)

    def _find(self, linker: Any, component: Any) -> Callable[..., Any]:
        with linker.root() as root:
            self._imports._add(root, self._functions)
        return super()._find(linker, component)


class Host:
    """Runs the task of a slot, a folder, in an image.

    `shares` and `checkpoint` are what it has told of its progress.
    """

    def __init__(self, slot: Path, image: Image) -> None:
        self._slot = slot
        self._image = image
        self._guests: list[TeamGuest] = []
        self._printed: dict[int, bytearray] = {}
        self.shares: list[float] = []
        self.checkpoint = ""

    def run(self) -> tuple[str, bytes]:
        """The word that the program ends with, and what belongs to it."""
        word, _, content = in_guest_thread(self._answer).partition("\n")
        return word, content.encode("latin-1")

    def _answer(self) -> str:
        program = Program(self._image, self._functions())
        try:
            return program.call("task", AN_HOUR)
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
            words = ending.refused or ending.failed
            return f"ended {ending.left} {self._streams()} {kind} {words}\n{ending.error}"
        return f"ok {guest.fuel} {self._streams()}\n{reply}"

    def _streams(self) -> str:
        return "+" + "".join(str(stream) for stream in self._printed if stream in (1, 2, 3))

    def guest_printed(self, context: object, number: int, stream: int) -> str:
        data = bytes(self._printed[stream])
        kept = data if len(data) <= 2 * KEPT else data[:KEPT] + data[-KEPT:]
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
