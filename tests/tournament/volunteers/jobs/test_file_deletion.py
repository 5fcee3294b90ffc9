"""Tests for which files are deleted when a workunit is finished."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.rows import InputFile
from tournament.core.files import store
from tournament.volunteers import project
from tournament.volunteers.jobs.interface import resources
from tournament.volunteers.jobs.validator import MatchJudge


@pytest.fixture
def delete():
    return resources(MatchJudge(None)).delete


@pytest.mark.parametrize("name", ["pacman_1_0", "pacman_1_0.part"], ids=["whole", "half"])
def test_complete_and_partial_outputs_are_deleted(delete, name):
    output = project.uploads().path("pacman_1_0")
    output.parent.mkdir(parents=True)
    output.with_name(name).write_bytes(b"data")
    delete(output)
    assert list(output.parent.iterdir()) == []


def test_archives_are_kept_for_other_jobs(delete):
    sha256 = store.put(b"an archive")
    delete(InputFile("p_1", "in_1", sha256, "0" * 32, 10, private=True))
    assert store.path(sha256).read_bytes() == b"an archive"
