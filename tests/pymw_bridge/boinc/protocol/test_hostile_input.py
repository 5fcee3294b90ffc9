"""Fuzz tests: each protocol reader parses its input or raises `ProtocolError`, in linear time."""

from __future__ import annotations

import contextlib
import gc
import itertools
import sys
import time
from collections.abc import Callable

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.protocol import ProtocolError, read_request
from pymw_bridge.boinc.protocol.upload import HeaderReader
from pymw_bridge.boinc.protocol.xml_reader import Limits, parse
from tests.pymw_bridge.boinc.protocol.recordings import recorded
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply


def read_header(body: bytes) -> object:
    return HeaderReader().feed(body)


Reader = Callable[[bytes], object]
READERS: dict[str, tuple[Reader, bytes]] = {
    "request": (read_request, recorded("7_report_with_progress_request.xml")),
    "reply": (read_reply, recorded("4_two_jobs_reply.xml")),
    "upload": (read_header, recorded("upload_request.bin")[:600]),
    "upload_reply": (read_upload_reply, recorded("size_query_reply.txt")),
}
every_reader = pytest.mark.parametrize("kind", READERS)

# Tokens that are significant to the readers, or that have broken other parsers.
TOKENS = [
    *[b"<", b">", b"/", b"&", b"</", b"/>", b"<!--", b"-->", b"<![CDATA[", b"]]>", b"<!DOCTYPE "],
    *[b"&#", b"&#255;", b"&#256;", b"&amp;", b"\0", b"\xff", b"\n", b"\xc3\xbc", b"%s", b"'\""],
    *[b"<name>", b"</name>", b"<result>", b"<file_info>", b"<data>\n", b"<msg_from_host>"],
    *[b"<scheduler_request>", b"</scheduler_request>", b"<stderr_out>", b"<other_results>"],
    *[b"<time>9</time>", b"<state>", b"-1", b"1e999", b"0x7f", b"nan", b"9" * 5000, b"../" * 9],
]


def survives(reader: Reader, body: bytes) -> None:
    with contextlib.suppress(ProtocolError):
        reader(body)


@every_reader
@given(data=st.data())
@settings(max_examples=60, deadline=None, suppress_health_check=[HealthCheck.too_slow])
def test_mutated_recordings_raise_only_protocol_error(kind: str, data: st.DataObject) -> None:
    reader, body = READERS[kind]
    edits = st.tuples(st.integers(0, len(body)), st.integers(0, 60))
    for at, gone in data.draw(st.lists(edits, max_size=6)):
        new = data.draw(st.sampled_from(TOKENS) | st.binary(max_size=8))
        body = body[:at] + new + body[at + gone :]
    survives(reader, body)


@every_reader
@given(parts=st.lists(st.sampled_from(TOKENS) | st.binary(max_size=4), max_size=40))
@settings(max_examples=60, deadline=None)
def test_random_token_sequences_raise_only_protocol_error(kind: str, parts: list[bytes]) -> None:
    reader, body = READERS[kind]
    root = body.partition(b"<")[2].partition(b">")[0]
    inner = b"".join(parts)
    survives(reader, inner)
    survives(reader, b"<" + root + b">" + inner + b"</" + root + b">")


@every_reader
@given(body=st.binary(max_size=300))
@settings(max_examples=30, deadline=None)
def test_random_bytes_raise_only_protocol_error(kind: str, body: bytes) -> None:
    survives(READERS[kind][0], body)


@every_reader
@pytest.mark.parametrize("place", range(1, 8))
def test_huge_numbers_raise_only_protocol_error(kind: str, place: int) -> None:
    reader, body = READERS[kind]
    at = body.find(b">", len(body) * place // 8) + 1
    for number in (b"9" * 400, b"-" + b"9" * 30, b"1e400", b"0." + b"0" * 400 + b"1"):
        survives(reader, body[:at] + number + body[at:])


@every_reader
def test_deep_nesting_is_refused(kind: str) -> None:
    reader, body = READERS[kind]
    root = body.partition(b"<")[2].partition(b">")[0]
    with pytest.raises(ProtocolError):
        reader(b"<" + root + b">" + b"<a>" * 2000 + b"<data>\n</" + root + b">")


# Patterns that make a naive parser rescan its input, taking quadratic time.
SHAPES = {
    "names": b"a",
    "open tags": b"<a ",
    "tags with attributes": b"<a b='c' ",
    "less than": b"<",
    "comments left open": b"<!-- ",
    "cdata left open": b"<![CDATA[",
    "ampersands": b"&",
    "entities": b"&#65;",
    "half entities": b"&#6",
    "stray end tags": b"</a>",
    "raw elements": b"<r>",
    "spaces": b" ",
    "empty elements": b"<a/>",
    "end marks": b"]]>",
    "slashes": b"</",
}


def read_shape(shape: bytes, nbytes: int) -> None:
    body = b"<top><" + shape * (nbytes // len(shape))
    limits = Limits(nbytes=10**8, tags=10**8)
    parse(body, "top", limits=limits, raw=frozenset({"r"}), closed=False)


def count_calls(work: Callable[[], object]) -> int:
    """Return the number of function calls, including built-in ones, that `work()` makes."""
    count = 0

    def called(_frame: object, event: str, _argument: object) -> None:
        nonlocal count
        count += event in ("call", "c_call")

    before = sys.getprofile()
    gc.disable()  # finalisers of other tests' objects would be counted too
    sys.setprofile(called)
    try:
        work()
    finally:
        sys.setprofile(before)
        gc.enable()
    return count


@pytest.mark.parametrize("name", SHAPES)
def test_the_number_of_calls_grows_linearly_with_the_input(name: str) -> None:
    counts = [count_calls(lambda n=n: read_shape(SHAPES[name], n)) for n in (2000, 4000, 8000)]
    for less, more in itertools.pairwise(counts):
        assert more <= 2.1 * less + 20


@pytest.mark.parametrize("name", SHAPES)
def test_a_long_repeated_pattern_is_parsed_in_linear_time(name: str) -> None:
    """Detect quadratic rescanning inside a single call, which counting calls would miss.

    For 1 MB of input, a quadratic parser takes hours and a linear parser takes milliseconds.
    """
    start = time.process_time()
    read_shape(SHAPES[name], 1_000_000)
    assert time.process_time() - start < 20
