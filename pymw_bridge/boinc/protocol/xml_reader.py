"""A tolerant parser for BOINC's XML dialect, with size limits and linear run time.

The dialect is not valid XML. Program output appears in CDATA or unescaped, `&#NNN;` denotes a byte,
and elements may be left unclosed. Custom entities are never expanded. `Element.raw` stores one
character per byte, and is decoded as UTF-8 only when the text is requested.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

__all__ = ["MAX_EXACT_INT", "Element", "Limits", "ProtocolError", "decoded", "parse", "unescape"]

MAX_EXACT_INT = 2**53
"""The limit up to which a float can represent every integer exactly."""


class ProtocolError(ValueError):
    """A message is malformed or too large."""


@dataclass(frozen=True, slots=True)
class Limits:
    """Parser limits: the message size in bytes, the nesting depth, and the number of tags."""

    nbytes: int
    depth: int = 16
    tags: int = 100_000


class Element:
    """A parsed element. Its text excludes the text of its children."""

    __slots__ = ("attributes", "children", "name", "raw")

    def __init__(self, name: str, attributes: str = "") -> None:
        self.name = name
        self.attributes = attributes
        self.raw = ""
        self.children: list[Element] = []

    @property
    def text(self) -> str:
        """The element's decoded text, without surrounding whitespace."""
        return decoded(self.raw).strip()

    def all(self, name: str) -> Iterator[Element]:
        return (child for child in self.children if child.name == name)

    def child(self, name: str) -> Element | None:
        return next(self.all(name), None)

    def text_of(self, name: str, default: str = "", *, max_bytes: int = 255) -> str:
        """Return the text of the first child called `name`, cut to `max_bytes` bytes of UTF-8."""
        child = self.child(name)
        return default if child is None else _truncate(child.text, max_bytes)

    def name_of(self, name: str = "name") -> str:
        """Return the text of a child that contains an identifier, which must not be truncated.

        Raises ProtocolError if the text is missing or longer than 255 bytes.
        """
        child = self.child(name)
        found = "" if child is None else child.text
        if not found or len(found.encode()) > 255:
            raise ProtocolError(f"<{name}> in <{self.name}> is missing or invalid")
        return found

    def number_of(
        self, name: str, default: float = 0.0, *, minimum: float = 0.0, maximum: float = 1e18
    ) -> float:
        """Return the child's number, or `default` if it is missing, invalid or out of range."""
        child = self.child(name)
        text = "" if child is None else child.raw.strip()
        if len(text) > 64 or not _NUMBER.fullmatch(text):
            return default
        number = float(text)
        return number if minimum <= number <= maximum else default

    def integer_of(
        self, name: str, default: int = 0, *, minimum: int = 0, maximum: int = 2**31 - 1
    ) -> int:
        """Return a child's integer value, or `default`. Clients may write it as `12.000000`."""
        return int(self.number_of(name, default, minimum=minimum, maximum=maximum))

    def flag_of(self, name: str) -> bool:
        """Return True for an empty or non-zero child, as in `<name/>` or `<name>1</name>`."""
        child = self.child(name)
        return child is not None and (not child.raw.strip() or self.number_of(name) != 0)


def decoded(raw: str) -> str:
    """Decode `raw` as UTF-8 and remove control characters.

    `raw` holds the undecoded bytes as a Latin-1 string, with one character per byte.
    """
    return _CONTROL.sub("", raw.encode("latin-1", "replace").decode("utf-8", "replace"))


def unescape(raw: str) -> str:
    """Replace the five named XML entities and numeric byte references, and no other entities."""
    return _ENTITY.sub(_entity, raw) if "&" in raw else raw


def parse(
    data: bytes,
    root: str,
    *,
    limits: Limits,
    raw: frozenset[str] = frozenset(),
    closed: bool = True,
) -> Element:
    """Parse the element named `root` in linear time, ignoring anything before and after it.

    The content of the elements named in `raw` is copied verbatim up to the end tag. A missing end
    tag for `root` means that the message was truncated, and raises ProtocolError unless `closed` is
    False.
    """
    if len(data) > limits.nbytes:
        raise ProtocolError(f"the message is longer than {limits.nbytes} bytes")
    reader = _Reader(data.decode("latin-1"), limits, raw)
    element, complete = reader.read(root)
    if closed and not complete:
        raise ProtocolError(f"the message is truncated (</{root}> is missing)")
    return element


_NUMBER = re.compile(r"[+-]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]+)?")
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f]")
_ENTITY = re.compile(r"&(?:(lt|gt|quot|apos|amp)|#(xA|xD|[0-9]{1,3}));")
_NAMED = {"lt": "<", "gt": ">", "quot": '"', "apos": "'", "amp": "&", "xA": "\n", "xD": "\r"}
# Possessive quantifiers prevent backtracking.
_TAG = re.compile(r"(/?+)([A-Za-z_][A-Za-z0-9_.:-]*+)([^<>]*+)>")


def _entity(match: re.Match[str]) -> str:
    word = match[1] or match[2]
    if word in _NAMED:
        return _NAMED[word]
    return chr(int(word)) if int(word) < 256 else match[0]


def _truncate(text: str, max_bytes: int) -> str:
    return (
        text if len(text) * 4 <= max_bytes else text.encode()[:max_bytes].decode("utf-8", "ignore")
    )


class _Reader:
    """Single-pass parser state, with a stack of the open elements."""

    def __init__(self, source: str, limits: Limits, raw: frozenset[str]) -> None:
        self.source = source
        self.limits = limits
        self.raw_names = raw
        self.open: list[Element] = []
        self.texts: list[list[str]] = []  # text fragments of each open element
        self.tags = 0

    def read(self, root: str) -> tuple[Element, bool]:
        """Return the root element, and True if its end tag was found."""
        start = self.source.find(f"<{root}>")
        if start < 0:
            raise ProtocolError(f"<{root}> is missing")
        top = self._enter(root, "")
        at = start + len(root) + 2
        while self.open:
            mark = self.source.find("<", at)
            self._text(unescape(self.source[at : mark if mark >= 0 else None]))
            if mark < 0:
                break
            at = self._markup(mark)
        complete = not self.open
        self._leave_to(0)
        return top, complete

    def _markup(self, mark: int) -> int:
        """Consume the markup that starts at index `mark`, and return the index after it."""
        self.tags += 1
        if self.tags > self.limits.tags:
            raise ProtocolError(f"the message has more than {self.limits.tags} tags")
        source = self.source
        if source.startswith("<![CDATA[", mark):
            end, after = self._until("]]>", mark + 9)
            self._text(source[mark + 9 : end])
            return after
        if source.startswith("<!--", mark):
            return self._until("-->", mark + 4)[1]
        tag = _TAG.match(source, mark + 1)
        if tag is None:  # a lone "<" in a program's output
            self._text("<")
            return mark + 1
        return self._tag(tag)

    def _tag(self, tag: re.Match[str]) -> int:
        ending, name, attributes = tag.groups()
        if ending:
            self._close(name)
            return tag.end()
        self._enter(name, attributes.strip().removesuffix("/"))
        if attributes.endswith("/"):
            self._leave_to(len(self.open) - 1)
        elif name in self.raw_names:
            end, after = self._until(f"</{name}>", tag.end())
            self._text(self.source[tag.end() : end])
            self._leave_to(len(self.open) - 1)
            return after
        return tag.end()

    def _until(self, end_mark: str, start: int) -> tuple[int, int]:
        """Return the span of the next `end_mark`, or an empty span at the end of the input."""
        end = self.source.find(end_mark, start)
        return (end, end + len(end_mark)) if end >= 0 else (len(self.source),) * 2

    def _enter(self, name: str, attributes: str) -> Element:
        if len(self.open) >= self.limits.depth:
            raise ProtocolError(f"elements are nested more than {self.limits.depth} levels deep")
        element = Element(name, attributes)
        if self.open:
            self.open[-1].children.append(element)
        self.open.append(element)
        self.texts.append([])
        return element

    def _close(self, name: str) -> None:
        """Close the innermost open element with this name, if any, and all elements inside it."""
        for depth in range(len(self.open) - 1, -1, -1):
            if self.open[depth].name == name:
                return self._leave_to(depth)
        return None

    def _leave_to(self, depth: int) -> None:
        while len(self.open) > depth:
            self.open.pop().raw = "".join(self.texts.pop())

    def _text(self, text: str) -> None:
        if text and self.texts:
            self.texts[-1].append(text)
