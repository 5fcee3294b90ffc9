"""The payload that a remote worker gets for a task: its document, runtime image and data files.

The remote machine does not have the submitting program, so functions are sent as source code.
"""

from __future__ import annotations

import hashlib
import types
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import FunctionType
from typing import Any

from pymw_bridge.boinc.functions.image import function_image, user_images_folder
from pymw_bridge.boinc.functions.run import MAX_REPLY_LENGTH
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.call import Call
from pymw_bridge.child.run import find_function
from pymw_bridge.errors import BadExecutable, TaskException
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.plain_json import check_plain
from pymw_bridge.shipping.bundle import Bundle, reseed_statement
from pymw_bridge.shipping.rng_streams import just_seeded
from pymw_bridge.shipping.shipment import Payload, is_stdlib_module
from pymw_bridge.task import Task

__all__ = ["Hashes", "Packer", "function_and_source"]


def function_and_source(call: Call, entries: Collection[str]) -> tuple[str, str]:
    """Return the `function` and `source` fields of the `WorkunitDocument` for a call.

    `entries` lists the "module:name" functions that are built into the worker. All other functions
    are sent as source code. Raises BadExecutable for scripts, methods, callable objects and
    anything without source code.
    """
    kind, target = call.content
    if kind == "ref" and target in entries:
        return target, ""
    if kind == "script":
        raise BadExecutable(
            f"{call.label}: a script cannot be sent to other machines; submit a function instead"
        )
    if kind == "source" and call.shipment is not None and call.shipment.is_function:
        return call.shipment.payload.name, call.shipment.source()
    function = _function(call)
    payload = Payload("", function.__name__, (*call.dep_funcs, function), call.modules)
    bundle = payload.pack(Bundle(is_stdlib_module))
    # Seed the generators as if each task had imported the module itself.
    unseeded = [key for key, one in bundle.generators.items() if not just_seeded(one)]
    return payload.name, bundle.text() + reseed_statement(dict.fromkeys(unseeded))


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
_MAX_CACHE_ENTRIES = 10_000
_OUTPUT_OVERHEAD = 1_000_000  # bytes allowed in an output in addition to the function's result


class Packer:
    """Determines the document, runtime image and files to send for a task.

    `entries` lists the "module:name" functions that are built into the worker. `function_image`
    returns the runtime image for all other functions. It is called when such a function is
    submitted, and the first call may be slow. By default, the image is cached in the current user's
    image folder.
    """

    def __init__(
        self, entries: Collection[str], function_image: Callable[[], Image] | None = None
    ) -> None:
        self._entries = frozenset(entries)
        self._function_image = function_image or _cached_image
        self._hashes: dict[tuple[str, int, int, int], Hashes] = {}
        self._sources: dict[Any, tuple[str, str]] = {}

    def check(self, task: Task) -> None:
        """Raise an exception if the task cannot be sent to a remote worker.

        Raises TypeError for arguments that are not plain JSON, BadExecutable for functions without
        source code, and TaskException if no runtime image is available.
        """
        check_plain(list(task.call.args))
        check_plain(task.call.kwargs)
        _, source = self._function_and_source(task.call)
        if not source:
            return
        try:
            self._function_image()
        except ImageError as error:
            raise TaskException(
                f"no runtime image is available for {task.name}: {error}"
            ) from error

    def image(self, task: Task, terms: Terms) -> Image | None:
        """Return the runtime image that the task runs in, or None if the task needs no image."""
        _, source = self._function_and_source(task.call)
        return self._function_image() if source else terms.image

    def document(self, task: Task, terms: Terms, seed_text: str) -> WorkunitDocument:
        """Build the `WorkunitDocument` that describes the task's function call to a remote worker.

        The worker opens the task's data files under the BOINC logical names `in_1`, `in_2` and so
        on.

        A function that is sent as source code derives its random seed from `seed_text`. A function
        that is built into the worker takes its seed from its arguments.
        """
        function, source = self._function_and_source(task.call)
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
            # Two submissions of a function are independent experiments. An entry point handles its
            # own seed.
            seed=hashlib.sha256(seed_text.encode()).hexdigest() if source else "",
        )

    def output_limit(self, task: Task, terms: Terms) -> int:
        """Return the size limit for the task's output file.

        The limit covers the largest result that the sandbox allows, because clients fail a job
        whose output is too large.
        """
        _, source = self._function_and_source(task.call)
        return max(terms.max_output, MAX_REPLY_LENGTH + _OUTPUT_OVERHEAD if source else 0)

    def hashed(self, path: Path) -> Hashes:
        """Return the hashes of a file. They are cached until the file changes."""
        stat = path.stat()
        cache_key = (str(path), stat.st_ino, stat.st_mtime_ns, stat.st_size)
        if cache_key not in self._hashes:
            if len(self._hashes) >= _MAX_CACHE_ENTRIES:
                self._hashes.clear()
            with path.open("rb") as file:
                self._hashes[cache_key] = Hashes.of(iter(lambda: file.read(_CHUNK), b""))
        return self._hashes[cache_key]

    def _function_and_source(self, call: Call) -> tuple[str, str]:
        """Return (function name, source). Cached, as this can be 1000 times slower than a task."""
        if call.shipment is not None or not isinstance(call.executable, FunctionType):
            return function_and_source(call, self._entries)
        key = (call.executable, call.modules, call.dep_funcs)
        if key not in self._sources:
            if len(self._sources) >= _MAX_CACHE_ENTRIES:
                self._sources.clear()
            self._sources[key] = function_and_source(call, self._entries)
        return self._sources[key]


@dataclass(frozen=True, slots=True)
class Hashes:
    """The digests and size with which a client verifies a download."""

    sha256: str
    md5: str
    nbytes: int

    @classmethod
    def of(cls, chunks: Sequence[bytes] | Iterator[bytes]) -> Hashes:
        sha256, md5, nbytes = hashlib.sha256(), hashlib.md5(usedforsecurity=False), 0
        for piece in chunks:
            sha256.update(piece)
            md5.update(piece)
            nbytes += len(piece)
        return cls(sha256.hexdigest(), md5.hexdigest(), nbytes)


def _cached_image() -> Image:
    return function_image(ImageStore(user_images_folder()))
