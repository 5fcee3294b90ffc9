"""Uploads: a header like XML, then bytes of which nothing may be touched."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.protocol.upload import (
    MOST_HEADER,
    HeaderReader,
    SizeQuery,
    Upload,
    UploadReply,
    UploadStatus,
    read_upload_reply,
    write_size_query,
    write_upload_header,
    write_upload_reply,
)
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from tests.pymw_bridge.boinc.protocol.messages import uploads
from tests.pymw_bridge.boinc.protocol.recordings import recorded

NAME = "py_wu_1_0_r20324583_0"
RECORDED = Upload(NAME, 5_000_000, 20_076, "1796806e6114be8cc5c174384600d587")


def fed(body: bytes, pieces: int = 1) -> HeaderReader:
    """A reader that got the body in pieces of equal size until its header was complete."""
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
def test_a_recorded_upload_is_read_however_it_arrives(pieces: int) -> None:
    reader = fed(recorded("upload_request.bin"), pieces)
    assert reader.request == RECORDED
    assert len(reader.rest) == RECORDED.expected == 20_076
    assert reader.rest.startswith(b"result of a948904f")


def test_a_recorded_question_for_a_size_is_read() -> None:
    assert fed(recorded("size_query_request.txt")).request == SizeQuery(NAME)


def test_our_replies_are_the_recorded_ones_but_for_spaces() -> None:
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
def test_replies_are_read_as_they_were_meant(reply: UploadReply) -> None:
    assert read_upload_reply(write_upload_reply(reply)) == reply


def test_a_reply_without_a_usable_status_means_try_again() -> None:
    reply = b"<data_server_reply><status>x</status></data_server_reply>"
    assert read_upload_reply(reply).status is UploadStatus.TRANSIENT


@given(uploads(), st.integers(1, 600), st.binary(max_size=200))
@settings(deadline=None)
def test_what_a_scripted_client_sends_is_read_as_meant(
    upload: Upload, pieces: int, data: bytes
) -> None:
    reader = fed(write_upload_header(upload) + data, pieces)
    assert reader.request == upload
    assert reader.rest == data


def test_a_scripted_client_asks_for_a_size() -> None:
    assert fed(write_size_query(NAME), 20).request == SizeQuery(NAME)


def test_bytes_that_look_like_a_header_stay_bytes() -> None:
    data = b"</data_server_request>\n<data>\n<offset>5</offset>"
    reader = fed(header() + data)
    assert reader.request is not None
    assert reader.rest == data


def test_a_file_without_bytes_is_a_file() -> None:
    request = fed(header(nbytes=0)).request
    assert isinstance(request, Upload)
    assert request.expected == 0


def test_a_header_that_has_not_arrived_is_waited_for() -> None:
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
def test_names_that_are_paths_or_tricks_are_refused(name: str) -> None:
    with pytest.raises(ProtocolError):
        fed(header(name=name))
    with pytest.raises(ProtocolError):
        fed(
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
def test_sizes_and_checksums_that_cannot_be_are_refused(changed: dict[str, object]) -> None:
    with pytest.raises(ProtocolError):
        fed(header(**changed))


@pytest.mark.parametrize(
    "body",
    [
        b"<data_server_request></data_server_request>",
        b"<data_server_request><data>\n",
        b"<file_upload><data>\n",
        b"<data_server_request><file_upload><data>\n",
        b"GET / HTTP/1.1<data>\n",
        b"x" * (MOST_HEADER + 1),
        b" " * MOST_HEADER + b"<data>\n",
    ],
)
def test_what_is_no_upload_request_is_refused(body: bytes) -> None:
    with pytest.raises(ProtocolError):
        fed(body)


def test_a_header_that_never_ends_is_not_collected_for_ever() -> None:
    reader = HeaderReader()
    piece = b"<nbytes>1"
    for _ in range(MOST_HEADER // len(piece)):
        assert not reader.feed(piece)
    with pytest.raises(ProtocolError, match="longer than"):
        reader.feed(piece)


def test_nothing_is_fed_after_the_header() -> None:
    reader = fed(header())
    with pytest.raises(ValueError, match="is complete"):
        reader.feed(b"more")
