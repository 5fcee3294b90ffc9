"""The files that make a team's folder work in an editor. None of them is part of a submission."""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

from pacman_engine.agent_api.importing import FLAT_NAMES
from pacman_engine.client.libraries import extract_copy
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.api_shims import shim_text
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pacman_engine.teams.upload.junk import LIBRARY_COPY, LIBRARY_MARKER
from pacman_engine.teams.upload.strip_literals import source_text, without_literals

_PACKAGE = "contest"
_ALWAYS = ("capture", "game", "util")
_IMPORT = re.compile(r"^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+([\w., \t]+|\*|\()", re.M)
_DEBUG_MATCH = {
    "name": "Debug a match against baseline",
    "type": "debugpy",
    "request": "launch",
    "module": "pacman_engine",
    "args": ["play", "--red", ".", "--blue", "baseline", "--sandbox", "none"],
    "cwd": "${workspaceFolder}",
    # As in the sandbox, a team's types.py does not replace Python's, and files are read as UTF-8.
    "env": {"PYTHONSAFEPATH": "1", "PYTHONUTF8": "1"},
}


def add_editor_files(folder: Path, team: TeamArchive, library: Library | None) -> list[str]:
    """Create the editor files that `folder` lacks, and return their relative paths.

    Only the copy of the course's library is ever overwritten. No new file shadows one of the team's
    modules.
    """
    files = {
        module.replace(".", "/") + ".py": shim_text(module.rpartition(".")[2])
        for module in (*_api_modules(team), *_library_modules(library))
    }
    launch = {"version": "0.2.0", "configurations": [_DEBUG_MATCH]}
    files[".vscode/launch.json"] = json.dumps(launch, indent=2) + "\n"
    missing = [name for name in files if _is_free(folder, Path(name))]
    for name in missing:
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_bytes(files[name].encode())
    if library and _copy_library(library, folder / LIBRARY_COPY):
        missing.append(f"{LIBRARY_COPY}/")
    return missing


def _library_modules(library: Library | None) -> list[str]:
    """Return the library's modules, except those that Python's or the API's modules shadow."""
    taken = {*sys.stdlib_module_names, *FLAT_NAMES, _PACKAGE}
    return [name for name in library.modules if name not in taken] if library else []


def _copy_library(library: Library, copy: Path) -> bool:
    """Update the library's copy, which only editors read. Return True if it was written."""
    is_taken = copy.is_symlink() or (copy.exists() and not (copy / LIBRARY_MARKER).is_file())
    if is_taken or not extract_copy(library, copy):
        return False
    (copy / ".gitignore").write_bytes(b"*\n")
    return True


def _api_modules(team: TeamArchive) -> list[str]:
    """Return the API modules that the team imports, plus the commonly used ones.

    The added modules get the `contest.` prefix if the team uses that prefix.
    """
    imported: set[str] = set()
    for source in (data for path, data in team.files.items() if path.endswith(".py")):
        for parent, names in _IMPORT.findall(without_literals(source_text(source))):
            words = [name.split()[0] for name in names.split(",") if name.strip()]
            imported.update([parent, *(f"{parent}.{word}" for word in words)] if parent else words)
    modules = {name for name in imported if name.removeprefix(f"{_PACKAGE}.") in FLAT_NAMES}
    prefix = f"{_PACKAGE}." if any("." in name for name in modules) else ""
    return sorted({*modules, *(prefix + name for name in _ALWAYS)})


def _is_free(folder: Path, relative: Path) -> bool:
    path, parent = folder / relative, folder / relative.parent
    taken = [path, path.with_suffix("")]  # a package also takes the module's name
    if relative.parent.name == _PACKAGE:
        taken.append(parent.with_suffix(".py"))
    if parent != folder and (parent.is_symlink() or parent.is_file()):
        return False
    return not any(one.exists() or one.is_symlink() for one in taken)
