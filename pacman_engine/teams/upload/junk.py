"""What lies around an agent and is no part of it."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

JUNK_FOLDERS = frozenset(
    {
        *("__MACOSX", "__pycache__", ".git", ".svn", ".hg", ".idea", ".vscode", ".vs", ".venv"),
        *(".mypy_cache", ".pytest_cache", ".ruff_cache", ".hypothesis", ".ipynb_checkpoints"),
        *(".tox", ".nox", ".eggs", ".cache", ".settings", ".spyproject", ".ropeproject"),
        *(".github", ".devcontainer", ".Trashes", ".Spotlight-V100", ".fseventsd", ".AppleDouble"),
        *("node_modules", "site-packages", "dist-packages", "htmlcov", "$RECYCLE.BIN"),
    }
)
_JUNK_FOLDER = re.compile(r".*\.(egg-info|dist-info|dSYM)|System Volume Information")
_JUNK_FILE = re.compile(
    r"\._.*|\.DS_Store|thumbs\.db|ehthumbs.*|desktop\.ini|icon\r|.*\.(pyc|pyo|lnk|iml)"
    r"|.*~|~\$.*|#.*#|\.#.*|\..*\.sw[a-p]|.*:zone\.identifier"
    r"|\.git.*|\.coverage.*|\.python-version",
    re.IGNORECASE,
)
_MARK = "pyvenv.cfg"  # in the folder of each virtual environment
_OF_ENVIRONMENT = re.compile(
    r"(pyvenv\.cfg|bin|scripts|include|share|etc|man|lib64"
    r"|lib/(python[\d.]*|pypy[\d.]*|site-packages))(/.*)?",
    re.IGNORECASE,
)
ASIDE_SUFFIXES = frozenset(
    {
        *(".pdf", ".doc", ".docx", ".odt", ".rtf", ".pages", ".ppt", ".pptx", ".odp", ".key"),
        *(".xls", ".xlsx", ".xlsm", ".ods", ".numbers", ".ipynb", ".epub", ".drawio", ".vsdx"),
        *(".png", ".jpg", ".jpeg", ".gif", ".bmp", ".svg", ".ico", ".tif", ".tiff", ".webp"),
        *(".heic", ".psd", ".eps", ".ps", ".xcf", ".mp4", ".mov", ".avi", ".mkv", ".webm", ".wmv"),
        *(".m4v", ".mpg", ".mpeg", ".mp3", ".m4a", ".wav", ".ogg", ".flac"),
        *(".zip", ".tar", ".tgz", ".bz2", ".xz", ".lzma", ".zst", ".7z", ".rar", ".whl", ".egg"),
        *(".jar", ".dmg", ".iso"),
        *(".log", ".replay"),
    }
)
"""Reports, pictures, films, logs, archives: for people, unless the agent's code asks for them."""
_PACKED_FOLDER = re.compile(r".*\.tar\.\w+", re.IGNORECASE)
_COMPILED_SUFFIXES = (".so", ".pyd", ".dll", ".dylib", ".exe")


def without_junk(paths: Iterable[str]) -> set[str]:
    """The paths but for left-overs of systems, editors and tools, and installed packages."""
    rest = {path for path in paths if not _is_left_over(path)}
    homes = {path[: -len(_MARK)] for path in rest if f"/{path}".endswith(f"/{_MARK}")}
    rest = {
        path for path in rest if not any(_is_installed(path, home) for home in _of(path, homes))
    }
    # An environment may lie around the agent. One that does not goes with all that is in it.
    around = {home for path in rest if path.endswith(".py") for home in _of(path, homes)}
    return {path for path in rest if around.issuperset(_of(path, homes))}


def is_junk_folder(name: str, neighbours: Collection[str]) -> bool:
    """Whether nothing in a folder is the agent's, going by its name and by the files beside it."""
    path = f"{name}/_"
    return _is_left_over(path) or (_MARK in neighbours and _is_installed(path, ""))


def _is_left_over(path: str) -> bool:
    *folders, name = path.split("/")
    return _JUNK_FILE.fullmatch(name) is not None or any(
        part in JUNK_FOLDERS or _JUNK_FOLDER.fullmatch(part) for part in folders
    )


def _is_installed(path: str, home: str) -> bool:
    return _OF_ENVIRONMENT.fullmatch(path, len(home)) is not None


def _of(path: str, homes: set[str]) -> list[str]:
    """Those virtual environments in which a file lies."""
    ends = (place for place, letter in enumerate(path, 1) if letter == "/") if homes else ()
    return [path[:end] for end in (0, *ends) if path[:end] in homes]


def is_hidden(path: str) -> bool:
    """Whether the file, or a folder in which it lies, has a name that begins with a dot."""
    return "/." in f"/{path}"


def is_aside(path: str) -> bool:
    """Whether the file looks like one for people, not for an agent."""
    return path[path.rfind(".") :].lower() in ASIDE_SUFFIXES or bool(_PACKED_FOLDER.fullmatch(path))


def is_program(path: str, head: bytes) -> bool:
    """Whether the file is compiled for some machine, by its name or its first bytes."""
    compiled = head.startswith(b"\x7fELF") or (head.startswith(b"MZ") and 0 in head)
    return compiled or path.lower().endswith(_COMPILED_SUFFIXES)
