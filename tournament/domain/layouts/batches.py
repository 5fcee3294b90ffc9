"""Adding many layout files at once. An unusable file is skipped and never stops the others."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import chain, count
from pathlib import PurePosixPath

from django.core.exceptions import ValidationError

from pacman_engine.layout import RANDOM_PREFIX, Layout, LayoutError
from pacman_engine.layouts.files import MAX_BYTES, TOO_LARGE, read_like_original
from pacman_engine.layouts.flaws import find_flaws
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.junk import without_junk
from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.teams.upload.unzip import Limits, Member, members
from pacman_engine.text_decoding import NotUnicode
from tournament.core.plurals import listed
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import AnyCourse
from tournament.domain.layouts.models import MAX_NAME
from tournament.domain.layouts.selectors import offered_layouts
from tournament.domain.layouts.services import FORBIDDEN_CHARACTERS, add_layout, clean_name

MAX_LAYOUTS = 500
_TO_SPACES = str.maketrans(dict.fromkeys(FORBIDDEN_CHARACTERS, " "))


@dataclass
class Batch:
    """The outcome of adding files. `notes` are messages for the instructor, one per remark.

    A remark about several files has one note, which names them.

    `names` has the name of each usable file's layout, whether it was `added` or already existed.
    """

    names: list[str] = field(default_factory=list)
    added: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def is_zip(name: str) -> bool:
    return name.lower().endswith(".zip")


def is_layout_file(name: str) -> bool:
    return name.lower().endswith(".lay")


def add_layouts(
    files: Iterable[Member], *, actor: User | None, course: AnyCourse, encoding: str = ""
) -> Batch:
    """Add the playable layouts in `files`, which are layout files or zip files of `.lay` files.

    Raises NotUnicode, and adds nothing, if the name of a layout in a zip needs an `encoding`.
    """
    batch = Batch()
    known = {one: one.name for one in offered_layouts(retired=True, course=course)}
    skipped: dict[str, list[str]] = defaultdict(list)
    remarked: dict[str, list[str]] = defaultdict(list)
    decoder = NameDecoder(encoding)
    unpacked = list(_unpacked(files, decoder, batch.notes))
    names = (PurePosixPath(file.path).name for file in unpacked)
    if undecoded := [decoder.undecoded[name] for name in names if name in decoder.undecoded]:
        raise NotUnicode(b"\n".join(undecoded), is_file_names=True)
    for number, file in enumerate(unpacked):
        if number == MAX_LAYOUTS:
            batch.notes.append(f"Skipped {file.path} and all later files: the limit is {number}.")
            break
        try:
            layout, remarks = _read(file)
            if layout in known:
                remarks = [f"This layout already exists under the name {known[layout]}."]
            else:
                stem = PurePosixPath(file.path).stem
                name = _free_name(stem, course)
                known[layout] = add_layout(
                    name=name, layout=layout, actor=actor, course=course
                ).name
                batch.added.append(name)
                remarks += [f"The layout is named {name}."] if name != stem else []
        except (LayoutError, ArchiveError, OSError, ValidationError) as error:
            skipped[_reason(error)].append(file.path)
            continue
        batch.names.append(known[layout])
        for remark in remarks:
            remarked[remark].append(file.path)
    batch.notes += [f"Skipped {listed(paths)}: {reason}" for reason, paths in skipped.items()]
    batch.notes += [f"{listed(paths)}: {remark}" for remark, paths in remarked.items()]
    return batch


def _unpacked(files: Iterable[Member], decoder: NameDecoder, notes: list[str]) -> Iterator[Member]:
    limits = Limits()
    for file in files:
        if not is_zip(file.path):
            yield file
            continue
        try:
            if file.size > limits.upload_bytes:
                raise LayoutError("The zip file is too large.")
            inner = members(file.read(), limits, decoder.zip_paths)
        except (LayoutError, ArchiveError, OSError) as error:
            notes.append(f"Skipped {file.path}: {_reason(error)}")
            continue
        wanted = without_junk(one.path for one in inner if is_layout_file(one.path))
        if not wanted:
            notes.append(f"Skipped {file.path}: It contains no .lay files.")
        for one in sorted(inner, key=lambda one: one.path):
            if one.path in wanted:
                path = f"{file.path}/{one.path}".replace("\\", "/")
                yield Member(path, one.size, one.read, one.fault)


def _read(file: Member) -> tuple[Layout, list[str]]:
    """Return a playable layout, and remarks about how it was read and whether it is fair."""
    if file.fault or file.size > MAX_BYTES:
        raise file.fault or LayoutError(TOO_LARGE)
    layout, ignored = read_like_original(file.read())
    flaws = find_flaws(layout)
    if flaws.unplayable:
        raise LayoutError(flaws.unplayable[0])
    signs = ", ".join(map(repr, ignored))
    remarks = [f"Cells with {signs} are empty, as in the original contest."] if ignored else []
    return layout, remarks + flaws.unfair


def _free_name(stem: str, course: AnyCourse) -> str:
    """Return the file's name if it is valid and free, and otherwise the closest name that is."""
    plain = "".join(filter(str.isprintable, stem.translate(_TO_SPACES))).strip()
    if plain.upper().startswith(RANDOM_PREFIX):
        plain = f"Layout {plain}"
    numbered = (f"{plain[: MAX_NAME - 4]} {number}" for number in range(2, 100))
    names = chain([plain[:MAX_NAME]], numbered, (f"Layout {number}" for number in count(1)))
    while True:
        try:
            return clean_name(next(names), course)
        except ValidationError:
            continue


def _reason(error: Exception) -> str:
    return error.messages[0] if isinstance(error, ValidationError) else str(error)
