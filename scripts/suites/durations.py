"""Prints the recorded durations, or chooses the slow tests by them."""

from __future__ import annotations

import argparse
from collections.abc import Mapping
from pathlib import Path

from scripts.suites.definitions import Definitions
from scripts.suites.records import Record

SLOW_LIST = Path("tests", "slow_tests.txt")
QUICK_SHARE = 0.45
"""The share of the time of all tests in `make check` and `make test-slow` that the former gets."""
_HEADING = (
    "# The tests that `make check` leaves to `make test-slow`. `make slow-list` writes this file.\n"
)
_SHOWN = 20


def slow_tests(seconds: Mapping[str, float]) -> list[str]:
    """Return the longest tests. A share of the total means the same on a faster machine."""
    excess, found = (1 - QUICK_SHARE) * sum(seconds.values()), []
    for name in sorted(seconds, key=lambda name: (-seconds[name], name)):
        if excess <= 0:
            break
        found.append(name)
        excess -= seconds[name]
    return sorted(found)


def write_slow_list(root: Path) -> None:
    seconds: dict[str, float] = {}
    for suite in Definitions.read(root).suites:
        record = Record.load(root, suite.name)
        for stage in {"quick", "slow"}.intersection(suite.stages):
            if stage not in record.passed:
                raise SystemExit(f"First run `make check test-slow`. {suite.name} has not passed.")
            seconds |= record.test_seconds[stage]
    slow = slow_tests(seconds)
    (root / SLOW_LIST).write_text(_HEADING + "".join(f"{name}\n" for name in slow), "utf-8")
    limit = min(seconds[name] for name in slow)
    print(f"{len(slow)} of {len(seconds)} tests are slow. They take {limit:.1f} s or more.")


def print_longest(root: Path) -> None:
    records = {one.name: Record.load(root, one.name) for one in Definitions.read(root).suites}
    suites = [(sum(one.stage_seconds.values()), name) for name, one in records.items()]
    if not (suites := [row for row in suites if row[0]]):
        raise SystemExit("No durations are recorded yet. Run `make check` first.")
    tests = [
        (seconds, f"{name} ({stage})")
        for record in records.values()
        for stage, durations in record.test_seconds.items()
        for name, seconds in durations.items()
    ]
    for title, rows in (("suites", suites), ("tests", tests)):
        print(f"The longest {title}, of {sum(seconds for seconds, _ in rows):.0f} s in all:")
        for seconds, name in sorted(rows, reverse=True)[:_SHOWN]:
            print(f"{seconds:7.0f} s  {name}")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--write-slow-list", action="store_true")
    (write_slow_list if parser.parse_args().write_slow_list else print_longest)(Path.cwd())
