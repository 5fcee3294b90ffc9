"""Downloads that were uploaded but not yet imported, with the answers given so far.

Each one has a private folder under `VAR_DIR/imports`. Its code enters the file store only when the
import is confirmed.
"""

from __future__ import annotations

import hashlib
import json
import re
import secrets
import shutil
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, replace
from datetime import datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Lock
from typing import Any

from django.conf import settings

from pacman_engine.teams.engine_copies.signs import EngineCopy
from pacman_engine.teams.upload.archive import Limits, read_archive
from pymw_bridge.atomic_file import write_atomically
from tournament.classroom.submission_downloads.contents import (
    Download,
    FoundTeam,
    Person,
    Skipped,
    Superseded,
)
from tournament.classroom.submission_downloads.reader import read_downloads
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.courses.models import Course
from tournament.pipeline.submissions.uploads import display_filename, first_report

from .moodle_groups import with_group_keys

KEEP_HOURS = 24
GONE = (
    "This download has already been imported, or it was discarded. To import it again, upload it"
    " again."
)
READ_LOCK = Lock()  # limits memory use to one download at a time
_TOKEN = re.compile(r"[0-9a-f]{32}")
_MAX_NAME_LENGTH = 60  # characters; a file system allows 255 bytes


@dataclass(frozen=True)
class StagedDownload:
    """Uploaded submissions that await import. `reports` has their first checks, by team key."""

    folder: Path
    filename: str
    download: Download
    reports: Mapping[str, dict[str, object]]

    @property
    def token(self) -> str:
        return self.folder.name

    def answers(self) -> dict[str, str]:
        try:
            return dict(json.loads((self.folder / "answers.json").read_bytes()))
        except FileNotFoundError:
            return {}

    def save_answers(self, given: Mapping[str, str]) -> dict[str, str]:
        """Add `given` to the stored answers, and return all answers."""
        answers = {**self.answers(), **given}
        with suppress(FileNotFoundError):  # another request has finished the import
            write_atomically(self.folder / "answers.json", json.dumps(answers).encode())
        return answers

    def encoding(self) -> list[str]:
        """Return the chosen encoding and the ticket for choosing again, or [] if there is none."""
        try:
            return list(json.loads((self.folder / "encoding.json").read_bytes()))
        except FileNotFoundError:
            return []

    def save_encoding(self, encoding: str, ticket: str) -> None:
        write_atomically(self.folder / "encoding.json", json.dumps([encoding, ticket]).encode())

    def copy_to_store(self, found: FoundTeam) -> None:
        try:
            store.put((self.folder / found.sha256).read_bytes())
        except FileNotFoundError as error:
            raise Refusal(GONE) from error

    def discard(self) -> None:
        _delete(self.folder)


def stage(
    course: Course, filename: str, chunks: Iterable[bytes], encoding: str = ""
) -> StagedDownload:
    """Read an uploaded download and keep its teams for review.

    Raises DownloadError or OSError, or NotUnicode if the download needs an `encoding`.
    """
    delete_expired()
    folder, filename = folder_of(course.pk) / secrets.token_hex(16), display_filename(filename)
    folder.mkdir(mode=0o700, parents=True)
    try:
        download = with_group_keys(_read(course, folder, filename, chunks, encoding), course)
        reports = {
            one.key: first_report(replace(read_archive(folder / one.sha256), remarks=one.remarks))
            for one in download.teams
        }
        document = {"filename": filename, "download": asdict(download), "reports": reports}
        write_atomically(folder / "download.json", json.dumps(document, default=str).encode())
    except BaseException:
        _delete(folder)
        raise
    return StagedDownload(folder, filename, download, reports)


def load(course: Course, token: str) -> StagedDownload | None:
    """Return the course's unconfirmed download with this token, or None if it does not exist."""
    folder = folder_of(course.pk) / token
    if not _TOKEN.fullmatch(token) or _is_expired(folder):
        return None
    try:
        document = json.loads((folder / "download.json").read_bytes())
    except FileNotFoundError:
        return None
    parts = document["download"]
    download = Download(
        teams=tuple(map(_found_team, parts["teams"])),
        skipped=tuple(Skipped(**one | {"people": None}) for one in parts["skipped"]),
        formats=tuple(parts["formats"]),
        warnings=tuple(parts["warnings"]),
        superseded=tuple(Superseded(**one) for one in parts.get("superseded", ())),
        ignored=tuple(parts.get("ignored", ())),
        engines=tuple(one and EngineCopy(**one) for one in parts.get("engines", ())),
        own_engine=(own := parts.get("own_engine")) and EngineCopy(**own),
    )
    return StagedDownload(folder, document["filename"], download, document["reports"])


def unconfirmed(course: Course) -> list[StagedDownload]:
    found = (load(course, folder.name) for folder in folder_of(course.pk).glob("*"))
    return sorted(filter(None, found), key=lambda one: one.filename)


def delete_expired() -> None:
    """Delete the downloads that nobody has worked on for `KEEP_HOURS`."""
    with suppress(OSError):  # another process is deleting them
        for folder in filter(_is_expired, list(Path(settings.VAR, "imports").glob("*/*"))):
            _delete(folder)


def _delete(folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)


def discard_all(course: int) -> None:
    _delete(folder_of(course))


def folder_of(course: int) -> Path:
    return Path(settings.VAR, "imports", str(course))


def _is_expired(folder: Path) -> bool:
    try:
        return folder.stat().st_mtime < time.time() - KEEP_HOURS * 3600
    except FileNotFoundError:
        return False


@contextmanager
def temporary_copy(course: Course, filename: str, chunks: Iterable[bytes]) -> Iterator[Path]:
    """Put an upload on disk under its own name, which the reader uses in its messages."""
    folder_of(course.pk).mkdir(mode=0o700, parents=True, exist_ok=True)
    name = display_filename(filename)[-_MAX_NAME_LENGTH:].lstrip(".") or "download"
    with TemporaryDirectory(dir=folder_of(course.pk), ignore_cleanup_errors=True) as temporary:
        with Path(temporary, name).open("wb") as file:
            file.writelines(chunks)
        yield Path(temporary, name)


def _read(
    course: Course, folder: Path, filename: str, chunks: Iterable[bytes], encoding: str
) -> Download:
    def save(data: bytes) -> None:
        (folder / hashlib.sha256(data).hexdigest()).write_bytes(data)

    with temporary_copy(course, filename, chunks) as path:
        limits = Limits(upload_bytes=settings.UPLOAD_MAX_BYTES)
        return read_downloads([path], save=save, limits=limits, encoding=encoding)


def _found_team(fields: dict[str, Any]) -> FoundTeam:
    at = fields["submitted_at"]
    return replace(
        FoundTeam(**fields),
        people=tuple(Person(**one) for one in fields["people"]),
        remarks=tuple(fields["remarks"]),
        other_agents=tuple(fields.get("other_agents", ())),
        submitted_at=datetime.fromisoformat(at) if at else None,
    )
