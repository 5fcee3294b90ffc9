"""The hint for an agent that was written for another Pacman framework."""

from __future__ import annotations

from collections.abc import Iterator

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.upload.import_graph import (
    OTHER_FRAMEWORKS,
    imported_files,
    imported_modules,
)
from pacman_engine.teams.upload.strip_literals import source_text

_API_ERRORS = ("AttributeError", "TypeError", "ImportError")


def other_framework_hint(fault: TeamFault) -> Hint | None:
    """Explain that the agent must be ported, if its fault comes from another framework's API."""
    name = next((name for name in _packages(fault) if name in OTHER_FRAMEWORKS), "")
    if not name:
        return None
    return Hint(
        HintCode.OTHER_FRAMEWORK,
        f"This agent was written for {name}, a different Pacman framework with its own API. "
        f"Adding {name} to your zip will not make the agent work here. Rewrite it as a subclass "
        "of captureAgents.CaptureAgent, and use the API reference to replace the other imports "
        "and calls.",
    )


def _packages(fault: TeamFault) -> Iterator[str]:
    if fault.error == "ModuleNotFoundError":
        for module in (fault.module, *(each["module"] for each in fault.missing)):
            yield module.partition(".")[0]
    # A folder that contains the main file is the student's project, whatever its name.
    project = fault.main.split("/")[:-1]
    for frame in fault.traceback[-1:]:
        yield from (folder for folder in frame["file"].split("/")[:-1] if folder not in project)
    is_about_api = fault.error in _API_ERRORS or fault.kind is FaultKind.CREATE_TEAM
    if is_about_api and _includes_framework(fault):
        for path in imported_files(fault.files, fault.main):
            for module in imported_modules(source_text(fault.files[path])):
                yield module.partition(".")[0]


def _includes_framework(fault: TeamFault) -> bool:
    return any(not OTHER_FRAMEWORKS.isdisjoint(path.split("/")) for path in fault.files)
