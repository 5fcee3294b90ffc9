"""The function call behind a task, which is resolved, validated and pickled at submission."""

from __future__ import annotations

import inspect
import os
import pickle
import re
import sys
import types
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pymw_bridge.child.lock_pickling import dumps_with_locks
from pymw_bridge.errors import BadExecutable, TaskException
from pymw_bridge.shipping.fingerprint import source_fingerprint
from pymw_bridge.shipping.rng_streams import find_rngs, pickle_with_streams
from pymw_bridge.shipping.shipment import Payload, Shipment, Shipper, referenced_definitions
from pymw_bridge.shipping.source import definition_site

if TYPE_CHECKING:
    from pymw_bridge.child.wire import Code

__all__ = ["Call", "CallFactory", "DataFile"]

DataFile = str | os.PathLike[str] | tuple[str | os.PathLike[str], str]

_REFERENCE = re.compile(r"[A-Za-z_][\w.]*:[A-Za-z_][\w.]*")
_MAX_CACHED_TARGETS = 512


@dataclass(frozen=True, slots=True)
class Call:
    """A function call that is ready to be sent to a worker.

    - `label`: a readable name for the function.
    - `content`: a `(kind, target)` pair that identifies the code to run, such as
      `("ref", "module:name")`. The other kinds are "source", "pickle" and "script".
    - `body`: the pickled `(args, kwargs)`.
    - `files`: the data files, as `(absolute path, name in the task's directory)` pairs.
    - `modules`, `dep_funcs`: the values that were passed to `submit_task`.
    - `shipment`: the source code from the main program that is sent with the call, or None.
    """

    executable: Any
    label: str
    content: Code
    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    body: bytes
    files: tuple[tuple[str, str], ...]
    modules: tuple[str, ...] = ()
    dep_funcs: tuple[Any, ...] = ()
    shipment: Shipment | None = None

    @property
    def code(self) -> Code:
        """The code for a local worker, such as `("ref", "module:name")` or `("script", path)`."""
        return self.content if self.shipment is None else ("source", self.shipment.bundle())


@dataclass(frozen=True, slots=True)
class _Target:
    """A submitted function or script, resolved to the form in which it is sent to a worker.

    `first` holds positional arguments that are passed before the task's own, such as a method's
    `self`.
    """

    label: str
    code: Code
    first: tuple[Any, ...] = ()
    # If `code` is of kind "pickle", this callable is pickled with the arguments. If `code` is of
    # kind "source", it is called when the task runs in the master's process.
    function: Any = None
    payload: Payload | None = None


class CallFactory:
    """Factory for a master's `Call` objects."""

    def __init__(self, directory: Path) -> None:
        self._shipper = Shipper(directory)
        self._targets: dict[Any, _Target] = {}

    def make(
        self,
        executable: Any,
        args: tuple[Any, ...],
        kwargs: dict[str, Any],
        *,
        modules: Iterable[str] = (),
        dep_funcs: Iterable[Any] = (),
        data_files: Iterable[DataFile] = (),
    ) -> Call:
        """Build a `Call`. Raises TaskException if the executable, input or files cannot be sent."""
        names, deps = _checked_module_names(modules) if modules else (), tuple(dep_funcs)
        called = executable
        if isinstance(executable, partial) and executable.func.__module__ == "__main__":
            called, args = executable.func, executable.args + args
            kwargs = {**executable.keywords, **kwargs}
        target = self._target(called, names, deps)
        args = target.first + args
        content: tuple[Any, ...] = (args, kwargs)
        if target.code[0] == "pickle":
            content = (target.function, args, kwargs)
        body = _pickle_input(content, target)
        files = _checked_files(data_files) if data_files else ()
        shipment = None
        if target.payload is not None or b"__main__" in body:
            shipment = self._shipment(target, content, body)
        return Call(
            executable, target.label, target.code, args, kwargs, body, files, names, deps, shipment
        )

    def _shipment(self, target: _Target, content: Any, body: bytes) -> Shipment | None:
        payload = target.payload or Payload("__main__", target.code[1], ())
        if payload.module.encode() in body and target.code[0] != "script":
            payload = replace(
                payload,
                objects=(*referenced_definitions(payload.module, content), *payload.objects),
            )
        return Shipment(self._shipper, payload, target.function) if payload.objects else None

    def _target(self, executable: Any, modules: tuple[str, ...], deps: tuple[Any, ...]) -> _Target:
        if not isinstance(executable, types.FunctionType):
            return _resolve(executable, modules, deps)
        key = (executable, modules, deps)
        if key not in self._targets:
            if len(self._targets) >= _MAX_CACHED_TARGETS:
                self._targets.clear()
            self._targets[key] = _resolve(executable, modules, deps)
        return self._targets[key]


def _resolve(executable: Any, modules: tuple[str, ...], deps: tuple[Any, ...]) -> _Target:
    if isinstance(executable, str):
        return _from_string(executable)
    if not callable(executable):
        raise BadExecutable(
            "the executable must be a function, 'module:function' or the path of a script, not"
            f" {type(executable).__name__}"
        )
    if isinstance(executable, types.MethodType):
        return _from_method(executable, modules, deps)
    if isinstance(executable, types.FunctionType):
        return _from_function(executable, modules, deps)
    if getattr(executable, "__module__", None) != "__main__":
        return _from_object(executable)
    if isinstance(executable, type):
        return _from_source(executable, executable.__qualname__, modules, (*deps, executable))
    # A wrapped function, such as one decorated with `lru_cache`.
    if isinstance(inspect.unwrap(executable), types.FunctionType):
        return _from_function(inspect.unwrap(executable), modules, deps)
    return _from_method(executable.__call__, modules, deps)


def _from_function(
    function: types.FunctionType, modules: tuple[str, ...], deps: tuple[Any, ...]
) -> _Target:
    label = f"{function.__module__}.{function.__qualname__}"
    if function.__name__ == "<lambda>":
        raise BadExecutable(
            f"{label}: a lambda cannot be sent to a worker; define a function with def"
        )
    if not (modules or deps) and _importable(function):
        return _Target(label, ("ref", f"{function.__module__}:{function.__qualname__}"))
    return _from_source(function, definition_site(function)[0], modules, (*deps, function))


def _from_method(
    method: types.MethodType, modules: tuple[str, ...], deps: tuple[Any, ...]
) -> _Target:
    function = method.__func__
    if not isinstance(function, types.FunctionType) or isinstance(method.__self__, type):
        return _from_object(method)
    label = f"{function.__module__}.{function.__qualname__}"
    self_argument = (method.__self__,)
    if not (modules or deps) and _importable(function):
        return _Target(
            label, ("ref", f"{function.__module__}:{function.__qualname__}"), self_argument
        )
    owner = type(method.__self__)
    bases = (c for c in reversed(owner.__mro__) if c.__module__ == owner.__module__)
    objects = (*deps, *bases)
    return replace(
        _from_source(function, function.__qualname__, modules, objects), first=self_argument
    )


def _from_source(
    function: Any, name: str, modules: tuple[str, ...], objects: tuple[Any, ...]
) -> _Target:
    """Resolve a function or class that is sent as source code, along with its dependencies."""
    digest = source_fingerprint(function.__module__, name, modules, objects)
    payload = Payload(function.__module__, name, objects, modules)
    label = f"{function.__module__}.{function.__qualname__}"
    return _Target(label, ("source", f"{digest}.bundle"), (), function, payload)


def _from_string(text: str) -> _Target:
    if _REFERENCE.fullmatch(text):
        return _Target(text.replace(":", "."), ("ref", text))
    path = text if text.endswith(".py") or os.path.exists(text) else f"{text}.py"
    return _Target(Path(path).stem, ("script", os.path.abspath(path)))


def _from_object(obj: Callable[..., Any]) -> _Target:
    """Resolve a picklable callable, such as a class, a built-in function or a partial."""
    inner = obj
    while isinstance(inner, partial):
        inner = inner.func
    if getattr(inner, "__name__", "") == "<lambda>":
        raise BadExecutable("a lambda cannot be sent to a worker; define a function with def")
    name = getattr(inner, "__qualname__", type(inner).__qualname__)
    return _Target(
        f"{getattr(inner, '__module__', None) or 'builtins'}.{name}", ("pickle", ""), (), obj
    )


def _importable(function: types.FunctionType) -> bool:
    """Return True if a worker can get this exact function by importing its module."""
    if function.__module__ == "__main__":
        return False
    found: Any = sys.modules.get(function.__module__)
    if getattr(found, "__spec__", None) is None:
        return False
    for part in function.__qualname__.split("."):
        found = getattr(found, part, None)
    return found is function


def _checked_module_names(modules: Iterable[str]) -> tuple[str, ...]:
    names = (modules,) if isinstance(modules, str) else tuple(modules)
    for name in names:
        if not isinstance(name, str) or not re.fullmatch(r"[A-Za-z_][\w.]*", name):
            raise TaskException(f"`modules` contains {name!r}, which is not a valid module name")
    return names


def _pickle_input(content: tuple[Any, ...], target: _Target) -> bytes:
    try:
        body = _dumps(content)
        # A cheap test: classes of random number generators come from modules with these names.
        may_have_rng = b"random" in body or b"__main__" in body
        if may_have_rng and find_rngs(content):
            return pickle_with_streams(content, _owner(target))
        return body
    except Exception as error:
        raise TaskException(
            f"the input of {target.label} cannot be sent to a worker:"
            f" {type(error).__name__}: {error}"
        ) from error


def _dumps(content: tuple[Any, ...]) -> bytes:
    try:
        return pickle.dumps(content, protocol=pickle.HIGHEST_PROTOCOL)
    except TypeError:
        *_, args, kwargs = content
        return dumps_with_locks(content, (*args, *kwargs.values()))


def _owner(target: _Target) -> Any:
    """Return the `self` object if the submitted callable `target` is a method or a callable object.

    Return None for a function that is imported or sent as source code.
    """
    if target.first or target.code[0] != "pickle":
        return next(iter(target.first), None)
    function = target.function
    while isinstance(function, partial):
        function = function.func
    owner = getattr(function, "__self__", function)
    return None if isinstance(owner, types.ModuleType) else owner


def _checked_files(data_files: Iterable[DataFile]) -> tuple[tuple[str, str], ...]:
    if isinstance(data_files, str | os.PathLike):
        data_files = (data_files,)
    files: dict[str, str] = {}
    for entry in data_files:
        path, name = entry if isinstance(entry, tuple) else (entry, os.path.basename(entry))
        full = os.path.abspath(path)
        if name in ("", ".", "..") or "/" in name or os.sep in name or "\0" in name:
            raise TaskException(f"data file {full}: {name!r} is not a plain file name")
        if not os.path.isfile(full):
            raise TaskException(f"data file {full} does not exist or is not a file")
        if files.setdefault(name, full) != full:
            raise TaskException(
                f"data files {files[name]} and {full} would both be called {name!r}; rename one by"
                " passing it as a (path, name) pair"
            )
    return tuple((path, name) for name, path in files.items())
