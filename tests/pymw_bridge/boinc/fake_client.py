"""The protocol side of a fake BOINC client: its state, requests and result reports.

Subclasses add the transport. `sqlite_project.Client` calls a project in this process, and
`tests.tournament.volunteers.boinc_client` calls the Django site.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.request import (
    HostInfo,
    ReportedFile,
    ReportedResult,
    SchedulerRequest,
)
from pymw_bridge.boinc.protocol.upload import Upload
from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.states import ClientState
from pymw_bridge.boinc.store import Store
from tests.pymw_bridge.boinc.protocol.upload_client import write_upload_header

LINUX = "x86_64-pc-linux-gnu"
OUTPUT = b"the output of a job"

PC = HostInfo(
    host_cpid="c" * 32,
    domain_name="pc",
    os_name="Linux Debian",
    os_version="12",
    p_vendor="AuthenticAMD",
    p_model="a processor",
    p_ncpus=4,
    m_nbytes=16e9,
    d_total=1e12,
    d_free=1e11,
)


def md5(content: bytes) -> str:
    return hashlib.md5(content).hexdigest()


@dataclass
class FakeClient:
    """A fake BOINC client's state for one project, from which it builds scheduler requests."""

    key: str
    host: HostInfo = PC
    platforms: tuple[str, ...] = (LINUX,)
    hostid: int = 0
    seqno: int = 0
    code_sign_key: str = ""
    jobs: list[str] = field(default_factory=list)

    def request(self, **fields: object) -> SchedulerRequest:
        """Build the next scheduler request. It requests no work unless `fields` overrides that."""
        request = SchedulerRequest(
            authenticator=self.key,
            hostid=self.hostid,
            rpc_seqno=self.seqno,
            client_version=(7, 20, 5),
            platforms=self.platforms,
            code_sign_key=self.code_sign_key,
            host=self.host,
            other_results=tuple(self.jobs),
        )
        return replace(request, **fields)

    def learn(self, reply: SchedulerReply) -> SchedulerReply:
        """Update the client's host ID, sequence number, signing key and jobs from a reply."""
        if reply.hostid:
            self.hostid, self.seqno = reply.hostid, 0
        elif self.hostid:
            self.seqno += 1
        self.code_sign_key = reply.code_sign_key.strip() or self.code_sign_key
        dropped = {*reply.acks, *reply.aborts, *reply.aborts_if_not_started}
        self.jobs = [name for name in self.jobs if name not in dropped]
        self.jobs += [job.name for job in reply.results if job.name not in self.jobs]
        return reply

    def rest(self, *names: str) -> tuple[str, ...]:
        """Return the names of the client's jobs, excluding `names`."""
        return tuple(job for job in self.jobs if job not in names)


def success_report(name: str, content: bytes = OUTPUT, **fields: object) -> ReportedResult:
    """Build the report for a result that was computed and uploaded successfully."""
    report = ReportedResult(
        name=name,
        state=ClientState.FILES_UPLOADED,
        cpu_time=10.0,
        elapsed=12.0,
        platform=LINUX,
        version_num=100,
        files=(ReportedFile(f"{name}_0", len(content), md5(content)),),
    )
    return replace(report, **fields)


def is_deferred(reply: SchedulerReply) -> bool:
    """Return True if the scheduler reply only asks the client to retry in one to two minutes.

    An error or a "project is down" reply would make the client back off for longer each time.
    """
    soon = 60.0 <= reply.request_delay == reply.next_rpc_delay <= 120.0
    done = reply.acks or reply.results or reply.hostid
    return soon and not done and not reply.project_is_down


def upload_header(name: str, content: bytes, **fields: object) -> bytes:
    """Build the XML header that precedes the content in an upload of the file `name`."""
    upload = Upload(name, max_nbytes=10_000_000, nbytes=len(content), md5=md5(content))
    return write_upload_header(replace(upload, **fields))


def store_workunits(
    store: Store, units: Sequence[Workunit], *, results: int = 1, for_trusted: bool = False
) -> list[Workunit]:
    """Store the workunits in `units`, queue `results` unsent results for each, and return the
    stored workunits.
    """
    stored = store.add_workunits(units)
    store.add_results(
        [
            Result(
                0,
                f"{unit.name}_{number}",
                unit.id,
                unit.created,
                priority=unit.priority,
                reach=unit.reach,
                for_trusted=for_trusted,
            )
            for unit in stored
            for number in range(results)
        ]
    )
    return stored
