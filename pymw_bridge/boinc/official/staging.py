"""Input files that many jobs share: uploaded once."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.replies import BrokenReply, Refused

__all__ = ["Staging", "staged_name"]

_MOST_NAMES = 1000  # in one question
# What PHP takes in one request unless its operator says otherwise.
_MOST_FILES = 20
_MOST_BYTES = 7_000_000


def staged_name(md5: str) -> str:
    """The name of a file at the project, which means this content for ever."""
    return f"jf_{md5}"


class Staging:
    """Knows which files the project has."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._there: set[str] = set()

    def bring(self, files: Mapping[str, Path]) -> None:
        """Make sure that files are there, given by their names at the project.

        OSError if one cannot be read, or has another content by now.
        """
        asked = [name for name in files if name not in self._there]
        for at in range(0, len(asked), _MOST_NAMES):
            names = asked[at : at + _MOST_NAMES]
            absent = self._client.absent(names)
            for parcel in _parcels({name: files[name] for name in absent}):
                self._upload(parcel)
            self._there.update(names)

    def forget(self, names: Iterable[str]) -> None:
        """The project says that it does not have these."""
        self._there.difference_update(names)

    def _upload(self, parcel: list[tuple[str, bytes]]) -> None:
        try:
            self._client.upload(parcel)
        except Refused as refusal:
            if "can't parse" not in str(refusal) and "exceeds" not in str(refusal):
                raise
            raise Refused(
                f"the server rejected a file of {max(len(content) for _, content in parcel):,}"
                " bytes; ask the project's operator to raise upload_max_filesize and"
                " post_max_size in php.ini"
            ) from refusal
        except BrokenReply:  # so it answers, too, if another master was faster
            if self._client.absent([name for name, _ in parcel]):
                raise


def _parcels(files: Mapping[str, Path]) -> Iterator[list[tuple[str, bytes]]]:
    """As many files at a time as one request may have; at least one."""
    parcel: list[tuple[str, bytes]] = []
    size = 0
    for name, path in files.items():
        content = path.read_bytes()
        if name != staged_name(hashlib.md5(content, usedforsecurity=False).hexdigest()):
            raise OSError(f"{path} has changed since it was submitted")
        if parcel and (len(parcel) == _MOST_FILES or size + len(content) > _MOST_BYTES):
            yield parcel
            parcel, size = [], 0
        parcel.append((name, content))
        size += len(content)
    if parcel:
        yield parcel
