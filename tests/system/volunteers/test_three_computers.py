"""Tests a tournament on three computers that belong to two volunteers, with a quorum of two.

One computer forges its result. Tasks on the others are suspended, aborted and interrupted.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest

from pymw_bridge.boinc.states import Outcome, ValidateState
from pymw_bridge.boinc.transfer.tokens import public_name
from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from tests.packaging.native_worker import LINUX
from tests.pymw_bridge.boinc.real_client import RealClient, Task
from tests.system.volunteers.client_helpers import (
    attach,
    project_folder,
    running_tasks,
    task_in_progress,
    unfinished_task,
)
from tests.system.volunteers.forger import corrupt
from tests.system.volunteers.project_site import ProjectSite
from tests.system.volunteers.visitor import Visitor
from tournament.volunteers.project import APP_NAME

pytestmark = [pytest.mark.stack, pytest.mark.long]
TIMEOUT = 600.0  # seconds; a slow computer needs minutes per job
TEAMS = (
    ("bob", "Night Owls", "pensive-greedy"),
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
    ("lee", "Moon Rats", "greedy"),
)
JOBS = 6
# The client reads progress once a second, so a job must last longer than that.
MATCH_LENGTH = 800
ONE_JOB_ONLY = {"fetch_minimal_work": "1"}
VALID = (Outcome.SUCCESS, ValidateState.VALID)


@dataclass
class Scenario:
    """The state of the test: a running site, its instructor, and the BOINC clients and their host
    IDs by name.
    """

    site: ProjectSite
    ada: Visitor
    clients: dict[str, RealClient]
    hosts: dict[str, int]

    def result_status(self, task: str) -> tuple[Outcome, ValidateState]:
        """Return the outcome and validation state that the site stored for the named BOINC task."""
        query = "SELECT outcome, validate_state FROM volunteers_result WHERE name = %s"
        ((outcome, validity),) = self.site.rows(query, task)
        return Outcome(outcome), ValidateState(validity)

    def job_hosts(self) -> list[set[str]]:
        """Return, for each finished job, the names of the computers that agreed on its result.

        The site's own host is named "server".
        """
        names = {number: name for name, number in self.hosts.items()}
        rows = self.site.rows("SELECT hosts FROM tournaments_job WHERE state = 'done'")
        return [{names.get(host, "server") for host in json.loads(row)} for (row,) in rows]


@pytest.fixture
def scene(run_site: Callable[..., ProjectSite], tmp_path: Path) -> Iterator[Scenario]:
    """Yield a running tournament in which the cheating computer received the first job."""
    # After this timeout the server plays jobs that neither volunteer is eligible for.
    site = run_site(on_mariadb=True, VOLUNTEER_PATIENCE="120")
    ada = site.people()
    Visitor(site.url).sign_up("lee")
    site.enter(*TEAMS)
    vera, veras_old = site.volunteer(ada, "vera", computers=2)
    (viktor,) = site.volunteer(ada, "viktor")
    keys = {"liar": veras_old, "honest": vera, "other": viktor}
    image = site.image()
    with ExitStack() as stack:
        options = {"liar": ONE_JOB_ONLY}
        clients = {name: RealClient(tmp_path / name, options=options.get(name)) for name in keys}
        for client in clients.values():
            stack.enter_context(client)
        liar, *others = clients.values()
        for name in ("honest", "other"):
            attach(clients[name], site.project, keys[name], image)
        for client in others:
            client.wait_for(partial(_has_contacted_site, client), "it has called")
            client.project(site.project, "nomorework")
        # Give each host a valid result. Otherwise the server double-checks results on which only
        # new hosts agree, and those hosts may finish before it does.
        site.execute("UPDATE volunteers_host SET valid = 1")
        site.start_tournament(MATCH_LENGTH, "volunteers")
        attach(liar, site.project, keys["liar"], image)
        program, _ = WorkerFolder.read(tmp_path / "native").files[LINUX]
        name = public_name(APP_NAME, program.sha256)
        begin_lying(site, liar, others, project_folder(liar, site.project) / name)
        yield Scenario(site, ada, clients, {name: _host(site, key) for name, key in keys.items()})


def begin_lying(
    site: ProjectSite, liar: RealClient, others: list[RealClient], program: Path
) -> None:
    """Make `liar` forge the result of its first task, and let the other clients fetch work."""
    (task,) = liar.wait_for(liar.tasks, "it has a task")
    liar.task(site.project, task.name, "suspend")
    for client in others:
        client.project(site.project, "allowmorework")
        client.update(site.project)
    liar.wait_for(lambda: liar.tasks()[0].state == "downloaded", "it could begin")
    liar.wait_for(lambda: not is_running(liar, task.name), "it has stopped if it had begun")
    corrupt(program, liar.folder / "honest")
    liar.task(site.project, task.name, "resume")


def _has_contacted_site(client: RealClient) -> bool:
    return "got 0 new tasks" in client.messages()


def _host(site: ProjectSite, key: str) -> int:
    found = site.host_of(key)
    assert found is not None
    return found


def suspend_one(client: RealClient, url: str) -> str:
    """Suspend a task that is in progress, and return the task's name."""
    with unfinished_task(client, TIMEOUT) as task:
        client.task(url, task.name, "suspend")
        client.wait_for(lambda: not is_running(client, task.name), "it is told to quit")
    return str(task.name)


def abort_another(client: RealClient, url: str, suspended: str) -> str:
    """Abort the task that the client runs in place of the suspended one, and return its name."""

    def another() -> Task | None:
        return next((task for task in running_tasks(client) if task.name != suspended), None)

    task = client.wait_for(another, "another task is computed meanwhile")
    client.task(url, task.name, "abort")
    return str(task.name)


def workunit_of(task: str) -> str:
    return task.rpartition("_")[0]


def is_running(client: RealClient, name: str) -> bool:
    return any(task.name == name for task in running_tasks(client))


def cut_power(client: RealClient, aborted: str) -> str:
    """Kill and restart a client in the middle of a task, and return the task's name.

    The task is never from the same workunit as the `aborted` task. If the server finishes that
    workunit itself, it does not validate any volunteer's output for it.
    """

    def another() -> Task | None:
        task = task_in_progress(client)
        return None if task is None or workunit_of(task.name) == workunit_of(aborted) else task

    task = client.wait_for(another, "a task is under way", TIMEOUT)
    client.kill()
    client.start()
    return str(task.name)


def test_results_are_correct_despite_cheating_and_interrupted_tasks(
    scene: Scenario,
) -> None:
    site, honest = scene.site, scene.clients["honest"]
    suspended = suspend_one(honest, site.project)
    aborted = abort_another(honest, site.project, suspended)
    interrupted = cut_power(scene.clients["other"], aborted)
    honest.task(site.project, suspended, "resume")
    honest.wait_for(site.is_finished, "the tournament is finished", TIMEOUT)

    assert scene.result_status(suspended) == scene.result_status(interrupted) == VALID
    assert scene.result_status(aborted)[0] is Outcome.CLIENT_ERROR
    check_jobs(scene)
    check_liar(scene)


def check_jobs(scene: Scenario) -> None:
    """Assert that each job is counted once and matches a local re-run.

    At least one job must have been decided by the two volunteers without the server.
    """
    played = scene.site.evidence()
    assert [len(matches) for matches in played.values()] == [3] * JOBS
    assert played == scene.site.local_evidence()
    keys = [key for (key,) in scene.site.rows("SELECT `key` FROM volunteers_workunit")]
    assert len(set(keys)) == len(keys) == JOBS
    decided_by = scene.job_hosts()
    assert {"honest", "other"} in decided_by
    assert {"server", "other"} in decided_by  # the job that the cheating computer had


def check_liar(scene: Scenario) -> None:
    """Assert that only the cheating host is distrusted.

    None of its results may count, and the activity log must show the reason.
    """
    site, liar = scene.site, scene.hosts["liar"]
    distrusted = site.rows("SELECT id FROM volunteers_host WHERE distrusted <> ''")
    assert distrusted == [(liar,)]
    assert all("liar" not in hosts for hosts in scene.job_hosts())
    log = scene.ada.get("/instructor/volunteers/log/")
    assert f'<a class="nowrap" href="/volunteer/hosts/{liar}/">' in log
    refuted = "did not match the result from the server or a trusted host"
    assert refuted in log
    assert refuted in scene.ada.get(f"/volunteer/hosts/{liar}/")
