"""Reading a course's library from an instructor's zip, wheel, Python file or folder.

Unlike a submission, a library keeps every file except junk, because its users are unknown.
"""

from __future__ import annotations

import re
import warnings
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.layout import DEFAULT_LAYOUT, load_layout
from pacman_engine.rules import MODERN
from pacman_engine.teams.backends import DEFAULT, opener
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive, folder_members
from pacman_engine.teams.upload.canonical_zip import looks_canonical
from pacman_engine.teams.upload.errors import ArchiveError, quote_name
from pacman_engine.teams.upload.file_selection import cleaned, listed
from pacman_engine.teams.upload.junk import is_program
from pacman_engine.teams.upload.safe_paths import check_clashes, check_name
from pacman_engine.teams.upload.source_encoding import normalise_source
from pacman_engine.teams.upload.unzip import Limits, Member, megabytes, members
from pacman_engine.teams.upload.zip_encoding import decode_names
from pymw_bridge.interpreter.guest_thread import in_guest_thread

LIMITS = Limits(upload_bytes=20_000_000, unpacked_bytes=10_000_000, files=2000, depth=12)
"""Every team gets a copy in every match, so a library may be half as large as a submission."""
_COMPILE_SECONDS = 30.0
_COMPILER = b"with open('source', 'rb') as file:\n    compile(file.read(), 'source', 'exec')\n"


def read_library_upload(data: bytes, filename: str) -> Library:
    """Return the library in an uploaded file. Raises `ArchiveError` with a message for staff."""
    if len(data) > LIMITS.upload_bytes:
        raise ArchiveError(
            "size", f"The file is larger than the limit of {megabytes(LIMITS.upload_bytes)}."
        )
    if data.startswith(b"PK"):
        found = cleaned(members(data, LIMITS, decode_names))
        # A library that was downloaded from a site keeps its hash.
        return _build(found if looks_canonical(data) else _without_wrapper(found))
    name = re.split(r"[/\\]", filename)[-1]
    if name.endswith(".py"):
        return _build([Member(name, len(data), lambda: data)])
    raise ArchiveError("kind", "A library must be a zip file, a wheel or a single .py file.")


def find_library(path: Path) -> Library:
    """Return the library in a folder or a file. A folder with `__init__.py` is one package."""
    if path.is_dir():
        found = cleaned(folder_members(path, LIMITS))
        if (path / "__init__.py").is_file():
            found = [replace(one, path=f"{path.resolve().name}/{one.path}") for one in found]
        return _build(found)
    try:
        with path.open("rb") as file:
            return read_library_upload(file.read(LIMITS.upload_bytes + 1), path.name)
    except OSError as error:
        message = f"Cannot read the library {quote_name(str(path))}: {error.strerror}."
        raise ArchiveError("unknown_library", message) from error


def _without_wrapper(found: Sequence[Member]) -> Sequence[Member]:
    """Strip the folder that was zipped, unless it is a package or its files import it as one."""
    _check_limits(found)
    folders = {one.path[: one.path.find("/") + 1] for one in found}
    if len(folders) != 1 or not (folder := folders.pop()):
        return found
    own_import = re.compile(
        rb"^[ \t]*(?:from|import)[ \t]+%s[. ]" % re.escape(folder[:-1].encode()), re.M
    )
    paths = {one.path.removeprefix(folder) for one in found}
    has_namesake = any(re.split(r"/|\.py$", path)[0] == folder[:-1] for path in paths)
    sources = (one.read() for one in found if one.path.endswith(".py") and not one.fault)
    if "__init__.py" in paths or (not has_namesake and any(map(own_import.search, sources))):
        return found
    return [replace(one, path=one.path.removeprefix(folder)) for one in found]


def _build(found: Sequence[Member]) -> Library:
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
    _check_syntax(files)
    return library


def _check_limits(found: Sequence[Member]) -> None:
    size = sum(one.size for one in found)
    if size > LIMITS.unpacked_bytes or len(found) > LIMITS.files:
        raise ArchiveError(
            "unpacked",
            f"The library has {len(found):,} files with {megabytes(size)}. The limits are "
            f"{LIMITS.files:,} files and {megabytes(LIMITS.unpacked_bytes)}. Leave out tests, "
            "examples and documentation.",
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


def _check_syntax(files: Mapping[str, bytes]) -> None:
    """Compile every module without running it."""
    for path in sorted(filter(lambda path: path.endswith(".py"), files)):
        try:
            with warnings.catch_warnings(action="ignore"):
                compile(files[path], path, "exec", dont_inherit=True)
        except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
            if not _compiles_in_sandbox(files[path]):
                line = f", line {error.lineno}," if getattr(error, "lineno", None) else ""  # type: ignore[union-attr]
                reason = getattr(error, "msg", None) or type(error).__name__
                message = f"{quote_name(path)}{line} does not compile with Python 3: {reason}."
                raise ArchiveError("syntax", message) from error


def _compiles_in_sandbox(source: bytes) -> bool:
    """Ask the sandbox, whose Python knows syntax that this computer's may not."""
    from pacman_engine.runtime import ImageError, current_image

    def load() -> None:
        team = open_team(TeamSetup(True, load_layout(DEFAULT_LAYOUT), MODERN, 1, "library"))
        try:
            team.load(_COMPILE_SECONDS)
        finally:
            team.close()

    archive = TeamArchive({"compiler.py": _COMPILER, "source": source}, "compiler.py")
    try:
        open_team = opener(DEFAULT, archive, current_image(build=False))
        in_guest_thread(load)
    except (TeamFault, HostFault, BackendUnavailable, ImageError):
        return False
    return True
