"""Tests a GIF's compressed pixels with an independent decoder based on the GIF89a standard."""

from __future__ import annotations

import random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pacman_engine.render.gif import image_data


def decompress(stream: bytes, bits: int) -> bytes:
    """Decode an LZW stream into pixels. Fail on anything that a strict decoder would reject."""
    value = int.from_bytes(stream, "little")
    clear, end = 1 << bits, (1 << bits) + 1
    out, table, width, before, position = bytearray(), [], bits + 1, None, 0
    while True:
        code = value >> position & (1 << width) - 1
        position += width
        # Pillow does not widen the end code, whose highest bit is 0, for the last table entry.
        assert position - (code == end) <= len(stream) * 8, "the stream ends too early"
        if code == clear:
            table = [bytes([i]) for i in range(clear)] + [b"", b""]
            width, before = bits + 1, None
            continue
        if code == end:
            assert len(stream) * 8 - position < 8, "bytes after the end"
            return bytes(out)
        assert code <= len(table), "a code that nobody knows"
        entry = table[code] if code < len(table) else before + before[:1]
        out += entry
        if before is not None and len(table) < 4096:
            table.append(before + entry[:1])
        if len(table) == 1 << width and width < 12:
            width += 1
        before = entry


def round_trip(pixels: bytes) -> bytes:
    bits, *blocks = image_data(pixels)
    stream = bytearray()
    while size := blocks[0]:
        stream += bytes(blocks[1 : size + 1])
        del blocks[: size + 1]
    assert blocks == [0]
    assert bits == max(2, max(pixels).bit_length())
    return decompress(bytes(stream), bits)


runs = st.lists(st.tuples(st.integers(0, 3), st.integers(1, 400)), min_size=1, max_size=60)


@settings(max_examples=80)
@given(runs)
def test_runs_survive_a_round_trip(runs):
    pixels = b"".join(bytes([pixel]) * count for pixel, count in runs)
    assert round_trip(pixels) == pixels


@settings(max_examples=80)
@given(st.binary(min_size=1, max_size=3000), st.integers(2, 8))
def test_arbitrary_pixels_survive_a_round_trip(data, bits):
    pixels = bytes(value & (1 << bits) - 1 for value in data)
    assert round_trip(pixels) == pixels


@pytest.mark.parametrize("bits", [2, 6, 8])
def test_an_image_that_overflows_the_code_table_survives_a_round_trip(bits):
    rng = random.Random(bits)
    noise = bytes(rng.randrange(1 << bits) for _ in range(60_000))
    pixels = noise + bytes(200_000) + noise[:9_000] + bytes([3]) * 70_000
    assert round_trip(pixels) == pixels


def test_a_run_of_any_length_ends_cleanly():
    for size in range(1, 600):
        assert round_trip(bytes(size)) == bytes(size)


def test_a_long_run_takes_few_bytes():
    assert len(image_data(bytes(200_000))) < 1_000
