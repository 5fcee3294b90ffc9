"""Helpers for serving a standalone project, and a minimal BOINC client that uses real HTTP."""

from __future__ import annotations

import hashlib
import socket
import threading
from contextlib import contextmanager, suppress
from dataclasses import replace
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol import SchedulerRequest
from pymw_bridge.boinc.protocol.request import HostInfo, ReportedFile, ReportedResult
from pymw_bridge.boinc.protocol.upload import Upload
from pymw_bridge.boinc.rows import InputFile, Result, Workunit
from pymw_bridge.boinc.standalone.releases import release
from pymw_bridge.boinc.states import ClientState
from pymw_bridge.boinc.transfer.tokens import private_name, public_name
from pymw_bridge.boinc.worker_build_folder import WorkerFolder
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply, write_upload_header
from tests.subprocesses import WAIT_TIMEOUT

LINUX = "x86_64-pc-linux-gnu"
PROGRAM = b"#!/bin/sh\necho done > result\n"
IMAGE = b"an image " * 20_000
SECRET = b"a private input"
OUTPUT = b"the output of a job " * 1000


def md5(content):
    return hashlib.md5(content).hexdigest()


def publish(project, tmp_path):
    """Release a dummy app version for Linux and return it."""
    program = tmp_path / "worker"
    program.write_bytes(PROGRAM)
    (version,) = release(project, WorkerFolder.at(program, LINUX), number=100)
    return version


def submit(project, number=1):
    """Create a workunit with a private and a public input file, and queue its first result."""
    private, public = (hashlib.sha256(content).hexdigest() for content in (SECRET, IMAGE))
    hidden = private_name(project.settings.secret, private)
    files = (
        InputFile(hidden, "task", private, md5(SECRET), len(SECRET), private=True),
        InputFile(public_name("image", public), "image", public, md5(IMAGE), len(IMAGE), False),
    )
    for file, content in zip(files, (SECRET, IMAGE), strict=True):
        project.store_file(file.name, content)
    unit = Workunit(0, f"pymw_{number:016x}", f"key {number}", "pymw", 1.0, 1e12, files=files)
    (stored,) = project.store.add_workunits([unit])
    project.store.add_results([Result(0, f"{unit.name}_0", stored.id, 1.0)])
    return stored


@contextmanager
def serving(server):
    """Run the server in a thread during the block. Fail the test if it does not stop afterwards."""
    thread = threading.Thread(target=server.serve_forever, args=(0.01,))
    thread.start()
    try:
        yield
    finally:
        server.shutdown()
        thread.join(WAIT_TIMEOUT)
        stopping = threading.Thread(target=server.server_close, daemon=True)
        stopping.start()
        stopping.join(WAIT_TIMEOUT)
        assert not stopping.is_alive(), "the server does not stop"


def connected(server, data=b""):
    """Open a socket to the server, send `data` and return the socket."""
    connection = socket.create_connection(server.server_address[:2], timeout=WAIT_TIMEOUT)
    connection.sendall(data)
    return connection


def read_until_closed(connection):
    """Read from the socket until the peer closes or resets it, and return the bytes."""
    pieces = []
    with suppress(ConnectionError):
        while piece := connection.recv(1 << 16):
            pieces.append(piece)
    return b"".join(pieces)


def upload_path(expected):
    """Return the upload path of an `ExpectedFile`, relative to `/boinc/`."""
    return urlsplit(expected.upload_urls[0]).path.removeprefix("/boinc/")


def upload_bytes(expected, content=OUTPUT, offset=0):
    """Return the body of an upload request: the header, then `content` from `offset`."""
    about = Upload(expected.name, expected.max_nbytes, len(content), md5(content), offset)
    return write_upload_header(about) + content[offset:]


class Volunteer:
    """A minimal BOINC client that tracks its account key, host ID and RPC sequence number."""

    def __init__(self, ask, key):
        self.ask = ask
        self.request = SchedulerRequest(
            authenticator=key,
            client_version=(7, 20, 5),
            platforms=(LINUX,),
            host=HostInfo(host_cpid="c" * 32, p_ncpus=1, m_nbytes=16e9, d_free=1e12, d_total=1e12),
        )

    def contact(self, **fields):
        """Perform one scheduler RPC and return the reply."""
        request = replace(self.request, **fields)
        response, body = self.ask("POST", "scheduler", write_request(request))
        assert response.status == 200
        reply = read_reply(body)
        hostid = reply.hostid or self.request.hostid
        self.request = replace(self.request, hostid=hostid, rpc_seqno=self.request.rpc_seqno + 1)
        return reply

    def fetch(self):
        """Request work and return the scheduler's reply."""
        return self.contact(cpu_req_secs=1.0, cpu_req_instances=1.0)

    def get(self, url, **headers):
        """Download a URL from a scheduler reply, and return the response and its body."""
        return self.ask("GET", urlsplit(url).path.removeprefix("/boinc/"), **headers)

    def upload(self, expected, content=OUTPUT, *, offset=0):
        """Upload `content` as the `ExpectedFile`, starting at `offset`, and return the reply."""
        body = upload_bytes(expected, content, offset)
        _, reply = self.ask("POST", upload_path(expected), body)
        return read_upload_reply(reply)

    def report(self, name, content=OUTPUT):
        """Report a result as successful."""
        file = ReportedFile(f"{name}_0", len(content), md5(content))
        done = ReportedResult(
            name=name, state=ClientState.FILES_UPLOADED, exit_status=0, files=(file,)
        )
        return self.contact(results=(done,))
