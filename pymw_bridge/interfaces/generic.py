"""The `generic` interface, which runs every task in a new process."""

from __future__ import annotations

from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.local.fork_server import ForkServer, available
from pymw_bridge.local.launch import Launcher

__all__ = ["GenericInterface"]


class GenericInterface(MulticoreInterface):
    """Runs each task in its own process, `workers` at a time.

    This is slower than `MulticoreInterface`, but a task cannot leave modules, threads or memory
    behind for the next task. The options are the same as for `MulticoreInterface`.
    """

    def __init__(
        self,
        workers: int = 1,
        *,
        python: str | None = None,
        nice: int = 0,
        output_limit: int = 64 << 10,
        max_result: int = 256 << 20,
    ) -> None:
        super().__init__(
            workers,
            python=python,
            nice=nice,
            tasks_per_worker=1,
            output_limit=output_limit,
            max_result=max_result,
        )

    def _launcher(self, python: str) -> Launcher:
        return ForkServer(python) if available() else super()._launcher(python)
