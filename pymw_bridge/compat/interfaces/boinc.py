"""Volunteers' machines, asked for as in 2008."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from pymw_bridge.errors import InterfaceException
from pymw_bridge.options import WITHOUT_MEANING, get_interface, tell_once

__all__ = ["BOINCInterface"]

_TASK_PATH = "tasks"


class BOINCInterface:
    """Sends tasks to volunteers through our own BOINC project or an official one.

    `project_home`: the folder of a project that `python -m pymw_bridge.boinc serve` has made, or
    the web address of one that runs the official BOINC server, for which PYMW_OFFICIAL_KEY holds
    the key of an account. `options` are those of `BoincInterface` or `OfficialInterface`, which
    does the work and whose methods are there, too. The other arguments are those of 2008; those
    that have no effect say so.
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
            tell_once("custom_app_dir", WITHOUT_MEANING["app_path"][1])
        if custom_args:
            tell_once("custom_args", WITHOUT_MEANING["app_args"][1])
        if os.fspath(task_path) != _TASK_PATH:
            tell_once("task_path", "task files are stored in the project folder")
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
        """How many hosts compute each task from now on, and how many of them must agree."""
        if max_nbytes is not None:
            tell_once("max_nbytes", "every result can be up to 32 MB")
        if target_nresults is None and min_quorum is None:
            return
        quorum = min_quorum or 1
        if hasattr(self._interface, "set_quorum"):
            self._interface.set_quorum(quorum, max(quorum, target_nresults or 0))
        elif max(quorum, target_nresults or 0) > 1:
            tell_once(
                "setting the number of hosts per task",
                "a standalone project takes its validation settings from project.json",
            )

    def __getattr__(self, name: str) -> Any:
        if name == "_interface":  # it could not be made
            raise AttributeError(name)
        return getattr(self._interface, name)
