"""Tests that an upload gets a reply despite server failures or a slow or restarted client."""

from __future__ import annotations

import io
import os
import resource
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge.boinc.states import Outcome
from pymw_bridge.boinc.transfer.uploads import Uploads
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, SqliteProject
from tests.pymw_bridge.boinc.stub_stores import UnavailableStore
from tests.pymw_bridge.boinc.uploads.helpers import (
    OK,
    PERMANENT,
    TRANSIENT,
    end_result,
    header,
    receive,
    send,
    size_of,
    stored,
)


def test_a_database_outage_is_a_transient_error(world: SqliteProject, job: str) -> None:
    world.uploads = Uploads(world.folder / "uploads", UnavailableStore(), SETTINGS)
    assert world.upload(job).status is TRANSIENT


def test_a_full_disk_is_a_transient_error(world: SqliteProject, job: str) -> None:
    content = os.urandom(300_000)
    with _files_no_larger_than(100_000):
        reply = send(world, job, header(job, content) + content)
    assert (reply.status, stored(world, job)) == (TRANSIENT, None)
    assert send(world, job, header(job, content) + content).status is OK


def test_an_unwritable_folder_is_a_transient_error(world: SqliteProject, job: str) -> None:
    (world.folder / "uploads").write_text("this is no folder")
    assert world.upload(job).status is TRANSIENT


def test_a_symbolic_link_is_not_followed(world: SqliteProject, job: str, tmp_path: Path) -> None:
    path = world.uploads.path(job)
    path.parent.mkdir(parents=True)
    victim = tmp_path / "victim"
    victim.write_bytes(b"precious")
    path.with_name(f"{path.name}.part").symlink_to(victim)
    assert world.upload(job).status is TRANSIENT
    assert victim.read_bytes() == b"precious"


def test_an_upload_that_is_too_slow_is_ended(world: SqliteProject, job: str) -> None:
    content = os.urandom(100_000)
    body = header(job, content) + content
    stream, now = io.BytesIO(body), [0.0]

    def clock() -> float:
        return now[0]

    def read(n: int) -> bytes:
        now[0] += 10.0
        return stream.read(min(n, 1000))

    world.uploads = Uploads(world.folder / "uploads", world.store, SETTINGS, clock=clock)
    assert receive(world, job, read, len(body)).status is TRANSIENT
    assert now[0] < 60.0
    assert 0 < (size_of(world, job) or 0) < 5000


def test_a_slow_but_steady_upload_is_let_through(world: SqliteProject, job: str) -> None:
    content = os.urandom(100_000)
    body = header(job, content) + content
    stream, now = io.BytesIO(body), [0.0]

    def read(n: int) -> bytes:
        now[0] += 2.0
        return stream.read(min(n, 4000))

    uploads = Uploads(world.folder / "uploads", world.store, SETTINGS, clock=lambda: now[0])
    world.uploads = uploads
    assert receive(world, job, read, len(body)).status is OK


def test_a_rejected_upload_is_drained_so_the_client_can_read_the_reply(
    world: SqliteProject, job: str
) -> None:
    """The server drains the rest of the request body, up to a limit."""
    end_result(world, job, Outcome.CLIENT_ERROR)
    content = bytes(500_000)
    stream = io.BytesIO(header(job, content) + content)
    assert receive(world, job, stream.read, len(stream.getvalue())).status is PERMANENT
    assert stream.read() == b""
    content = bytes(9_000_000)
    stream = io.BytesIO(header(job, content) + content)
    assert receive(world, job, stream.read, len(stream.getvalue())).status is PERMANENT
    assert len(stream.read()) > 7_000_000


@contextmanager
def _files_no_larger_than(nbytes: int) -> Iterator[None]:
    """Make writes beyond `nbytes` in any file fail, as on a full disk."""
    before = signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (nbytes, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))
        signal.signal(signal.SIGXFSZ, before)


def test_a_superseded_upload_does_not_complete_the_newer_one(
    world: SqliteProject, job: str
) -> None:
    """The client restarted ("Reset project") while its earlier upload was still in progress."""
    old, new = b"played in 11 seconds", b"played in 12 seconds"
    half = header(job, new) + new[:10]

    def overtake() -> None:
        world.uploads.delete_output(job)
        send(world, job, half, length=len(half) + 10)

    pieces = iter([header(job, old), old[:10], overtake, old[10:]])

    def read(_most: int) -> bytes:
        piece = next(pieces, b"")
        if callable(piece):
            piece()
            piece = next(pieces)
        return piece

    assert receive(world, job, read, len(header(job, old)) + len(old)).status is TRANSIENT
    assert send(world, job, header(job, new) + new).status is OK
    assert stored(world, job) == new
