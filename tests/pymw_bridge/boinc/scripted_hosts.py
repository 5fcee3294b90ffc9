"""Scripted hosts: in-process BOINC clients that use the real protocol and can misbehave.

They run tasks directly in this process, without the WebAssembly sandbox. Use them only for
functions that belong to the test suite.
"""

from __future__ import annotations

import contextlib
import hashlib
import io
import linecache
import os
import random
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from types import ModuleType, TracebackType
from typing import Self

from pymw_bridge.boinc.protocol.reply import SchedulerReply, SentResult
from pymw_bridge.boinc.protocol.request import (
    HostInfo,
    InProgress,
    ReportedFile,
    ReportedResult,
    SchedulerRequest,
)
from pymw_bridge.boinc.rows import AppFile, AppVersion
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.standalone.project import Project
from pymw_bridge.boinc.states import ClientState
from pymw_bridge.boinc.task_documents import IMAGE_NAME, TASK_NAME, WorkunitDocument, pack_output
from pymw_bridge.boinc.tasks.project_resources import Resources, open_standalone
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads
from pymw_bridge.child.error_info import describe
from pymw_bridge.child.run import find_function
from pymw_bridge.child.task_keywords import call_with_progress
from pymw_bridge.codec import ResultDocument, check_plain
from pymw_bridge.interpreter.images import Image
from tests.pymw_bridge.boinc.in_process_server import InProcessServer

LINUX = "x86_64-pc-linux-gnu"
SOURCE = "/source/task.py"
ABORTED_BY_PROJECT = 202

_one_at_a_time = threading.Lock()  # the working directory and sys.stdout are process-wide


def compute(document: WorkunitDocument, files: dict[str, Path], report) -> ResultDocument:
    """Run a workunit's task in the current thread, as a volunteer's host would, and return the
    result.
    """
    out, err = io.StringIO(), io.StringIO()
    with _one_at_a_time, tempfile.TemporaryDirectory() as directory:
        for opened, name in document.files.items():
            Path(directory, name).write_bytes(files[opened].read_bytes())
        before = os.getcwd()
        os.chdir(directory)
        try:
            with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
                result = _run_task(document, report)
        finally:
            os.chdir(before)
    return replace(result, stdout=out.getvalue(), stderr=err.getvalue())


def _run_task(document: WorkunitDocument, report) -> ResultDocument:
    try:
        value = call_with_progress(_function(document), document.args, document.kwargs, report)
        check_plain(value)
    except BaseException as error:
        _, kind, message, trace, _ = describe(error.with_traceback(_own_frames(error)))
        return ResultDocument(
            ok=False, error={"type": kind, "message": message, "traceback": trace}
        )
    return ResultDocument(ok=True, value=value)


def _own_frames(error: BaseException) -> TracebackType | None:
    trace = error.__traceback__
    while trace is not None and trace.tb_frame.f_code.co_filename != SOURCE:
        trace = trace.tb_next
    return trace


def _function(document: WorkunitDocument) -> Callable:
    if not document.source:
        return find_function(document.function)
    lines = document.source.splitlines(keepends=True)
    linecache.cache[SOURCE] = (len(document.source), None, lines, SOURCE)
    module = sys.modules["task"] = ModuleType("task")  # as in the sandboxed interpreter
    exec(compile(document.source, SOURCE, "exec", dont_inherit=True), vars(module))
    return getattr(module, document.function)


@dataclass
class ScriptedProject(InProcessServer):
    """A standalone BOINC project in a folder, with a dummy app that is never executed."""

    folder: Path
    settings: dict = field(default_factory=dict)
    clock: Callable[[], float] = time.time
    entries: tuple[str, ...] = ()

    def __post_init__(self) -> None:
        self.project = Project.create(
            self.folder,
            name="Scripted",
            master_url="http://127.0.0.1:8080/",
            **{"request_delay": 0.0, "trusted_wait": 0.0, **self.settings},
        )
        self.store = self.project.store
        self.uploads = Uploads(self.project.uploads, self.store, self.project.settings)
        self.downloads = Downloads(self.store, self.project.settings, self.project.locate)
        self.image = self.folder / "image"
        self.image.write_bytes(b"no image")
        name = "worker_" + "0" * 32
        program = AppFile(name, "1" * 64, "2" * 32, 10, "12ab\n.", main_program=True)
        self.store.add_app_version(AppVersion(0, "pymw", "PyMW", 100, LINUX, "7.20.0", (program,)))

    def resources(self, **changes) -> Resources:
        """Return the `Resources`, such as the store, through which a `BoincInterface` uses this
        project.

        Each call opens a separate connection to the store, as a separate process would.
        """
        sha256 = hashlib.sha256(self.image.read_bytes()).hexdigest()
        return replace(
            open_standalone(self.folder),
            function_image=lambda: Image(sha256, self.image),
            entries=self.entries,
            **changes,
        )

    def host(self, owner: str, **behaviour) -> ScriptedHost:
        """Register and return a new scripted host that belongs to `owner`."""
        _, key = self.store.add_device(owner, email=f"{owner}@example.com")
        return ScriptedHost(self, owner, key, **behaviour)

    def parts(self) -> tuple[ProjectSettings, Uploads, Downloads]:
        return self.project.settings, self.uploads, self.downloads

    def close(self) -> None:
        self.project.close()


@dataclass
class Job:
    """A BOINC result that a scripted host has received and not yet finished."""

    sent: SentResult
    files: dict[str, Path]
    upload: tuple[str, str]  # upload URL and file name
    begun: float
    steps: int = 0


@dataclass
class ScriptedHost:
    """A fake host that computes each job as soon as it arrives, unless configured to misbehave.

    `slow` is the number of scheduler contacts for which a job stays in progress and reports its
    progress. If `stands_in` is set, the host calls it instead of the task's function. If `entry`
    ("module:name") is set, that function receives the task's arguments instead.

    These fields are probabilities, drawn from a generator seeded with `seed`:

    - `aborts`: the host aborts a job.
    - `fails`: a job fails with the exit code `status`.
    - `lies`: the host returns a wrong value.
    - `forgets`: the host loses a job that it was sent.
    - `away`: the host skips a contact.
    - `deaf`: the scheduler's reply is lost.
    - `vanishes`: the host disappears permanently.
    """

    project: ScriptedProject
    owner: str
    key: str
    ncpus: int = 4
    slow: int = 0
    aborts: float = 0.0
    fails: float = 0.0
    status: int = 11
    lies: float = 0.0
    forgets: float = 0.0
    vanishes: float = 0.0
    stands_in: Callable | None = None
    entry: str = ""
    away: float = 0.0
    deaf: float = 0.0
    seed: int = 0
    hostid: int = 0
    seqno: int = 0
    jobs: dict[str, Job] = field(default_factory=dict)
    computed: list[str] = field(default_factory=list)
    reports: list[ReportedResult] = field(default_factory=list)
    trusted_key: str = ""
    wants: bool = True
    gone: bool = False

    def __post_init__(self) -> None:
        self.rng = random.Random(f"{self.seed}/{self.owner}/{self.key}")

    @cached_property
    def info(self) -> HostInfo:
        return HostInfo(
            host_cpid=hashlib.md5(self.key.encode()).hexdigest(),
            domain_name=f"pc-{self.key[:8]}",
            os_name="Linux Debian",
            p_model="a processor",
            p_ncpus=self.ncpus,
            m_nbytes=16e9,
            d_total=1e12,
            d_free=1e11,
        )

    def step(self) -> bool:
        """Contact the scheduler once, then compute. Return True if any result was reported."""
        if self.gone or self._happens(self.away):
            return False
        reported = list(self.reports)
        reply = self.project.rpc(self._request())
        if self._happens(self.deaf):
            return bool(reported)
        self._apply_reply(reply)
        self.gone = self._happens(self.vanishes)
        for name in () if self.gone else list(self.jobs):
            self._advance(name)
        return bool(reported)

    def _happens(self, chance: float) -> bool:
        return chance > 0 and self.rng.random() < chance

    def _request(self) -> SchedulerRequest:
        reported = {report.name for report in self.reports}
        return SchedulerRequest(
            authenticator=self.key,
            hostid=self.hostid,
            rpc_seqno=self.seqno,
            client_version=(7, 20, 5),
            platforms=(LINUX,),
            code_sign_key=self.trusted_key,
            host=self.info,
            cpu_req_secs=1e6 if self.wants else 0.0,
            cpu_req_instances=float(self.ncpus),
            results=tuple(self.reports),
            other_results=tuple(name for name in self.jobs if name not in reported),
            in_progress=tuple(self._in_progress()),
        )

    def _in_progress(self) -> Iterable[InProgress]:
        for name, job in self.jobs.items():
            if self.slow:
                left = 60.0 * max(0.0, 1 - job.steps / self.slow)  # 60 s is the default estimate
                yield InProgress(name, time_remaining=left)

    def _apply_reply(self, reply: SchedulerReply) -> None:
        if reply.hostid:
            self.hostid, self.seqno = reply.hostid, 0
        self.seqno += 1
        self.trusted_key = reply.code_sign_key.strip() or self.trusted_key
        self.reports = [report for report in self.reports if report.name not in reply.acks]
        for name in (*reply.aborts, *reply.aborts_if_not_started):
            if self.jobs.pop(name, None):
                self._report(name, ClientState.ABORTED, ABORTED_BY_PROJECT)
        for sent in reply.results:
            if sent.name not in self.jobs and not self._happens(self.forgets):
                self.jobs[sent.name] = self._job(reply, sent)

    def _job(self, reply: SchedulerReply, sent: SentResult) -> Job:
        unit = next(unit for unit in reply.workunits if unit.name == sent.wu_name)
        urls = {file.name: file.urls[0] for file in reply.files}
        files = {ref.open_name: self.project.fetch(urls[ref.file_name]) for ref in unit.file_refs}
        output = next(out for out in reply.outputs if out.name == sent.file_refs[0].file_name)
        return Job(sent, files, (output.upload_urls[0], output.name), self.project.clock())

    def _advance(self, name: str) -> None:
        job = self.jobs[name]
        job.steps += 1
        if job.steps <= self.slow:
            return
        del self.jobs[name]
        self.computed.append(name)
        if self._happens(self.aborts):
            self._report(name, ClientState.ABORTED, 203)
        elif self._happens(self.fails):
            self._report(name, ClientState.COMPUTE_ERROR, self.status, stderr="it crashed here")
        else:
            self._finish(name, job)

    def _finish(self, name: str, job: Job) -> None:
        document = WorkunitDocument.load(job.files[TASK_NAME].read_bytes())
        document = replace(document, function=self.entry or document.function)
        assert bool(document.image) is (IMAGE_NAME in job.files)
        if self.stands_in is not None:
            result = ResultDocument(ok=True, value=self.stands_in())
        else:
            result = compute(document, job.files, lambda share: None)
        if self._happens(self.lies):
            result = replace(result, ok=True, error=None, value=["a lie", name])
        data = pack_output(result)
        url, output = job.upload
        assert self.project.send(url, output, data)
        file = ReportedFile(output, len(data), hashlib.md5(data).hexdigest())
        self._report(name, ClientState.FILES_UPLOADED, 0, files=(file,))

    def _report(self, name: str, state: ClientState, status: int, **more) -> None:
        self.reports.append(
            ReportedResult(
                name=name, state=state, exit_status=status, platform=LINUX, version_num=100, **more
            )
        )


class StepLoop:
    """Context manager that calls `step` repeatedly in a thread, from creation until exit.

    `heard` is called each time `step` returns True.
    """

    def __init__(self, step: Callable[[], bool], heard: Callable[[], None]) -> None:
        self._step = step
        self._heard = heard
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name="crowd", daemon=True)
        self._error: BaseException | None = None
        self._thread.start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exc: object) -> None:
        self._stop.set()
        self._thread.join()
        if self._error is not None:
            raise self._error

    def _run(self) -> None:
        try:
            while not self._stop.wait(0.005):
                if self._step():
                    self._heard()
        except BaseException as error:
            self._error = error


class HostLoop(StepLoop):
    """A background thread in which scripted hosts contact the scheduler in turn.

    `heard` is called after a host has reported a result, so that the master need not wait for its
    next poll. `tick` is called before each round, and can advance a fake clock.
    """

    def __init__(
        self,
        hosts: Iterable[ScriptedHost],
        heard: Callable[[], None],
        tick: Callable[[], None] = lambda: None,
    ) -> None:
        self.hosts = list(hosts)
        self._tick = tick
        super().__init__(self._call, heard)

    def _call(self) -> bool:
        self._tick()
        reported = [host.step() for host in self.hosts]  # a list, so that every host steps
        return any(reported)
