"""A simulated BOINC client, which builds requests and parses replies without doing any I/O.

Scheduler requests are a recording from a real 7.20.5 client with this host's values filled in, so
they have a realistic size and content. Uploads are built with the protocol package's own writer.
Replies are searched only for the elements that a client acts on, because the load generator shares
its CPU with the server under test.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol.upload import Upload
from tests.pymw_bridge.boinc.protocol.upload_client import write_upload_header

__all__ = ["AssignedJob", "AttachedHost", "BadReply", "Output", "SimulatedClient", "trusted_key"]

RECORDING = Path(__file__).parents[2] / "tests/data/boinc/6_report_while_computing_request.xml"
CPUS = 4
MAX_OUTPUT_BYTES = 16_000_000
ELAPSED = 60.0
_HEADERS = (
    "User-Agent: BOINC client (x86_64-pc-linux-gnu 7.20.5)\r\n"
    "Accept: */*\r\n"
    "Accept-Encoding: deflate, gzip\r\n"
    "Content-Type: application/x-www-form-urlencoded\r\n"
)
_RESULT = re.compile(rb"<result>\n.*?</result>\n", re.DOTALL)
_FILE = re.compile(rb"<file_info>\n.*?</file_info>\n", re.DOTALL)
_OTHERS = re.compile(rb"<other_results>\n.*?</other_results>\n", re.DOTALL)
_KEY = re.compile(rb"<code_sign_key>\n(.*?)</code_sign_key>", re.DOTALL)
_SENT = re.compile(rb"<upload_url>([^<]+)</upload_url>")
_ACK = re.compile(rb"<result_ack>")


class BadReply(Exception):
    """Raised for a reply that this project should never send to a well-behaved client."""


@dataclass(frozen=True, slots=True)
class Output:
    """The output file that every simulated job uploads, with its MD5 hex digest."""

    content: bytes
    md5: str

    @classmethod
    def of(cls, content: bytes) -> Output:
        return cls(content, hashlib.md5(content, usedforsecurity=False).hexdigest())


@dataclass(frozen=True, slots=True)
class AttachedHost:
    """A host that is registered with the project: its host ID and its device's account key."""

    hostid: int
    key: str


@dataclass(frozen=True, slots=True)
class AssignedJob:
    """A job assigned to a client: the BOINC result name and the URL path for uploading
    its output.
    """

    name: str
    upload_path: str


class SimulatedClient:
    """One simulated host, which finishes all its jobs before it contacts the scheduler again."""

    def __init__(self, attached: AttachedHost, scheduler_url: str, output: Output) -> None:
        self.jobs: list[AssignedJob] = []
        self._seqno = 0
        self._output = output
        url = urlsplit(scheduler_url)
        self._path, self._headers = url.path, f"Host: {url.netloc}\r\n{_HEADERS}"
        self._before, self._after = _request_template(attached)

    def upload(self, job: AssignedJob) -> bytes:
        """Return the HTTP request that uploads a job's output."""
        content = self._output.content
        header = Upload(f"{job.name}_0", MAX_OUTPUT_BYTES, len(content), self._output.md5)
        return self._post(job.upload_path, write_upload_header(header) + content)

    def scheduler_request(self, wanted: int) -> bytes:
        """Return the HTTP request that reports all assigned jobs and requests `wanted` new ones."""
        reports = b"".join(self._report(job) for job in self.jobs)
        body = self._before + reports + self._after
        body = body.replace(b"{seqno}", b"%d" % self._seqno).replace(b"{wanted}", b"%d" % wanted)
        return self._post(self._path, body)

    def handle_reply(self, reply: bytes) -> tuple[int, int]:
        """Process a scheduler reply and return the numbers of acknowledged and of new results.

        Raises BadReply unless every reported result is acknowledged.
        """
        acknowledged = len(_ACK.findall(reply))
        if b"</scheduler_reply>" not in reply or acknowledged < len(self.jobs):
            raise BadReply(reply[:2000].decode("utf-8", "replace"))
        self._seqno += 1
        paths = [urlsplit(url.decode("ascii")).path for url in _SENT.findall(reply)]
        self.jobs = [AssignedJob(path.split("/")[-2], path) for path in paths]
        return acknowledged, len(paths)

    @staticmethod
    def check_upload_reply(reply: bytes) -> None:
        """Raise BadReply unless the server accepted the upload."""
        if b"<status>0</status>" not in reply:
            raise BadReply(reply[:2000].decode("utf-8", "replace"))

    def _report(self, job: AssignedJob) -> bytes:
        output = self._output
        name = job.name.encode("ascii")
        values = (name, name, len(output.content), output.md5.encode("ascii"))
        return _report_template() % values

    def _post(self, path: str, body: bytes) -> bytes:
        head = f"POST {path} HTTP/1.1\r\n{self._headers}Content-Length: {len(body)}\r\n\r\n"
        return head.encode("ascii") + body


def trusted_key() -> str:
    """Return the code-signing public key that the simulated clients trust.

    The key comes from the recorded real request, and the project under test must use it.
    """
    found = _KEY.search(_recording())
    if found is None:
        raise ValueError(f"{RECORDING.name} has no <code_sign_key>")
    return found[1].decode("ascii")


@cache
def _recording() -> bytes:
    return RECORDING.read_bytes()


def _replace_elements(text: bytes, **values: str) -> bytes:
    """Replace the content of the first XML element with each given tag name."""
    for tag, value in values.items():
        element = re.compile(rb"<%b>[^<]*</%b>" % (tag.encode(), tag.encode()))
        text, found = element.subn(f"<{tag}>{value}</{tag}>".encode(), text, count=1)
        if not found:
            raise ValueError(f"{RECORDING.name} has no <{tag}>")
    return text


def _request_template(attached: AttachedHost) -> tuple[bytes, bytes]:
    """Return the parts of a host's scheduler request before and after the result reports.

    The parts contain the placeholders `{seqno}` and `{wanted}`.
    """
    before, after = _RESULT.split(_recording(), maxsplit=1)
    before = _replace_elements(
        before,
        authenticator=attached.key,
        hostid=str(attached.hostid),
        rpc_seqno="{seqno}",
        work_req_seconds=str(CPUS),
        cpu_req_secs=str(CPUS),
        cpu_req_instances="{wanted}",
        domain_name=f"pc-{attached.hostid}",
        host_cpid=f"{attached.hostid:032x}",
        p_ncpus=str(CPUS),
    )
    return before, _OTHERS.sub(b"<other_results>\n</other_results>\n", after)


@cache
def _report_template() -> bytes:
    """Return a `%` template for a result report.

    Its arguments are the result name (twice), the output's size and the output's MD5.
    """
    found = _RESULT.search(_recording())
    if found is None:
        raise ValueError(f"{RECORDING.name} reports nothing")
    report = _replace_elements(
        found[0].replace(b"%", b"%%"), name="%s", final_elapsed_time=str(ELAPSED), version_num="100"
    )
    file = b"<file_info>\n    <name>%s_0</name>\n    <nbytes>%d</nbytes>\n"
    file += b"    <max_nbytes>%d.0</max_nbytes>\n" % MAX_OUTPUT_BYTES
    file += b"    <md5_cksum>%s</md5_cksum>\n</file_info>\n"
    return _FILE.sub(lambda _: file, report)
