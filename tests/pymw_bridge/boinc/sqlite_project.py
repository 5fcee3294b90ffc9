"""A test BOINC project on an SQLite store, and fake clients that use the real protocol."""

from __future__ import annotations

import hashlib
import io
from dataclasses import dataclass, field, replace
from pathlib import Path

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.protocol.upload import UploadReply
from pymw_bridge.boinc.rows import AppFile, AppVersion, InputFile, Result, Workunit
from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.sqlite.store import SqliteStore
from pymw_bridge.boinc.states import Reach, ServerState
from pymw_bridge.boinc.transfer.tokens import private_name, public_name, upload_token
from pymw_bridge.boinc.transfer.uploads import Uploads
from tests.pymw_bridge.boinc.fake_client import (
    LINUX,
    OUTPUT,
    PC,
    FakeClient,
    md5,
    store_workunits,
    success_report,
    upload_header,
)
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply

START = 1_800_000_000.0
KEY_TEXT = "1024\n" + "ab" * 32 + "\n."

SETTINGS = ProjectSettings(
    name="A project",
    master_url="http://127.0.0.1:8000/boinc/",
    secret=b"only for tests",
    public_key=KEY_TEXT,
)


def an_app(app: str = "ctf", number: int = 100, platform: str = LINUX) -> AppVersion:
    name = public_name(app, hashlib.sha256(f"{app} {number} {platform}".encode()).hexdigest())
    program = AppFile(name, "5" * 64, "6" * 32, 1000, "12ab\n.", main_program=True)
    return AppVersion(0, app, "Capture", number, platform, "7.20.0", (program,))


def task_file(number: int, secret: bytes = SETTINGS.secret) -> InputFile:
    content = f"task {number}".encode()
    sha256 = hashlib.sha256(content).hexdigest()
    name = private_name(secret, sha256)
    return InputFile(name, "task", sha256, md5(content), len(content), private=True)


IMAGE = InputFile("image_" + "e" * 32, "image", "e" * 64, "f" * 32, 10_000, sticky=True)


@dataclass
class SqliteProject:
    """A BOINC project for tests, with a manual clock: time advances only when `now` is changed."""

    store: SqliteStore
    folder: Path
    settings: ProjectSettings = SETTINGS
    now: float = START
    numbers: int = 0
    uploads: Uploads = field(init=False)

    def __post_init__(self) -> None:
        self.uploads = Uploads(self.folder / "uploads", self.store, self.settings)

    def configure(self, **changes: object) -> None:
        """Change the project's settings."""
        self.settings = replace(self.settings, **changes)
        self.uploads = Uploads(self.folder / "uploads", self.store, self.settings)

    def publish(self, version: AppVersion | None = None) -> AppVersion:
        return self.store.add_app_version(version or an_app())

    def submit(self, count: int = 1, *, results: int = 1, **fields: object) -> list[Workunit]:
        """Create `count` workunits, queue `results` unsent results for each, and return the
        workunits.
        """
        units = [self._workunit(**fields) for _ in range(count)]
        for_trusted = bool(fields.get("needs_trusted"))
        return store_workunits(self.store, units, results=results, for_trusted=for_trusted)

    def _workunit(self, **fields: object) -> Workunit:
        self.numbers += 1
        unit = Workunit(
            id=0,
            name=f"ctf_{self.numbers:016x}",
            key=f"key {self.numbers}",
            app_name="ctf",
            created=self.now,
            transition_time=self.now + 1e9,
            reach=Reach.VOLUNTEERS,
            files=(task_file(self.numbers), IMAGE),
        )
        return replace(unit, **fields)

    def volunteer(self, name: str, *, admitted: bool = True, **host: object) -> Client:
        """Register a new client for the volunteer `name`. `host` overrides `HostInfo` fields."""
        email = f"{name}@example.com"
        _, key = self.store.add_device(name, created=self.now, email=email, admitted=admitted)
        return Client(key, replace(PC, **host), world=self)

    def result(self, name: str) -> Result:
        return self.store.results_named([name])[name].result

    def results(self, unit: Workunit) -> list[Result]:
        return self.store.results_of([unit.id]).get(unit.id, [])

    def all_in(self, state: ServerState) -> list[Result]:
        ids = range(1, self.numbers + 1)
        every = self.store.results_of(ids).values()
        return [result for group in every for result in group if result.server_state is state]

    def upload(
        self,
        result_name: str,
        content: bytes = OUTPUT,
        *,
        token: str | None = None,
        checksum: str | None = None,
    ) -> UploadReply:
        """Upload a result's output file as a BOINC client would, and return the reply."""
        if token is None:
            token = upload_token(self.settings.secret, result_name)
        changes = {"md5": checksum} if checksum else {}
        body = upload_header(f"{result_name}_0", content, **changes) + content
        stream = io.BytesIO(body)
        return read_upload_reply(self.uploads.receive(result_name, token, stream.read, len(body)))


@dataclass
class Client(FakeClient):
    """A fake BOINC client that calls the project's scheduler in this process."""

    world: SqliteProject = field(kw_only=True)
    ip: str = "192.0.2.1"

    def send(self, request: SchedulerRequest) -> SchedulerReply:
        """Send a request and return the reply without applying it, as if the reply were lost."""
        return read_reply(self.post(write_request(request)))

    def post(self, body: bytes) -> bytes:
        world = self.world
        return handle(
            world.store, world.settings, body, now=world.now, ip=self.ip, outputs=world.uploads
        )

    def call(self, **fields: object) -> SchedulerReply:
        """Perform one scheduler RPC and apply the reply to the client's state."""
        return self.learn(self.send(self.request(**fields)))

    def fetch(self, seconds: float = 1e6, instances: float = 0) -> list[str]:
        """Request work and return the names of the results received."""
        reply = self.call(cpu_req_secs=seconds, cpu_req_instances=instances)
        return [job.name for job in reply.results]

    def report(self, name: str, content: bytes = OUTPUT, **fields: object) -> SchedulerReply:
        """Report a result as computed and uploaded."""
        return self.call(
            results=(success_report(name, content, **fields),), other_results=self.rest(name)
        )

    def compute(self, name: str) -> SchedulerReply:
        """Upload and report a result."""
        self.world.upload(name)
        return self.report(name)
