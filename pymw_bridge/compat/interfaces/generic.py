"""The `generic` interface with its legacy PyMW signature."""

from __future__ import annotations

import os

from pymw_bridge.interfaces import generic

__all__ = ["GenericInterface"]


def GenericInterface(
    num_workers: int = 1, python_loc: str | os.PathLike[str] = ""
) -> generic.GenericInterface:
    """Create an interface that runs each task in a new process, `num_workers` at a time."""
    return generic.GenericInterface(num_workers, python=os.fspath(python_loc) or None)
