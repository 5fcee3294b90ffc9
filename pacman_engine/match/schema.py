"""A small validator for untrusted JSON that rejects missing keys, extra keys and large values."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

Shape = Any  # a type, a dict with a schema for each key, or one of the classes below
MAX_NUMBER = 10**12
_DIGITS = frozenset("0123456789abcdef")


@dataclass(frozen=True)
class Text:
    """Schema for a valid Unicode string of at most `limit` characters."""

    limit: int


@dataclass(frozen=True)
class Hex:
    """Schema for a string of exactly `length` lower-case hexadecimal digits."""

    length: int


@dataclass(frozen=True)
class Count:
    """Schema for an integer from 0 to `limit`."""

    limit: int


@dataclass(frozen=True)
class ListOf:
    """Schema for a list of `minimum` to `limit` items that all match `shape`."""

    shape: Shape
    limit: int
    minimum: int = 0


@dataclass(frozen=True)
class Nullable:
    shape: Shape


@dataclass(frozen=True)
class Omissible:
    """Schema for a key that an object may lack."""

    shape: Shape


@dataclass(frozen=True)
class Seconds:
    """Schema for a finite, non-negative number."""


def schema_errors(document: object, shape: Shape, where: str = "the document") -> Iterator[str]:
    """Yield a message for each way in which `document` violates the schema `shape`."""
    if isinstance(shape, Nullable):
        if document is not None:
            yield from schema_errors(document, shape.shape, where)
    elif isinstance(shape, Mapping):
        yield from _object_errors(document, shape, where)
    elif isinstance(shape, ListOf):
        yield from _list_errors(document, shape, where)
    elif not _fits(document, shape):
        yield f"{where} has an invalid value."


def _object_errors(document: object, shape: Mapping[str, Shape], where: str) -> Iterator[str]:
    if not isinstance(document, dict):
        yield f"{where} is not an object."
        return
    shape = {
        name: inner.shape if isinstance(inner, Omissible) else inner
        for name, inner in shape.items()
        if name in document or not isinstance(inner, Omissible)
    }
    odd = set(document) ^ set(shape)
    if odd:
        names = ", ".join(sorted(ascii(name)[:40] for name in list(odd)[:5]))
        yield f"{where} has missing or unknown fields: {names}."
        return
    for name, inner in shape.items():
        yield from schema_errors(document[name], inner, f"{where}.{name}")


def _list_errors(document: object, shape: ListOf, where: str) -> Iterator[str]:
    if not isinstance(document, list) or not shape.minimum <= len(document) <= shape.limit:
        yield f"{where} is not a list of {shape.minimum} to {shape.limit} items."
        return
    for number, item in enumerate(document):
        yield from schema_errors(item, shape.shape, f"{where}[{number}]")


def _fits(document: object, shape: Shape) -> bool:
    if isinstance(shape, Text):
        return (
            isinstance(document, str)
            and len(document) <= shape.limit
            and is_valid_unicode(document)
        )
    if isinstance(shape, Hex):
        digits = document if isinstance(document, str) else ""
        return len(digits) == shape.length and _DIGITS.issuperset(digits)
    if isinstance(shape, Count):
        return type(document) is int and 0 <= document <= shape.limit
    if isinstance(shape, Seconds):
        # NaN fails the comparison, and huge integers are never converted to float.
        return type(document) in (int, float) and 0 <= document < MAX_NUMBER  # type: ignore
    if shape is int:
        return type(document) is int and abs(document) < MAX_NUMBER
    return type(document) is shape


def is_valid_unicode(text: str) -> bool:
    """Return True if `text` has no lone surrogates, which cannot be stored or displayed."""
    try:
        text.encode()
    except UnicodeEncodeError:
        return False
    return True
