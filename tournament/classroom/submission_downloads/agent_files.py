"""Recognition of an agent's main file and of the files that it uses. No code is parsed or run."""

from __future__ import annotations

import re
from collections.abc import Sequence

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.file_selection import FileReferences
from pacman_engine.teams.upload.import_graph import imported_files
from pacman_engine.teams.upload.main_file import FRAMEWORK, choose_main_file
from pacman_engine.teams.upload.unzip import Limits, Member
from pacman_engine.text_decoding import decode_text
from tournament.classroom.submission_downloads.tree import DownloadFile, peek

_MAIN_NAME = re.compile(r"my_?team\.pyw?(\.txt)?", re.IGNORECASE)


def base_name(path: str) -> str:
    return path.rpartition("/")[2]


def is_main_name(path: str) -> bool:
    return _MAIN_NAME.fullmatch(base_name(path)) is not None


def is_agent(source: bytes) -> bool:
    """Return True if Python source code, in any common encoding, defines a team."""
    try:
        choose_main_file({"agent.py": decode_text(source, errors="replace").encode()})
    except ArchiveError:
        return False
    return True


def sources(files: Sequence[Member]) -> dict[str, bytes]:
    """Read the Python files, shallowest first, up to the size limit of a submission."""
    found, left = {}, Limits().unpacked_bytes
    for file in sorted(files, key=lambda file: file.path.count("/")):
        if file.path.endswith(".py"):
            found[file.path] = peek(file, left)
            left -= len(found[file.path])
    return found


def own_agents(files: Sequence[Member]) -> list[str]:
    """Return the paths of the likeliest main files, except the Berkeley contest's sample team."""
    found = [file.path for file in files if is_main_name(file.path)] or [
        path
        for path, source in sources(files).items()
        if base_name(path) not in FRAMEWORK and is_agent(source)
    ]
    depth = min((path.count("/") for path in found), default=0)
    return [path for path in found if path.count("/") == depth]


class SharedFiles:
    """The files in a folder of single-file teams, which may share modules and data."""

    def __init__(self, files: Sequence[DownloadFile]) -> None:
        self._files = files
        self._sources = sources(files)

    def used_by(self, main: str) -> list[DownloadFile]:
        """Return the other files that the file `main` imports or mentions."""
        if main not in self._sources:
            return []
        modules = set(imported_files(self._sources, main))
        code = FileReferences(self._sources[path] for path in modules)

        def is_used(path: str) -> bool:
            folder, is_inside, _ = path.partition("/")
            if is_inside and not code.mentions_folder(folder):
                return False  # The folder may be another team's submission.
            return path in modules if path.endswith(".py") else code.mentions_file(path)

        return [file for file in self._files if file.path != main and is_used(file.path)]
