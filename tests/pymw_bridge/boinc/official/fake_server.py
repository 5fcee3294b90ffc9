"""A stateful fake of the official BOINC server, whose replies match recordings of a real one.

It reproduces these pitfalls of the real server:

- Times are stored in whole seconds.
- A job name can never be reused.
- A batch accepts jobs only once.
- Output files may be deleted early.
- Replies may contain PHP warnings, or get lost.
- The project may be down for maintenance.
- Templates may be rewritten while they are being read.
- Each volunteer gets at most one instance of a job.
"""

from __future__ import annotations

import hashlib
import re
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

KEY = "0123456789abcdef0123456789abcdef"
_PROLOG = '<?xml version="1.0" encoding="ISO-8859-1" ?>\n'
_PHP = (
    "<br />\n<b>Deprecated</b>:  Function strftime() is deprecated in"
    " <b>/srv/html/inc/submit_util.inc</b> on line <b>53</b><br />\n"
)
OPEN = ("UNSENT", "IN_PROGRESS")
_END = "        </{0}>\n    "  # same whitespace as the recorded replies


class Refusal(Exception):
    """An error to return in the reply. BOINC uses the error number -1 for nearly everything."""

    def __init__(self, text: str, number: int = -1) -> None:
        super().__init__(text)
        self.number = number


class Crash(Exception):
    """Simulates the server's PHP script crashing in the middle of a reply."""


@dataclass
class Job:
    id: int
    name: str
    batch: int
    priority: int
    files: dict[str, str]  # the name that the app opens -> the file name on the server
    own: list[str]  # physical names of files deleted when the job ends
    changed: int
    status: str = "UNSENT"
    error: str = ""
    exit_statuses: tuple[int, ...] = ()
    quorum: int = 1
    copies: int = 1
    sent: int = 0
    template: str = ""  # the output template
    outputs: list[bytes | None] = field(default_factory=list)  # per instance; None = deleted


@dataclass
class Batch:
    id: int
    name: str
    app: str
    owner: str
    created: int
    state: int = 0
    completed: int = 0


@dataclass
class Project:
    """The state of the fake BOINC project, and its handlers for the remote job submission API.

    Three lists of operation names inject failures. `lose` discards the operation's next reply,
    `drop` discards its next request, and `crash` makes the server fail without performing the
    operation.
    """

    clock: Callable[[], float] = time.time
    apps: tuple[str, ...] = ("pymw",)
    submitters: tuple[str, ...] = (KEY,)
    accounts: tuple[str, ...] = (KEY,)
    noisy: bool = False
    maintenance: bool = False
    own_templates: bool = False
    deletes_early: bool = False
    deletes_soon: bool = False  # delete each output after its first download
    validates: bool = True
    people: int = 100
    max_request_bytes: int = 8_000_000
    max_file_bytes: int = 2_000_000
    max_files: int = 20
    lose: list[str] = field(default_factory=list)
    drop: list[str] = field(default_factory=list)
    crash: list[str] = field(default_factory=list)
    asked: list[str] = field(default_factory=list)
    files: dict[str, bytes] = field(default_factory=dict)
    batches: dict[int, Batch] = field(default_factory=dict)
    jobs: dict[str, Job] = field(default_factory=dict)
    lock: threading.RLock = field(default_factory=threading.RLock)

    # Request handling.

    def post(self, text: str, files: list[tuple[str, bytes]]) -> tuple[int, str]:
        """Handle a request and return the HTTP status and the body of the reply."""
        operation = (re.match(r"\s*<(\w+)>", text) or ["", ""])[1]
        with self.lock:
            self.asked.append(operation)
            status, reply = self._answer(operation, text, files)
        noise = _PHP if self.noisy else ""
        return status, f"{_PROLOG}{noise}{reply}{noise}"

    def _answer(self, operation: str, text: str, files: list) -> tuple[int, str]:
        handler = getattr(self, f"_on_{operation}", None)
        try:
            root = ET.fromstring(text)
        except ET.ParseError:
            return 200, _error(Refusal(f"can't parse request message: {escape(text[:100])}"))
        if handler is None:
            return 200, _error(Refusal("bad command"))
        try:
            if self.maintenance:
                raise Refusal("project down for maintenance", -183)
            if operation != "ping":
                self._authenticate(root)
            if operation in self.crash:
                self.crash.remove(operation)
                raise Crash
            content = handler(root, text, files) if operation.endswith("files") else handler(root)
        except Refusal as refusal:
            return 200, f"<{operation}>\n{_error(refusal)}</{operation}>\n"
        except Crash:
            fatal = (
                "<br />\n<b>Fatal error</b>:  Uncaught mysqli_sql_exception\n" if self.noisy else ""
            )
            return 200 if self.noisy else 500, f"<{operation}>\n{fatal}"
        return 200, f"<{operation}>\n{content}{_END.format(operation)}"

    def _authenticate(self, root: ET.Element) -> None:
        key = root.findtext("authenticator")
        if not key:
            raise Refusal("no authenticator")
        if key not in self.accounts:
            raise Refusal("bad authenticator")
        app = root.findtext(".//app_name")
        if app and app not in self.apps:
            raise Refusal(f"app not found: {app}")
        if key not in self.submitters:
            raise Refusal("no submit access" if app else "no file access")

    def _batch(self, root: ET.Element) -> Batch:
        number = root.findtext(".//batch_id")
        if not number:
            raise Refusal("batch not specified")
        if int(number) not in self.batches:
            raise Refusal("no such batch")
        return self.batches[int(number)]

    def jobs_of(self, batch: Batch) -> list[Job]:
        return [job for job in self.jobs.values() if job.batch == batch.id]

    # Operations.

    def _on_ping(self, root: ET.Element) -> str:
        return "<success>1</success>\n"

    def _on_create_batch(self, root: ET.Element) -> str:
        return f"<batch_id>{self._new_batch(root).id}</batch_id>\n"

    def _new_batch(self, root: ET.Element) -> Batch:
        number = len(self.batches) + 1
        name, app = root.findtext(".//batch_name") or "", root.findtext(".//app_name") or ""
        owner = root.findtext("authenticator") or ""
        batch = self.batches[number] = Batch(number, name, app, owner, int(self.clock()))
        return batch

    def _on_submit_batch(self, root: ET.Element) -> str:
        batch = self._batch(root)
        if batch.state != 0:
            raise Refusal("batch not in init state")
        made = [self._build_job(batch, each) for each in root.iterfind(".//job")]
        for job, _ in made:
            if job.name in self.jobs:
                raise Refusal(
                    f"create_work failed: Database error: Duplicate entry '{job.name}' for key"
                    f" 'name'\nquery=insert into workunit values (0, '<file_info>', {'x' * 999})"
                )
        written = {job.template for job, _ in made}
        for job in self.jobs.values():
            if job.status == "UNSENT" and job.template in written:  # a rare race in BOINC
                job.status, job.sent = "IN_PROGRESS", job.copies
        for job, inline in made:
            self.jobs[job.name] = job
            job.id = len(self.jobs)
            self.files.update(inline)
        batch.state = 1
        return f"<batch_id>{batch.id}</batch_id>\n"

    def _build_job(self, batch: Batch, element: ET.Element) -> tuple[Job, dict[str, bytes]]:
        name = element.findtext("name") or ""
        template = element.find("input_template")
        if self.own_templates or template is None:
            raise Refusal("couldn't parse input template file")
        assert re.fullmatch(r"[A-Za-z0-9_.-]{1,100}", name)
        for part in (template, element.find("output_template")):
            text = ET.tostring(part, "unicode")
            assert not set(text) & set("'\"\\"), "quotes break the server's SQL statement"
            assert "<result>" not in text or "<result>\n" in text, "no host would ever get it"
        names, own, inline = [], [], {}
        infos = template.findall("file_info")
        for source, info in zip(element.findall("input_file"), infos, strict=True):
            text = source.findtext("source") or ""
            if source.findtext("mode") == "inline":
                text = self._inline(text, inline)
            elif text not in self.files:
                raise Refusal(
                    f"create_work failed: md5_file: can't open /srv/download/244/{text}\n"
                    "md5_file: No such file or directory"
                )
            names.append(text)
            own += [] if info.find("no_delete") is not None else [text]
        opened = [ref.findtext("open_name") for ref in template.iterfind("workunit/file_ref")]
        files = dict(zip(opened, names, strict=True))
        priority = int(element.findtext("priority") or 0)
        job = Job(0, name, batch.id, priority, files, own, int(self.clock()))
        job.quorum = int(template.findtext("workunit/min_quorum") or 1)
        job.copies = int(template.findtext("workunit/target_nresults") or 1)
        job.template = ET.tostring(element.find("output_template"), "unicode")
        return job, inline

    def _inline(self, text: str, inline: dict[str, bytes]) -> str:
        if not text:
            raise Refusal(
                "can't write to file /srv/download/28f/jf_d41d8cd98f00b204e9800998ecf8427e"
            )
        content = text.encode()
        name = f"jf_{hashlib.md5(content).hexdigest()}"
        inline[name] = content
        return name

    def _on_query_batches(self, root: ET.Element) -> str:
        mine = [one for one in self.batches.values() if one.owner == root.findtext("authenticator")]
        listed = [
            f"    <batch>\n{self._batch_xml(one)}   </batch>\n" for one in mine if one.state != 4
        ]
        return "".join(listed)

    def _batch_xml(self, batch: Batch) -> str:
        jobs = self.jobs_of(batch)
        over = [job for job in jobs if job.status in ("DONE", "ERROR")]
        fields = {
            "id": batch.id,
            "create_time": batch.created,
            "expire_time": 0,
            "est_completion_time": 0,
            "njobs": len(jobs),
            "fraction_done": len(over) / len(jobs) if jobs else 0,
            "nerror_jobs": sum(job.status == "ERROR" for job in jobs),
            "state": batch.state,
            "completion_time": batch.completed,
            "credit_estimate": 0,
            "credit_canonical": 0,
            "name": batch.name,
            "app_name": batch.app,
        }
        return "\n" + "".join(
            f"        <{name}>{value}</{name}>\n" for name, value in fields.items()
        )

    def _on_query_batch(self, root: ET.Element) -> str:
        batch = self._batch(root)
        details = root.findtext("get_job_details") == "1"
        return self._batch_xml(batch) + "".join(
            self._detail(job, details) for job in self.jobs_of(batch)
        )

    def _detail(self, job: Job, details: bool) -> str:
        lines = [f"<id>{job.id}</id>", f"<name>{job.name}</name>"]
        lines.append(
            f"<canonical_instance_id>{job.id * (job.status == 'DONE')}</canonical_instance_id>"
        )
        if details:
            labels = {"UNSENT": "queued", "IN_PROGRESS": "in_progress", "DONE": "done"}
            lines += ["<cpu_time>1</cpu_time>"] if job.status == "DONE" else []
            lines += [f"<error>{job.error}</error>"] if job.error else []
            lines += [f"<exit_status>{status}</exit_status>" for status in job.exit_statuses]
            lines.append(f"<status>{labels.get(job.status, 'error')}</status>")
        return (
            "        <job>\n" + "".join(f"        {line}\n" for line in lines) + "        </job>\n"
        )

    def _on_query_batch2(self, root: ET.Element) -> str:
        """Return the jobs changed after `min_mod_time`, comparing whole seconds as BOINC does.

        BOINC does not guarantee the order of batches, so they are returned in reverse.
        """
        since = float(root.findtext("min_mod_time") or 0)
        text = f"<server_time>{self.clock():.4f}</server_time>\n"
        for name in reversed(root.findall("batch_name")):
            batch = next((one for one in self.batches.values() if one.name == name.text), None)
            if batch is None:
                raise Refusal(f"no batch named {name.text}")
            jobs = [job for job in self.jobs_of(batch) if job.changed > since]
            text += f"   <batch_size>{len(jobs)}</batch_size>\n"
            for job in jobs:
                text += f"    <job>\n        <job_name>{job.name}</job_name>\n"
                text += f"        <status>{job.status}</status>\n    </job>\n"
        return text

    def _on_query_job(self, root: ET.Element) -> str:
        number = int(root.findtext("job_id") or 0)
        job = next((one for one in self.jobs.values() if one.id == number), None)
        if job is None:
            raise Refusal("no such job")
        labels = {
            "UNSENT": "Unsent",
            "IN_PROGRESS": "In progress",
            "DONE": "Completed and validated",
        }
        state = labels.get(job.status, "Error while computing")
        if job.status == "IN_PROGRESS" and job.outputs:
            state = "Completed, waiting for validation"
        states = [state]
        if job.status == "IN_PROGRESS" and (failed := len(job.exit_statuses)):
            states = failed * ["Error while computing"] + [state if job.sent > failed else "Unsent"]
        return "".join(
            f"    <instance>\n        <name>{job.name}_{number}</name>\n"
            f"        <state>{state}</state>\n</instance>\n"
            for number, state in enumerate(states)
        )

    def _on_query_completed_job(self, root: ET.Element) -> str:
        job = self.jobs.get(root.findtext("job_name") or "")
        if job is None:
            raise Refusal("no such job")
        if job.status != "DONE":
            raise Crash
        return "<completed_job>\n   <error_mask>0</error_mask>\n</completed_job>\n"

    def _on_abort_jobs(self, root: ET.Element) -> str:
        text = ""
        for name in root.iterfind("job_name"):
            job = self.jobs.get(name.text or "")
            if job is None:
                raise Refusal(f"no job {name.text}")
            self.end(job, error="cancelled", statuses=job.exit_statuses)
            text += f"<aborted {job.name}>\n"
        if not text:
            raise Refusal("no jobs specified")
        return f"{text}<success>1</success>\n"

    def _on_abort_batch(self, root: ET.Element) -> str:
        return self._close(self._batch(root), 3)

    def _on_retire_batch(self, root: ET.Element) -> str:
        return self._close(self._batch(root), 4)

    def _close(self, batch: Batch, state: int) -> str:
        for job in self.jobs_of(batch):
            if job.status not in ("DONE", "ERROR"):
                self.end(job, error="cancelled")
        batch.state = state
        return "<success>1</success>\n"

    def _on_get_templates(self, root: ET.Element) -> str:
        if not self.own_templates:
            raise Refusal("template file missing")
        return "<templates>\n<input_template>\n</input_template>\n</templates>\n"

    def _on_query_files(self, root: ET.Element, text: str, files: list) -> str:
        if root.findtext("batch_id") != "0":
            raise Crash
        names = [name.text for name in root.iterfind("phys_name")]
        absent = "".join(
            f"<file>{n}</file>\n" for n, name in enumerate(names) if name not in self.files
        )
        return f"<absent_files>\n{absent}</absent_files>\n"

    def _on_upload_files(self, root: ET.Element, text: str, files: list) -> str:
        names = [name.text or "" for name in root.iterfind("phys_name")]
        files = files[: self.max_files]
        if len(files) != len(names):
            raise Refusal(
                f"# of uploaded files ({len(files)}) doesn't agree with request ({len(names)})"
            )
        for name, (_, content) in zip(names, files, strict=True):
            if len(content) > self.max_file_bytes:
                raise Refusal(
                    f"{name} upload failed because: The uploaded file exceeds upload_max_filesize"
                    " of php.ini."
                )
            assert name == f"jf_{hashlib.md5(content).hexdigest()}"
            if name in self.files:
                raise Crash
            self.files[name] = content
        return "<success/>\n"

    def output(self, query: dict[str, str]) -> bytes:
        """Return the response body of `get_output.php` for the query parameters."""
        with self.lock:
            self.asked.append("get_output")
            if query["cmd"] == "result_file":
                return self._output_of_copy(query["result_name"], query["auth_str"])
            job = self.jobs.get(query["wu_name"])
            if query["auth_str"] not in self.accounts:
                return b"ERROR: bad authenticator"
            if job is None or job.status != "DONE":
                return f"ERROR: no canonical result for wu {query['wu_name']}".encode()
            return self._file(job, 0)

    def _output_of_copy(self, copy: str, key: str) -> bytes:
        name, _, number = copy.rpartition("_")
        if key not in [hashlib.md5(f"{one}{copy}".encode()).hexdigest() for one in self.accounts]:
            return b"ERROR: bad authenticator"
        if name not in self.jobs or int(number) >= len(self.jobs[name].outputs):
            return f"ERROR: no job instance {copy}".encode()
        return self._file(self.jobs[name], int(number))

    def _file(self, job: Job, number: int) -> bytes:
        output = job.outputs[number]
        if self.deletes_soon:
            job.outputs[number] = None
        if output is None:
            return f"ERROR: no such file /srv/upload/394/{job.name}_{number}_r363_0".encode()
        return output

    # Simulated host activity.

    def next_job(self) -> Job | None:
        """Assign an instance of the next queued job to a host.

        Return the job, or None if none is left.
        """
        with self.lock:
            jobs = self.jobs.values()
            waiting = [
                job
                for job in jobs
                if job.status in OPEN and job.sent < min(job.copies, self.people)
            ]
            if not waiting:
                return None
            job = min(waiting, key=lambda job: (-job.priority, job.id))
            job.status, job.changed = "IN_PROGRESS", int(self.clock())
            job.sent += 1
            return job

    def fail(self, job: Job, status: int) -> None:
        """Record that one instance of the job failed, and create a replacement instance."""
        with self.lock:
            job.exit_statuses += (status,)
            job.copies += 1

    def end(
        self, job: Job, output: bytes | None = None, error: str = "", statuses: tuple[int, ...] = ()
    ) -> None:
        """Record an output or an error for the job.

        The job ends after an error, or once it has enough outputs for its quorum.
        """
        with self.lock:
            if job.status == "ERROR":  # cancelled in the meantime
                return
            if output is not None:
                job.outputs.append(None if self.deletes_early else output)
                if len(job.outputs) < job.quorum or not self.validates:
                    return
            job.status = "ERROR" if error else "DONE"
            job.error, job.exit_statuses, job.changed = error, statuses, int(self.clock())
            batch = self.batches[job.batch]
            for name in job.own:
                self.files.pop(name, None)
            if batch.state == 1 and all(
                one.status in ("DONE", "ERROR") for one in self.jobs_of(batch)
            ):
                batch.state, batch.completed = 2, int(self.clock())


def _error(refusal: Refusal) -> str:
    return (
        f"<error>\n    <error_num>{refusal.number}</error_num>\n"
        f"    <error_msg>{refusal}</error_msg>\n</error>\n"
    )


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    project: Project

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if not self.path.startswith("/lab/"):
            self._send(404, b"<html><h1>Not Found</h1></html>")
            return
        parts = list(_parts(body, self.headers["Content-Type"]))
        request = parts[0][1].decode() if len(body) <= self.project.max_request_bytes else ""
        operation = (re.match(r"\s*<(\w+)>", request) or ["", ""])[1]
        if self._is_lost(self.project.drop, operation):
            return
        status, text = self.project.post(request, parts[1:])
        if not self._is_lost(self.project.lose, operation):
            self._send(status, text.encode())

    def do_GET(self) -> None:
        query = {name: values[0] for name, values in parse_qs(urlsplit(self.path).query).items()}
        self._send(200, self.project.output(query))

    def _is_lost(self, which: list[str], operation: str) -> bool:
        if operation not in which:
            return False
        which.remove(operation)
        self.close_connection = True
        return True

    def _send(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "text/xml;charset=UTF-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_args: object) -> None:
        """Suppress request logging."""


def _parts(body: bytes, kind: str) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each field in a multipart form body."""
    delimiter = b"--" + kind.partition("boundary=")[2].encode()
    for part in body.split(delimiter)[1:-1]:
        head, _, content = part.partition(b"\r\n\r\n")
        name = re.search(rb'name="([^"]*)"', head)
        assert name is not None
        yield name[1].decode(), content.removesuffix(b"\r\n")


@contextmanager
def served(project: Project) -> Iterator[str]:
    """Serve the project over HTTP on the loopback interface, and yield its URL."""
    handler = type("Handler", (_Handler,), {"project": project})
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
    server.daemon_threads = True
    server.handle_error = lambda *_: None  # masters may disconnect abruptly
    thread = threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}/lab/"
    finally:
        server.shutdown()
        server.server_close()
        thread.join()
