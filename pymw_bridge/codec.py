"""JSON encoding of values and task documents, with schema checks and size limits.

A master uses pickle only with its own local worker processes, which run as the same user and
execute code that this user chose. All data that crosses a trust boundary or outlives the process (a
volunteer's result, a broker message, a journal) goes through this module as JSON. That data is
validated and checked against the limits before use.

`dump_value` and `load_value` use tags to preserve Python types such as tuples, sets and bytes. They
are meant for the program's own files. Documents contain only plain JSON, so that programs in any
language can read and write them.
"""

from __future__ import annotations

import base64
import json
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from decimal import Decimal, InvalidOperation
from typing import Any

from pymw_bridge.errors import CodecError
from pymw_bridge.plain_json import MAX_DEPTH, check_plain

__all__ = [
    "Limits",
    "ResultDocument",
    "TaskDocument",
    "canonical",
    "check_plain",
    "dump_value",
    "load_value",
    "read_document",
]

TASK_FORMAT = "pymw-task/1"
RESULT_FORMAT = "pymw-result/1"
# Larger integers are written in hex, because `json.loads` on another machine may reject that many
# digits.
_MAX_PLAIN_INT = 10**300


@dataclass(frozen=True, slots=True)
class Limits:
    """The maximum size in bytes and the maximum nesting depth of a JSON document."""

    size: int = 64 << 20
    depth: int = MAX_DEPTH


# Values, tagged to preserve their Python types.


def dump_value(value: Any, limits: Limits = Limits()) -> str:
    """Encode a value as canonical ASCII JSON, so that equal values give equal text.

    The supported types are None, bool, int, float, complex, str, bytes, Decimal, tuple, list, set,
    frozenset and dict, which may be nested. Raise CodecError for any other type. Subclasses are
    rejected too, because decoding would not restore their type.
    """
    text = json.dumps(_tagged(value, limits.depth), separators=(",", ":"), allow_nan=False)
    if len(text) > limits.size:
        raise CodecError(
            f"the value is {len(text)} bytes as JSON; the limit is {limits.size} bytes"
        )
    return text


def load_value(text: str | bytes, limits: Limits = Limits()) -> Any:
    """Decode text that `dump_value` produced. Raise CodecError for any other text."""
    return _untagged(_parsed(text, limits), limits.depth)


def _tagged(value: Any, depth: int) -> Any:
    if depth < 0:
        raise CodecError("the value is nested too deeply, or contains itself")
    writer = _WRITERS.get(type(value))
    if writer is None:
        raise CodecError(f"a {type(value).__qualname__} cannot be written as JSON")
    return writer(value, depth - 1)


def _tag_int(value: int, depth: int) -> Any:
    return value if abs(value) < _MAX_PLAIN_INT else {"$int": hex(value)}


def _tag_float(value: float, depth: int) -> Any:
    return value if math.isfinite(value) else {"$float": repr(value)}


def _tag_dict(value: dict[Any, Any], depth: int) -> Any:
    if all(type(key) is str and not key.startswith("$") for key in value):
        return {key: _tagged(value[key], depth) for key in value}
    return {"$dict": [[_tagged(key, depth), _tagged(item, depth)] for key, item in value.items()]}


def _tag_set(name: str) -> Callable[[Any, int], Any]:
    def write(value: Any, depth: int) -> Any:
        items = [_tagged(item, depth) for item in value]
        return {name: sorted(items, key=lambda item: json.dumps(item, sort_keys=True))}

    return write


_WRITERS: dict[type, Callable[[Any, int], Any]] = {
    type(None): lambda value, depth: value,
    bool: lambda value, depth: value,
    int: _tag_int,
    float: _tag_float,
    str: lambda value, depth: value,
    list: lambda value, depth: [_tagged(item, depth) for item in value],
    dict: _tag_dict,
    tuple: lambda value, depth: {"$tuple": [_tagged(item, depth) for item in value]},
    set: _tag_set("$set"),
    frozenset: _tag_set("$frozenset"),
    bytes: lambda value, depth: {"$bytes": base64.b64encode(value).decode("ascii")},
    complex: lambda value, depth: {"$complex": [repr(value.real), repr(value.imag)]},
    Decimal: lambda value, depth: {"$decimal": str(value)},
}


def _untagged(value: Any, depth: int) -> Any:
    if depth < 0:
        raise CodecError("the document is nested too deeply")
    if isinstance(value, list):
        return [_untagged(item, depth - 1) for item in value]
    if not isinstance(value, dict):
        return value
    if len(value) == 1:
        (name, content) = next(iter(value.items()))
        if name in _READERS:
            return _read_tag(name, content, depth - 1)
    if any(key.startswith("$") for key in value):
        raise CodecError(f"unknown tag in {sorted(value)[:3]}")
    return {key: _untagged(item, depth - 1) for key, item in value.items()}


def _read_tag(name: str, content: Any, depth: int) -> Any:
    try:
        return _READERS[name](content, depth)
    except CodecError:
        raise
    except (TypeError, ValueError, LookupError, InvalidOperation) as error:
        raise CodecError(f"invalid content for the tag {name}: {error}") from error


def _items(content: Any, depth: int) -> list[Any]:
    if not isinstance(content, list):
        raise CodecError("the content of this tag must be a list")
    return [_untagged(item, depth) for item in content]


def _pairs(content: Any, depth: int) -> dict[Any, Any]:
    pairs = {}
    for pair in content:
        if not isinstance(pair, list):
            raise CodecError("each key-value pair of a dict must be a list")
        key, item = pair
        pairs[_untagged(key, depth)] = _untagged(item, depth)
    return pairs


_READERS: dict[str, Callable[[Any, int], Any]] = {
    "$int": lambda content, depth: int(content, 16),
    "$float": lambda content, depth: float(content),
    "$tuple": lambda content, depth: tuple(_items(content, depth)),
    "$set": lambda content, depth: set(_items(content, depth)),
    "$frozenset": lambda content, depth: frozenset(_items(content, depth)),
    "$bytes": lambda content, depth: base64.b64decode(content, validate=True),
    "$complex": lambda content, depth: complex(float(content[0]), float(content[1])),
    "$decimal": lambda content, depth: Decimal(content),
    "$dict": _pairs,
}


# Task and result documents.


@dataclass(frozen=True, slots=True)
class TaskDocument:
    """A task in JSON form, for a worker that shares no files or memory with the master.

    `function` has the form "module:name". `files` lists the names of the task's data files.
    """

    function: str
    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    files: list[str] = field(default_factory=list)

    def dump(self) -> str:
        """Return the document as JSON. Raise TypeError if the arguments are not plain JSON."""
        check_plain(self.args)
        check_plain(self.kwargs)
        content = {"format": TASK_FORMAT, "function": self.function, "args": self.args}
        return canonical({**content, "kwargs": self.kwargs, "files": self.files})

    @classmethod
    def load(cls, text: str | bytes, limits: Limits = Limits()) -> TaskDocument:
        """Parse and validate a task document. Raise CodecError if it is invalid."""
        schema = {"function": str, "args": list, "kwargs": dict, "files": list}
        fields = read_document(text, TASK_FORMAT, schema, limits)
        if not all(isinstance(name, str) for name in fields["files"]):
            raise CodecError("files: every name must be a string")
        return cls(**fields)


@dataclass(frozen=True, slots=True)
class ResultDocument:
    """A task's outcome in JSON form.

    If `ok` is true, `value` is the result. Otherwise `error` is a dict with the keys "type",
    "message" and "traceback", and optionally "code". `seconds` is the time that the worker spent on
    the task. No field can be trusted, because the worker that wrote the document controls them all.
    """

    ok: bool
    value: Any = None
    error: dict[str, Any] | None = None
    stdout: str = ""
    stderr: str = ""
    seconds: float = 0.0

    def dump(self) -> str:
        """Return the document as JSON. Raise TypeError if the value is not plain JSON."""
        check_plain(self.value)
        content = {"format": RESULT_FORMAT, "ok": self.ok, "value": self.value, "error": self.error}
        more = {"stdout": self.stdout, "stderr": self.stderr, "seconds": self.seconds}
        return canonical({**content, **more})

    @classmethod
    def load(cls, text: str | bytes, limits: Limits = Limits()) -> ResultDocument:
        """Parse and validate a result document. Raise CodecError if it is invalid."""
        schema = {
            "ok": bool,
            "value": object,
            "error": (dict, type(None)),
            "stdout": str,
            "stderr": str,
            "seconds": (int, float),
        }
        fields = read_document(text, RESULT_FORMAT, schema, limits)
        if fields["ok"] is (fields["error"] is not None):
            raise CodecError("error: must be set if and only if ok is false")
        for name in ("type", "message", "traceback"):
            if fields["error"] is not None and not isinstance(fields["error"].get(name), str):
                raise CodecError(f"error.{name}: must be a string")
        return cls(**fields)


def canonical(content: dict[str, Any]) -> str:
    """Return canonical JSON for a document: ASCII, with sorted keys and no spaces."""
    return json.dumps(content, sort_keys=True, separators=(",", ":"), allow_nan=False)


def read_document(
    text: str | bytes, name: str, schema: dict[str, Any], limits: Limits
) -> dict[str, Any]:
    """Parse a document in the format called `name`, and return its fields.

    `schema` maps field names to their allowed types, and the document must have exactly those
    fields. Raise CodecError if the document is invalid.
    """
    content = _parsed(text, limits)
    if not isinstance(content, dict) or content.pop("format", None) != name:
        raise CodecError(f"expected a document in the format {name}")
    if content.keys() != schema.keys():
        raise CodecError(f"fields must be {sorted(schema)}, not {sorted(content)[:20]}")
    for key, kind in schema.items():
        if not isinstance(content[key], kind):
            raise CodecError(f"{key}: unexpected {type(content[key]).__name__}")
    try:
        check_plain(content, limits.depth)
    except TypeError as error:
        raise CodecError(str(error)) from error
    return content


def _parsed(text: str | bytes, limits: Limits) -> Any:
    if len(text) > limits.size:
        raise CodecError(f"the document is {len(text)} bytes; the limit is {limits.size} bytes")
    try:
        return json.loads(text, parse_constant=_reject_constant)
    except (ValueError, RecursionError) as error:
        raise CodecError(f"this is not JSON: {error}") from error


def _reject_constant(name: str) -> None:
    raise CodecError(f"{name} is not JSON")
