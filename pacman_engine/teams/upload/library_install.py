"""Arranging a library's files as pip would install them, without running any of their code."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from pacman_engine.teams.upload.file_selection import cleaned, normalise_paths
from pacman_engine.teams.upload.unzip import Member

_METADATA_FOLDER = re.compile(r"(?<=\.dist-info)(?=/)|(?<=\.egg-info)(?=/)")
_METADATA = re.compile(r"[^/]+\.(?:dist|egg)-info/(.*)")
_INSTALLATION_RECORDS = {
    *("RECORD", "INSTALLER", "REQUESTED", "WHEEL", "direct_url.json"),
    *("SOURCES.txt", "installed-files.txt"),
}
"""These differ between a wheel and its installation, which should be the same library."""
_WHEEL_DATA = re.compile(r"[^/]+-[^/]+\.data/(?:(purelib|platlib)/)?")
_OUTSIDE_FILE = re.compile(rb"^(?:\.\.[/\\])+([^,\r\n]+)", re.MULTILINE)
_ENTRY_POINT = re.compile(rb"^[ \t]*+([\w.-]++)[ \t]*+=", re.MULTILINE)
_LAUNCHER = re.compile(r"(?:bin|Scripts)/([^/]+?)(?:\.exe|-script\.pyw?)?")
_PROJECT_FILES = {"pyproject.toml", "setup.py", "setup.cfg"}
_NOT_INSTALLED = re.compile(
    r"(?:setup|conftest|noxfile|versioneer|test_\w+)\.py|(?:tests?|docs?|examples?|benchmarks?)/.*"
)
_IMPORTS_SRC = re.compile(rb"^[ \t]*+(?:from|import)[ \t]++src\b", re.MULTILINE)


def is_metadata_folder(name: str) -> bool:
    return name.endswith((".dist-info", ".egg-info"))


def without_junk(found: Sequence[Member]) -> list[Member]:
    """Like `cleaned`, but keep packages' metadata, from which many read their own version."""
    found = normalise_paths(found)
    hidden = [replace(one, path=_METADATA_FOLDER.sub("_", one.path)) for one in found]
    kept = {one.path for one in cleaned(hidden)}
    return [one for one, alias in zip(found, hidden, strict=True) if alias.path in kept]


def without_wrapper(found: Sequence[Member]) -> Sequence[Member]:
    """Strip the folder that was zipped, unless it is a package or its files import it as one."""
    folders = {one.path[: one.path.find("/") + 1] for one in found}
    if len(folders) != 1 or not (folder := folders.pop()):
        return found
    own_import = re.compile(
        rb"^[ \t]*(?:from|import)[ \t]+%s[. ]" % re.escape(folder[:-1].encode()), re.M
    )
    paths = {one.path.removeprefix(folder) for one in found}
    has_namesake = any(re.split(r"/|\.py$", path)[0] == folder[:-1] for path in paths)
    if "__init__.py" in paths or (not has_namesake and _any_source_has(own_import, found)):
        return found
    return _inside(folder, found)


def installed(found: Sequence[Member]) -> list[Member]:
    """Return what pip would put on the import path, from a wheel, its output or a project."""
    found = _from_project(found)
    commands, outside = set(), set()
    for one in found:
        metadata = _METADATA.fullmatch(one.path)
        if metadata and not one.fault and metadata[1] == "entry_points.txt":
            commands |= {name.decode() for name in _ENTRY_POINT.findall(one.read())}
        elif metadata and not one.fault and metadata[1] == "RECORD":
            paths = _OUTSIDE_FILE.findall(one.read())
            outside |= {path.decode(errors="replace").replace("\\", "/") for path in paths}
    has_metadata = any(_METADATA.fullmatch(one.path) for one in found)
    kept = []
    for one in found:
        launcher, metadata = _LAUNCHER.fullmatch(one.path), _METADATA.fullmatch(one.path)
        is_command = one.path in outside or (launcher and launcher[1] in commands)
        if data := has_metadata and _WHEEL_DATA.match(one.path):
            kept += [replace(one, path=one.path[data.end() :])] if data[1] else []
        elif not (is_command or (metadata and metadata[1] in _INSTALLATION_RECORDS)):
            kept.append(one)
    return kept


def without_metadata(files: dict[str, bytes]) -> dict[str, bytes]:
    """Return the files that releases up to 0.20 kept of a wheel."""
    return {path: data for path, data in files.items() if not _METADATA.fullmatch(path)}


def _from_project(found: Sequence[Member]) -> Sequence[Member]:
    """Return a source project's modules, which may be in `src/`. Other files stay as they are."""
    paths = {one.path for one in found}
    is_project = not paths.isdisjoint(_PROJECT_FILES)
    wanted = [one for one in found if not _NOT_INSTALLED.fullmatch(one.path)]
    is_in_src = {one.path.startswith("src/") for one in wanted if one.path.endswith(".py")}
    has_src = True in is_in_src and (is_project or False not in is_in_src)
    if has_src and "src/__init__.py" not in paths and not _any_source_has(_IMPORTS_SRC, wanted):
        rest = [] if is_project else [one for one in wanted if not one.path.startswith("src/")]
        return [*_inside("src/", wanted), *rest]
    return wanted if is_project else found


def _inside(folder: str, found: Sequence[Member]) -> list[Member]:
    inner = (one for one in found if one.path.startswith(folder))
    return [replace(one, path=one.path.removeprefix(folder)) for one in inner]


def _any_source_has(pattern: re.Pattern[bytes], found: Sequence[Member]) -> bool:
    sources = (one.read() for one in found if one.path.endswith(".py") and not one.fault)
    return any(map(pattern.search, sources))
