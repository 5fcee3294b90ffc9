"""The `multicore` interface with its legacy PyMW signature."""

from __future__ import annotations

import os

from pymw_bridge.interfaces import multicore

__all__ = ["MulticoreInterface"]


def MulticoreInterface(
    num_workers: int = 1, python_loc: str | os.PathLike[str] = ""
) -> multicore.MulticoreInterface:
    """Create an interface that runs tasks in a pool of `num_workers` long-lived processes."""
    return multicore.MulticoreInterface(num_workers, python=os.fspath(python_loc) or None)
