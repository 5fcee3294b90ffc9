"""What a call takes along of the main program, for each kind of worker, as it is at submission."""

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

from pymw_bridge.child.locks import LockPickler
from pymw_bridge.shipping.bundle import Bundle, seeding
from pymw_bridge.shipping.rng_streams import AS_IT_IS, generators_in, next_seed
from pymw_bridge.shipping.snapshot import Moment

__all__ = ["Goods", "Shipment", "Shipper", "there_for_volunteers", "things_of"]

_REMEMBERED = 512
_LARGE = 16 << 10  # bytes of a pickled value that Python would take long to read as text
_GONE = object()
_STEADY = (type, types.FunctionType, types.BuiltinFunctionType, types.ModuleType)
_ATOMS = (type(None), bool, int, float, str, bytes)


@dataclass(frozen=True, slots=True)
class Goods:
    """Functions and classes to send, with what they use.

    `name` is what to call: dotted for a method, "module:name" for what is imported there, "" for
    what stands before the arguments. `module` is the one that they stand in.
    """

    module: str
    name: str
    things: tuple[Any, ...]
    imports: tuple[str, ...] = ()

    def packed(self, bundle: Bundle) -> Bundle:
        """The bundle with all of it; raises BadExecutable."""
        for module in self.imports:
            bundle.head(module)
        for thing in self.things:
            bundle.add(thing)
        return bundle


def things_of(module: str, content: Any) -> tuple[Any, ...]:
    """Functions and classes of a module that a pickle of this content names."""
    finder = _Finder(module)
    finder.dump(content)
    return tuple(finder.found)


class _Finder(LockPickler):
    def __init__(self, module: str) -> None:
        super().__init__(io.BytesIO())
        self.found: dict[Any, None] = {}
        self._module = module

    def reducer_override(self, thing: Any) -> Any:
        """Change nothing; see who comes by."""
        if isinstance(thing, type | types.FunctionType) and thing.__module__ == self._module:
            owner = thing.__qualname__.partition(".")[0]  # a class inside another comes with it
            self.found[getattr(sys.modules.get(self._module), owner, thing)] = None
        return super().reducer_override(thing)


class Shipment:
    """The goods of one call.

    What was asked for once stays the same, and interfaces ask at submission.
    """

    def __init__(self, shipper: Shipper, goods: Goods, function: Any) -> None:
        self.goods = goods
        self._shipper = shipper
        self._function = function
        self._moment: Moment | None = None
        self._bundle: _Packed | None = None
        self._source: _Packed | None = None
        self._seeds: dict[int, int] = {}  # by the id of a generator

    @property
    def is_function(self) -> bool:
        """Whether it is one that needs no object: no class, no method."""
        return isinstance(self._function, types.FunctionType) and "." not in self.goods.name

    def bundle(self) -> str:
        """What a child of this process loads: see `child.bundle.Bundle.load`."""
        if self._bundle is None:
            self._bundle = self._shipper.packed(self.goods, for_children=True)
        if not self._bundle.generators:
            return self._bundle.path
        seeds = self._seeds_for(self._bundle)
        unused = "unused" if AS_IT_IS in seeds.values() else ""
        return "\0".join((self._bundle.path, unused, seeding(seeds)))

    def source(self) -> str:
        """Text for a machine that has the standard library and nothing of ours."""
        if self._source is None:
            self._source = self._shipper.packed(self.goods, for_children=False)
        return self._source.text + seeding(self._seeds_for(self._source))

    def _seeds_for(self, packed: _Packed) -> dict[int, int]:
        for generator in packed.generators.values():
            if id(generator) not in self._seeds:
                self._seeds[id(generator)] = next_seed(generator)
        return {key: self._seeds[id(generator)] for key, generator in packed.generators.items()}

    def take_down(self) -> None:
        """Remember what the names of the function mean, for `function`."""
        if isinstance(self._function, types.FunctionType) and self._moment is None:
            extra = {thing.__name__: thing for thing in self.goods.things}
            for name in self.goods.imports:
                with contextlib.suppress(ImportError):
                    importlib.import_module(name)
                    extra[name.partition(".")[0]] = sys.modules[name.partition(".")[0]]
            self._moment = Moment(self._function, extra)

    def function(self) -> Any:
        """What to call in this very process."""
        self.take_down()
        return self._function if self._moment is None else self._moment.function()

    def explained(self, message: str) -> str:
        """The message of a NameError, with the reason if the name could not travel."""
        name = re.match(r"name '(\w+)' is not defined", message)
        for packed in (self._bundle, self._source):
            if name and packed and name[1] in packed.missing:
                return (
                    f"{message}: its value cannot be sent to a worker ({packed.missing[name[1]]})"
                )
        return message


@dataclass(frozen=True, slots=True)
class _Packed:
    """A bundle that was closed, and how to tell whether another would be the same."""

    text: str
    path: str
    missing: dict[str, str]
    used: list[tuple[dict[str, Any], str, Any]]
    changing: list[Any]
    mark: list[bytes]
    generators: dict[int, Any]

    def is_current(self) -> bool:
        """Whether all that was looked up is still what it was."""
        return all(names.get(name, _GONE) is value for names, name, value in self.used) and (
            not self.changing or _mark(self.changing) == self.mark
        )


class Shipper:
    """Packs the goods of one master; writes bundles below `directory`."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._lock = threading.Lock()
        self._packed: dict[tuple[Goods, bool], _Packed] = {}

    def packed(self, goods: Goods, *, for_children: bool) -> _Packed:
        """What the goods are now; packed again only if something changed."""
        key = (goods, for_children)
        with self._lock:
            packed = self._packed.get(key)
            if packed is None or not packed.is_current():
                if len(self._packed) >= _REMEMBERED:
                    self._packed.clear()
                packed = self._packed[key] = self._pack(goods, for_children)
            return packed

    def _pack(self, goods: Goods, for_children: bool) -> _Packed:
        def there_for_children(module: str) -> bool:
            known = getattr(sys.modules.get(module), "__spec__", None) is not None
            return known and module not in ("__main__", goods.module)

        large: list[bytes] = []

        def keep(value: Any) -> str:
            data = _pickled(value)
            if len(data) < _LARGE or b"__main__" in data or goods.module.encode() in data:
                return ""
            if generators_in(value):
                return ""
            large.append(data)
            return f"_pymw_value({len(large) - 1})"

        bundle = goods.packed(
            Bundle(there_for_children, keep) if for_children else Bundle(there_for_volunteers)
        )
        values = [value for *_, value in bundle.used if not isinstance(value, _STEADY)]
        changing = [value for value in values if type(value) not in _ATOMS]
        changing += bundle.generators.values()  # also of `draw = generator.random`
        path = self._written(goods, bundle, large) if for_children else ""
        return _Packed(
            bundle.text(),
            path,
            bundle.missing,
            bundle.used,
            changing,
            _mark(changing),
            bundle.generators,
        )

    def _written(self, goods: Goods, bundle: Bundle, large: list[bytes]) -> str:
        """The path of a bundle; one file per content, written once."""
        content = pickle.dumps(
            {
                "imports": "\n".join(bundle.imports),
                "source": bundle.definitions(),
                "module": goods.module,
                "name": goods.name,
                "values": large,
            }
        )
        path = self._directory / f"{hashlib.sha256(content).hexdigest()}.bundle"
        if not path.exists():
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            # For tracebacks, and for tasks that ship functions themselves; it is never run.
            text = bundle.definitions() + "\n".join(bundle.imports)
            Path(f"{path}.py").write_text(text, "utf-8")
            temporary = path.with_suffix(f".{os.getpid()}.part")
            temporary.write_bytes(content)
            os.replace(temporary, path)
        return str(path)


def there_for_volunteers(module: str) -> bool:
    """Whether a worker's interpreter may have a module: it has some of the standard library."""
    return module != "__main__" and module.partition(".")[0] in sys.stdlib_module_names


def _mark(values: list[Any]) -> list[bytes]:
    """Equal for the same objects while they do not change."""
    return [_pickled(value) or _outline(value) for value in values]


def _outline(value: Any) -> bytes:
    file = io.BytesIO()
    with contextlib.suppress(Exception):  # then it does not travel either
        _Outliner(file).dump(value)
    return file.getvalue()


class _Outliner(pickle.Pickler):
    """Takes for what cannot be pickled, such as a lock or a lambda, only which one it is."""

    def reducer_override(self, thing: Any) -> Any:
        if thing is int or type(thing) in copyreg.dispatch_table:
            return NotImplemented
        with contextlib.suppress(Exception):
            parts = "" if isinstance(thing, _STEADY) else thing.__reduce_ex__(4)
            if not isinstance(parts, str):
                return parts
        return (int, (id(thing),))


def _pickled(value: Any) -> bytes:
    try:
        return pickle.dumps(value)
    except Exception:  # whatever its own methods raise
        return b""
