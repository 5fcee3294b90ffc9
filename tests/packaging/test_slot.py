"""Tests for the native worker in a BOINC slot (a task's working directory), with a fake client.

Each failure on a volunteer's machine must produce a message in the client's log. The job must then
continue, restart, or fail so that another host can take it.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import resource
import subprocess
from pathlib import Path
from typing import Any

import pytest

from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.interpreter.constants import WASMTIME
from tests.subprocesses import await_gone, descendants

from .host.native_host import LIBRARY
from .volunteer_machine import INITIAL_PROGRESS, Volunteer, image, is_suspended, kill, until

BAD_DISK = Path(__file__).parent / "host" / "bad_disk.c"
SHORT_TIMEOUT_FLAGS = (
    *(str(BAD_DISK), "-Dfsync=fsync_on_a_full_disk", "-Dfcntl=fcntl_without_locks"),
    *("-DHEARTBEAT_PATIENCE=1", "-DWALL_FACTOR=0", "-DWALL_SPARE=0.5", "-DLOCK_PATIENCE=0"),
)
"""Compiler flags for a worker with short timeouts and simulated disk failures."""
READ = WorkunitDocument("jobs:read", args=["data.txt"], files={"in_1": "data.txt"})


@pytest.fixture
def volunteer(tmp_path: Path) -> Volunteer:
    return with_steps(Volunteer(tmp_path, cpu_time=50.0))


def with_steps(volunteer: Volunteer, count: int = 1) -> Volunteer:
    volunteer.task(WorkunitDocument("jobs:steps", args=[count]))
    return volunteer


def test_a_job_reads_and_writes_its_files_through_soft_links(
    volunteer: Volunteer,
) -> None:
    volunteer.task(READ)
    volunteer.link("in_1", "data_0123", b"content")
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == "content"
    assert volunteer.exit_markers() == {"boinc_finish_called": "0\n"}
    status = volunteer.reports[-1]
    assert status["fraction_done"] == 1.0
    assert status["current_cpu_time"] > status["checkpoint_cpu_time"] == 50.0


def test_a_job_cannot_read_slot_files_that_are_not_soft_links(volunteer: Volunteer) -> None:
    """This rule protects `init_data.xml`, which is not a link and contains the account key."""
    volunteer.task(READ)
    (volunteer.slot / "in_1").write_text("the account key")
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == ""


def test_a_job_runs_without_a_client(volunteer: Volunteer) -> None:
    (volunteer.slot / "init_data.xml").unlink()
    (volunteer.slot / "boinc_mmap_file").unlink()
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_progress_and_checkpoints_are_reported(volunteer: Volunteer) -> None:
    with_steps(volunteer, 3).allow_steps(0)
    with volunteer.started() as worker:
        progress = until(
            lambda: (s := volunteer.status()) and s["fraction_done"] > INITIAL_PROGRESS and s,
            "progress",
        )
        assert progress["fraction_done"] == pytest.approx(1 / 3)
        assert progress["checkpoint_cpu_time"] > 50.0
        volunteer.allow_steps(1, 2)
        assert volunteer.wait_for_exit(worker) == 0


def test_a_job_can_be_suspended_and_resumed(volunteer: Volunteer) -> None:
    with volunteer.started() as worker:
        pause(volunteer, worker)
        volunteer.allow_steps(0)
        volunteer.send("<resume/>")
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.result().ok


def pause(volunteer: Volunteer, worker: subprocess.Popen[str]) -> None:
    volunteer.wait_at(0)
    volunteer.send("<suspend/>")
    until(lambda: is_suspended(worker), "standing still")


@pytest.mark.parametrize("paused", [False, True])
def test_an_abort_ends_the_job_permanently(volunteer: Volunteer, paused: bool) -> None:
    with volunteer.started() as worker:
        if paused:
            pause(volunteer, worker)
        until(lambda: volunteer.send("<abort/>"), "an empty channel")
        assert volunteer.wait_for_exit(worker) == 194
    assert volunteer.exit_markers() == {}


def test_a_job_that_quits_resumes_from_its_checkpoint(volunteer: Volunteer) -> None:
    with_steps(volunteer, 3).allow_steps(0, 1)
    with volunteer.started() as worker:
        volunteer.wait_at(2)
        volunteer.send("<quit/>")
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.exit_markers() == {}
    volunteer.allow_steps(2)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 2}


def test_no_checkpoint_is_written_before_the_checkpoint_period_ends(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, period=3600.0), 3)
    volunteer.allow_steps(0)
    with volunteer.started() as worker:
        volunteer.wait_at(1)
        volunteer.send("<quit/>")
        assert volunteer.wait_for_exit(worker) == 0
    assert not (volunteer.slot / "checkpoint.json").exists()


@pytest.mark.parametrize("damage", [b"", b'{"half', b"[" * 100_000, b"9" * 5000])
def test_a_job_with_a_damaged_checkpoint_restarts(volunteer: Volunteer, damage: bytes) -> None:
    (volunteer.slot / "checkpoint.json").write_bytes(damage)
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 0}


def test_a_failed_checkpoint_write_does_not_stop_the_job(volunteer: Volunteer) -> None:
    unwritable = volunteer.slot / "checkpoint.json"
    unwritable.mkdir()
    with_steps(volunteer, 3).allow_steps(0)
    with volunteer.started() as worker:
        volunteer.wait_at(1)
        assert unwritable.is_dir()
        unwritable.rmdir()
        volunteer.allow_steps(1)
        volunteer.wait_at(2)
        assert unwritable.read_text() == "2"
        volunteer.allow_steps(2)
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.result().ok


def test_a_transient_error_is_retried_a_limited_number_of_times(
    volunteer: Volunteer,
) -> None:
    volunteer.task(WorkunitDocument("jobs:fail", args=["overloaded"]))
    for _ in range(4):
        assert temporary_exit_reason(volunteer) == "Overloaded: too much to do\n"
        assert volunteer.exit_markers()["boinc_temporary_exit"].startswith("60\n")
        (volunteer.slot / "boinc_temporary_exit").unlink()
    assert volunteer.run()[0] == 195
    assert volunteer.exit_markers() == {}


@pytest.mark.parametrize(
    ("function", "how", "status", "words"),
    [
        ("jobs:fail", "bug", 195, "ValueError: a bug"),
        ("jobs:fail", "crash", 195, "The job crashed"),
        ("os:system", "true", 206, "knows no such function"),
    ],
)
def test_a_permanent_error_fails_the_job_immediately(
    volunteer: Volunteer, function: str, how: str, status: int, words: str
) -> None:
    volunteer.task(WorkunitDocument(function, args=[how]))
    found, errors = volunteer.run()
    assert found == status
    assert words in errors
    assert volunteer.exit_markers() == {}


def test_extra_command_line_arguments_are_ignored_in_a_slot(volunteer: Volunteer) -> None:
    volunteer.command += ["--nthreads", "2"]
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_a_job_runs_on_a_file_system_without_locks(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("NO_LOCKS", "1")
    volunteer = with_steps(Volunteer(tmp_path, *SHORT_TIMEOUT_FLAGS))
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_a_job_whose_output_already_exists_is_not_run_again(volunteer: Volunteer) -> None:
    volunteer.output.write_bytes(b"what it came to")
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert volunteer.exit_markers() == {"boinc_finish_called": "0\n"}
    assert volunteer.output.read_bytes() == b"what it came to"


def test_unknown_arguments_are_rejected_outside_a_slot(volunteer: Volunteer) -> None:
    (volunteer.slot / "init_data.xml").unlink()
    volunteer.command.append("--serve")
    status, errors = volunteer.run()
    assert status == 64
    assert "usage" in errors


def temporary_exit_reason(volunteer: Volunteer, **options: Any) -> str:
    """Run the worker, expect a temporary exit, and return the reason that it gave.

    The reason must also appear in the client's log.
    """
    status, errors = volunteer.run(**options)
    assert status == 0
    _, reason = volunteer.exit_markers()["boinc_temporary_exit"].split("\n", 1)
    assert reason in errors
    return reason


def test_a_job_killed_at_any_step_resumes_from_that_step(volunteer: Volunteer) -> None:
    with_steps(volunteer, 5)
    for step in range(4):
        with volunteer.started() as worker:
            volunteer.wait_at(step)
            volunteer.allow_steps(step)
            volunteer.wait_at(step + 1)
            kill(worker.pid)
    volunteer.allow_steps(4)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 4}


@pytest.mark.parametrize("name", ["library", "image"])
def test_a_file_removed_by_a_virus_scanner_is_named_in_the_error(
    volunteer: Volunteer, name: str
) -> None:
    (volunteer.project / f"{name}_0123").unlink()
    reason = temporary_exit_reason(volunteer)
    assert f"{name}_0123" in reason
    assert "virus scanner" in reason


@pytest.mark.parametrize("share", [0, 0.01, 0.5, 0.999])
def test_a_truncated_library_or_image_is_reported_as_damaged(
    volunteer: Volunteer, share: float
) -> None:
    for name, whole in (("image", image()), ("library", LIBRARY.read_bytes())):
        path = volunteer.project / f"{name}_0123"
        path.unlink()
        path.write_bytes(whole[: int(len(whole) * share)])
        reason = temporary_exit_reason(volunteer)
        assert f"{name}_0123" in reason
        assert "damaged" in reason


@pytest.mark.system
def test_a_read_only_slot_is_reported(volunteer: Volunteer) -> None:
    slot = str(volunteer.slot)
    jail = ["bwrap", "--dev-bind", "/", "/", "--ro-bind", slot, slot, "--chdir", slot, "--"]
    volunteer.command = [*jail, *volunteer.command]
    status, errors = volunteer.run()
    assert (status, errors) == (
        206,
        "Cannot write to the BOINC slot directory: Read-only file system.\n",
    )


def test_a_full_disk_is_reported_once_there_is_space_for_the_message(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("FULL_DISK", "1")
    volunteer = with_steps(Volunteer(tmp_path, *SHORT_TIMEOUT_FLAGS, period=3600.0))
    volunteer.allow_steps(0)
    assert temporary_exit_reason(volunteer) == "Cannot write the result: No space left on device.\n"
    monkeypatch.delenv("FULL_DISK")
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_a_job_is_postponed_if_ulimit_restricts_memory(volunteer: Volunteer) -> None:
    def limit() -> None:
        resource.setrlimit(resource.RLIMIT_DATA, (1 << 40, 1 << 40))

    assert "ulimit -d" in temporary_exit_reason(volunteer, preexec_fn=limit)


def test_a_team_that_runs_far_slower_than_its_fuel_implies_times_out(tmp_path: Path) -> None:
    volunteer = Volunteer(tmp_path, *SHORT_TIMEOUT_FLAGS)
    sha256 = hashlib.sha256(image()).hexdigest()
    volunteer.task(WorkunitDocument("jobs:team", image=sha256, wasmtime=WASMTIME))
    assert "far more slowly than expected" in temporary_exit_reason(volunteer)


def test_machine_code_is_cached_for_later_jobs(volunteer: Volunteer) -> None:
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    folder = volunteer.project / "pymw_code"
    (code,) = folder.glob("*.code")
    assert folder.stat().st_mode & 0o777 == 0o700
    inode = code.stat().st_ino
    old = folder / "old.code"
    old.touch()
    os.utime(old, (0, 0))
    volunteer.output.unlink()
    assert volunteer.run() == (0, "")
    assert [path.stat().st_ino for path in folder.glob("*.code")] == [inode]


def test_a_compiled_image_is_not_read_again_unless_its_size_changes(volunteer: Volunteer) -> None:
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    image = volunteer.project / "image_0123"
    image.write_bytes(bytes(image.stat().st_size))
    volunteer.output.unlink()
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok
    image.write_bytes(b"cut off")
    volunteer.output.unlink()
    assert "image_0123 is damaged or is not a runtime image" in temporary_exit_reason(volunteer)


def test_one_job_compiles_the_image_and_the_others_wait_for_its_code(
    volunteer: Volunteer,
) -> None:
    folder = volunteer.project / "pymw_code"
    folder.mkdir(mode=0o700)
    volunteer.allow_steps(0)
    with (folder / "lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        with volunteer.started() as worker:
            until(lambda: "Waiting for another process" in volunteer.log.read_text(), "it")
            assert list(folder.glob("*.code")) == []
            assert until(volunteer.status, "a report")["fraction_done"] == INITIAL_PROGRESS
            fcntl.lockf(lock, fcntl.LOCK_UN)
            assert volunteer.wait_for_exit(worker) == 0
    assert len(list(folder.glob("*.code"))) == 1


def test_a_world_writable_code_cache_is_not_used(volunteer: Volunteer) -> None:
    folder = volunteer.project / "pymw_code"
    folder.mkdir()
    folder.chmod(0o777)
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
    assert list(folder.iterdir()) == []
    assert len(list((volunteer.slot / "pymw_code").glob("*.code"))) == 1


def test_the_worker_exits_when_its_client_has_exited(tmp_path: Path) -> None:
    gone = subprocess.Popen(["true"])
    gone.wait()
    volunteer = with_steps(Volunteer(tmp_path, pid=gone.pid))
    with volunteer.started() as worker:
        volunteer.wait_at(0)
        volunteer.send("<suspend/>")
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.exit_markers() == {}


def test_the_worker_exits_without_heartbeats_if_the_client_pid_is_unknown(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, *SHORT_TIMEOUT_FLAGS, pid=0))
    volunteer.heartbeat()
    with volunteer.started() as worker:
        until(volunteer.heartbeat, "the first one was heard")
        assert volunteer.wait_for_exit(worker) == 0
    assert volunteer.exit_markers() == {}


def test_a_second_worker_in_the_same_slot_exits_temporarily(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, *SHORT_TIMEOUT_FLAGS))
    with volunteer.started():
        volunteer.wait_at(0)
        second = subprocess.run(volunteer.command, cwd=volunteer.slot)
        assert second.returncode == 0
        text = volunteer.exit_markers()["boinc_temporary_exit"]
        assert text == "600\nAnother process is still using this slot.\n"


@pytest.mark.parametrize(
    ("version", "swap", "few"),
    [
        ((8, 2, 13), 4e9, False),
        ((8, 2, 14), 4e9, True),
        ((8, 2, 15), 0.0, False),
        ((8, 2, 15), 4e9, True),
        ((8, 2, 16), 4e9, False),
    ],
)
def test_address_space_is_small_if_the_client_counts_it_against_swap(
    tmp_path: Path, version: tuple[int, int, int], swap: float, few: bool
) -> None:
    volunteer = with_steps(Volunteer(tmp_path, version=version, swap=swap))
    with volunteer.started() as worker:
        volunteer.wait_at(0)
        status = Path(f"/proc/{worker.pid}/status").read_text()
    size = next(line.split()[1] for line in status.splitlines() if line.startswith("VmPeak"))
    assert (int(size) < 250_000) is few


@pytest.mark.system
@pytest.mark.parametrize("end", ["resume", "kill"])
def test_the_separate_compiler_process_is_suspended_and_stopped_with_the_worker(
    tmp_path: Path, end: str
) -> None:
    volunteer = with_steps(Volunteer(tmp_path, version=(8, 2, 15)))
    folder = volunteer.project / "pymw_code"
    folder.mkdir(mode=0o700)
    volunteer.allow_steps(0)
    with (folder / "lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        with volunteer.started() as worker:
            until(lambda: "Waiting for another process" in volunteer.log.read_text(), "its turn")
            until(volunteer.status, "a report")
            (compiler,) = volunteer.processes() - {worker.pid}
            assert descendants(worker.pid) == set()
            volunteer.send("<suspend/>")
            until(lambda: is_paused(compiler), "standing still")
            if end == "resume":
                fcntl.lockf(lock, fcntl.LOCK_UN)
                volunteer.send("<resume/>")
                assert volunteer.wait_for_exit(worker) == 0
                assert volunteer.result().ok
        await_gone(compiler)


def is_paused(pid: int) -> bool:
    return "sigsuspend" in "".join(map(Path.read_text, Path(f"/proc/{pid}/task").glob("*/wchan")))


def test_shared_memory_that_is_too_small_is_ignored(volunteer: Volunteer) -> None:
    (volunteer.slot / "boinc_mmap_file").unlink()
    (volunteer.slot / "boinc_mmap_file").touch()
    volunteer.allow_steps(0)
    assert volunteer.run() == (0, "")
