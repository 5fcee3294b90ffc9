"""Three computers of two people and a quorum of two; one lies, and much happens to the others."""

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
from pymw_bridge.boinc.worker_folder import WorkerFolder
from tests.packaging.native_worker import LINUX
from tests.pymw_bridge.boinc.real_client import RealClient, Task
from tests.system.volunteers.computers import attach, project_folder, under_way
from tests.system.volunteers.forger import corrupt
from tests.system.volunteers.project import ProjectSite
from tests.system.volunteers.visitor import Visitor
from tournament.volunteers.project import APP_NAME

pytestmark = [pytest.mark.stack, pytest.mark.long]
LIMIT = 600.0  # a slow computer plays a job for minutes
TEAMS = (
    ("bob", "Night Owls", "pensive-greedy"),
    ("eve", "Early Birds", "wanderer"),
    ("kim", "Late Risers", "baseline"),
    ("lee", "Moon Rats", "greedy"),
)
JOBS = 6
ONE_JOB_ONLY = {"fetch_minimal_work": "1"}
VALID = (Outcome.SUCCESS, ValidateState.VALID)


@dataclass
class Scene:
    """A running site and the computers by name; `hosts` has their numbers."""

    site: ProjectSite
    ada: Visitor
    clients: dict[str, RealClient]
    hosts: dict[str, int]

    def found(self, task: str) -> tuple[Outcome, ValidateState]:
        """What has become of a task."""
        query = "SELECT outcome, validate_state FROM volunteers_result WHERE name = %s"
        ((outcome, validity),) = self.site.rows(query, task)
        return Outcome(outcome), ValidateState(validity)

    def job_hosts(self) -> list[set[str]]:
        """For each job, which computers agree on what counts; the server is none of them."""
        names = {number: name for name, number in self.hosts.items()}
        rows = self.site.rows("SELECT hosts FROM tournaments_job WHERE state = 'done'")
        return [{names.get(host, "server") for host in json.loads(row)} for (row,) in rows]


@pytest.fixture
def scene(run_site: Callable[..., ProjectSite], tmp_path: Path) -> Iterator[Scene]:
    """The tournament has begun, and the liar has a job; so now the others may have theirs."""
    # What neither of two owners may compute any more, this server plays after a while.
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
            client.wait_for(partial(_has_called, client), "it has called")
            client.project(site.project, "nomorework")
        # Else this server confirms what newcomers agree on, and they may be done before it is.
        site.execute("UPDATE volunteers_host SET valid = 1")
        site.start_cup(200, "volunteers")
        attach(liar, site.project, keys["liar"], image)
        program, _ = WorkerFolder.read(tmp_path / "native").files[LINUX]
        name = public_name(APP_NAME, program.sha256)
        begin_lying(site, liar, others, project_folder(liar, site.project) / name)
        yield Scene(site, ada, clients, {name: _host(site, key) for name, key in keys.items()})


def begin_lying(
    site: ProjectSite, liar: RealClient, others: list[RealClient], program: Path
) -> None:
    """The liar gets a job, of which it will upload something else; then the others get theirs."""
    (task,) = liar.wait_for(liar.tasks, "it has a task")
    liar.task(site.project, task.name, "suspend")
    for client in others:
        client.project(site.project, "allowmorework")
        client.update(site.project)
    liar.wait_for(lambda: liar.tasks()[0].state == "downloaded", "it could begin")
    liar.wait_for(lambda: not is_running(liar, task.name), "it has stopped if it had begun")
    corrupt(program, liar.folder / "honest")
    liar.task(site.project, task.name, "resume")


def _has_called(client: RealClient) -> bool:
    return "got 0 new tasks" in client.messages()


def _host(site: ProjectSite, key: str) -> int:
    found = site.host_of(key)
    assert found is not None
    return found


def suspend_one(client: RealClient, url: str) -> str:
    """Suspend a task in the middle; its name."""
    task = client.wait_for(lambda: under_way(client), "a task is under way", LIMIT)
    client.task(url, task.name, "suspend")
    client.wait_for(lambda: not is_running(client, task.name), "it has stopped")
    return str(task.name)


def abort_another(client: RealClient, url: str, suspended: str) -> str:
    """Abort the task that is being computed instead of the suspended one; its name."""

    def another() -> Task | None:
        others = (task for task in client.tasks() if task.name != suspended)
        return next((task for task in others if task.active == "EXECUTING"), None)

    task = client.wait_for(another, "another task is computed meanwhile")
    client.task(url, task.name, "abort")
    return str(task.name)


def workunit_of(task: str) -> str:
    return task.rpartition("_")[0]


def is_running(client: RealClient, name: str) -> bool:
    return any(task.name == name and task.active == "EXECUTING" for task in client.tasks())


def cut_power(client: RealClient, aborted: str) -> str:
    """Kill a client in the middle of a task and start it again; the name of the task.

    Not of the workunit that was aborted elsewhere: if this server ends that, it looks at no output.
    """

    def another() -> Task | None:
        task = under_way(client)
        return None if task is None or workunit_of(task.name) == workunit_of(aborted) else task

    task = client.wait_for(another, "a task is under way", LIMIT)
    client.kill()
    client.start()
    return str(task.name)


def test_the_tournament_ends_right_whatever_happens_to_the_computers(
    scene: Scene,
) -> None:
    site, honest = scene.site, scene.clients["honest"]
    suspended = suspend_one(honest, site.project)
    aborted = abort_another(honest, site.project, suspended)
    interrupted = cut_power(scene.clients["other"], aborted)
    honest.task(site.project, suspended, "resume")
    honest.wait_for(site.is_finished, "the tournament is finished", LIMIT)

    assert scene.found(suspended) == scene.found(interrupted) == VALID
    assert scene.found(aborted)[0] is Outcome.CLIENT_ERROR
    check_jobs(scene)
    check_liar(scene)


def check_jobs(scene: Scene) -> None:
    """Each job counts once, as this server plays it, and some on the word of both owners only."""
    played = scene.site.evidence()
    assert [len(matches) for matches in played.values()] == [3] * JOBS
    assert played == scene.site.played_here()
    keys = [key for (key,) in scene.site.rows("SELECT `key` FROM volunteers_workunit")]
    assert len(set(keys)) == len(keys) == JOBS
    decided_by = scene.job_hosts()
    assert {"honest", "other"} in decided_by
    assert {"server", "other"} in decided_by  # what the liar had


def check_liar(scene: Scene) -> None:
    """It is distrusted, nothing of it counts, and the log says so; the others keep their names."""
    site, liar = scene.site, scene.hosts["liar"]
    distrusted = site.rows("SELECT id FROM volunteers_host WHERE distrusted <> ''")
    assert distrusted == [(liar,)]
    assert all("liar" not in hosts for hosts in scene.job_hosts())
    log = scene.ada.get("/instructor/volunteers/log/")
    assert f'<a class="nowrap" href="/volunteer/hosts/{liar}/">' in log
    refuted = "did not match the result from the server or a trusted host"
    assert refuted in log
    assert refuted in scene.ada.get(f"/volunteer/hosts/{liar}/")
