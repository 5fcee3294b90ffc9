"""What travels of a task: its document, the image it runs in, its data files.

Functions on their way to a machine that has nothing of the program.
"""

from __future__ import annotations

import hashlib
import types
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import FunctionType
from typing import Any

from pymw_bridge.boinc.documents import WorkunitDocument
from pymw_bridge.boinc.functions.image import function_image, users_folder
from pymw_bridge.boinc.functions.run import MOST_REPLY
from pymw_bridge.boinc.tasks.terms import Terms
from pymw_bridge.call import Call
from pymw_bridge.child.run import find_function
from pymw_bridge.errors import BadExecutable, TaskException
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.plain_json import check_plain
from pymw_bridge.shipping.bundle import Bundle, seeding
from pymw_bridge.shipping.rng_streams import just_seeded
from pymw_bridge.shipping.shipment import Goods, there_for_volunteers
from pymw_bridge.task import Task

__all__ = ["Hashes", "Packer", "shipped"]


def shipped(call: Call, entries: Collection[str]) -> tuple[str, str]:
    """(function, source) of a call for a `WorkunitDocument`.

    `entries` are the "module:name" that the worker's own program holds; all other functions travel
    as source. Raises BadExecutable for scripts, methods, objects and whatever has no source.
    """
    kind, target = call.content
    if kind == "ref" and target in entries:
        return target, ""
    if kind == "script":
        raise BadExecutable(
            f"{call.label}: a script cannot be sent to other machines; submit a function instead"
        )
    if kind == "source" and call.shipment is not None and call.shipment.is_function:
        return call.shipment.goods.name, call.shipment.source()
    function = _function(call)
    goods = Goods("", function.__name__, (*call.dep_funcs, function), call.modules)
    bundle = goods.packed(Bundle(there_for_volunteers))
    # As if each task had imported the module.
    unseeded = [key for key, one in bundle.generators.items() if not just_seeded(one)]
    return goods.name, bundle.text() + seeding(dict.fromkeys(unseeded))


def _function(call: Call) -> types.FunctionType:
    found = call.executable
    if isinstance(found, str):
        try:
            found = find_function(found)
        except (ImportError, AttributeError) as error:
            raise BadExecutable(
                f"{call.label} is not built into the workers and cannot be imported on this"
                f" machine: {error}"
            ) from error
    if isinstance(found, types.MethodType):
        raise BadExecutable(
            f"{call.label}: a method cannot be sent to other machines, because its object would"
            " have to be pickled; submit a function and pass it plain values"
        )
    if not isinstance(found, types.FunctionType):
        raise BadExecutable(
            f"{call.label}: only functions written in Python can be sent to other machines, not a"
            f" {type(found).__name__}"
        )
    return found


_CHUNK = 1 << 20
_REMEMBERED = 10_000
_MOST_BESIDE = 1_000_000  # bytes in an output besides a function's result


class Packer:
    """Finds out what has to travel.

    `entries`: the "module:name" that the worker's program holds. `function_image` gives the image
    that functions run in; asked when a function is submitted, it may take long the first time.
    None: it is kept for this user.
    """

    def __init__(
        self, entries: Collection[str], function_image: Callable[[], Image] | None = None
    ) -> None:
        self._entries = frozenset(entries)
        self._function_image = function_image or _kept_image
        self._hashes: dict[tuple[str, int, int, int], Hashes] = {}
        self._sources: dict[Any, tuple[str, str]] = {}

    def check(self, task: Task) -> None:
        """Refuse what cannot travel: TypeError for arguments that are not plain JSON, BadExecutable
        for functions that have no source, TaskException if there is no image to run them in."""
        check_plain(list(task.call.args))
        check_plain(task.call.kwargs)
        _, source = self._shipped(task.call)
        if not source:
            return
        try:
            self._function_image()
        except ImageError as error:
            raise TaskException(
                f"no runtime image is available for {task.name}: {error}"
            ) from error

    def image(self, task: Task, terms: Terms) -> Image | None:
        """What the task runs in."""
        _, source = self._shipped(task.call)
        return self._function_image() if source else terms.image

    def document(self, task: Task, terms: Terms, lots: str) -> WorkunitDocument:
        """The task for a worker; a function draws its lots from `lots`, an entry from its
        arguments. Data files have the open names `in_1`, `in_2`, …"""
        function, source = self._shipped(task.call)
        image = self.image(task, terms)
        return WorkunitDocument(
            function=function,
            source=source,
            args=list(task.call.args),
            kwargs=task.call.kwargs,
            files={f"in_{n}": name for n, (_, name) in enumerate(task.call.files, start=1)},
            image=image.sha256 if image else "",
            wasmtime=terms.wasmtime if image else "",
            fuel=terms.fuel,
            # A function submitted twice is two experiments; an entry knows what it draws from.
            seed=hashlib.sha256(lots.encode()).hexdigest() if source else "",
        )

    def longest_output(self, task: Task, terms: Terms) -> int:
        """At least what the interpreter lets a function return: clients fail what is longer."""
        _, source = self._shipped(task.call)
        return max(terms.max_output, MOST_REPLY + _MOST_BESIDE if source else 0)

    def hashed(self, path: Path) -> Hashes:
        """The hashes of a file, which is read again only when it has changed."""
        stat = path.stat()
        mark = (str(path), stat.st_ino, stat.st_mtime_ns, stat.st_size)
        if mark not in self._hashes:
            if len(self._hashes) >= _REMEMBERED:
                self._hashes.clear()
            with path.open("rb") as file:
                self._hashes[mark] = Hashes.of(iter(lambda: file.read(_CHUNK), b""))
        return self._hashes[mark]

    def _shipped(self, call: Call) -> tuple[str, str]:
        """See `shipped`; looking into a function takes longer than a thousand calls of it."""
        if call.shipment is not None or not isinstance(call.executable, FunctionType):
            return shipped(call, self._entries)
        key = (call.executable, call.modules, call.dep_funcs)
        if key not in self._sources:
            if len(self._sources) >= _REMEMBERED:
                self._sources.clear()
            self._sources[key] = shipped(call, self._entries)
        return self._sources[key]


@dataclass(frozen=True, slots=True)
class Hashes:
    """What a client checks a download by."""

    sha256: str
    md5: str
    nbytes: int

    @classmethod
    def of(cls, pieces: Sequence[bytes] | Iterator[bytes]) -> Hashes:
        sha256, md5, nbytes = hashlib.sha256(), hashlib.md5(usedforsecurity=False), 0
        for piece in pieces:
            sha256.update(piece)
            md5.update(piece)
            nbytes += len(piece)
        return cls(sha256.hexdigest(), md5.hexdigest(), nbytes)


def _kept_image() -> Image:
    return function_image(ImageStore(users_folder()))
