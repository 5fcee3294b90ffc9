"""Labels: short descriptions embedded in runtime images, readable without running the image.

A label is a WebAssembly custom section at the end of the file, so the image's SHA-256 covers it.
Another section, just before the label, marks images that include `fastpaths/append_fix.wat`.
"""

from __future__ import annotations

import re
from pathlib import Path

__all__ = ["APPEND_FIX_MARK", "MAX_LABEL_LENGTH", "has_append_fix", "read_label", "with_label"]

MAX_LABEL_LENGTH = 100
APPEND_FIX_MARK = b"\x00\x10\x0fpymw-append-fix"
_NAME = b"pymw-label"
_SECTION = re.compile(rb"\x00.\x0a" + _NAME + rb"([ -~]+)\Z", re.DOTALL)


def with_label(image: bytes, label: str) -> bytes:
    """Return the image with the label appended, or unchanged if the label is empty.

    The label must be printable ASCII of at most `MAX_LABEL_LENGTH` characters.
    """
    if not label:
        return image
    if len(label) > MAX_LABEL_LENGTH or not (label.isascii() and label.isprintable()):
        raise ValueError(f"{label!r} is not a valid image label")
    content = bytes([len(_NAME)]) + _NAME + label.encode("ascii")
    return image + b"\0" + bytes([len(content)]) + content


def read_label(path: Path) -> str:
    """Return the label of an image file, or "" if it has none. May raise `OSError`."""
    found = _SECTION.search(_tail(path))
    return found[1].decode("ascii") if found else ""


def has_append_fix(path: Path) -> bool:
    return APPEND_FIX_MARK in _tail(path)


def _tail(path: Path) -> bytes:
    with path.open("rb") as file:
        file.seek(0, 2)
        file.seek(-min(file.tell(), 2 * MAX_LABEL_LENGTH), 2)
        return file.read()
