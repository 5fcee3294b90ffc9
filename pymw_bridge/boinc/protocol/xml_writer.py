"""Writing the dialect of BOINC clients exactly: one element a line, numbers they read as meant.

Clients copy each text into a buffer of fixed size before they unescape it, and an element that
does not fit is lost; so what identifies something is refused here when it is too long, and what
people read is cut.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager

__all__ = ["LONGEST_KEY", "LONGEST_MESSAGE", "LONGEST_NAME", "Lines", "escape"]

# In bytes, as escaped; a client's buffer has one more for the end.
LONGEST_NAME = 255
LONGEST_MESSAGE = 1023
LONGEST_KEY = 4095

_SPECIAL = re.compile(r"[&<>\"'\n\r]")
_ESCAPES = {
    "&": "&amp;",
    "<": "&lt;",
    ">": "&gt;",
    '"': "&quot;",
    "'": "&apos;",
    "\n": "&#xA;",
    "\r": "&#xD;",
}
_CONTROL = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]")


def escape(text: str) -> str:
    """`text` as the contents of an element; control characters become spaces."""
    return _SPECIAL.sub(lambda match: _ESCAPES[match[0]], _CONTROL.sub(" ", text))


class Lines:
    """A message in the making."""

    def __init__(self) -> None:
        self._lines: list[str] = []

    @contextmanager
    def inside(self, name: str) -> Iterator[None]:
        """What is written meanwhile stands in an element of this name."""
        self._lines.append(f"<{name}>")
        yield
        self._lines.append(f"</{name}>")

    def name(self, tag: str, text: str, *, most: int = LONGEST_NAME) -> None:
        """A text that identifies something; ValueError if it is longer than `most` bytes."""
        escaped = escape(text)
        if len(escaped.encode()) > most:
            raise ValueError(f"too long for BOINC clients: <{tag}> is limited to {most} bytes")
        self._lines.append(f"<{tag}>{escaped}</{tag}>")

    def prose(self, tag: str, text: str, *, most: int = LONGEST_NAME, attributes: str = "") -> None:
        """A text for people; cut to `most` bytes."""
        self._lines.append(f"<{tag}{attributes}>{_fitting(text, most)}</{tag}>")

    def integer(self, tag: str, number: int) -> None:
        """A whole number, without leading zeros: clients read those as octal."""
        self._lines.append(f"<{tag}>{number:d}</{tag}>")

    def real(self, tag: str, number: float) -> None:
        """A number with six decimals, as BOINC writes them."""
        self._lines.append(f"<{tag}>{number:.6f}</{tag}>")

    def flag(self, tag: str, on: bool = True) -> None:
        """`<tag/>` if `on`, else nothing."""
        if on:
            self._lines.append(f"<{tag}/>")

    def raw(self, tag: str, text: str, *, most: int = LONGEST_KEY) -> None:
        """An element that clients copy up to its end tag; ValueError if `text` has that in it."""
        if f"</{tag}" in text or len(text.encode()) > most:
            raise ValueError(f"the text for <{tag}> is too long or contains the closing tag")
        text = text.strip("\n")
        self._lines += [f"<{tag}>", *([text] if text else []), f"</{tag}>"]

    def cdata(self, text: str) -> None:
        """Text as it is, but for bytes above 127, which clients write as `&#NNN;` even here."""
        raw = "".join(f"&#{byte};" if byte > 127 else chr(byte) for byte in text.encode())
        self._lines.append("<![CDATA[\n" + raw.replace("]]>", "]]&gt;") + "\n]]>")

    def __bytes__(self) -> bytes:
        return "".join(f"{line}\n" for line in self._lines).encode()


def _fitting(text: str, most: int) -> str:
    """`text` escaped, without as much of its end as does not fit into `most` bytes."""
    escaped = escape(text)
    if len(escaped) * 4 <= most:
        return escaped
    room, kept = most, 0
    for character in text:
        room -= len(escape(character).encode())
        if room < 0:
            break
        kept += 1
    return escape(text[:kept])
