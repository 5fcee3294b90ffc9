"""Reading a course's library from an instructor's zip, wheel, Python file or folder.

Unlike a submission, a library keeps every file except junk, because teams may need any of them.
`library_trial` then tests whether the library can be imported.
"""

from __future__ import annotations

import re
import warnings
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.teams.library import Library
from pacman_engine.teams.loader.large_literals import extract_large_literals
from pacman_engine.teams.upload.archive import folder_members
from pacman_engine.teams.upload.canonical_zip import looks_canonical
from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.file_selection import listed
from pacman_engine.teams.upload.junk import is_program
from pacman_engine.teams.upload.library_install import (
    arrange,
    is_metadata_folder,
    left_out,
    without_junk,
    without_wrapper,
)
from pacman_engine.teams.upload.library_trial import compiles_in_sandbox
from pacman_engine.teams.upload.name_decoding import NameDecoder
from pacman_engine.teams.upload.safe_paths import check_clashes, check_name
from pacman_engine.teams.upload.sizes import format_size
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.unzip import Limits, Member, members

LIMITS = Limits(upload_bytes=20_000_000, unpacked_bytes=10_000_000, files=2000, depth=12)
"""Every team gets a copy in every match, so a library may be half as large as a submission."""
_BEFORE_INSTALLING = 2  # A project's tests and pip's records do not count towards the limits.
_MAX_COMPILED = 500_000
"""Compiling can take 300 times a file's size in memory, so the sandbox compiles larger ones."""
_TOO_LARGE = (
    "{} does not compile in the sandbox, so no team can import it. If it holds a large table, move"
    " that to a data file."
)
_MAX_NAMED = 10


class _Upload(NamedTuple):
    """A library's uploaded `files`, and the same files as they are `arranged` for teams."""

    files: Sequence[Member]
    arranged: Sequence[Member]
    notes: Sequence[str] = ()


def read_library_upload(data: bytes, filename: str, notes: list[str] | None = None) -> Library:
    """Return the library in an uploaded file. Raises `ArchiveError` with a message for staff.

    Messages about code that teams will not be able to import are added to `notes`.
    """
    return _install(_in_file(data, filename), [] if notes is None else notes)


def find_library(path: Path, notes: list[str] | None = None) -> Library:
    """Return the library in a folder or a file. A folder with `__init__.py` is one package."""
    return _install(_at_path(path), [] if notes is None else notes)


def _in_file(data: bytes, filename: str) -> _Upload:
    if len(data) > LIMITS.upload_bytes:
        raise ArchiveError(
            "size", f"The file is larger than the limit of {format_size(LIMITS.upload_bytes)}."
        )
    name = re.split(r"[/\\]", filename)[-1]
    if data.startswith(b"PK"):
        decoder = NameDecoder()
        found = without_junk(members(data, LIMITS, decoder.zip_paths))
        _check_limits(found, factor=_BEFORE_INSTALLING)
        if not looks_canonical(data):  # A library that was downloaded from a site keeps its hash.
            inner = without_wrapper(found)
            return _Upload(inner, arrange(inner), decoder.notes(one.path for one in inner))
    elif name.endswith(".py"):
        found = [Member(name, len(data), lambda: data)]
    else:
        raise ArchiveError("kind", "A library must be a zip file, a wheel or a single .py file.")
    return _Upload(found, found)


def _at_path(path: Path) -> _Upload:
    if path.is_dir():
        found = without_junk(folder_members(path, LIMITS, keep=is_metadata_folder))
        _check_limits(found, factor=_BEFORE_INSTALLING)
        if (path / "__init__.py").is_file():
            found = [replace(one, path=f"{path.resolve().name}/{one.path}") for one in found]
        return _Upload(found, arrange(found))
    try:
        with path.open("rb") as file:
            return _in_file(file.read(LIMITS.upload_bytes + 1), path.name)
    except OSError as error:
        message = f"Cannot read the library {quote_name(str(path))}: {error.strerror}."
        raise ArchiveError("unknown_library", message) from error


def _install(upload: _Upload, notes: list[str]) -> Library:
    library = _build(upload.arranged, notes)
    notes += upload.notes
    if lost := left_out(upload.files, upload.arranged):
        more = f" and {len(lost) - _MAX_NAMED} more" * (len(lost) > _MAX_NAMED)
        names = ", ".join(quote_name(one) for one in lost[:_MAX_NAMED]) + more
        notes.append(f"Left out of the library, so teams cannot import from there: {names}.")
    return library


def _build(found: Sequence[Member], notes: list[str]) -> Library:
    _check_limits(found)
    _check_agent_api(found)
    for one in found:
        check_name(one.path, LIMITS.depth)
        if one.fault:
            raise one.fault
    check_clashes(one.path for one in found)
    files = {one.path: one.read() for one in found}
    if programs := [one for one in found if is_program(one.path, files[one.path][:64])]:
        raise ArchiveError(
            "compiled",
            f"A library must be pure Python, but it has compiled code: {listed(programs)}.",
        )
    for path in filter(lambda path: path.endswith(".py"), files):
        files[path] = normalise_source(path, files[path])[0]
    library = Library(files)
    if not library.modules:
        raise ArchiveError("no_python", "The library has no Python module that a team can import.")
    notes += _check_syntax(files)
    return library


def _check_limits(found: Sequence[Member], factor: int = 1) -> None:
    size = sum(one.size for one in found)
    if size > factor * LIMITS.unpacked_bytes or len(found) > factor * LIMITS.files:
        has_copies = factor == 1 and any(one.path.startswith("src/") for one in found)
        copies = " Files in src/ count twice, so move them to the top level." * has_copies
        raise ArchiveError(
            "unpacked",
            f"The library has {len(found):,} files with {format_size(size)}. The limits are "
            f"{LIMITS.files:,} files and {format_size(LIMITS.unpacked_bytes)}. Leave out tests, "
            f"examples and documentation.{copies}",
        )


def _check_agent_api(found: Sequence[Member]) -> None:
    def is_provided(path: str) -> bool:
        first = path.removeprefix("contest/").partition("/")[0]
        return path.endswith(".py") and first.removesuffix(".py") in FLAT_NAMES

    if shadows := [one for one in found if is_provided(one.path)]:
        raise ArchiveError(
            "shadows_api",
            f"A library cannot replace modules of the agent API. Remove or rename "
            f"{listed(shadows)}. To change the rules, choose a preset or its options.",
        )


def _check_syntax(files: Mapping[str, bytes]) -> list[str]:
    """Raise `ArchiveError` if a module does not compile. Very large literals are skipped.

    Return a note for each module too large for the sandbox to compile, as teams may not need it.
    """
    notes = []
    for path in sorted(filter(lambda path: path.endswith(".py"), files)):
        source = files[path]
        if len(source) > _MAX_COMPILED:
            # Latin-1 maps each byte to itself, so the file keeps its own encoding.
            source = extract_large_literals(source.decode("latin-1"))[0].encode("latin-1")
        if len(source) > _MAX_COMPILED:
            if compiles_in_sandbox(source) is False:
                notes.append(_TOO_LARGE.format(quote_name(path)))
        elif (problem := _syntax_problem(source)) and not compiles_in_sandbox(source):
            raise ArchiveError("syntax", f"{quote_name(path)}{problem}")
    return notes


def _syntax_problem(source: bytes) -> str:
    """Describe a syntax error in words that can follow the file's name, or return "" if none."""
    try:
        with warnings.catch_warnings(action="ignore"):
            compile(source, "library", "exec", dont_inherit=True)
    except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
        line = f", line {error.lineno}," if getattr(error, "lineno", None) else ""  # type: ignore[union-attr]
        reason = getattr(error, "msg", None) or type(error).__name__
        return f"{line} does not compile with Python 3: {reason}."
    return ""
