"""Tests of the scheduler with an unmodified BOINC client: computing, aborting and resending."""

from __future__ import annotations

import hashlib
import threading
import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from pymw_bridge.boinc.rows import AppFile, AppVersion, InputFile, Result, Workunit
from pymw_bridge.boinc.standalone.http import ProjectServer
from pymw_bridge.boinc.standalone.project import Project
from pymw_bridge.boinc.standalone.routes import Router
from pymw_bridge.boinc.states import ClientState, ErrorMask, Outcome, ServerState
from pymw_bridge.boinc.transfer.tokens import private_name
from tests.live_site import free_port
from tests.pymw_bridge.boinc.fake_client import LINUX, md5, store_workunits
from tests.pymw_bridge.boinc.real_client import RealClient

pytestmark = pytest.mark.stack

# A minimal BOINC app that reverses a word. It finds its files through the soft links in its slot
# directory, and runs for the number of seconds given in its task.
PROGRAM = b"""#!/usr/bin/env python3
import mmap, pathlib, re, time

def place(name):
    return pathlib.Path(re.search("<soft_link>(.*)</soft_link>", pathlib.Path(name).read_text())[1])

shared = open("boinc_mmap_file", "r+b")
channels = mmap.mmap(shared.fileno(), 8192)
word, seconds = place("task").read_text().split()
for second in range(int(seconds)):
    text = f"<current_cpu_time>{second}</current_cpu_time>\\n<checkpoint_cpu_time>0"
    text += f"</checkpoint_cpu_time>\\n<fraction_done>{second / int(seconds):e}</fraction_done>\\n"
    channels[5 * 1024 + 1 : 5 * 1024 + 2 + len(text)] = text.encode() + bytes(1)
    channels[5 * 1024] = 1
    if channels[0]:
        order, channels[0] = channels[1:1024], 0
        if order.startswith((b"<abort/>", b"<quit/>")):
            raise SystemExit(194 if order.startswith(b"<abort/>") else 0)
    time.sleep(1)
place("result").write_text(word[::-1])
pathlib.Path("boinc_finish_called").write_text("0\\n")
"""


@dataclass
class Site:
    """A running standalone BOINC project, with a volunteer's account key."""

    project: Project
    key: str

    @property
    def url(self) -> str:
        return self.project.settings.master_url

    def publish(self) -> None:
        program = AppFile(
            name="program_1",
            sha256=hashlib.sha256(PROGRAM).hexdigest(),
            md5=md5(PROGRAM),
            nbytes=len(PROGRAM),
            signature=self.project.signing_key().sign(md5(PROGRAM)),
            main_program=True,
        )
        self.project.store_file(program.name, PROGRAM)
        version = AppVersion(0, "reverse", "Reverse", 100, LINUX, "7.20.0", (program,))
        self.project.store.add_app_version(version)

    def submit(self, *tasks: str, results: int = 1) -> list[str]:
        """Create a workunit for each task, such as "word 3", and return the first
        results' names.
        """
        now = time.time()
        files = [self._keep(task.encode()) for task in tasks]
        units = store_workunits(
            self.project.store,
            [
                Workunit(
                    id=0,
                    name=f"reverse_{file.sha256[:16]}",
                    key=file.sha256,
                    app_name="reverse",
                    created=now,
                    transition_time=now + 1e6,
                    seconds_estimate=10.0,
                    memory_bound=1e8,
                    disk_bound=1e8,
                    files=(file,),
                )
                for file in files
            ],
            results=results,
        )
        return [f"{unit.name}_0" for unit in units]

    def _keep(self, content: bytes) -> InputFile:
        sha256 = hashlib.sha256(content).hexdigest()
        name = private_name(self.project.settings.secret, sha256)
        self.project.store_file(name, content)
        return InputFile(name, "task", sha256, md5(content), len(content), private=True)

    def result(self, name: str) -> Result:
        return self.project.store.results_named([name])[name].result

    def are_over(self, names: list[str]) -> bool:
        return all(self.result(name).server_state is ServerState.OVER for name in names)

    def first_in_progress(self, names: Collection[str]) -> str | None:
        """Return the first of these results that has reported progress, or None."""
        return next((name for name in names if self.result(name).progress > 0), None)

    def cancel(self, name: str) -> None:
        unit = self.project.store.workunit(self.result(name).workunit)
        assert unit is not None
        unit.error_mask = ErrorMask.CANCELLED
        self.project.store.save_workunits([unit])

    def output(self, name: str) -> bytes:
        (found,) = self.project.uploads.rglob(name)
        return found.read_bytes()


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    port = free_port()
    project = Project.create(
        tmp_path / "project",
        name="Tests of the scheduler",
        master_url=f"http://127.0.0.1:{port}/boinc/",
        next_rpc_delay=5.0,
        retake_delay=1.0,
    )
    server = ProjectServer(("127.0.0.1", port), Router(project))
    thread = threading.Thread(target=server.serve_forever, args=(0.05,))
    thread.start()
    _, key = project.store.add_device("ada", created=time.time(), email="ada@example.com")
    site = Site(project, key)
    site.publish()
    yield site
    server.shutdown()
    thread.join()
    server.server_close()
    project.close()


def test_a_client_computes_all_queued_work(tmp_path: Path, site: Site) -> None:
    names = site.submit("drow 1", "stressed 1", "live 2", "regal 1")
    with RealClient(tmp_path / "client", cpus=2) as client:
        client.attach(site.url, site.key)
        client.wait_for(lambda: site.are_over(names), "all results are over")
    assert {site.result(name).outcome for name in names} == {Outcome.SUCCESS}
    assert [site.output(name) for name in names] == [b"word", b"desserts", b"evil", b"lager"]
    host = site.project.store.host(site.result(names[0]).host)
    assert host is not None
    assert (host.ncpus, host.platform, host.errors) == (2, LINUX, 0)
    # the client polls only once a second
    assert any(site.result(name).elapsed > 0 for name in names)


def test_a_cancelled_job_is_aborted_without_counting_as_a_host_error(
    tmp_path: Path, site: Site
) -> None:
    (name,) = site.submit("long 100")
    with RealClient(tmp_path / "client") as client:
        client.attach(site.url, site.key)
        client.wait_for(lambda: site.result(name).progress > 0, "its progress is known")
        site.cancel(name)
        client.update(site.url)
        client.wait_for(lambda: site.are_over([name]), "it has been aborted")
        client.wait_for(lambda: client.tasks() == [], "the client has forgotten it")
    result = site.result(name)
    assert (result.outcome, result.client_state) == (Outcome.CLIENT_ERROR, ClientState.ABORTED)
    host = site.project.store.host(result.host)
    assert host is not None
    assert host.errors == 0


def test_a_client_can_retry_a_workunit_that_it_aborted(tmp_path: Path, site: Site) -> None:
    (name,) = site.submit("anew 100", results=2)
    both = {name, f"{name.removesuffix('_0')}_1"}  # either may be sent first
    with RealClient(tmp_path / "client") as client:
        client.attach(site.url, site.key)
        first = client.wait_for(lambda: site.first_in_progress(both), "its progress is known")
        client.task(site.url, first, "abort")
        client.wait_for(lambda: site.are_over([first]), "it has been aborted")
        again = client.wait_for(
            lambda: site.first_in_progress(both - {first}), "it computes it again"
        )
    assert site.result(first).host == site.result(again).host


def test_a_lost_result_is_resent_after_a_project_reset(tmp_path: Path, site: Site) -> None:
    (name,) = site.submit("tar 6")
    with RealClient(tmp_path / "client") as client:
        client.attach(site.url, site.key)
        client.wait_for(lambda: client.tasks(), "it has its job")
        client.project(site.url, "reset")
        client.wait_for(lambda: site.are_over([name]), "it has computed it after all")
    assert site.result(name).outcome is Outcome.SUCCESS
    assert site.output(name) == b"rat"
