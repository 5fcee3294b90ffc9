"""The function that computes a workunit on the server, in a separate worker process."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.child.run import find_function
from pymw_bridge.child.task_keywords import call_with_progress
from pymw_bridge.codec import ResultDocument
from pymw_bridge.interpreter.images import Image
from pymw_bridge.plain_json import check_plain

__all__ = ["compute"]


def compute(document: bytes, image: str, *, progress: Callable[[float], None]) -> ResultDocument:
    """Run the function call that a serialised `WorkunitDocument` describes, and return its result.

    The call's data files must be in the current directory.

    - A function that was sent as source code runs in the sandbox, using the runtime image at the
      path `image`.
    - A function that is built into the worker is called directly. Its exceptions propagate, so they
      count as a failure of this machine and not as the workunit's result. Raises TypeError if its
      return value is not plain JSON.
    """
    task = WorkunitDocument.load(document)
    if not task.source:
        value = call_with_progress(find_function(task.function), task.args, task.kwargs, progress)
        check_plain(value)
        return ResultDocument(ok=True, value=value)
    files: dict[str, Any] = {name: Path(name) for name in task.files.values()}
    return run_function(Image(task.image, Path(image)), task, files, progress=progress)
