"""Tests that huge outputs, replies and errors are limited before they reach the referee."""

from __future__ import annotations

import pytest

from .hostile_match import hostile, play
from .resource_usage import peak_within

MAX_LOG_LENGTH = 2 * 64_000 + 100


@pytest.mark.parametrize("stream", [1, 2])
def test_excessive_output_is_cut_to_its_start_and_end(backend, stream):
    body = f"""
        os.write({stream}, b"the first" + b"x" * 100_000)
        for n in range(50):
            os.write({stream}, b"y" * 100_000)
        os.write({stream}, b"z" * 100_000 + b"the last")
    """
    play(backend, hostile("return 'Stop'"))
    with peak_within(300 if backend == "wasm" else 20):
        record = play(backend, hostile(body))
    log = record.logs["red"]
    text = log["stdout" if stream == 1 else "stderr"]
    assert text.startswith("the first")
    assert text.rstrip().endswith("the last")
    assert "bytes left out" in text
    assert log["truncated"]
    assert len(text) <= MAX_LOG_LENGTH
    assert record.replay["faults"] == []


FLOODS = {
    "a plain text": "'x' * 60_000_000",
    "characters that take four bytes": "'\\U0001F600' * 12_000_000",
    "one wide character in a plain text": "'\\U0001F600' + 'x' * 25_000_000",
}


@pytest.mark.parametrize("text", FLOODS.values(), ids=FLOODS)
@pytest.mark.parametrize(
    "way", ["guest_entry.answer = lambda request: text", "wit_world.host_write(1, text)"]
)
def test_a_huge_string_from_a_guest_uses_bounded_host_memory(text, way):
    body = f"import guest_entry, wit_world\ntext = {text}\n{way}"
    play("wasm", hostile("return 'Stop'"))
    with peak_within(700):  # two guests of up to 256 MB each, and the text
        record = play("wasm", hostile(body))
    (fault,) = record.replay["faults"]
    assert fault["kind"] in ("reply", "exit")


def test_long_error_messages_and_tracebacks_are_truncated(backend):
    body = """
        def deep(n):
            if n:
                deep(n - 1)
            raise ValueError("x" * 10**6)
        deep(900)
    """
    record = play(backend, hostile(body))
    fault = record.logs["red"]["fault"]
    assert len(fault["message"]) < 2_200
    assert len(fault["traceback"]) <= 40
