"""Reading one submission with the upload reader, so that the rules for uploads apply."""

from __future__ import annotations

import hashlib
import io
import zipfile
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from pacman_engine.teams.upload.archive import read_upload
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.file_selection import FileReferences, cleaned
from pacman_engine.teams.upload.junk import is_attachment
from pacman_engine.teams.upload.main_file import FRAMEWORK
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.untar import is_tar
from pacman_engine.teams.upload.unzip import MAX_ENTRIES_FACTOR, Limits, Member, too_many
from tournament.classroom.submission_downloads.agent_files import base_name, is_agent, is_main_name
from tournament.classroom.submission_downloads.attempts import (
    Merged,
    is_archive,
    merge,
    read_whole,
    too_large_error,
    unpack,
)
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.tree import ARCHIVE_SUFFIX, SOURCE_SUFFIX, peek

_MAX_REMARKS = 5
# The upload reader takes a zip with the default date of 1980 for a team that it has already read.
_DATE = (2000, 1, 1, 0, 0, 0)


def read_team(
    submission: Submission, limits: Limits, main: str = ""
) -> tuple[TeamArchive, dict[str, str]]:
    """Return the team and the SHA-256 of each of its files as submitted.

    `main` names the main file, or the archive to read if there are several. Raises `ArchiveError`
    if the submission cannot play.
    """
    if ARCHIVE_SUFFIX.search(main):
        submission, main = _with_one_archive(submission, main), ""
    files = [file for attempt in submission.attempts for file in attempt]
    if len(files) > MAX_ENTRIES_FACTOR * limits.files:
        raise too_many(len(files), limits)
    single = _read_single(files[0], limits, main) if len(files) == 1 else None
    team, originals = single or _read_merged(submission, limits, main)
    others = {base_name(path) for path in team.files}
    is_in_starter_code = "capture.py" in others or any(map(is_main_name, others))
    is_intended = submission.baseline or main
    if base_name(team.main) in FRAMEWORK and is_in_starter_code and not is_intended:
        raise ArchiveError(
            "sample_team",
            f"The only agent is the contest's sample, {team.main}. There is no myTeam.py that "
            "defines createTeam.",
        )
    return team, _digests(team, originals)


def _with_one_archive(submission: Submission, path: str) -> Submission:
    if not any(file.path == path for attempt in submission.attempts for file in attempt):
        raise ArchiveError("no_such_main", f"There is no archive named {quote_name(path)}.")
    attempts = [
        [file for file in attempt if file.path == path or not ARCHIVE_SUFFIX.search(file.path)]
        for attempt in submission.attempts
    ]
    return replace(submission, attempts=attempts)


def _read_single(
    file: Member, limits: Limits, main: str
) -> tuple[TeamArchive, Sequence[Member]] | None:
    """Read a one-file submission as an upload. Return None if `_read_merged` should try instead."""
    data = read_whole(file, limits)
    try:
        team = read_upload(data, file.path, limits, main)
    except ArchiveError as error:
        is_unrelated = error.code == "kind" and not is_agent(data)
        if error.code == "nested" or is_unrelated or _may_be_nested(error, data, limits):
            return None
        raise
    if SOURCE_SUFFIX.search(file.path) and not data.startswith((b"PK\x03", b"\x1f\x8b")):
        return team, [Member(team.main, len(data), lambda: data)]
    return team, unpack(data, limits)


def _may_be_nested(error: ArchiveError, data: bytes, limits: Limits) -> bool:
    """Return True if the upload reader may have failed because the agent is in an inner archive.

    That reader overlooks an inner .tar file, and any archive next to a Python file.
    """
    if error.code not in ("no_python", "no_factory"):
        return False
    is_packed = data.startswith(b"PK\x03") or is_tar(data)
    return is_packed and any(map(is_archive, unpack(data, limits)))


def _read_merged(
    submission: Submission, limits: Limits, main: str
) -> tuple[TeamArchive, Sequence[Member]]:
    """Pass loose files to the upload reader as a zip file, which is the form that it accepts.

    A file that is unreadable or too large causes an error only if the agent needs it.
    """
    merged = merge(submission.attempts, limits)
    merged.main = main or merged.main or submission.main
    data, faults = _pack(merged.files, limits)
    if fault := next((fault for path, fault in faults.items() if _is_main(path, merged)), None):
        raise fault
    try:
        team = read_upload(data, "", replace(limits, upload_bytes=len(data)), merged.main)
    except ArchiveError as error:
        raise next((f for path, f in faults.items() if not is_attachment(path)), error) from None
    code = FileReferences(
        data for path, data in team.files.items() if path.endswith(".py") and faults
    )
    for path, fault in faults.items():
        is_imported = path.endswith(".py") and code.imports_module(base_name(path)[:-3])
        if is_imported or code.mentions_file(path):
            raise fault
    skipped = [f"A file was skipped. {fault.sentence}" for fault in faults.values()]
    remarks = (*merged.remarks, *skipped[:_MAX_REMARKS], *team.remarks)
    return replace(team, remarks=remarks), cleaned(merged.files)


def _is_main(path: str, merged: Merged) -> bool:
    """Return True if `path` is the chosen main file, or the shallowest file named myTeam.py."""
    if not is_main_name(path):
        return path == merged.main
    return all(path.count("/") <= f.path.count("/") for f in merged.files if is_main_name(f.path))


def _pack(files: Sequence[Member], limits: Limits) -> tuple[bytes, dict[str, ArchiveError]]:
    """Return a zip of the files, and the errors of those that were left out, by path.

    Code and small files are added first. Documents and media that the code does not use are added
    without contents, because the upload reader only lists them as skipped.
    """
    buffer, faults, left = io.BytesIO(), {}, limits.upload_bytes
    code: list[bytes] = []
    references = None
    with zipfile.ZipFile(buffer, "w") as archive:
        for file in sorted(files, key=lambda file: (not file.path.endswith(".py"), file.size)):
            if is_attachment(file.path):
                references = references or FileReferences(code)
                if not references.mentions_extension(file.path):
                    archive.writestr(zipfile.ZipInfo(file.path, _DATE), b"")
                    continue
            try:
                if file.size > left and not file.fault:
                    raise too_large_error(file, limits)
                data = read_whole(file, limits)
            except ArchiveError as error:
                faults[file.path] = error
                continue
            left -= len(data)
            code += [data] if file.path.endswith(".py") else []
            archive.writestr(zipfile.ZipInfo(file.path, _DATE), data)
    return buffer.getvalue(), faults


def _digests(team: TeamArchive, originals: Sequence[Member]) -> dict[str, str]:
    """Return each file's SHA-256 before the upload reader converted its encoding."""
    by_name: dict[str, list[Member]] = defaultdict(list)
    for file in originals:
        if file.path.endswith(".py"):
            by_name[base_name(file.path)].append(file)
    digests = {}
    for path, data in sorted(team.files.items()):
        candidates = [f for f in by_name[base_name(path)] if f"/{f.path}".endswith(f"/{path}")]
        digests[path] = hashlib.sha256(_as_submitted(path, data, candidates)).hexdigest()
    return digests


def _as_submitted(path: str, data: bytes, candidates: list[Member]) -> bytes:
    for candidate in candidates:
        original = peek(candidate, 4 * len(data) + 1000)  # UTF-32 takes four bytes per character.
        with suppress(ArchiveError):
            if original == data or normalise_source(path, original)[0] == data:
                return original
    return data
