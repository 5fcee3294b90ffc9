"""Tests that outputs are stored atomically, whether uploads are chunked, resumed or repeated."""

from __future__ import annotations

import errno
import fcntl
import io
import os
import threading

import pytest

from pymw_bridge.boinc.protocol.upload import (
    UploadReply,
)
from pymw_bridge.boinc.states import Outcome
from tests.pymw_bridge.boinc.fake_client import OUTPUT, md5
from tests.pymw_bridge.boinc.sqlite_project import SqliteProject
from tests.pymw_bridge.boinc.uploads.helpers import (
    OK,
    TRANSIENT,
    end_result,
    header,
    partial_files,
    receive,
    send,
    size_of,
    stored,
)


def test_an_uploaded_output_is_stored(world: SqliteProject, job: str) -> None:
    assert world.upload(job).status is OK
    assert stored(world, job) == OUTPUT
    assert world.uploads.has_output(job, len(OUTPUT), md5(OUTPUT))


@pytest.mark.parametrize("size", [0, 1, 8191, 8192, 8193, 1_000_000])
def test_outputs_of_any_size_are_stored_unchanged(
    world: SqliteProject, job: str, size: int
) -> None:
    content = os.urandom(size)
    assert send(world, job, header(job, content) + content).status is OK
    assert stored(world, job) == content


def test_an_upload_may_arrive_one_byte_at_a_time(world: SqliteProject, job: str) -> None:
    body = header(job, OUTPUT) + OUTPUT
    stream = io.BytesIO(body)
    assert receive(world, job, lambda n: stream.read(1), len(body)).status is OK
    assert stored(world, job) == OUTPUT


def test_without_content_length_the_size_in_the_header_is_used(
    world: SqliteProject, job: str
) -> None:
    assert send(world, job, header(job, OUTPUT) + OUTPUT, length=None).status is OK
    assert stored(world, job) == OUTPUT


def test_the_whole_body_is_never_held_in_memory(world: SqliteProject, job: str) -> None:
    content = bytes(3_000_000)
    stream = io.BytesIO(header(job, content) + content)
    asked = []

    def read(n: int) -> bytes:
        asked.append(n)
        return stream.read(n)

    assert receive(world, job, read, len(stream.getvalue())).status is OK
    assert max(asked) <= 65_536


# Resuming.


def test_an_interrupted_upload_can_be_resumed(world: SqliteProject, job: str) -> None:
    content = os.urandom(50_000)
    assert (
        send(world, job, header(job, content) + content[:20_000], length=None).status is TRANSIENT
    )
    arrived = size_of(world, job)
    assert arrived == 20_000
    rest = content[arrived:]
    assert send(world, job, header(job, content, offset=arrived) + rest).status is OK
    assert stored(world, job) == content


def test_a_reset_connection_keeps_the_bytes_received(world: SqliteProject, job: str) -> None:
    content = os.urandom(30_000)
    body = header(job, content) + content
    pieces = iter([body[:10_000], body[10_000:20_000]])

    def read(n: int) -> bytes:
        piece = next(pieces, None)
        if piece is None:
            raise ConnectionResetError(errno.ECONNRESET, "the client is gone")
        return piece

    assert receive(world, job, read, len(body)).status is TRANSIENT
    assert size_of(world, job) == 20_000 - (len(body) - len(content))
    assert send(world, job, body).status is OK


def test_the_size_of_a_file_never_uploaded_is_zero(world: SqliteProject, job: str) -> None:
    assert size_of(world, job) == 0


def test_an_offset_beyond_the_received_bytes_is_rejected(world: SqliteProject, job: str) -> None:
    content = os.urandom(1000)
    reply = send(world, job, header(job, content, offset=500) + content[500:])
    assert (reply.status, stored(world, job)) == (TRANSIENT, None)


def test_an_offset_before_the_end_overwrites_the_later_bytes(
    world: SqliteProject, job: str
) -> None:
    content = os.urandom(1000)
    send(world, job, header(job, content) + b"x" * 900, length=None)
    send(world, job, header(job, content) + content[:400], length=None)
    assert size_of(world, job) == 400
    assert send(world, job, header(job, content, offset=100) + content[100:]).status is OK
    assert stored(world, job) == content


# Completed and concurrent uploads.


def test_a_repeated_upload_does_not_change_a_complete_output(
    world: SqliteProject, job: str
) -> None:
    world.upload(job)
    assert world.upload(job, b"something else").status is OK
    assert stored(world, job) == OUTPUT
    assert size_of(world, job) == len(OUTPUT)


def test_a_repeated_upload_succeeds_after_the_result_is_over(
    world: SqliteProject, job: str
) -> None:
    world.upload(job)
    end_result(world, job, Outcome.SUCCESS)
    assert world.upload(job).status is OK


def test_concurrent_uploads_of_one_output_store_it_once(world: SqliteProject, job: str) -> None:
    content = os.urandom(200_000)
    replies: list[UploadReply] = []
    start = threading.Barrier(4)

    def run() -> None:
        start.wait()
        replies.append(send(world, job, header(job, content) + content))

    threads = [threading.Thread(target=run) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    statuses = {reply.status for reply in replies}
    assert OK in statuses
    assert statuses <= {OK, TRANSIENT}
    assert stored(world, job) == content
    assert partial_files(world) == []


def test_an_upload_is_deferred_while_another_holds_the_file_lock(
    world: SqliteProject, job: str
) -> None:
    send(world, job, header(job, OUTPUT) + OUTPUT[:5], length=None)
    (temporary,) = partial_files(world)
    with temporary.open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        assert world.upload(job).status is TRANSIENT
    assert world.upload(job).status is OK
