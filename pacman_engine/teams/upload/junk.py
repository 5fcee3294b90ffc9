"""Detection of files in an upload that are not part of the agent, such as caches and documents."""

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
LIBRARY_COPY, LIBRARY_MARKER = "typings", ".sha256"
"""The folder with an editor's copy of a course's library, and the file that marks it as such.

pyright looks into a folder of this name without any settings.
"""
_COPY_SUFFIX = f"/{LIBRARY_COPY}/"
_VENV_MARKER = "pyvenv.cfg"  # Marks the root of a virtual environment.
_VENV_CONTENTS = re.compile(
    r"(pyvenv\.cfg|bin|scripts|include|share|etc|man|lib64"
    r"|lib/(python[\d.]*|pypy[\d.]*|site-packages))(/.*)?",
    re.IGNORECASE,
)
ATTACHMENT_SUFFIXES = frozenset(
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
"""Extensions of documents, media, logs and archives.

Such files are skipped unless the code uses them.
"""
_PACKED_FOLDER = re.compile(r".*\.tar\.\w+", re.IGNORECASE)
_COMPILED_SUFFIXES = (".so", ".pyd", ".dll", ".dylib", ".exe")


def without_junk(paths: Iterable[str]) -> set[str]:
    """Return the paths without files left by systems, editors and tools, or installed packages."""
    rest = {path for path in paths if not _is_tool_artefact(path)}
    copies = {one for one in _marked(rest, LIBRARY_MARKER) if f"/{one}".endswith(_COPY_SUFFIX)}
    rest = {path for path in rest if not _enclosing(path, copies)}
    venvs = _marked(rest, _VENV_MARKER)
    rest = {
        path
        for path in rest
        if not any(_is_installed(path, venv) for venv in _enclosing(path, venvs))
    }
    # A virtual environment's folder may also contain the agent. Otherwise drop the whole folder.
    around = {venv for path in rest if path.endswith(".py") for venv in _enclosing(path, venvs)}
    return {path for path in rest if around.issuperset(_enclosing(path, venvs))}


def is_junk_folder(name: str, neighbours: Collection[str]) -> bool:
    """Return True if a folder can be skipped, judging by its name and the files next to it."""
    path = f"{name}/_"
    return _is_tool_artefact(path) or (_VENV_MARKER in neighbours and _is_installed(path, ""))


def _is_tool_artefact(path: str) -> bool:
    *folders, name = path.split("/")
    return _JUNK_FILE.fullmatch(name) is not None or any(
        part in JUNK_FOLDERS or _JUNK_FOLDER.fullmatch(part) for part in folders
    )


def _is_installed(path: str, venv: str) -> bool:
    return _VENV_CONTENTS.fullmatch(path, len(venv)) is not None


def _marked(paths: set[str], marker: str) -> set[str]:
    """Return the folders that contain a file of this name, each with its final slash."""
    return {path.removesuffix(marker) for path in paths if f"/{path}".endswith(f"/{marker}")}


def _enclosing(path: str, folders: set[str]) -> list[str]:
    ends = (index for index, letter in enumerate(path, 1) if letter == "/") if folders else ()
    return [path[:end] for end in (0, *ends) if path[:end] in folders]


def is_hidden(path: str) -> bool:
    """Return True if the name of the file or of any parent folder starts with a dot."""
    return "/." in f"/{path}"


def is_attachment(path: str) -> bool:
    """Return True if the extension suggests a document, media file, log or archive."""
    return path[path.rfind(".") :].lower() in ATTACHMENT_SUFFIXES or bool(
        _PACKED_FOLDER.fullmatch(path)
    )


def is_program(path: str, head: bytes) -> bool:
    """Return True if the file's extension or first bytes show that it is compiled machine code."""
    compiled = head.startswith(b"\x7fELF") or (head.startswith(b"MZ") and 0 in head)
    return compiled or path.lower().endswith(_COMPILED_SUFFIXES)
