"""The worker in a slot, with the test in the client's place.

What can go wrong on a volunteer's machine is a sentence in the client's log, and the job goes on,
begins anew or goes elsewhere.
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

from pymw_bridge.boinc.documents import WorkunitDocument
from pymw_bridge.interpreter.constants import WASMTIME
from tests.subprocesses import await_gone, descendants

from .host.native import LIBRARY
from .volunteer import BEGUN, Volunteer, image, kill, stands_still, until

BAD_DISK = Path(__file__).parent / "host" / "bad_disk.c"
IMPATIENT = (
    *(str(BAD_DISK), "-Dfsync=fsync_on_a_full_disk", "-Dfcntl=fcntl_without_locks"),
    *("-DHEARTBEAT_PATIENCE=1", "-DWALL_FACTOR=0", "-DWALL_SPARE=0.5", "-DLOCK_PATIENCE=0"),
)
"""A worker that does not wait for minutes, and can be told that the disk is bad."""
READ = WorkunitDocument("jobs:read", args=["data.txt"], files={"in_1": "data.txt"})


@pytest.fixture
def volunteer(tmp_path: Path) -> Volunteer:
    return with_steps(Volunteer(tmp_path, cpu_time=50.0))


def with_steps(volunteer: Volunteer, count: int = 1) -> Volunteer:
    volunteer.task(WorkunitDocument("jobs:steps", args=[count]))
    return volunteer


def test_a_job_is_run_with_its_files_and_its_output_goes_where_the_link_leads(
    volunteer: Volunteer,
) -> None:
    volunteer.task(READ)
    volunteer.link("in_1", "data_0123", b"content")
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == "content"
    assert volunteer.marks() == {"boinc_finish_called": "0\n"}
    status = volunteer.told[-1]
    assert status["fraction_done"] == 1.0
    assert status["current_cpu_time"] > status["checkpoint_cpu_time"] == 50.0


def test_a_program_reads_no_file_of_the_slot_that_is_no_link(volunteer: Volunteer) -> None:
    """init_data.xml is none, and holds the account key."""
    volunteer.task(READ)
    (volunteer.slot / "in_1").write_text("the account key")
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == ""


def test_without_a_client_a_job_simply_runs(volunteer: Volunteer) -> None:
    (volunteer.slot / "init_data.xml").unlink()
    (volunteer.slot / "boinc_mmap_file").unlink()
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_progress_and_checkpoints_are_reported(volunteer: Volunteer) -> None:
    with_steps(volunteer, 3).let(0)
    with volunteer.started() as worker:
        told = until(
            lambda: (s := volunteer.status()) and s["fraction_done"] > BEGUN and s, "progress"
        )
        assert told["fraction_done"] == pytest.approx(1 / 3)
        assert told["checkpoint_cpu_time"] > 50.0
        volunteer.let(1, 2)
        assert volunteer.end_of(worker) == 0


def test_suspending_stops_the_job_and_resuming_lets_it_go_on(volunteer: Volunteer) -> None:
    with volunteer.started() as worker:
        pause(volunteer, worker)
        volunteer.let(0)
        volunteer.order("<resume/>")
        assert volunteer.end_of(worker) == 0
    assert volunteer.result().ok


def pause(volunteer: Volunteer, worker: subprocess.Popen[str]) -> None:
    volunteer.wait_at(0)
    volunteer.order("<suspend/>")
    until(lambda: stands_still(worker), "standing still")


@pytest.mark.parametrize("paused", [False, True])
def test_an_abort_ends_the_job_for_good(volunteer: Volunteer, paused: bool) -> None:
    with volunteer.started() as worker:
        if paused:
            pause(volunteer, worker)
        until(lambda: volunteer.order("<abort/>"), "an empty channel")
        assert volunteer.end_of(worker) == 194
    assert volunteer.marks() == {}


def test_a_job_that_quits_goes_on_from_its_checkpoint(volunteer: Volunteer) -> None:
    with_steps(volunteer, 3).let(0, 1)
    with volunteer.started() as worker:
        volunteer.wait_at(2)
        volunteer.order("<quit/>")
        assert volunteer.end_of(worker) == 0
    assert volunteer.marks() == {}
    volunteer.let(2)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 2}


def test_a_checkpoint_waits_until_the_volunteers_period_is_over(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, period=3600.0), 3)
    volunteer.let(0)
    with volunteer.started() as worker:
        volunteer.wait_at(1)
        volunteer.order("<quit/>")
        assert volunteer.end_of(worker) == 0
    assert not (volunteer.slot / "checkpoint.json").exists()


@pytest.mark.parametrize("damage", [b"", b'{"half', b"[" * 100_000, b"9" * 5000])
def test_a_job_whose_checkpoint_is_damaged_begins_anew(volunteer: Volunteer, damage: bytes) -> None:
    (volunteer.slot / "checkpoint.json").write_bytes(damage)
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 0}


def test_a_checkpoint_that_cannot_be_written_costs_nothing_else(volunteer: Volunteer) -> None:
    unwritable = volunteer.slot / "checkpoint.json"
    unwritable.mkdir()
    with_steps(volunteer, 3).let(0)
    with volunteer.started() as worker:
        volunteer.wait_at(1)
        assert unwritable.is_dir()
        unwritable.rmdir()
        volunteer.let(1)
        volunteer.wait_at(2)
        assert unwritable.read_text() == "2"
        volunteer.let(2)
        assert volunteer.end_of(worker) == 0
    assert volunteer.result().ok


def test_an_error_of_the_machine_is_tried_again_a_few_times_and_then_given_up(
    volunteer: Volunteer,
) -> None:
    volunteer.task(WorkunitDocument("jobs:fail", args=["overloaded"]))
    for _ in range(4):
        assert put_off(volunteer) == "Overloaded: too much to do\n"
        assert volunteer.marks()["boinc_temporary_exit"].startswith("60\n")
        (volunteer.slot / "boinc_temporary_exit").unlink()
    assert volunteer.run()[0] == 195
    assert volunteer.marks() == {}


@pytest.mark.parametrize(
    ("function", "how", "status", "words"),
    [
        ("jobs:fail", "bug", 195, "ValueError: a bug"),
        ("jobs:fail", "crash", 195, "The job crashed"),
        ("os:system", "true", 206, "knows no such function"),
    ],
)
def test_what_no_other_try_mends_is_an_error_at_once(
    volunteer: Volunteer, function: str, how: str, status: int, words: str
) -> None:
    volunteer.task(WorkunitDocument(function, args=[how]))
    found, errors = volunteer.run()
    assert found == status
    assert words in errors
    assert volunteer.marks() == {}


def test_words_that_a_volunteer_gives_to_all_programs_change_nothing(volunteer: Volunteer) -> None:
    volunteer.command += ["--nthreads", "2"]
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


@pytest.mark.slow
def test_a_file_system_without_locks_will_do(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("NO_LOCKS", "1")
    volunteer = with_steps(Volunteer(tmp_path, *IMPATIENT))
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_a_job_that_ended_while_its_client_was_away_is_not_run_again(volunteer: Volunteer) -> None:
    volunteer.output.write_bytes(b"what it came to")
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert volunteer.marks() == {"boinc_finish_called": "0\n"}
    assert volunteer.output.read_bytes() == b"what it came to"


def test_outside_of_a_slot_unknown_arguments_are_refused(volunteer: Volunteer) -> None:
    (volunteer.slot / "init_data.xml").unlink()
    volunteer.command.append("--serve")
    status, errors = volunteer.run()
    assert status == 64
    assert "usage" in errors


def put_off(volunteer: Volunteer, **options: Any) -> str:
    """Why the worker wants to be started again later, as the client's log has it too."""
    status, errors = volunteer.run(**options)
    assert status == 0
    _, reason = volunteer.marks()["boinc_temporary_exit"].split("\n", 1)
    assert reason in errors
    return reason


def test_a_job_that_is_killed_at_any_step_goes_on_from_there(volunteer: Volunteer) -> None:
    with_steps(volunteer, 5)
    for step in range(4):
        with volunteer.started() as worker:
            volunteer.wait_at(step)
            volunteer.let(step)
            volunteer.wait_at(step + 1)
            kill(worker.pid)
    volunteer.let(4)
    assert volunteer.run() == (0, "")
    assert volunteer.result().value == {"begun": 4}


@pytest.mark.parametrize("name", ["library", "image"])
def test_a_file_that_a_virus_scanner_took_away_is_named(volunteer: Volunteer, name: str) -> None:
    (volunteer.project / f"{name}_0123").unlink()
    reason = put_off(volunteer)
    assert f"{name}_0123" in reason
    assert "virus scanner" in reason


@pytest.mark.parametrize("share", [0, 0.01, 0.5, 0.999])
def test_half_a_library_or_image_is_called_damaged(volunteer: Volunteer, share: float) -> None:
    for name, whole in (("image", image()), ("library", LIBRARY.read_bytes())):
        path = volunteer.project / f"{name}_0123"
        path.unlink()
        path.write_bytes(whole[: int(len(whole) * share)])
        reason = put_off(volunteer)
        assert f"{name}_0123" in reason
        assert "damaged" in reason


@pytest.mark.system
def test_in_a_slot_where_it_may_not_write_it_says_so(volunteer: Volunteer) -> None:
    slot = str(volunteer.slot)
    jail = ["bwrap", "--dev-bind", "/", "/", "--ro-bind", slot, slot, "--chdir", slot, "--"]
    volunteer.command = [*jail, *volunteer.command]
    status, errors = volunteer.run()
    assert (status, errors) == (
        206,
        "Cannot write to the BOINC slot directory: Read-only file system.\n",
    )


def test_on_a_full_disk_it_waits_for_room_to_say_so(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("FULL_DISK", "1")
    volunteer = with_steps(Volunteer(tmp_path, *IMPATIENT, period=3600.0))
    volunteer.let(0)
    assert put_off(volunteer) == "Cannot write the result: No space left on device.\n"
    monkeypatch.delenv("FULL_DISK")
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok


def test_a_machine_that_limits_memory_runs_no_job(volunteer: Volunteer) -> None:
    def limit() -> None:
        resource.setrlimit(resource.RLIMIT_DATA, (1 << 40, 1 << 40))

    assert "ulimit -d" in put_off(volunteer, preexec_fn=limit)


def test_a_team_that_takes_far_longer_than_its_fuel_is_not_waited_for(tmp_path: Path) -> None:
    volunteer = Volunteer(tmp_path, *IMPATIENT)
    sha256 = hashlib.sha256(image()).hexdigest()
    volunteer.task(WorkunitDocument("jobs:team", image=sha256, wasmtime=WASMTIME))
    assert "far more slowly than expected" in put_off(volunteer)


def test_machine_code_is_kept_for_later_jobs(volunteer: Volunteer) -> None:
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    folder = volunteer.project / "pymw_code"
    (code,) = folder.glob("*.code")
    assert folder.stat().st_mode & 0o777 == 0o700
    made = code.stat().st_ino
    old = folder / "old.code"
    old.touch()
    os.utime(old, (0, 0))
    volunteer.output.unlink()
    assert volunteer.run() == (0, "")
    assert [path.stat().st_ino for path in folder.glob("*.code")] == [made]


def test_a_file_that_was_an_image_once_is_not_read_again(volunteer: Volunteer) -> None:
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    image = volunteer.project / "image_0123"
    image.write_bytes(bytes(image.stat().st_size))
    volunteer.output.unlink()
    assert volunteer.run() == (0, "")
    assert volunteer.result().ok
    image.write_bytes(b"cut off")
    volunteer.output.unlink()
    assert "image_0123 is damaged or is not a runtime image" in put_off(volunteer)


@pytest.mark.slow
def test_one_job_compiles_the_image_and_the_others_wait_for_its_code(
    volunteer: Volunteer,
) -> None:
    folder = volunteer.project / "pymw_code"
    folder.mkdir(mode=0o700)
    volunteer.let(0)
    with (folder / "lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        with volunteer.started() as worker:
            until(lambda: "Waiting for another process" in volunteer.log.read_text(), "it")
            assert list(folder.glob("*.code")) == []
            assert until(volunteer.status, "a report")["fraction_done"] == BEGUN
            fcntl.lockf(lock, fcntl.LOCK_UN)
            assert volunteer.end_of(worker) == 0
    assert len(list(folder.glob("*.code"))) == 1


def test_machine_code_is_not_taken_from_where_others_can_write(volunteer: Volunteer) -> None:
    folder = volunteer.project / "pymw_code"
    folder.mkdir()
    folder.chmod(0o777)
    volunteer.let(0)
    assert volunteer.run() == (0, "")
    assert list(folder.iterdir()) == []
    assert len(list((volunteer.slot / "pymw_code").glob("*.code"))) == 1


@pytest.mark.slow
def test_it_ends_when_its_client_has_gone(tmp_path: Path) -> None:
    gone = subprocess.Popen(["true"])
    gone.wait()
    volunteer = with_steps(Volunteer(tmp_path, pid=gone.pid))
    with volunteer.started() as worker:
        volunteer.wait_at(0)
        volunteer.order("<suspend/>")
        assert volunteer.end_of(worker) == 0
    assert volunteer.marks() == {}


@pytest.mark.slow
def test_a_client_without_a_number_must_let_its_heart_be_heard(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, *IMPATIENT, pid=0))
    volunteer.heartbeat()
    with volunteer.started() as worker:
        until(volunteer.heartbeat, "the first one was heard")
        assert volunteer.end_of(worker) == 0
    assert volunteer.marks() == {}


def test_a_second_program_in_a_slot_comes_back_later(tmp_path: Path) -> None:
    volunteer = with_steps(Volunteer(tmp_path, *IMPATIENT))
    with volunteer.started():
        volunteer.wait_at(0)
        second = subprocess.run(volunteer.command, cwd=volunteer.slot)
        assert second.returncode == 0
        text = volunteer.marks()["boinc_temporary_exit"]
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
def test_it_holds_few_addresses_where_a_client_counts_them_against_swap(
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
def test_for_such_a_client_another_process_compiles_which_obeys_it_too(
    tmp_path: Path, end: str
) -> None:
    volunteer = with_steps(Volunteer(tmp_path, version=(8, 2, 15)))
    folder = volunteer.project / "pymw_code"
    folder.mkdir(mode=0o700)
    volunteer.let(0)
    with (folder / "lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        with volunteer.started() as worker:
            until(lambda: "Waiting for another process" in volunteer.log.read_text(), "its turn")
            until(volunteer.status, "a report")
            (compiler,) = volunteer.processes() - {worker.pid}
            assert descendants(worker.pid) == set()
            volunteer.order("<suspend/>")
            until(lambda: is_paused(compiler), "standing still")
            if end == "resume":
                fcntl.lockf(lock, fcntl.LOCK_UN)
                volunteer.order("<resume/>")
                assert volunteer.end_of(worker) == 0
                assert volunteer.result().ok
        await_gone(compiler)


def is_paused(pid: int) -> bool:
    return "sigsuspend" in "".join(map(Path.read_text, Path(f"/proc/{pid}/task").glob("*/wchan")))


def test_shared_memory_that_is_too_small_is_none(volunteer: Volunteer) -> None:
    (volunteer.slot / "boinc_mmap_file").unlink()
    (volunteer.slot / "boinc_mmap_file").touch()
    volunteer.let(0)
    assert volunteer.run() == (0, "")
