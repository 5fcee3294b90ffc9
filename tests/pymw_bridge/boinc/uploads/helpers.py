"""Helpers for sending raw upload requests and inspecting the upload folder afterwards."""

from __future__ import annotations

import io
from collections.abc import Callable
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.protocol.upload import UploadReply, UploadStatus
from pymw_bridge.boinc.states import Outcome, ServerState
from pymw_bridge.boinc.transfer.tokens import upload_token
from tests.pymw_bridge.boinc.fake_client import upload_header
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply, write_size_query
from tests.pymw_bridge.boinc.sqlite_project import SETTINGS, SqliteProject

OK, TRANSIENT, PERMANENT = UploadStatus.OK, UploadStatus.TRANSIENT, UploadStatus.PERMANENT


def header(job: str, content: bytes, **fields: Any) -> bytes:
    return upload_header(f"{job}_0", content, **fields)


def send(
    world: SqliteProject, job: str, body: bytes, *, length: int | None = -1, token: str = ""
) -> UploadReply:
    """Send `body` unchanged and return the reply. `length` overrides the Content-Length."""
    read = io.BytesIO(body).read
    return receive(world, job, read, len(body) if length == -1 else length, token=token)


def receive(
    world: SqliteProject,
    job: str,
    read: Callable[[int], bytes],
    length: int | None,
    *,
    token: str = "",
) -> UploadReply:
    token = token or upload_token(SETTINGS.secret, job)
    return read_upload_reply(world.uploads.receive(job, token, read, length))


def size_of(world: SqliteProject, job: str) -> int | None:
    return send(world, job, write_size_query(f"{job}_0")).file_size


def stored(world: SqliteProject, job: str) -> bytes | None:
    path = world.uploads.path(job)
    return path.read_bytes() if path.exists() else None


def end_result(world: SqliteProject, job: str, outcome: Outcome) -> None:
    result = world.result(job)
    was = {result.id: (int(result.server_state), int(result.outcome))}
    result.server_state, result.outcome = ServerState.OVER, outcome
    assert world.store.save_results([result], was=was) == {result.id}


def partial_files(world: SqliteProject) -> list[Path]:
    return sorted((world.folder / "uploads").rglob("*.part"))
