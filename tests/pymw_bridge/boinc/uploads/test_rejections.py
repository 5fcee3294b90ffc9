"""Tests that invalid or unauthorised uploads are rejected and store nothing."""

from __future__ import annotations

import io
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pymw_bridge.boinc.states import Outcome
from pymw_bridge.boinc.transfer.tokens import download_token, upload_token
from pymw_bridge.boinc.transfer.uploads import Uploads
from tests.pymw_bridge.boinc.fake_client import OUTPUT
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply, write_size_query
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, SqliteProject
from tests.pymw_bridge.boinc.stub_stores import UnavailableStore
from tests.pymw_bridge.boinc.uploads.helpers import (
    OK,
    PERMANENT,
    TRANSIENT,
    end_result,
    header,
    partial_files,
    receive,
    send,
    size_of,
    stored,
)


def test_a_wrong_checksum_restarts_the_upload(world: SqliteProject, job: str) -> None:
    assert world.upload(job, checksum="0" * 32).status is TRANSIENT
    assert (stored(world, job), size_of(world, job)) == (None, 0)
    assert world.upload(job).status is OK


@pytest.mark.parametrize("off", [-1, 1, 1000])
def test_a_length_that_contradicts_the_header_stores_nothing(
    world: SqliteProject, job: str, off: int
) -> None:
    body = header(job, OUTPUT) + OUTPUT
    assert send(world, job, body, length=len(body) + off).status is TRANSIENT
    assert stored(world, job) is None


def test_an_output_above_the_workunits_limit_is_rejected_unread(world: SqliteProject) -> None:
    world.submit(max_output=1000)
    (job,) = world.volunteer("ada").fetch()
    assert send(world, job, header(job, bytes(1001)) + bytes(1001)).status is PERMANENT
    assert send(world, job, header(job, bytes(1000)) + bytes(1000)).status is OK


def test_a_size_beyond_the_clients_own_limit_is_refused(world: SqliteProject, job: str) -> None:
    assert send(world, job, header(job, OUTPUT, max_nbytes=3) + OUTPUT).status is PERMANENT


@pytest.mark.parametrize(
    "token", ["0" * 32, "x", "é", "../..", upload_token(SETTINGS.secret, "another_0")]
)
def test_an_upload_with_a_wrong_token_is_not_read(
    world: SqliteProject, job: str, token: str
) -> None:
    def read(n: int) -> bytes:
        raise AssertionError("nobody should read this")

    assert receive(world, job, read, 10_000_000, token=token).status is PERMANENT


def test_a_download_token_does_not_authorise_an_upload(world: SqliteProject, job: str) -> None:
    token = download_token(SETTINGS.secret, job)
    assert world.upload(job, token=token).status is PERMANENT


@pytest.mark.parametrize(
    "name",
    ["another_0", "../../../etc/passwd", "..", "/etc/passwd", "a/b", "a\\b", ".hidden", "x" * 300],
)
def test_only_the_results_own_output_file_is_accepted(
    world: SqliteProject, job: str, name: str
) -> None:
    body = (header(job, OUTPUT) + OUTPUT).replace(f"{job}_0".encode(), name.encode())
    assert send(world, job, body).status is PERMANENT
    query = write_size_query("q").replace(b">q<", b">%s<" % name.encode())
    assert send(world, job, query).status is PERMANENT
    assert partial_files(world) == []


def test_an_unsent_or_unknown_result_accepts_no_output(world: SqliteProject) -> None:
    (unit,) = world.submit()
    assert world.upload(f"{unit.name}_0").status is PERMANENT
    assert world.upload("nobody_knows_0").status is PERMANENT
    assert world.upload("../../tmp/x").status is PERMANENT


@pytest.mark.parametrize("outcome", [Outcome.CLIENT_ERROR, Outcome.DIDNT_NEED, Outcome.SUCCESS])
def test_a_finished_result_accepts_no_output(
    world: SqliteProject, job: str, outcome: Outcome
) -> None:
    end_result(world, job, outcome)
    assert world.upload(job).status is PERMANENT


@pytest.mark.parametrize("outcome", [Outcome.NO_REPLY, Outcome.CLIENT_DETACHED])
def test_a_late_output_is_still_accepted(world: SqliteProject, job: str, outcome: Outcome) -> None:
    end_result(world, job, outcome)
    assert world.upload(job).status is OK


@pytest.mark.parametrize(
    "body",
    [
        b"",
        b"garbage",
        b"<data_server_request>\n<file_upload>\n<data>\n",
        b"<data_server_request>\n" + b"<x>" * 10_000,
        b"\x00" * 100_000,
        write_size_query("x")[:-20],
    ],
)
def test_a_malformed_upload_gets_an_error_and_stores_nothing(
    world: SqliteProject, job: str, body: bytes
) -> None:
    assert send(world, job, body).status in (TRANSIENT, PERMANENT)
    assert partial_files(world) == []


@given(data=st.data())
def test_any_mutated_upload_gets_a_reply(data: st.DataObject) -> None:
    body = bytearray(header("job_0", OUTPUT) + OUTPUT)
    for _ in range(data.draw(st.integers(1, 6))):
        at = data.draw(st.integers(0, len(body) - 1))
        piece = data.draw(st.sampled_from([b"", b"<", b"-1", b"9" * 30, b"\xff", b"<data>\n"]))
        body[at : at + data.draw(st.integers(0, 30))] = piece
    uploads = Uploads(Path("/nonexistent"), UnavailableStore(), SETTINGS)
    token = upload_token(SETTINGS.secret, "job_0")
    reply = uploads.receive("job_0", token, io.BytesIO(bytes(body)).read, len(body))
    assert read_upload_reply(reply).status in (TRANSIENT, PERMANENT)
