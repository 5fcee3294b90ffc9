"""Makes componentize-py for Windows put the same files into an image as the one for Linux.

Each wheel of componentize-py embeds its own build of a runtime library, with the paths of the
machine that compiled it, and the Windows wheel's Python modules have CRLF line ends. Both
differences shift every later address in an image, and no option replaces these files. The build
therefore runs a temporary copy of the builder, in which the two compressed files are overwritten
with those in `vendor/`.
"""

from __future__ import annotations

import hashlib
import importlib.metadata
import json
import struct
from pathlib import Path

from pymw_bridge.interpreter.recipe import BUILDER

VENDOR = Path(__file__).with_name("vendor")
INDEX = VENDOR / "index.json"
"""The SHA-256 of the Windows builder, and the offset and size of each file in it."""
_MODULE = "componentize_py.pyd"
_SKIPPABLE_FRAME = struct.Struct("<II")  # Zstandard ignores such a frame's content.
_SKIPPABLE_MAGIC = 0x184D2A50


def copy_builder(folder: Path) -> bool:
    """Write a patched Windows builder to `folder`. Return False if another build is installed."""
    path = Path(str(importlib.metadata.distribution(BUILDER).locate_file("componentize_py")))
    if not (path / _MODULE).is_file():
        return False
    module, index = bytearray((path / _MODULE).read_bytes()), json.loads(INDEX.read_bytes())
    if hashlib.sha256(module).hexdigest() != index["sha256"]:
        return False
    for name, (offset, size) in index["files"].items():
        module[offset : offset + size] = padded((VENDOR / name).read_bytes(), size)
    folder.mkdir()
    (folder / _MODULE).write_bytes(module)
    return True


def padded(compressed: bytes, size: int) -> bytes:
    """Pad zstd data to `size` bytes with a skippable frame. Raises `ValueError` if too long."""
    padding = bytes(size - len(compressed) - _SKIPPABLE_FRAME.size)
    return compressed + _SKIPPABLE_FRAME.pack(_SKIPPABLE_MAGIC, len(padding)) + padding
