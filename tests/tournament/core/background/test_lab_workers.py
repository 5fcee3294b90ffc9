"""Tests for running upload checks and GIF rendering on lab machines, with a local fallback.

Lab machines are other computers that receive tasks through the site's Celery broker.
"""

from __future__ import annotations

import errno
import os
import socket
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import pacman_engine.check
import pacman_engine.render
from pacman_engine import errands
from pacman_engine.job import JobError
from pacman_engine.runtime import current_image
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge import Master, TaskError
from pymw_bridge.celery.executor import COMPUTE
from pymw_bridge.celery.jobs import Job
from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interpreter import wasm
from tests.pymw_bridge.celery.in_process_worker import MEMORY, lab_machine
from tests.pymw_bridge.master.conftest import wait_until
from tests.tournament.pipeline.submissions.upload_factories import READY, upload_agent
from tournament.core import lab_workers
from tournament.core.background import work_queue
from tournament.core.failures import blame, self_test
from tournament.pipeline.submissions import checks
from tournament.processes.checks import check_lab
from tournament.results.replays.gif_rendering import _render


@pytest.fixture
def site_with_lab(settings: Any) -> Iterator[None]:
    """Configure the site to send tasks to remote workers (lab machines), without starting any."""
    settings.PYMW_INTERFACE, settings.CELERY_BROKER_URL = lab_workers.LAB_INTERFACE, MEMORY
    lab_workers._master.cache_clear()
    yield
    lab_workers._master(os.getpid()).leave()
    lab_workers._master.cache_clear()


@pytest.fixture
def machine(
    site_with_lab: None, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[list[str]]:
    """Start a worker that acts as a lab machine, and yield a list that collects the names of the
    functions it runs.
    """
    monkeypatch.setattr(lab_workers, "_ACCEPT_TIMEOUT", 60.0)
    monkeypatch.setattr(wasm, "prepare", lambda image: None)  # No test here plays in the sandbox.
    given: list[str] = []
    with lab_machine(
        tmp_path, program=lab_workers.PROGRAM_ID, entries=lab_workers.ENTRY_POINTS, compute=COMPUTE
    ) as executor:
        begin = executor._start_task

        def recording_begin(master: str, attempt: str, job: Job) -> Any:
            given.append(job.document.function)
            return begin(master, attempt, job)

        executor._start_task = recording_begin
        yield given


def test_a_lab_machine_renders_gifs_and_stills(machine: list[str], monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(pacman_engine.render, "render_gif", lambda replay: replay["a"].encode())
    monkeypatch.setattr(pacman_engine.render, "render_still", lambda replay: b"still")
    assert _render({"a": "film"}) == (b"film", b"still")
    assert machine == [lab_workers.DRAW]


@pytest.mark.django_db
@pytest.mark.usefixtures("runtime_image")
def test_a_lab_machine_checks_an_upload_and_reports_progress(
    machine: list[str], bob: Any, bobs_team: Any, monkeypatch: pytest.MonkeyPatch
):
    shown: list[Any] = []
    seen = threading.Event()

    def show(check: Any, report: dict[str, Any]) -> None:
        shown.append(report)
        seen.set()

    def check_agent(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        on_step({"steps": [{"state": "passed"}] * 3})
        seen.wait()
        return {**READY, "main": archive.main}

    monkeypatch.setattr(checks, "_save_progress", show)
    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)
    agent = upload_agent(bobs_team, bob)
    work_queue.run(checks.KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "ready"
    assert agent.check_row.report["main"] == "myTeam.py"
    assert machine == [lab_workers.CHECK]
    assert [step["state"] for step in shown[0]["steps"]] == [*["passed"] * 3, "running", "waiting"]
    assert shown[0]["verdict"] == "ready"


def test_a_task_runs_locally_if_no_lab_machine_takes_it(
    site_with_lab: None, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(lab_workers, "_ACCEPT_TIMEOUT", 0.1)
    monkeypatch.setattr(pacman_engine.render, "render_gif", lambda replay: b"film")
    monkeypatch.setattr(pacman_engine.render, "render_still", lambda replay: b"still")
    assert _render({}) == (b"film", b"still")


def test_a_lab_with_a_local_only_broker_fails_the_system_check(settings: Any):
    settings.PYMW_INTERFACE, settings.CELERY_BROKER_URL = (
        lab_workers.LAB_INTERFACE,
        "filesystem://localhost",
    )
    assert [found.id for found in check_lab()] == ["tournament.E012"]
    settings.CELERY_BROKER_URL = "redis://127.0.0.1/0"
    assert check_lab() == []


def test_a_job_that_cannot_run_in_the_lab_runs_locally_at_once(site_with_lab: None):
    interface = FallbackInterface(lab_workers.interface(), "inline")
    with Master(interface) as master:
        task = master.submit_task(lab_workers.PLAY, ({"backend": "native"},))
        with pytest.raises(TaskError, match="missing or unknown fields"):
            task.result(60)
        assert "native backend can only run on the server" in task.moved


@pytest.mark.parametrize("backend", ["none", "process", "native"])
def test_a_broker_client_cannot_run_agents_outside_the_sandbox(backend: str):
    with pytest.raises(JobError, match="only with the wasm"):
        errands.play({"backend": backend}, progress=print)


def test_a_check_reads_only_the_files_sent_with_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, runtime_image: Any
):
    monkeypatch.chdir(tmp_path)
    outside = tmp_path.parent / "outside.zip"
    outside.write_bytes(find_team("baseline").to_zip())
    with pytest.raises(FileNotFoundError):
        errands.check(str(outside), current_image(build=False).sha256, progress=print)


def test_a_task_runs_locally_if_its_machine_fails(machine, monkeypatch):
    places = []

    def render(replay):
        places.append(threading.current_thread())
        if len(places) == 1:
            raise OSError(errno.ENOSPC, "No space left on device")
        return b"film"

    monkeypatch.setattr(pacman_engine.render, "render_gif", render)
    monkeypatch.setattr(pacman_engine.render, "render_still", lambda replay: b"still")
    assert _render({}) == (b"film", b"still")
    assert places[1] is threading.current_thread()
    assert blame.lab_machines.faulty_hosts() == {socket.gethostname(): "The disk is full."}


def test_a_task_that_its_machine_returns_does_not_wait_for_ever(site_with_lab, monkeypatch):
    monkeypatch.setattr(lab_workers, "_ACCEPT_TIMEOUT", 0.1)
    task = lab_workers._master(os.getpid()).submit_task(lab_workers.DRAW, ({},))
    wait_until(lambda: task.task_started() or task.running())
    with pytest.raises(lab_workers.LabUnavailable):
        lab_workers._wait_for(task, print)


@pytest.mark.django_db
@pytest.mark.usefixtures("runtime_image")
@pytest.mark.parametrize(("self_test_task", "attempts"), [(self_test.TASK, 1), ("gone:play", 0)])
def test_an_error_counts_against_a_check_only_if_the_server_can_play(
    bob, bobs_team, monkeypatch, self_test_task, attempts
):
    def check_agent(archive, **options):
        raise HostFault("The sandbox could not be started.")

    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)
    monkeypatch.setattr(self_test, "TASK", self_test_task)
    check = upload_agent(bobs_team, bob).check_row
    work_queue.run(checks.KIND, check.pk)
    check.refresh_from_db()
    assert (check.state, check.attempt) == ("queued", attempts)
