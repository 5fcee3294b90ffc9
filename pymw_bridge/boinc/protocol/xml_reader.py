"""Reading the dialect of XML that BOINC clients and servers write: tolerant, bounded, linear.

It is not XML. Texts of programs stand in CDATA or raw, `&#NNN;` means a byte, elements may be left
open, nothing is ever expanded. Bytes are kept one to one as characters (`Element.raw`) and decoded
where somebody asks for a text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

__all__ = ["EXACT", "Element", "Limits", "ProtocolError", "decoded", "parse", "unescape"]

EXACT = 2**53
"""Up to this all whole numbers that came as floating point numbers are exact."""


class ProtocolError(ValueError):
    """What came cannot be understood or is too large; the text says what is wrong with it."""


@dataclass(frozen=True, slots=True)
class Limits:
    """The most that is read: bytes, elements inside each other, marks (each `<` that counts)."""

    nbytes: int
    depth: int = 16
    marks: int = 100_000


class Element:
    """One element: its name, the elements in it, and its own text (without theirs)."""

    __slots__ = ("attributes", "children", "name", "raw")

    def __init__(self, name: str, attributes: str = "") -> None:
        self.name = name
        self.attributes = attributes
        self.raw = ""
        self.children: list[Element] = []

    @property
    def text(self) -> str:
        """Its text as people read it, without white space around it."""
        return decoded(self.raw).strip()

    def all(self, name: str) -> Iterator[Element]:
        """The elements of this name directly in it, in order."""
        return (child for child in self.children if child.name == name)

    def child(self, name: str) -> Element | None:
        """The first element of this name directly in it."""
        return next(self.all(name), None)

    def text_of(self, name: str, default: str = "", *, most: int = 255) -> str:
        """The text of the first such child, cut to `most` bytes of UTF-8."""
        child = self.child(name)
        return default if child is None else _cut(child.text, most)

    def name_of(self, name: str = "name") -> str:
        """A name, which cannot be cut: ProtocolError if it is missing or longer than 255 bytes."""
        child = self.child(name)
        found = "" if child is None else child.text
        if not found or len(found.encode()) > 255:
            raise ProtocolError(f"<{name}> in <{self.name}> is missing or invalid")
        return found

    def number_of(
        self, name: str, default: float = 0.0, *, least: float = 0.0, most: float = 1e18
    ) -> float:
        """The number in the first such child; `default` if it is none or out of range."""
        child = self.child(name)
        text = "" if child is None else child.raw.strip()
        if len(text) > 64 or not _NUMBER.fullmatch(text):
            return default
        number = float(text)
        return number if least <= number <= most else default

    def integer_of(
        self, name: str, default: int = 0, *, least: int = 0, most: int = 2**31 - 1
    ) -> int:
        """Like `number_of`, of whole numbers, which clients also write as `12.000000`."""
        return int(self.number_of(name, default, least=least, most=most))

    def flag_of(self, name: str) -> bool:
        """Whether the child is there and is not a zero: `<name/>` and `<name>1</name>`."""
        child = self.child(name)
        return child is not None and (not child.raw.strip() or self.number_of(name) != 0)


def decoded(raw: str) -> str:
    """Bytes (one a character) as the UTF-8 that they most likely are; control characters go."""
    return _CONTROL.sub("", raw.encode("latin-1", "replace").decode("utf-8", "replace"))


def unescape(raw: str) -> str:
    """The five named entities and bytes by number; anything else that looks like one stays."""
    return _ENTITY.sub(_entity, raw) if "&" in raw else raw


def parse(
    data: bytes,
    root: str,
    *,
    limits: Limits,
    raw: frozenset[str] = frozenset(),
    closed: bool = True,
) -> Element:
    """Read the element `root`; what stands before and after it is skipped.

    The contents of elements named in `raw` are taken as they are, up to their end tag. Without
    `closed` the end tag of the root may be missing; otherwise its lack means that the message was
    cut off. Takes time in proportion to the bytes.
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
# Possessive, so that nothing is looked at twice.
_TAG = re.compile(r"(/?+)([A-Za-z_][A-Za-z0-9_.:-]*+)([^<>]*+)>")


def _entity(match: re.Match[str]) -> str:
    word = match[1] or match[2]
    if word in _NAMED:
        return _NAMED[word]
    return chr(int(word)) if int(word) < 256 else match[0]


def _cut(text: str, most: int) -> str:
    return text if len(text) * 4 <= most else text.encode()[:most].decode("utf-8", "ignore")


class _Reader:
    """One pass over a message; knows the elements that are open."""

    def __init__(self, source: str, limits: Limits, raw: frozenset[str]) -> None:
        self.source = source
        self.limits = limits
        self.raw_names = raw
        self.open: list[Element] = []
        self.texts: list[list[str]] = []  # of the open elements
        self.marks = 0

    def read(self, root: str) -> tuple[Element, bool]:
        """The root, and whether its end tag was there."""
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
        """Take what begins with the `<` at `mark`; returns where the rest begins."""
        self.marks += 1
        if self.marks > self.limits.marks:
            raise ProtocolError(f"the message has more than {self.limits.marks} tags")
        source = self.source
        if source.startswith("<![CDATA[", mark):
            end, after = self._until("]]>", mark + 9)
            self._text(source[mark + 9 : end])
            return after
        if source.startswith("<!--", mark):
            return self._until("-->", mark + 4)[1]
        tag = _TAG.match(source, mark + 1)
        if tag is None:  # a lone "<" in the text of a program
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
        """Where `end_mark` is and what comes after it; without one, all the rest is before it."""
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
        """Close the innermost open element of this name and all in it; nothing if there is none."""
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
