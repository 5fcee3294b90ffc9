"""Tests that the protocol readers and writers interoperate with an unmodified BOINC client."""

from __future__ import annotations

import hashlib
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from pymw_bridge.boinc.protocol import SchedulerReply, SchedulerRequest, read_request, write_reply
from pymw_bridge.boinc.protocol.account_rpc import write_master_page_lines
from pymw_bridge.boinc.protocol.reply import (
    ExpectedFile,
    FileRef,
    SentApp,
    SentAppVersion,
    SentFile,
    SentResult,
    SentWorkunit,
    ServerMessage,
)
from pymw_bridge.boinc.protocol.upload import (
    HeaderReader,
    SizeQuery,
    Upload,
    UploadReply,
    UploadStatus,
    write_upload_reply,
)
from pymw_bridge.boinc.signing import SigningKey
from pymw_bridge.boinc.states import ClientState
from tests.pymw_bridge.boinc.real_client import RealClient
from tests.subprocesses import command_of

pytestmark = pytest.mark.stack

# A minimal BOINC app. It reports progress, sends a trickle-up message, exits on request, finds its
# output file through the soft link in its slot directory, and signals completion. It runs until the
# file named on its command line exists.
PROGRAM = b"""#!/usr/bin/env python3
import itertools, mmap, pathlib, re, sys, time

shared = open("boinc_mmap_file", "r+b")
channels = mmap.mmap(shared.fileno(), 8192)

def send(channel, text):
    start = 1024 * channel
    channels[start + 1 : start + 2 + len(text)] = text + bytes(1)
    channels[start] = 1

pathlib.Path("trickle_up.xml").write_text("<variety>hints</variety>\\n<half/> & more\\n")
send(6, b"<have_new_trickle_up/>\\n")
for second in itertools.count(1):
    status = f"<current_cpu_time>{second}</current_cpu_time>\\n"
    status += "<checkpoint_cpu_time>0</checkpoint_cpu_time>\\n"
    status += f"<fraction_done>{second / (second + 30):e}</fraction_done>\\n"
    send(5, status.encode())
    if b"<abort/>" in channels[:1024]:
        sys.exit(194)
    if b"<quit/>" in channels[:1024]:
        sys.exit(0)
    if pathlib.Path(sys.argv[1]).exists():
        break
    time.sleep(1)
link = pathlib.Path("result").read_text()
pathlib.Path(re.search("<soft_link>(.*)</soft_link>", link)[1]).write_bytes(b"x" * 20_000)
print("argument", sys.argv[1], file=sys.stderr)
pathlib.Path("boinc_finish_called").write_text("0\\n")
"""
OUTPUT = b"x" * 20_000


class Project:
    """A minimal BOINC project with one app and one job. It validates nothing and
    records requests.
    """

    def __init__(self, gate: Path) -> None:
        self.requests: list[SchedulerRequest] = []
        self.uploads: list[SizeQuery | Upload] = []
        self.uploaded = b""
        self.gate = gate  # the job finishes once this file exists
        self.key = SigningKey.generate()
        self.former: SigningKey | None = None  # the previous key, which signs the new one
        handler = type("Handler", (_Handler,), {"project": self})
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
        self.url = f"http://127.0.0.1:{self.server.server_port}/boinc/"

    def pages(self, path: str) -> bytes | None:
        page = f"<html>\n{write_master_page_lines(self.url + 'scheduler')}</html>\n".encode()
        return {"/boinc/": page, "/boinc/download/program_1": PROGRAM}.get(path)

    def schedule(self, body: bytes) -> bytes:
        request = read_request(body)
        self.requests.append(request)
        reply = SchedulerReply(
            project_name="Tests & trials",
            request_delay=1.0,
            next_rpc_delay=5.0,
            userid=1,
            user_name="Ada",
            hostid=0 if request.hostid else 7,
            project_preferences="",
            send_full_workload=True,
            message_ack=bool(request.trickles),
            messages=(ServerMessage("Grüße <3"),),
            acks=tuple(result.name for result in request.results),
            **self.keys(request),
        )
        known = request.results or request.other_results or any(r.results for r in self.requests)
        return write_reply(reply if known else self.with_job(reply))

    def keys(self, request: SchedulerRequest) -> dict[str, str]:
        if request.code_sign_key == self.key.public_text.strip():
            return {}
        signature = self.former.sign_successor(self.key.public_text) if self.former else ""
        return {"code_sign_key": self.key.public_text, "code_sign_key_signature": signature}

    def with_job(self, reply: SchedulerReply) -> SchedulerReply:
        program = SentFile(
            name="program_1",
            urls=(self.url + "download/program_1",),
            nbytes=len(PROGRAM),
            executable=True,
            signature=self.key.sign(hashlib.md5(PROGRAM).hexdigest()),
        )
        platform = self.requests[-1].platforms[0]
        output = FileRef("w_0_0", open_name="result")
        bounds = (1e10, 1e13, 1e8, 1e8)
        ref = FileRef("program_1", main_program=True)
        return replace(
            reply,
            apps=(SentApp("app"),),
            files=(program,),
            app_versions=(SentAppVersion("app", 100, platform, (ref,)),),
            workunits=(SentWorkunit("w", "app", *bounds, command_line=str(self.gate)),),
            outputs=(ExpectedFile("w_0_0", 30_000, (self.url + "file_upload_handler",)),),
            results=(SentResult("w_0", "w", time.time() + 3600, platform, 100, (output,)),),
        )

    def upload(self, body: bytes) -> bytes:
        reader = HeaderReader()
        assert reader.feed(body)
        assert reader.request is not None
        self.uploads.append(reader.request)
        if isinstance(reader.request, SizeQuery):
            return write_upload_reply(UploadReply(UploadStatus.OK, file_size=0))
        self.uploaded = reader.rest
        return write_upload_reply(UploadReply(UploadStatus.OK))


class _Handler(BaseHTTPRequestHandler):
    project: Project

    def do_GET(self) -> None:
        self._answer(self.project.pages(self.path))

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        work = self.project.schedule if self.path.endswith("scheduler") else self.project.upload
        self._answer(work(body))

    def _answer(self, body: bytes | None) -> None:
        self.send_response(404 if body is None else 200)
        self.send_header("Content-Length", str(len(body or b"")))
        self.end_headers()
        self.wfile.write(body or b"")

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Project]:
    project = Project(tmp_path / "gate")
    thread = threading.Thread(target=project.server.serve_forever, args=(0.05,))
    thread.start()
    yield project
    project.server.shutdown()
    thread.join()
    project.server.server_close()


def has_running_task(client: RealClient) -> bool:
    return any(task.fraction_done > 0 for task in client.tasks())


def test_a_client_starts_takes_commands_and_leaves_nothing_behind(tmp_path: Path) -> None:
    with RealClient(tmp_path / "client") as client:
        pid = client.pid
        assert client.tasks() == []
        assert "Starting BOINC client version" in client.messages()
    assert command_of(pid) == ""


def test_a_client_computes_a_job_and_accepts_a_new_key(tmp_path: Path, project: Project) -> None:
    with RealClient(tmp_path / "client") as client:
        client.attach(project.url, "the-key")
        client.wait_for(lambda: has_running_task(client), "its job is under way")
        project.former, project.key = project.key, SigningKey.generate()
        client.update(project.url)
        key = project.key.public_text.strip()
        client.wait_for(lambda: project.requests[-1].code_sign_key == key, "it has the new key")
        project.gate.touch()
        client.wait_for(lambda: any(each.results for each in project.requests), "it reports")
        log = client.messages()
    first = project.requests[0]
    assert (first.authenticator, first.hostid, first.code_sign_key) == ("the-key", 0, "")
    assert project.requests[1].hostid == 7
    assert "Grüße <3" in log
    assert "Tests & trials" in log
    (result,) = next(each.results for each in project.requests if each.results)
    assert result.success, result.stderr
    assert f"argument {project.gate}" in result.stderr
    assert result.files[0].md5 == hashlib.md5(OUTPUT).hexdigest()
    assert [type(each) for each in project.uploads] == [SizeQuery, Upload]
    assert project.uploaded == OUTPUT


def test_a_client_reports_jobs_in_progress_trickles_and_aborts(
    tmp_path: Path, project: Project
) -> None:
    with RealClient(tmp_path / "client") as client:
        client.attach(project.url, "the-key")
        client.wait_for(lambda: has_running_task(client), "its job is under way")
        client.update(project.url)
        client.wait_for(lambda: any(each.in_progress for each in project.requests), "it tells")
        client.task(project.url, "w_0", "abort")
        client.wait_for(lambda: not has_running_task(client), "it has ended")
        client.update(project.url)
        client.wait_for(lambda: any(each.results for each in project.requests), "it reports")
    request = next(each for each in project.requests if each.in_progress)
    assert request.other_results == ("w_0",)
    (job,) = request.in_progress
    assert job.name == "w_0"
    assert 0 < job.time_remaining < 3600
    assert 0 < job.deadline - time.time() < 3600
    trickles = [trickle for each in project.requests for trickle in each.trickles]
    assert len(trickles) == 1
    assert (trickles[0].result_name, trickles[0].variety) == ("w_0", "hints")
    assert trickles[0].text == "<half/> & more"
    assert abs(trickles[0].time - time.time()) < 3600
    (result,) = next(each.results for each in project.requests if each.results)
    assert (result.state, result.exit_status) == (ClientState.ABORTED, 203)
