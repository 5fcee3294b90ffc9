"""Measure how many empty tasks per second each PyMW interface runs with two workers.

For comparison, the same run times the standard library's process pool. The other reference is the
`generic` interface of the original PyMW from 2009.

    python -m benchmarks.pymw_null_tasks
"""

from __future__ import annotations

import argparse
import concurrent.futures
import multiprocessing
import statistics
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from benchmarks import _null_task_with_imports
from benchmarks._null_task import null
from pymw_bridge import Master, get_interface

WORKERS = 2
ORIGINAL = 17.5  # tasks per second of the original PyMW: two workers, one process per task
ROUNDS = 3
AT_LEAST = {"multicore": 3000, "multicore, durable journal": 1000, "generic": 60}


def rate(
    executor: concurrent.futures.Executor, tasks: int, function: Callable[[], None] = null
) -> float:
    """Return the tasks per second from the first submission to the last result, after a warm-up."""
    for future in [executor.submit(function) for _ in range(4 * WORKERS)]:
        future.result()
    begin = time.perf_counter()
    for future in [executor.submit(function) for _ in range(tasks)]:
        future.result()
    return tasks / (time.perf_counter() - begin)


def median_rate(
    make: Callable[[], concurrent.futures.Executor],
    tasks: int,
    function: Callable[[], None] = null,
) -> float:
    """Return the median tasks per second over `ROUNDS` rounds, each with a new executor."""
    rates = []
    for _ in range(ROUNDS):
        with make() as executor:
            rates.append(rate(executor, tasks, function))
    return statistics.median(rates)


def run() -> list[dict[str, Any]]:
    """Measure every interface. Each row has `name`, `value`, `unit`, `reference` and `at_least`."""
    fork = multiprocessing.get_context("fork")  # The default would leave its server running.
    pool = median_rate(lambda: concurrent.futures.ProcessPoolExecutor(WORKERS, fork), 5000)
    against_pool = f"ProcessPoolExecutor {pool:.0f}"
    against_original = f"original, generic {ORIGINAL:g}"

    def bridge(name: str, **options: Any) -> Master:
        return Master(get_interface(name, workers=WORKERS), **options)

    with tempfile.TemporaryDirectory() as directory:
        numbers = iter(range(ROUNDS))

        def durable() -> Master:
            return bridge("multicore", journal=Path(directory, f"journal-{next(numbers)}"))

        measured = [
            ("multicore", median_rate(lambda: bridge("multicore"), 5000), against_pool),
            ("multicore, durable journal", median_rate(durable, 3000), against_pool),
            ("generic", median_rate(lambda: bridge("generic"), 100), against_original),
            (
                "generic, PyMW imported",
                median_rate(lambda: bridge("generic"), 100, _null_task_with_imports.null),
                against_original,
            ),
            ("inline", median_rate(lambda: bridge("inline"), 2000), against_pool),
            ("simulator", median_rate(lambda: bridge("simulator"), 2000), against_pool),
        ]
    return [
        {
            "name": f"null tasks, {name}",
            "value": value,
            "unit": "tasks/s",
            "reference": reference,
            "at_least": AT_LEAST.get(name, 0),
        }
        for name, value, reference in measured
    ]


def main() -> None:
    argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0]).parse_args()
    for row in run():
        print(f"{row['name']:40} {row['value']:9.0f} {row['unit']}   ({row['reference']})")


if __name__ == "__main__":
    main()
