"""The code and values from the main program that are sent with a call, captured at submission.

The code and its dependencies are combined into one piece of source code, a *bundle*. Local worker
processes get the bundle as a file, and remote workers get it as text. Tasks that run in the
master's process use a snapshot of the function's globals instead.
"""

from __future__ import annotations

import contextlib
import copyreg
import hashlib
import importlib
import io
import os
import pickle
import re
import sys
import threading
import types
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pymw_bridge.atomic_file import write_atomically
from pymw_bridge.child.lock_pickling import LockPickler
from pymw_bridge.shipping.bundle import Bundle, reseed_statement
from pymw_bridge.shipping.globals_snapshot import Snapshot
from pymw_bridge.shipping.rng_streams import KEEP_STATE, find_rngs, next_seed

__all__ = ["Payload", "Shipment", "Shipper", "is_stdlib_module", "referenced_definitions"]

_MAX_CACHED_BUNDLES = 512
# Values whose pickle has at least this many bytes are sent pickled, because parsing them as source
# code would be slow.
_LARGE_VALUE_SIZE = 16 << 10
_MISSING = object()
_DEFINITION_TYPES = (type, types.FunctionType, types.BuiltinFunctionType, types.ModuleType)
_IMMUTABLE_TYPES = (type(None), bool, int, float, str, bytes)


@dataclass(frozen=True, slots=True)
class Payload:
    """The functions and classes to send to a worker.

    `module` is the module that defines them. `name` identifies the callable: a dotted name for a
    method, "module:name" for a function that the worker imports, or "" if the callable is pickled
    together with the arguments.
    """

    module: str
    name: str
    objects: tuple[Any, ...]
    imports: tuple[str, ...] = ()

    def pack(self, bundle: Bundle) -> Bundle:
        """Add the imports, functions and classes to `bundle`, and return it.

        Raise BadExecutable if an object cannot be sent as source code.
        """
        for module in self.imports:
            bundle.add_import(module)
        for obj in self.objects:
            bundle.add(obj)
        return bundle


def referenced_definitions(module: str, content: Any) -> tuple[Any, ...]:
    """Return the functions and classes from `module` that a pickle of `content` refers to."""
    finder = _DefinitionFinder(module)
    finder.dump(content)
    return tuple(finder.found)


class _DefinitionFinder(LockPickler):
    def __init__(self, module: str) -> None:
        super().__init__(io.BytesIO())
        self.found: dict[Any, None] = {}
        self._module = module

    def reducer_override(self, thing: Any) -> Any:
        """Record the functions and classes of `self._module`, and pickle them as usual."""
        if isinstance(thing, type | types.FunctionType) and thing.__module__ == self._module:
            # A nested class is sent as part of its outer class.
            owner = thing.__qualname__.partition(".")[0]
            self.found[getattr(sys.modules.get(self._module), owner, thing)] = None
        return super().reducer_override(thing)


class Shipment:
    """The code that is sent with one function call, in the form that the worker needs.

    - A local worker process gets a file (`bundle`).
    - A remote worker gets source text (`source`).
    - A task in the master's own process gets a snapshot of the function's globals (`function`).

    The backend that runs the task requests its form when the task is submitted. A form is built on
    first use and does not change afterwards.
    """

    def __init__(self, shipper: Shipper, payload: Payload, function: Any) -> None:
        self.payload = payload
        self._shipper = shipper
        self._function = function
        self._snapshot: Snapshot | None = None
        self._bundle: _BuiltBundle | None = None
        self._source: _BuiltBundle | None = None
        self._seeds: dict[int, int] = {}  # Keyed by id(generator).

    @property
    def is_function(self) -> bool:
        """True if the callable is a plain function rather than a class or a method."""
        return isinstance(self._function, types.FunctionType) and "." not in self.payload.name

    def bundle(self) -> str:
        """Return the path of the file with the call's source code, for a local worker process.

        If the code contains random number generators, their seeds are appended to the returned
        string after a NUL character. `child.bundle.Bundle.load` parses that string.
        """
        if self._bundle is None:
            self._bundle = self._shipper.pack(self.payload, for_children=True)
        if not self._bundle.generators:
            return self._bundle.path
        seeds = self._seeds_for(self._bundle)
        unused = "unused" if KEEP_STATE in seeds.values() else ""
        return "\0".join((self._bundle.path, unused, reseed_statement(seeds)))

    def source(self) -> str:
        """Return self-contained source code for a worker that has only the standard library."""
        if self._source is None:
            self._source = self._shipper.pack(self.payload, for_children=False)
        return self._source.text + reseed_statement(self._seeds_for(self._source))

    def _seeds_for(self, packed: _BuiltBundle) -> dict[int, int]:
        for generator in packed.generators.values():
            if id(generator) not in self._seeds:
                self._seeds[id(generator)] = next_seed(generator)
        return {key: self._seeds[id(generator)] for key, generator in packed.generators.items()}

    def take_snapshot(self) -> None:
        """Record the current values of the function's globals, for `function` to use."""
        if isinstance(self._function, types.FunctionType) and self._snapshot is None:
            extra = {obj.__name__: obj for obj in self.payload.objects}
            for name in self.payload.imports:
                with contextlib.suppress(ImportError):
                    importlib.import_module(name)
                    extra[name.partition(".")[0]] = sys.modules[name.partition(".")[0]]
            self._snapshot = Snapshot(self._function, extra)

    def function(self) -> Any:
        """Return the callable for the master's process, which sees the snapshot's globals."""
        self.take_snapshot()
        return self._function if self._snapshot is None else self._snapshot.function()

    def explain_name_error(self, message: str) -> str:
        """If a NameError's message names a global that could not be sent, append the reason."""
        name = re.match(r"name '(\w+)' is not defined", message)
        for packed in (self._bundle, self._source):
            if name and packed and name[1] in packed.missing:
                return (
                    f"{message}: its value cannot be sent to a worker ({packed.missing[name[1]]})"
                )
        return message


@dataclass(frozen=True, slots=True)
class _BuiltBundle:
    """Source code for workers, with the data needed to detect when it is out of date."""

    text: str
    path: str
    missing: dict[str, str]
    used: list[tuple[dict[str, Any], str, Any]]
    mutable_values: list[Any]
    serialised_state: list[bytes]
    generators: dict[int, Any]

    def is_current(self) -> bool:
        """Return True if no global that the source code uses has been rebound or modified."""
        return all(names.get(name, _MISSING) is value for names, name, value in self.used) and (
            not self.mutable_values
            or _serialise_state(self.mutable_values) == self.serialised_state
        )


class Shipper:
    """Builds and caches bundles, the self-contained source code that workers receive."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._lock = threading.Lock()
        self._packed: dict[tuple[Payload, bool], _BuiltBundle] = {}

    def pack(self, payload: Payload, *, for_children: bool) -> _BuiltBundle:
        """Return the self-contained source code for the functions and classes in `payload`.

        The result is cached, and rebuilt only if a value that it uses has changed. If
        `for_children` is true, it is also written to a file for local worker processes.
        """
        key = (payload, for_children)
        with self._lock:
            packed = self._packed.get(key)
            is_removed = packed and for_children and not os.path.exists(packed.path)
            if packed is None or is_removed or not packed.is_current():
                if len(self._packed) >= _MAX_CACHED_BUNDLES:
                    self._packed.clear()
                packed = self._packed[key] = self._pack(payload, for_children)
            return packed

    def _pack(self, payload: Payload, for_children: bool) -> _BuiltBundle:
        def importable_locally(module: str) -> bool:
            known = getattr(sys.modules.get(module), "__spec__", None) is not None
            return known and module not in ("__main__", payload.module)

        large: list[bytes] = []

        def store_value(value: Any) -> str:
            data = _try_pickle(value)
            if (
                len(data) < _LARGE_VALUE_SIZE
                or b"__main__" in data
                or payload.module.encode() in data
            ):
                return ""
            if find_rngs(value):
                return ""
            large.append(data)
            return f"_pymw_value({len(large) - 1})"

        bundle = payload.pack(
            Bundle(importable_locally, store_value) if for_children else Bundle(is_stdlib_module)
        )
        values = [value for *_, value in bundle.used if not isinstance(value, _DEFINITION_TYPES)]
        mutable = [value for value in values if type(value) not in _IMMUTABLE_TYPES]
        # This includes generators that are used indirectly, as in `draw = generator.random`.
        mutable += bundle.generators.values()
        path = self._write_file(payload, bundle, large) if for_children else ""
        return _BuiltBundle(
            bundle.text(),
            path,
            bundle.missing,
            bundle.used,
            mutable,
            _serialise_state(mutable),
            bundle.generators,
        )

    def _write_file(self, payload: Payload, bundle: Bundle, large: list[bytes]) -> str:
        """Write the bundle to a file named after its hash, unless it exists. Return the path."""
        content = pickle.dumps(
            {
                "imports": "\n".join(bundle.imports),
                "source": bundle.definitions(),
                "module": payload.module,
                "name": payload.name,
                "values": large,
            }
        )
        path = self._directory / f"{hashlib.sha256(content).hexdigest()}.bundle"
        if not path.exists():
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            # The `.py` copy is never run. It provides the source for tracebacks and for tasks that
            # submit functions themselves.
            text = bundle.definitions() + "\n".join(bundle.imports)
            Path(f"{path}.py").write_text(text, "utf-8")
            write_atomically(path, content)
        return str(path)


def is_stdlib_module(module: str) -> bool:
    """Return True for the standard library. A remote worker may have no other module."""
    return module != "__main__" and module.partition(".")[0] in sys.stdlib_module_names


def _serialise_state(values: list[Any]) -> list[bytes]:
    """Serialise the values so that comparing two results shows whether any value was modified."""
    return [_try_pickle(value) or _pickle_leniently(value) for value in values]


def _pickle_leniently(value: Any) -> bytes:
    file = io.BytesIO()
    with contextlib.suppress(Exception):  # Such a value cannot be sent either.
        _LenientPickler(file).dump(value)
    return file.getvalue()


class _LenientPickler(pickle.Pickler):
    """A pickler that replaces unpicklable objects, such as locks and lambdas, with their `id`."""

    def reducer_override(self, thing: Any) -> Any:
        if thing is int or type(thing) in copyreg.dispatch_table:
            return NotImplemented
        with contextlib.suppress(Exception):
            parts = "" if isinstance(thing, _DEFINITION_TYPES) else thing.__reduce_ex__(4)
            if not isinstance(parts, str):
                return parts
        return (int, (id(thing),))


def _try_pickle(value: Any) -> bytes:
    try:
        return pickle.dumps(value)
    except Exception:  # An object's own pickling methods can raise anything.
        return b""
