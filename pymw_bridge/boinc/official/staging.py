"""Upload of input files to an official BOINC server. A shared file is uploaded only once."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.replies import BrokenReply, RequestRejected

__all__ = ["Staging", "staged_name"]

_MAX_NAMES = 1000  # per request
# PHP's default limits for one request.
_MAX_FILES = 20
_MAX_BYTES = 7_000_000


def staged_name(md5: str) -> str:
    """Return a file's name on the server, which is derived from the content and never reused."""
    return f"jf_{md5}"


class Staging:
    """Uploads input files, and remembers which files the project already has."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._uploaded: set[str] = set()

    def stage(self, files: Mapping[str, Path]) -> None:
        """Upload the files that the project lacks. `files` maps names on the server to local paths.

        Raises OSError if a file cannot be read or its content has changed.
        """
        unknown = [name for name in files if name not in self._uploaded]
        for at in range(0, len(unknown), _MAX_NAMES):
            names = unknown[at : at + _MAX_NAMES]
            absent = self._client.missing_files(names)
            for group in _upload_groups({name: files[name] for name in absent}):
                self._upload(group)
            self._uploaded.update(names)

    def forget(self, names: Iterable[str]) -> None:
        """Record that the project does not have these files, so that they are uploaded again."""
        self._uploaded.difference_update(names)

    def _upload(self, group: list[tuple[str, bytes]]) -> None:
        try:
            self._client.upload(group)
        except RequestRejected as refusal:
            if "can't parse" not in str(refusal) and "exceeds" not in str(refusal):
                raise
            raise RequestRejected(
                f"the server rejected a file of {max(len(content) for _, content in group):,}"
                " bytes; ask the project's operator to raise upload_max_filesize and"
                " post_max_size in php.ini"
            ) from refusal
        except BrokenReply:  # also raised if another master uploaded the files first
            if self._client.missing_files([name for name, _ in group]):
                raise


def _upload_groups(files: Mapping[str, Path]) -> Iterator[list[tuple[str, bytes]]]:
    """Yield non-empty lists of (name, content) that each fit into one request."""
    group: list[tuple[str, bytes]] = []
    size = 0
    for name, path in files.items():
        content = path.read_bytes()
        if name != staged_name(hashlib.md5(content, usedforsecurity=False).hexdigest()):
            raise OSError(f"{path} has changed since it was submitted")
        if group and (len(group) == _MAX_FILES or size + len(content) > _MAX_BYTES):
            yield group
            group, size = [], 0
        group.append((name, content))
        size += len(content)
    if group:
        yield group
