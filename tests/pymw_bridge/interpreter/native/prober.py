"""A program that executes any source code that it receives. Import it only inside a jail."""

from __future__ import annotations

OUT_OF_MEMORY = {"error": "MemoryError", "text": ""}


def prepare(folder, note):
    return run


def run(source):
    """Execute `source`, and return a dict with its `result` variable as text or its exception."""
    names = {}
    try:
        exec(source, names)
        return {"result": str(names.get("result", ""))[:2000]}
    except BaseException as error:
        return {"error": type(error).__name__, "text": str(error)[:500]}
