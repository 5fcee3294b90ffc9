"""Writer for BOINC's XML dialect: one element per line, with numbers as clients expect them.

Clients copy each text into a fixed-size buffer before unescaping it, and lose an element that does
not fit. The writer therefore rejects identifiers that are too long, and truncates human-readable
text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager

__all__ = ["MAX_KEY_BYTES", "MAX_MESSAGE_BYTES", "MAX_NAME_BYTES", "XmlWriter", "escape"]

# Sizes in bytes after escaping. A client's buffer has one more byte for the terminator.
MAX_NAME_BYTES = 255
MAX_MESSAGE_BYTES = 1023
MAX_KEY_BYTES = 4095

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
    """Escape `text` for use as element content. Control characters become spaces."""
    return _SPECIAL.sub(lambda match: _ESCAPES[match[0]], _CONTROL.sub(" ", text))


class XmlWriter:
    """Builds an XML message line by line. Call `bytes()` on the writer to get the message."""

    def __init__(self) -> None:
        self._lines: list[str] = []

    @contextmanager
    def element(self, name: str) -> Iterator[None]:
        self._lines.append(f"<{name}>")
        yield
        self._lines.append(f"</{name}>")

    def name(self, tag: str, text: str, *, max_bytes: int = MAX_NAME_BYTES) -> None:
        """Write an identifier. Raises ValueError if the escaped text is longer than `max_bytes`."""
        escaped = escape(text)
        if len(escaped.encode()) > max_bytes:
            raise ValueError(f"too long for BOINC clients: <{tag}> is limited to {max_bytes} bytes")
        self._lines.append(f"<{tag}>{escaped}</{tag}>")

    def text(
        self, tag: str, text: str, *, max_bytes: int = MAX_NAME_BYTES, attributes: str = ""
    ) -> None:
        """Write human-readable text, truncated to `max_bytes`."""
        self._lines.append(f"<{tag}{attributes}>{_escape_truncated(text, max_bytes)}</{tag}>")

    def integer(self, tag: str, number: int) -> None:
        """Write an integer without leading zeros, which clients would parse as octal."""
        self._lines.append(f"<{tag}>{number:d}</{tag}>")

    def real(self, tag: str, number: float) -> None:
        """Write a number with six decimal places, as BOINC does."""
        self._lines.append(f"<{tag}>{number:.6f}</{tag}>")

    def flag(self, tag: str, on: bool = True) -> None:
        if on:
            self._lines.append(f"<{tag}/>")

    def raw(self, tag: str, text: str, *, max_bytes: int = MAX_KEY_BYTES) -> None:
        """Write an element without escaping its text.

        Raises ValueError if the text is too long or contains the end tag.
        """
        if f"</{tag}" in text or len(text.encode()) > max_bytes:
            raise ValueError(f"the text for <{tag}> is too long or contains the closing tag")
        text = text.strip("\n")
        self._lines += [f"<{tag}>", *([text] if text else []), f"</{tag}>"]

    def cdata(self, text: str) -> None:
        """Write a CDATA section. Bytes above 127 become `&#NNN;`, as in BOINC clients' CDATA."""
        raw = "".join(f"&#{byte};" if byte > 127 else chr(byte) for byte in text.encode())
        self._lines.append("<![CDATA[\n" + raw.replace("]]>", "]]&gt;") + "\n]]>")

    def __bytes__(self) -> bytes:
        return "".join(f"{line}\n" for line in self._lines).encode()


def _escape_truncated(text: str, max_bytes: int) -> str:
    escaped = escape(text)
    if len(escaped) * 4 <= max_bytes:
        return escaped
    remaining, kept = max_bytes, 0
    for character in text:
        remaining -= len(escape(character).encode())
        if remaining < 0:
            break
        kept += 1
    return escape(text[:kept])
