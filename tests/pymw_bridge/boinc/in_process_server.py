"""In-process access to a project's scheduler, upload and download handlers, for test hosts."""

from __future__ import annotations

import hashlib
import io
from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.protocol.upload import Upload, UploadStatus
from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.protocol.upload_client import read_upload_reply, write_upload_header


class InProcessServer(ABC):
    """Base class for the in-process BOINC server that a fake host (`ScriptedHost`) contacts.

    Subclasses implement `parts`.
    """

    store: Store
    clock: Callable[[], float]

    @abstractmethod
    def parts(self) -> tuple[ProjectSettings, Uploads, Downloads]:
        """Return the project's current settings, upload handler and download handler."""

    def rpc(self, request: SchedulerRequest) -> SchedulerReply:
        """Perform one scheduler RPC and return the parsed reply."""
        settings, uploads, _ = self.parts()
        body = write_request(request)
        now = self.clock()
        return read_reply(
            handle(self.store, settings, body, now=now, ip="127.0.0.1", outputs=uploads)
        )

    def fetch(self, url: str) -> Path:
        """Return the local path of the file that a download URL refers to."""
        _, _, downloads = self.parts()
        rest = urlsplit(url).path.partition("/download/")[2].split("/")
        found = downloads.public(*rest) if len(rest) == 1 else downloads.private(*rest)
        assert found is not None, f"{url} leads nowhere"
        return found.path

    def send(self, url: str, name: str, data: bytes) -> bool:
        """Upload an output file and return True if the server accepted it."""
        _, uploads, _ = self.parts()
        result, token = urlsplit(url).path.partition("/file_upload_handler/")[2].split("/")[:2]
        md5 = hashlib.md5(data).hexdigest()
        head = write_upload_header(Upload(name, max_nbytes=10**9, nbytes=len(data), md5=md5))
        body = io.BytesIO(head + data)
        reply = uploads.receive(result, token, body.read, len(head + data))
        return read_upload_reply(reply).status is UploadStatus.OK
