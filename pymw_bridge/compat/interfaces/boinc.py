"""The BOINC interface of the legacy PyMW API."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from pymw_bridge.errors import InterfaceException
from pymw_bridge.options import IGNORED_OPTIONS, get_interface, warn_ignored

__all__ = ["BOINCInterface"]

_TASK_PATH = "tasks"


class BOINCInterface:
    """Sends tasks to volunteers through a standalone or an official BOINC project.

    `project_home` is either the folder of a project created by `python -m pymw_bridge.boinc serve`,
    or the URL of a project that runs the official BOINC server. For a URL, PYMW_OFFICIAL_KEY must
    contain an account key.

    This class wraps a `BoincInterface` or an `OfficialInterface`, which receives `options` and
    supplies all other methods. The remaining legacy arguments have no effect and print a warning.
    """

    def __init__(
        self,
        project_home: str | os.PathLike[str] | None = None,
        custom_app_dir: str | os.PathLike[str] | None = None,
        custom_args: Sequence[str] = (),
        task_path: str | os.PathLike[str] = _TASK_PATH,
        **options: Any,
    ) -> None:
        if custom_app_dir:
            warn_ignored("custom_app_dir", IGNORED_OPTIONS["app_path"][1])
        if custom_args:
            warn_ignored("custom_args", IGNORED_OPTIONS["app_args"][1])
        if os.fspath(task_path) != _TASK_PATH:
            warn_ignored("task_path", "task files are stored in the project folder")
        project = options.pop("project", project_home) or None
        if isinstance(project, str | os.PathLike) and Path(project, "config.xml").is_file():
            raise InterfaceException(
                f"{os.fspath(project)} contains an official BOINC project",
                "pass the project's URL instead of its folder",
            )
        self._interface = get_interface("boinc", project=project, **options)

    def set_boinc_args(
        self,
        target_nresults: int | None = None,
        min_quorum: int | None = None,
        max_nbytes: int | None = None,
    ) -> None:
        """Set how many hosts compute each new task, and how many of them must agree."""
        if max_nbytes is not None:
            warn_ignored("max_nbytes", "every result can be up to 32 MB")
        if target_nresults is None and min_quorum is None:
            return
        quorum = min_quorum or 1
        if hasattr(self._interface, "set_quorum"):
            self._interface.set_quorum(quorum, max(quorum, target_nresults or 0))
        elif max(quorum, target_nresults or 0) > 1:
            warn_ignored(
                "setting the number of hosts per task",
                "a standalone project takes its validation settings from project.json",
            )

    def __getattr__(self, name: str) -> Any:
        if name == "_interface":  # Avoid infinite recursion if `__init__` failed.
            raise AttributeError(name)
        return getattr(self._interface, name)
