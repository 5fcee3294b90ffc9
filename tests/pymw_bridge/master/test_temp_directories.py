"""Tests for removing the temporary directories of masters that were killed with their workers."""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest

from pymw_bridge.local import temp_directories
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT


def test_a_dead_masters_directory_is_removed_when_it_is_old(tmp_path, monkeypatch):
    monkeypatch.setattr(temp_directories.tempfile, "gettempdir", lambda: str(tmp_path))
    gone = subprocess.Popen(["true"])
    gone.wait()
    ages = {f"pymw-workers-{gone.pid}-old": 1e9, f"pymw-workers-{gone.pid}-new": 4e9}
    ages |= {f"pymw-workers-{os.getpid()}-ours": 1e9, "pymw-workers-nobodys": 1e9, "other": 1e9}
    for name, changed in ages.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "body").touch()
        os.utime(tmp_path / name, (changed, changed))
    temp_directories.remove_stale_directories()
    left = {path.name for path in tmp_path.iterdir()}
    assert left == set(ages) - {f"pymw-workers-{gone.pid}-old", "pymw-workers-nobodys"}


def test_the_worker_directory_name_contains_the_pid_of_the_master(make_master):
    master = make_master("multicore")
    directory = master._adapter.interface._directory
    assert directory.name.startswith(f"pymw-workers-{os.getpid()}-")


@pytest.fixture
def tmp(tmp_path, monkeypatch):
    (tmp_path / "tmp").mkdir()
    monkeypatch.setattr(temp_directories.tempfile, "tempdir", str(tmp_path / "tmp"))
    return tmp_path / "tmp"


@pytest.mark.parametrize("interface", ["multicore", "generic"])
def test_a_master_goes_on_after_its_temporary_folder_was_removed(
    interface, tmp, tmp_path, make_master
):
    master, large = make_master(interface), bytes(1 << 20)
    (tmp_path / "data").write_text("text")
    submissions = [
        lambda: master.submit_task(jobs.list_directory, data_files=[tmp_path / "data"]),
        lambda: master.submit(jobs.identity, large),
        lambda: master.submit(jobs.big, 1 << 20),
    ]
    for submit in submissions:
        before = submit().result(LONG_TIMEOUT)
        shutil.rmtree(tmp)
        assert submit().result(LONG_TIMEOUT) == before


@pytest.mark.parametrize("interface", ["multicore", "generic"])
@pytest.mark.parametrize(("folder", "code"), [(True, "directory-removed"), (False, "ENOENT")])
def test_a_removed_working_directory_is_told_from_a_missing_file(
    interface, folder, code, tmp_path, make_master
):
    data = tmp_path / "data"
    data.write_text("text")
    master = make_master(interface)
    task = master.submit_task(jobs.read_after_removing, ("data", folder), data_files=[data])
    error = task.exception(LONG_TIMEOUT)
    assert (error.exc_type, error.code) == ("FileNotFoundError", code)


def test_a_tasks_own_error_is_not_put_down_to_a_missing_directory(tmp_path, make_master):
    data = tmp_path / "data"
    data.write_text("text")
    master = make_master("multicore")
    other = master.submit_task(jobs.fail_after_removing_directory, ("data",), data_files=[data])
    without_files = master.submit(jobs.read_after_removing, str(tmp_path / "absent"), False)
    assert [task.exception(LONG_TIMEOUT).code for task in (other, without_files)] == ["", "ENOENT"]


def test_a_name_that_somebody_else_has_taken_meanwhile_is_not_used(tmp, tmp_path, make_master):
    master = make_master("multicore")
    master.submit(jobs.null).result(LONG_TIMEOUT)
    (directory,) = tmp.glob("pymw-workers-*")
    directory.rmdir()
    (tmp_path / "theirs").mkdir()
    directory.symlink_to(tmp_path / "theirs")
    error = master.submit(jobs.big, 1 << 20).exception(LONG_TIMEOUT)
    assert error.code == "EACCES"
    assert not list((tmp_path / "theirs").iterdir())
