"""Arranging a library's files on the import path, without running any of their code."""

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
_DECLARATIONS = {
    "pyproject.toml": re.compile(rb"^[ \t]*+\[(?:project|tool\.poetry)\]", re.MULTILINE),
    "setup.cfg": re.compile(rb"^\[(?:metadata|options)\]", re.MULTILINE),
    "setup.py": re.compile(rb"\b(?:setuptools|distutils)\b"),
}
"""What makes each file declare a package. Many folders have one only to configure a linter."""
_DEVELOPMENT = re.compile(r"(?:setup|conftest|noxfile|versioneer|test_\w+)\.py|(?:tests?|docs?)/.*")
_NOT_INSTALLED = re.compile(rf"{_DEVELOPMENT.pattern}|(?:examples?|benchmarks?)/.*")


def is_metadata_folder(name: str) -> bool:
    return name.endswith((".dist-info", ".egg-info"))


def without_junk(found: Sequence[Member]) -> list[Member]:
    """Remove junk files, but keep package metadata, from which many packages read their version."""
    found = normalise_paths(found)
    hidden = [replace(one, path=_METADATA_FOLDER.sub("_", one.path)) for one in found]
    kept = {one.path for one in cleaned(hidden)}
    return [one for one, alias in zip(found, hidden, strict=True) if alias.path in kept]


def without_wrapper(found: Sequence[Member]) -> Sequence[Member]:
    """Strip a single top-level folder, unless it is a package or the files import it by name."""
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


def arrange(found: Sequence[Member]) -> list[Member]:
    """Return the files on the import path. Those in `src/` are there with and without `src/`."""
    return _installed(_with_both_paths(found))


def left_out(found: Sequence[Member], kept: Sequence[Member]) -> list[str]:
    """Return the top-level modules and folders that lose a Python file if only `kept` is used."""
    by_path = {one.path: one for one in kept}
    lost = (one.path for one in _installed(found) if by_path.get(one.path) != one)
    return sorted({"".join(path.partition("/")[:2]) for path in lost if path.endswith(".py")})


def _installed(found: Sequence[Member]) -> list[Member]:
    """Return the files without the launcher scripts and records of a wheel or a pip install."""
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


def _with_both_paths(found: Sequence[Member]) -> list[Member]:
    """Keep every file in place, and copy those in `src/` to the top level.

    If a file such as `pyproject.toml` declares a package, tests and build scripts are dropped
    unless the code imports them, and the modules in `src/` win name clashes.
    """
    is_declared = any(
        one.path in _DECLARATIONS and not one.fault and _DECLARATIONS[one.path].search(one.read())
        for one in found
    )
    kept = list(found)
    if is_declared:
        code = [one for one in found if not _DEVELOPMENT.fullmatch(one.path)]
        unused = {_top(one) for one in found if _DEVELOPMENT.fullmatch(one.path)}
        unused = {name for name in unused if not _is_imported(name, code)}
        kept = [
            one for one in kept if not (_DEVELOPMENT.fullmatch(one.path) and _top(one) in unused)
        ]
    copies = _inside("src/", found) if _has_source_folder(found) else []
    first, second = (copies, kept) if is_declared else (kept, copies)
    taken = set(map(_name, first))
    return [*first, *(one for one in second if _name(one) not in taken)]


def _has_source_folder(found: Sequence[Member]) -> bool:
    """Return True if `src/` contains the top-level modules and is not itself a package."""
    paths = {one.path for one in found}
    wanted = [one for one in found if not _NOT_INSTALLED.fullmatch(one.path)]
    is_in_src = {one.path.startswith("src/") for one in wanted if one.path.endswith(".py")}
    is_project = not paths.isdisjoint(_DECLARATIONS)
    has_src = True in is_in_src and (is_project or False not in is_in_src)
    return has_src and "src/__init__.py" not in paths and not _is_imported("src", wanted)


def _top(file: Member) -> str:
    return file.path.partition("/")[0].removesuffix(".py")


def _name(file: Member) -> str:
    """Return the key for name clashes: a Python file's top-level module, or else the path."""
    return _top(file) if file.path.endswith(".py") else file.path


def _is_imported(module: str, found: Sequence[Member]) -> bool:
    pattern = rb"^[ \t]*+(?:from|import)[ \t]++%s\b" % re.escape(module.encode())
    return _any_source_has(re.compile(pattern, re.MULTILINE), found)


def _inside(folder: str, found: Sequence[Member]) -> list[Member]:
    inner = (one for one in found if one.path.startswith(folder))
    return [replace(one, path=one.path.removeprefix(folder)) for one in inner]


def _any_source_has(pattern: re.Pattern[bytes], found: Sequence[Member]) -> bool:
    sources = (one.read() for one in found if one.path.endswith(".py") and not one.fault)
    return any(map(pattern.search, sources))
