"""Tests for the upload protocol: an XML-like header followed by raw, unmodified file content."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.protocol.upload import (
    MAX_HEADER_BYTES,
    HeaderReader,
    SizeQuery,
    Upload,
    UploadReply,
    UploadStatus,
    write_upload_reply,
)
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from tests.pymw_bridge.boinc.protocol.recordings import recorded
from tests.pymw_bridge.boinc.protocol.strategies import uploads
from tests.pymw_bridge.boinc.protocol.upload_client import (
    read_upload_reply,
    write_size_query,
    write_upload_header,
)

NAME = "py_wu_1_0_r20324583_0"
RECORDED = Upload(NAME, 5_000_000, 20_076, "1796806e6114be8cc5c174384600d587")


def feed_in_chunks(body: bytes, pieces: int = 1) -> HeaderReader:
    """Feed `body` to a new `HeaderReader` in equal chunks, and return the reader.

    Once the header is complete, the remaining bytes are appended to `reader.rest`.
    """
    reader = HeaderReader()
    length = max(1, len(body) // pieces)
    for at in range(0, len(body), length):
        if reader.feed(body[at : at + length]):
            reader.rest += body[at + length :]
            break
    return reader


def header(**changed: object) -> bytes:
    fields: dict[str, object] = {
        "name": NAME,
        "max_nbytes": 100,
        "nbytes": 50,
        "md5_cksum": "0" * 32,
        "offset": 0,
    } | changed
    text = "<data_server_request>\n<file_upload>\n<file_info>\n<name>{name}</name>\n"
    text += "<max_nbytes>{max_nbytes}</max_nbytes>\n</file_info>\n<nbytes>{nbytes}</nbytes>\n"
    text += "<md5_cksum>{md5_cksum}</md5_cksum>\n<offset>{offset}</offset>\n<data>\n"
    return text.format(**fields).encode()


@pytest.mark.parametrize("pieces", [1, 2, 7, 100, 20_515])
def test_a_recorded_upload_is_parsed_at_any_chunk_size(pieces: int) -> None:
    reader = feed_in_chunks(recorded("upload_request.bin"), pieces)
    assert reader.request == RECORDED
    assert len(reader.rest) == RECORDED.expected == 20_076
    assert reader.rest.startswith(b"result of a948904f")


def test_a_recorded_size_query_is_parsed() -> None:
    assert feed_in_chunks(recorded("size_query_request.txt")).request == SizeQuery(NAME)


def test_replies_match_the_recorded_ones_except_for_whitespace() -> None:
    size = write_upload_reply(UploadReply(UploadStatus.OK, file_size=0))
    assert size.split() == recorded("size_query_reply.txt").split()
    assert write_upload_reply(UploadReply(UploadStatus.OK)).split() == (
        recorded("upload_reply.txt").split()
    )


@pytest.mark.parametrize(
    "reply",
    [
        UploadReply(UploadStatus.OK),
        UploadReply(UploadStatus.OK, file_size=10_038),
        UploadReply(UploadStatus.TRANSIENT, message="the disk is full; try again"),
        UploadReply(UploadStatus.PERMANENT, message="<this> result is over & done"),
    ],
)
def test_an_upload_reply_survives_a_round_trip(reply: UploadReply) -> None:
    assert read_upload_reply(write_upload_reply(reply)) == reply


def test_a_reply_without_a_usable_status_means_try_again() -> None:
    reply = b"<data_server_reply><status>x</status></data_server_reply>"
    assert read_upload_reply(reply).status is UploadStatus.TRANSIENT


@given(uploads(), st.integers(1, 600), st.binary(max_size=200))
@settings(deadline=None)
def test_an_upload_header_survives_a_round_trip(upload: Upload, pieces: int, data: bytes) -> None:
    reader = feed_in_chunks(write_upload_header(upload) + data, pieces)
    assert reader.request == upload
    assert reader.rest == data


def test_a_size_query_survives_a_round_trip() -> None:
    assert feed_in_chunks(write_size_query(NAME), 20).request == SizeQuery(NAME)


def test_content_that_looks_like_a_header_is_not_parsed() -> None:
    data = b"</data_server_request>\n<data>\n<offset>5</offset>"
    reader = feed_in_chunks(header() + data)
    assert reader.request is not None
    assert reader.rest == data


def test_an_empty_file_is_accepted() -> None:
    request = feed_in_chunks(header(nbytes=0)).request
    assert isinstance(request, Upload)
    assert request.expected == 0


def test_an_incomplete_header_waits_for_more_data() -> None:
    reader = HeaderReader()
    assert not reader.feed(header()[:-1])
    assert reader.request is None
    assert reader.feed(b"\n")


@pytest.mark.parametrize(
    "name",
    [
        *["../../etc/passwd", "/etc/passwd", "a/b", "a\\b", "..", ".", ".hidden", "-rf"],
        *["a..b", "a b", "a%2fb", "a&#47;b", "a\nb", "\u00fc", "C:x", "a|b", "n" * 256, ""],
    ],
)
def test_unsafe_file_names_are_rejected(name: str) -> None:
    with pytest.raises(ProtocolError):
        feed_in_chunks(header(name=name))
    with pytest.raises(ProtocolError):
        feed_in_chunks(
            f"<data_server_request><get_file_size>{name}</get_file_size></data_server_request>".encode()
        )


@pytest.mark.parametrize(
    "changed",
    [
        *[{"nbytes": 101}, {"nbytes": -1}, {"nbytes": ""}, {"nbytes": "x"}, {"nbytes": "1e30"}],
        *[{"offset": 51}, {"offset": -1}, {"offset": "nan"}, {"max_nbytes": "9" * 100}],
        *[{"md5_cksum": ""}, {"md5_cksum": "z" * 32}, {"md5_cksum": "0" * 33}],
    ],
    ids=str,
)
def test_invalid_sizes_and_checksums_are_rejected(changed: dict[str, object]) -> None:
    with pytest.raises(ProtocolError):
        feed_in_chunks(header(**changed))


@pytest.mark.parametrize(
    "body",
    [
        b"<data_server_request></data_server_request>",
        b"<data_server_request><data>\n",
        b"<file_upload><data>\n",
        b"<data_server_request><file_upload><data>\n",
        b"GET / HTTP/1.1<data>\n",
        b"x" * (MAX_HEADER_BYTES + 1),
        b" " * MAX_HEADER_BYTES + b"<data>\n",
    ],
)
def test_a_malformed_upload_request_is_rejected(body: bytes) -> None:
    with pytest.raises(ProtocolError):
        feed_in_chunks(body)


def test_an_endless_header_is_rejected_at_the_size_limit() -> None:
    reader = HeaderReader()
    piece = b"<nbytes>1"
    for _ in range(MAX_HEADER_BYTES // len(piece)):
        assert not reader.feed(piece)
    with pytest.raises(ProtocolError, match="longer than"):
        reader.feed(piece)


def test_feeding_after_a_complete_header_raises() -> None:
    reader = feed_in_chunks(header())
    with pytest.raises(ValueError, match="is complete"):
        reader.feed(b"more")
