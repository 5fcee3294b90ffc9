"""Stopping a process pool whose calls may never return."""

from __future__ import annotations

from concurrent.futures import ProcessPoolExecutor


def kill_pool(pool: ProcessPoolExecutor) -> None:
    """Kill the pool's processes and wait until they have ended. The pool may be shut down already.

    `kill_workers` would not wait for them, so this uses the private `_processes`.
    """
    for process in list((pool._processes or {}).values()):
        process.kill()
    pool.shutdown(cancel_futures=True)
