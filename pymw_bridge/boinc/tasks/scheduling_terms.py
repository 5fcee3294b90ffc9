"""The `Terms` dataclass, which holds the scheduling options and resource limits of a task."""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.boinc.states import Reach
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.images import Image

__all__ = ["Terms"]


@dataclass(frozen=True, slots=True)
class Terms:
    """The scheduling options and resource limits under which hosts compute a task.

    Durations are in seconds.

    - `priority` overrides the task's own priority unless it is None.
    - `seconds_bound` is the time limit for a task that has no timeout of its own.
    - `private` restricts the task's files to the hosts that compute it.
    - `image` is the runtime image for functions that are built into the worker. Functions that are
      sent as source code have their own image.
    - `wasmtime` is the wasmtime version that runs the image.
    - `fuel` is a function's instruction budget. 0 selects the default.
    - `app_name` is the BOINC app that runs the task. "" selects the default app.

    See `Workunit` for the remaining fields.
    """

    reach: Reach = Reach.VOLUNTEERS
    excluded: tuple[int, ...] = ()
    needs_trusted: bool = False
    priority: int | None = None
    delay_bound: float = 86_400.0
    seconds_estimate: float = 60.0
    seconds_bound: float = 86_400.0
    memory_bound: float = 5e8
    disk_bound: float = 1e9
    max_output: int = 4_000_000
    label: str = ""
    batch: str = ""
    private: bool = False
    image: Image | None = None
    wasmtime: str = WASMTIME
    fuel: int = 0
    app_name: str = ""
