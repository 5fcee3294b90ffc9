"""The handler of the referee's requests to a team that runs on the user's own file system."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from pacman_engine.teams.runners.rpc_server import TeamServer


class LocalServer(TeamServer):
    """A `TeamServer` that falls back on hard links, as Windows restricts symbolic links."""

    def __init__(self, folder: Path) -> None:
        super().__init__(str(folder), self._create_link)
        self._hard_links: set[Path] = set()

    def _create_link(self, target: str, path: str) -> None:
        source = os.path.join(os.path.dirname(path), target)
        with suppress(OSError):
            os.symlink(target, path, target_is_directory=os.path.isdir(source))
        if os.path.lexists(path):
            return
        if not os.path.isdir(source):
            self._create_hard_link(source, path)
        elif not Path(path).resolve().is_relative_to(Path(source).resolve()):  # endless otherwise
            shutil.copytree(source, path, copy_function=self._create_hard_link)

    def _create_hard_link(self, source: str, path: str) -> None:
        os.link(source, path)
        self._hard_links.add(Path(path))

    def _written(self, known: Mapping[str, str]) -> list[str]:
        names = super()._written(known)
        return [name for name in names if Path(self.folder, name) not in self._hard_links]
