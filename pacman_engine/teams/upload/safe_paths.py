"""Validation that the paths in an upload are safe and mean the same on every operating system."""

from __future__ import annotations

from collections.abc import Iterable

from pacman_engine.teams.upload.errors import ArchiveError, quote_name, quote_names

_FORBIDDEN = frozenset('<>:"|?*')
_DEVICES = frozenset(
    {"con", "prn", "aux", "nul"} | {f"{d}{n}" for d in ("com", "lpt") for n in range(1, 10)}
)
MAX_PATH_LENGTH = 200  # Characters in a whole path.
_MAX_PART = 255  # Bytes per path component that every file system allows.


def check_name(name: str, depth: int) -> None:
    """Raise `ArchiveError` unless a forward-slash path is safe on every operating system.

    The path may have at most `depth` components.
    """
    if "\\" in name:
        raise ArchiveError(
            "backslash",
            f"The path {quote_name(name)} contains a backslash. Rename the file or folder.",
        )
    if name.startswith("/"):
        raise ArchiveError(
            "absolute",
            f"The archive contains an absolute path, {quote_name(name)}. Create the archive again "
            "from inside your team's folder.",
        )
    _check_characters(name)
    parts = name.split("/")
    for part in parts:
        _check_part(name, part)
    if len(parts) > depth:
        raise ArchiveError(
            "depth",
            f"The path {quote_name(name)} is {len(parts)} levels deep, and the limit is {depth} "
            "levels. Move the file closer to the top folder.",
        )


def is_unportable(name: str, depth: int) -> bool:
    """Return True if a path is invalid on some operating system or deeper than `depth`."""
    try:
        check_name(name, depth)
    except ArchiveError as error:
        return error.code in ("name", "depth")
    return False


def _check_characters(name: str) -> None:
    if not name.isprintable() or len(name) > MAX_PATH_LENGTH:
        raise ArchiveError(
            "name",
            f"The name {quote_name(name)} is too long or contains control characters. Rename the "
            "file.",
        )
    bad = _FORBIDDEN & set(name)
    if bad:
        raise ArchiveError(
            "name",
            f"The name {quote_name(name)} contains {' '.join(sorted(bad))}, which some operating "
            "systems do not allow. Rename the file.",
        )


def _check_part(name: str, part: str) -> None:
    if part == "..":
        raise path_traversal_error(name)
    unusual = part in {"", "."} or part[-1] in " ." or part[0] == " "
    if unusual or part.split(".")[0].lower() in _DEVICES or len(part.encode()) > _MAX_PART:
        raise ArchiveError(
            "name",
            f"The path {quote_name(name)} contains a name that some operating systems do not "
            "allow. Rename the file or folder.",
        )


def path_traversal_error(name: str) -> ArchiveError:
    return ArchiveError(
        "parent",
        f"The path {quote_name(name)} uses '..' to point outside the archive. Create the archive "
        "again from inside your team's folder.",
    )


def check_clashes(names: Iterable[str]) -> None:
    """Raise `ArchiveError` if two paths would collide on a case-insensitive file system.

    Folders count too. `Lib/a.py` clashes with `lib/b.py`, and a file `a` clashes with `a/b`.
    """
    files: set[str] = set()
    seen: dict[str, str] = {}
    for name in names:
        if name in files:
            raise ArchiveError(
                "duplicate",
                f"{quote_name(name)} is in the archive twice. Remove one of the copies.",
            )
        files.add(name)
        parts = name.split("/")
        for end in range(1, len(parts) + 1):
            kind = "" if end == len(parts) else "/"
            spelled = "/".join(parts[:end]) + kind
            other = seen.setdefault(spelled.rstrip("/").lower(), spelled)
            if other != spelled:
                first, second = quote_names([other, spelled])
                raise ArchiveError(
                    "case",
                    f"{first} and {second} would have the same name on Windows and macOS, which "
                    "ignore upper and lower case. Rename one of them.",
                )
