"""LZW compression for GIF, optimised for images that consist mostly of runs of one colour."""

from __future__ import annotations

import re

MAX_CODES = 4096
_RUNS = re.compile(rb"(.)\1*", re.DOTALL)


def compress(pixels: bytes, bits: int) -> bytes:
    """Return the LZW stream for `pixels`, not yet split into GIF sub-blocks.

    `bits` is from 2 to 8, and every pixel must be below 2**bits.
    """
    packer = _Encoder(bits)
    for run in _RUNS.finditer(pixels):
        packer.take(run.group(1)[0], run.end() - run.start())
    return packer.finish()


class _Encoder:
    """Incremental encoder for one LZW stream.

    LZW builds a table that assigns a code to each pixel sequence it has seen. A run of one colour
    adds sequences of 2, 3, 4, … pixels of that colour. `_chains` lists those codes for each colour,
    so that a later run costs one step per code instead of one per pixel.
    """

    def __init__(self, bits: int) -> None:
        self._clear = 1 << bits
        self._start_width = bits + 1
        self._width = bits + 1
        self._out = bytearray()
        self._pending = 0
        self._pending_bits = 0
        self._prefix = -1
        self._reset()
        self._emit(self._clear)

    def _reset(self) -> None:
        self._codes: dict[int, int] = {}
        self._chains: dict[int, list[int]] = {}
        self._next = self._clear + 2
        self._width = self._start_width

    def take(self, pixel: int, count: int) -> None:
        """Encode a run of `count` pixels of one colour."""
        if self._prefix < 0:
            self._prefix, count = pixel, count - 1
        while count:
            code = self._codes.get(self._prefix << 8 | pixel)
            if code is not None:
                self._prefix, count = code, count - 1
                continue
            self._emit_prefix(pixel)
            count = self._skip_known_run(pixel, count - 1)

    def _skip_known_run(self, pixel: int, count: int) -> int:
        """Consume the longest known part of a run, and return the number of pixels left."""
        chain = self._chains.get(pixel)
        if not chain:
            return count
        known = min(count, len(chain))
        if known:
            self._prefix = chain[known - 1]
        return count - known

    def _emit_prefix(self, pixel: int) -> None:
        """Write the code of the sequence matched so far, and start a new one with `pixel`."""
        prefix = self._prefix
        self._emit(prefix)
        if self._next < MAX_CODES:
            self._add_code(prefix, pixel)
        else:
            self._emit(self._clear)
            self._reset()
        self._prefix = pixel

    def _add_code(self, prefix: int, pixel: int) -> None:
        code = self._next
        self._codes[prefix << 8 | pixel] = code
        chain = self._chains.setdefault(pixel, [])
        if prefix == (chain[-1] if chain else pixel):
            chain.append(code)
        if code == 1 << self._width:
            self._width += 1
        self._next = code + 1

    def _emit(self, code: int) -> None:
        self._pending |= code << self._pending_bits
        self._pending_bits += self._width
        while self._pending_bits >= 8:
            self._out.append(self._pending & 255)
            self._pending >>= 8
            self._pending_bits -= 8

    def finish(self) -> bytes:
        if self._prefix >= 0:
            self._emit(self._prefix)
            self._grow_for_end()
        self._emit(self._clear + 1)
        if self._pending_bits:
            self._out.append(self._pending & 255)
        return bytes(self._out)

    def _grow_for_end(self) -> None:
        """Widen the code by one bit if the decoder expects that for the end-of-stream code.

        The decoder adds a table entry after reading the last data code. If the table then outgrows
        the current width, the decoder reads the next code with one more bit.
        """
        if self._next < MAX_CODES and self._next == 1 << self._width:
            self._width += 1
