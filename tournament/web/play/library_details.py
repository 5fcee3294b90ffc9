"""The details that the *Play* page needs about a course's code library before downloading it."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from django.urls import reverse

from pacman_engine.teams.diagnosis.native_only import imports
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from tournament.domain.games.libraries import load_library

_MAX_SEPARATE_MODULES = 30
_TEST_NAMES = {"test", "tests", "conftest"}


def library_details(sha256: str) -> dict[str, Any] | None:
    """Return the value of `config.library` in `static/js/play/game.js`, or None for no library."""
    if not sha256:
        return None
    modules, with_numpy = _modules(sha256)
    url = reverse("library:archive", args=[sha256])
    return {"sha256": sha256, "url": url, "modules": modules, "numpyModules": with_numpy}


@lru_cache(maxsize=64)
def _modules(sha256: str) -> tuple[list[str], list[str]]:
    """Return a library's top-level modules, and those of them that need numpy."""
    library = load_library(sha256)
    modules = library.modules if library else []
    if library is None or not _need_numpy(library, modules):
        return modules, []
    if len(modules) > _MAX_SEPARATE_MODULES:  # Each search reads the whole library.
        return modules, modules
    return modules, [name for name in modules if _need_numpy(library, [name])]


def _need_numpy(library: Library, modules: list[str]) -> bool:
    """Return True if importing any part of `modules`, except their tests, imports numpy."""
    names = (path.removesuffix(".py").split("/") for path in library.files if path.endswith(".py"))
    wanted = (parts for parts in names if parts[0] in modules and _TEST_NAMES.isdisjoint(parts))
    source = "".join(f"import {'.'.join(parts)}\n" for parts in wanted)
    return imports(TeamArchive({"<team>.py": source.encode()}, "<team>.py"), "numpy", library)
