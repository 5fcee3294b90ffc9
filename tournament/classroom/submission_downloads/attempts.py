"""Merging of a submission's attempts, archives and loose files into one set of files."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from pacman_engine.teams.upload.archive import read_upload
from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.file_selection import cleaned
from pacman_engine.teams.upload.junk import is_attachment
from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.untar import is_tar, tar_members
from pacman_engine.teams.upload.unzip import Limits, Member, members
from tournament.classroom.submission_downloads.agent_files import base_name, own_agents
from tournament.classroom.submission_downloads.tree import (
    ARCHIVE_SUFFIX,
    UNSUPPORTED_ARCHIVE_SUFFIX,
)

MAX_NESTING = 2  # Levels of archives in one submission.
MAX_ARCHIVES = 20  # per submission


@dataclass
class Merged:
    """A submission's files. `main` is set if the newest attempt determines the main file."""

    files: list[Member]
    main: str = ""
    remarks: list[str] = field(default_factory=list)


def merge(attempts: Sequence[Sequence[Member]], limits: Limits) -> Merged:
    """Merge attempts, which are sorted newest first. The newest copy of each file is kept.

    Raises `ArchiveError` if an archive is unreadable and no newer attempt has an agent.
    """
    unpacker = _Unpacker(limits)
    layers: list[list[Member]] = []
    remarks = []
    for attempt in attempts:
        try:
            layers += unpacker.layers(cleaned(attempt))
        except ArchiveError as error:
            if not any(map(own_agents, layers)):
                raise
            remarks.append(f"An earlier attempt was ignored. {error.sentence}")
    layers = [layer for layer in layers if layer]
    merged = _overlay(layers) if len(layers) > 1 else Merged(layers[0] if layers else [])
    names = (file.path.rpartition("/")[2] for file in merged.files if not is_attachment(file.path))
    return replace(merged, remarks=[*remarks, *unpacker.decoder.notes(names)])


def read_whole(file: Member, limits: Limits) -> bytes:
    """Return a file's contents, or raise `ArchiveError` if it exceeds the limit for an upload."""
    if file.fault or file.size > limits.upload_bytes:
        raise file.fault or too_large_error(file, limits)
    return file.read()


def too_large_error(file: Member, limits: Limits) -> ArchiveError:
    return ArchiveError(
        "size",
        f"{quote_name(file.path)} ({format_size(file.size)}) does not fit in the limit of "
        f"{format_size(limits.upload_bytes)} per submission.",
    )


def unpack(data: bytes, limits: Limits, decoder: NameDecoder | None = None) -> list[Member]:
    names = (decoder or NameDecoder()).zip_paths
    return cleaned(tar_members(data, limits) if is_tar(data) else members(data, limits, names))


class _Unpacker:
    def __init__(self, limits: Limits) -> None:
        self._limits = limits
        self._archives = self._bytes = 0
        self.decoder = NameDecoder()

    def layers(self, files: list[Member], depth: int = 0) -> list[list[Member]]:
        """Return a list of the loose files, followed by a list of files for each archive.

        Archives are not unpacked if the loose files already contain an agent.
        """
        archives = [file for file in files if is_archive(file)]
        if not archives or own_agents(files):
            return [files]
        layers = [[file for file in files if not is_archive(file)]]
        errors, with_agent = [], []
        for archive in archives:
            try:
                inner = self.layers(self._unpack(archive, depth), depth + 1)
            except ArchiveError as error:
                errors.append(error)
                continue
            layers += inner
            with_agent += [archive.path] if any(map(own_agents, inner)) else []
        if errors and not with_agent:
            raise errors[0]
        if len(with_agent) > 1:
            listed = ", ".join(map(quote_name, with_agent))
            raise ArchiveError(
                "several_archives",
                f"Several archives contain an agent: {listed}.",
                tuple(with_agent),
            )
        if errors:  # Keep the archives, so that the upload reader lists them as skipped.
            layers[0] = files
        return layers

    def _unpack(self, archive: Member, depth: int) -> list[Member]:
        self._archives += 1
        if depth >= MAX_NESTING or self._archives > MAX_ARCHIVES:
            raise ArchiveError(
                "nested",
                f"A submission may contain {MAX_ARCHIVES} archives, nested {MAX_NESTING} deep. "
                f"{quote_name(archive.path)} exceeds this limit.",
            )
        if self._bytes + archive.size > 2 * self._limits.upload_bytes:
            raise too_large_error(archive, self._limits)
        data = read_whole(archive, self._limits)
        if not data.startswith(b"PK") and not is_tar(data):
            read_upload(data, archive.path, self._limits)  # Raises an error that names the format.
        files = unpack(data, self._limits, self.decoder)
        self._bytes += sum(file.size for file in files) if is_tar(data) else len(data)
        return files


def is_archive(file: Member) -> bool:
    return bool(ARCHIVE_SUFFIX.search(file.path) or UNSUPPORTED_ARCHIVE_SUFFIX.search(file.path))


def _overlay(layers: list[list[Member]]) -> Merged:
    """Merge lists of files, moving their main files into one folder. Earlier lists win clashes."""
    agents = [own_agents(layer) for layer in layers]
    home = max((_folder(its[0]) for its in agents if its), key=len, default="")

    def moved(path: str, main: str) -> str:
        return home + path.removeprefix(_folder(main)) if path.startswith(_folder(main)) else path

    places: dict[str, set[str]] = defaultdict(set)
    for layer, its in zip(layers, agents, strict=True):
        for file in layer if its else ():
            places[base_name(file.path)].add(moved(file.path, its[0]))
    merged: dict[str, Member] = {}
    for layer, its in zip(layers, agents, strict=True):
        for file in layer:
            path = moved(file.path, its[0]) if its else _place(file.path, home, places)
            merged.setdefault(path.lower(), replace(file, path=path))
    mains = [its for its in agents if its]
    is_renamed = len({base_name(its[0]) for its in mains}) > 1 and len(mains[0]) == 1
    return Merged(list(merged.values()), moved(mains[0][0], mains[0][0]) if is_renamed else "")


def _place(path: str, home: str, places: dict[str, set[str]]) -> str:
    """Return where to put a file from an attempt or archive that contains no agent.

    The file replaces the only file with the same name, or else goes next to the main file.
    """
    namesakes = places.get(base_name(path), set())
    if len(namesakes) == 1 and base_name(path) != "__init__.py":
        return min(namesakes)
    return home + path.removeprefix(home)


def _folder(path: str) -> str:
    return path[: path.rfind("/") + 1]
