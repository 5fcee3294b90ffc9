"""What an image says of itself, to be read without running it.

A label is a custom section at the end of the file, which belongs to what its SHA-256 is over.
"""

from __future__ import annotations

import re
from pathlib import Path

__all__ = ["LONGEST", "label_in", "labelled"]

LONGEST = 100
_NAME = b"pymw-label"
_SECTION = re.compile(rb"\x00.\x0a" + _NAME + rb"([ -~]+)\Z", re.DOTALL)


def labelled(image: bytes, label: str) -> bytes:
    """The image with a label: printable ASCII, at most `LONGEST`. An empty one leaves it as is."""
    if not label:
        return image
    if len(label) > LONGEST or not (label.isascii() and label.isprintable()):
        raise ValueError(f"{label!r} is not a valid image label")
    content = bytes([len(_NAME)]) + _NAME + label.encode("ascii")
    return image + b"\0" + bytes([len(content)]) + content


def label_in(path: Path) -> str:
    """The label of an image file, empty if it has none; OSError if it cannot be read."""
    with path.open("rb") as file:
        file.seek(0, 2)
        file.seek(-min(file.tell(), 2 * LONGEST), 2)
        found = _SECTION.search(file.read())
    return found[1].decode("ascii") if found else ""
