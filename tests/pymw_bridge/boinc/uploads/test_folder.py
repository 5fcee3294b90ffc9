"""Tests for the upload folder: safe paths, checking stored outputs and discarding them."""

from __future__ import annotations

import os

import pytest

from pymw_bridge.boinc.states import Outcome
from pymw_bridge.boinc.transfer.uploads import discard, output_path
from tests.pymw_bridge.boinc.fake_client import OUTPUT, md5
from tests.pymw_bridge.boinc.sqlite_project import SqliteProject
from tests.pymw_bridge.boinc.uploads.helpers import OK, header, partial_files, send, stored


@pytest.mark.parametrize("name", ["../x", "a/b", "", ".", "x" * 300, "\x00"])
def test_no_file_name_can_escape_the_upload_folder(world: SqliteProject, name: str) -> None:
    assert not world.uploads.has_output(name, 0, md5(b""))
    with pytest.raises(ValueError, match="name"):
        output_path(world.folder, name)


def test_holds_requires_a_complete_file_with_matching_size_and_md5(
    world: SqliteProject, job: str
) -> None:
    send(world, job, header(job, OUTPUT) + OUTPUT[:5], length=None)
    assert not world.uploads.has_output(job, len(OUTPUT), md5(OUTPUT))
    world.upload(job)
    assert world.uploads.has_output(job, len(OUTPUT), md5(OUTPUT))
    assert not world.uploads.has_output(job, len(OUTPUT), md5(b"another"))
    assert not world.uploads.has_output(job, len(OUTPUT) + 1, md5(OUTPUT))


def test_discarding_an_output_also_removes_partial_uploads(world: SqliteProject, job: str) -> None:
    send(world, job, header(job, OUTPUT) + OUTPUT[:5], length=None)
    discard(world.uploads.path(job))
    assert partial_files(world) == []
    world.upload(job)
    discard(world.uploads.path(job))
    discard(world.uploads.path(job))
    assert stored(world, job) is None


def test_uploaded_outputs_can_be_reported(world: SqliteProject) -> None:
    world.submit()
    ada = world.volunteer("ada")
    (job,) = ada.fetch()
    content = os.urandom(20_000)
    assert send(world, job, header(job, content) + content).status is OK
    assert ada.report(job, content).acks == (job,)
    assert world.result(job).outcome is Outcome.SUCCESS
