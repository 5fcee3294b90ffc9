"""A minimal GIF writer, implemented here to keep animations of 1200 frames as small as possible."""

from __future__ import annotations

from typing import Any

from PIL import Image

from pacman_engine.render.canvas import Patch

_LOOP_FOREVER = b"\x21\xff\x0bNETSCAPE2.0\x03\x01\x00\x00\x00"
_TRAILER = b"\x3b"
_FRAME_FLAGS = 0b0000_0101
"""Graphic control flags: keep the previous frame, and treat index 0 as transparent."""


def image_data(pixels: bytes) -> bytes:
    """Return a frame's pixels as compressed GIF image data, with the fewest bits per pixel."""
    row = Image.frombytes("L", (len(pixels), 1), pixels)
    highest: Any = row.getextrema()[1]
    bits = max(2, highest.bit_length())
    return bytes([bits]) + row.tobytes("gif", "L", bits) + b"\0"


class GifWriter:
    """Builds an animated GIF in which each frame contains only the changes from the previous frame.

    `table` is the global colour table, with 3 bytes for each of 2**n colours, where n is from 1 to
    8.
    """

    def __init__(self, width: int, height: int, table: bytes) -> None:
        depth = (len(table) // 3).bit_length() - 1
        self._parts = [
            b"GIF89a",
            width.to_bytes(2, "little"),
            height.to_bytes(2, "little"),
            bytes([0b1000_0000 | (depth - 1) << 4 | (depth - 1), 0, 0]),
            table,
            _LOOP_FOREVER,
        ]

    def add(self, patch: Patch, delay: int) -> None:
        """Append a frame that is shown for `delay` hundredths of a second."""
        self.add_packed(
            (patch.left, patch.top, patch.width, patch.height), image_data(patch.pixels), delay
        )

    def add_packed(self, box: tuple[int, int, int, int], data: bytes, delay: int) -> None:
        """Append a frame compressed with `image_data`. `box` is (left, top, width, height)."""
        self._parts += [
            b"\x21\xf9\x04",
            bytes([_FRAME_FLAGS]),
            delay.to_bytes(2, "little"),
            b"\0\0\x2c",
            b"".join(side.to_bytes(2, "little") for side in box),
            b"\0",
            data,
        ]

    def finish(self) -> bytes:
        return b"".join([*self._parts, _TRAILER])
