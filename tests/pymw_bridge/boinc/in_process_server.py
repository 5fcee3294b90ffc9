"""Where hosts of tests ask: a project's scheduler, uploads and downloads, in this process."""

from __future__ import annotations

import hashlib
import io
from abc import ABC, abstractmethod
from collections.abc import Callable
from pathlib import Path
from urllib.parse import urlsplit

from pymw_bridge.boinc.protocol import read_reply, write_request
from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.protocol.upload import (
    Upload,
    UploadStatus,
    read_upload_reply,
    write_upload_header,
)
from pymw_bridge.boinc.scheduler import handle
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.transfer.downloads import Downloads
from pymw_bridge.boinc.transfer.uploads import Uploads


class Desk(ABC):
    """What a `ScriptedHost` needs of a project; `parts` says which answer."""

    store: Store
    clock: Callable[[], float]

    @abstractmethod
    def parts(self) -> tuple[ProjectSettings, Uploads, Downloads]:
        """As they are now."""

    def rpc(self, request: SchedulerRequest) -> SchedulerReply:
        """One scheduler RPC."""
        settings, uploads, _ = self.parts()
        body = write_request(request)
        now = self.clock()
        return read_reply(
            handle(self.store, settings, body, now=now, ip="127.0.0.1", outputs=uploads)
        )

    def fetch(self, url: str) -> Path:
        """Where what a download address leads to lies."""
        _, _, downloads = self.parts()
        rest = urlsplit(url).path.partition("/download/")[2].split("/")
        found = downloads.public(*rest) if len(rest) == 1 else downloads.private(*rest)
        assert found is not None, f"{url} leads nowhere"
        return found.path

    def send(self, url: str, name: str, data: bytes) -> bool:
        """Upload an output; whether it was taken."""
        _, uploads, _ = self.parts()
        result, token = urlsplit(url).path.partition("/file_upload_handler/")[2].split("/")[:2]
        md5 = hashlib.md5(data).hexdigest()
        head = write_upload_header(Upload(name, max_nbytes=10**9, nbytes=len(data), md5=md5))
        body = io.BytesIO(head + data)
        reply = uploads.receive(result, token, body.read, len(head + data))
        return read_upload_reply(reply).status is UploadStatus.OK
