"""The function that computes a workunit on the server, in a separate worker process."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.child.progress import call_with_progress
from pymw_bridge.child.run import find_function
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interpreter.images import Image
from pymw_bridge.plain_json import check_plain

__all__ = ["compute"]


def compute(document: bytes, image: str, *, progress: Callable[[float], None]) -> ResultDocument:
    """Run a serialised `WorkunitDocument` whose data files are in the current directory.

    `image` is the path of the runtime image. A function that was sent as source code runs in the
    sandbox. A built-in entry point is called directly, and its exceptions propagate as a failure of
    this machine instead of becoming a result. A return value that is not plain JSON raises
    TypeError.
    """
    task = WorkunitDocument.load(document)
    if not task.source:
        value = call_with_progress(find_function(task.function), task.args, task.kwargs, progress)
        check_plain(value)
        return ResultDocument(ok=True, value=value)
    files: dict[str, Any] = {name: Path(name) for name in task.files.values()}
    return run_function(Image(task.image, Path(image)), task, files, progress=progress)
