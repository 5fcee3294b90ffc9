"""A fake BOINC client that speaks the real wire protocol through Django's test client."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace
from itertools import count
from urllib.parse import urlsplit

from django.test import Client

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.protocol import SchedulerReply
from pymw_bridge.boinc.protocol.request import HostInfo
from pymw_bridge.boinc.protocol.upload import UploadReply
from pymw_bridge.boinc.rows import AppFile, AppVersion, InputFile, Workunit
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.transfer.tokens import private_name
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
from tournament.core.files import store
from tournament.volunteers.account_keys import device_key, project_secret
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.project import APP_NAME, APPS, native_app
from tournament.volunteers.services.devices import create_device
from tournament.volunteers.services.people import volunteer_of

SCHEDULER = "/boinc/scheduler"
NUMBERS = count(1)


def publish_app(number: int = 100, app: str = "") -> AppVersion:
    """Publish an app version with a dummy program that can be downloaded but not run."""
    content = f"program {number}".encode()
    sha256 = store.put(content)
    file = AppFile(f"{APP_NAME}_{sha256[:32]}", sha256, md5(content), len(content), "12ab\n.", True)
    version = AppVersion(0, app or native_app(), "Pacman", number, LINUX, "7.20.0", (file,))
    return DjangoStore().add_app_version(version)


def submit_workunits(how_many: int = 1, **fields: object) -> list[Workunit]:
    """Create workunits that each have one private input file and one queued result."""
    units = [_workunit(next(NUMBERS), **fields) for _ in range(how_many)]
    return store_workunits(DjangoStore(), units)


def _workunit(number: int, **fields: object) -> Workunit:
    content = f"task {number}".encode()
    sha256 = store.put(content)
    name = private_name(project_secret(), sha256)
    file = InputFile(name, "task", sha256, md5(content), len(content), private=True)
    now = time.time()
    unit = Workunit(
        id=0,
        name=f"{APP_NAME}_{number:016x}",
        key=f"key {number}",
        app_name=APPS[ENGINE_VERSION],
        created=now,
        transition_time=now + 1e6,
        reach=Reach.VOLUNTEERS,
        files=(file,),
    )
    return replace(unit, **fields)


def make_volunteer_device(user, *, admitted: bool = True, name: str = "laptop"):
    """Register a computer (`Device`) for `user`, and set whether the user is an
    approved volunteer.
    """
    device = create_device(user=user, name=name)
    volunteer = volunteer_of(user=user)
    volunteer.admitted = admitted
    volunteer.save()
    return device


def _computer() -> HostInfo:
    return replace(PC, host_cpid=f"{next(NUMBERS):032x}", domain_name=f"pc{next(NUMBERS)}")


@dataclass
class BoincClient(FakeClient):
    """A fake BOINC client on one computer, attached with a device's account key."""

    host: HostInfo = field(default_factory=_computer)
    http: Client = field(default_factory=Client)

    @classmethod
    def of(cls, user, **options) -> BoincClient:
        return cls(device_key(make_volunteer_device(user, **options)))

    def ask(self, *, work: float = 1e6, **fields: object) -> SchedulerReply:
        """Send a scheduler request for `work` seconds of work, and return the reply."""
        request = self.request(cpu_req_secs=work, cpu_req_instances=4.0, **fields)
        return self.post(write_request(request))

    def post(self, body: bytes) -> SchedulerReply:
        response = self.http.post(SCHEDULER, body, content_type="application/x-www-form-urlencoded")
        assert response.status_code == 200, response.content
        return self.learn(read_reply(response.content))

    def upload(self, url: str, content: bytes = OUTPUT, **changes: object) -> UploadReply:
        """Upload `content` to an upload URL from a scheduler reply."""
        path = urlsplit(url).path
        body = upload_header(path.split("/")[-2] + "_0", content, **changes) + content
        response = self.http.post(path, body, content_type="application/x-www-form-urlencoded")
        assert response.status_code == 200, response.content
        return read_upload_reply(response.content)

    def report(self, *names: str, content: bytes = OUTPUT) -> SchedulerReply:
        """Report the named results as computed and uploaded."""
        reports = tuple(success_report(name, content) for name in names)
        return self.ask(work=0.0, results=reports, other_results=self.rest(*names))

    def get(self, url: str, **headers: str):
        """Download a URL from a scheduler reply."""
        return self.http.get(urlsplit(url).path, headers=headers)
