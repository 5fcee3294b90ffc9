"""Benchmark runner, which prints a table of results and saves them to var/bench.json.

    python -m benchmarks [NAME...]

A benchmark is a module in this folder whose `run()` function returns measurements. A measurement is
a mapping with `name` and `value`, and optionally `unit` and the targets `at_least` and `at_most`.
The exit code is 1 if a target is missed.
"""

from __future__ import annotations

import importlib
import json
import platform
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from pymw_bridge.interpreter.cpus import usable_cpus

HERE = Path(__file__).resolve().parent
Measurement = Mapping[str, Any]


def benchmark_names() -> list[str]:
    """Return the names of all benchmarks. Modules that start with an underscore are helpers."""
    return sorted(path.stem for path in HERE.glob("*.py") if not path.stem.startswith("_"))


def meets_target(found: Measurement) -> bool:
    """Return True if the measured value is within its `at_least` and `at_most` targets."""
    return (
        found.get("at_least", found["value"])
        <= found["value"]
        <= found.get("at_most", found["value"])
    )


def format_row(module: str, found: Measurement) -> str:
    bound = "".join(
        f"{sign} {found[key]:g}"
        for key, sign in (("at_least", ">="), ("at_most", "<="))
        if key in found
    )
    mark = "" if meets_target(found) else "  TARGET MISSED"
    return (
        f"{module:<12} {found['name']:<44} {found['value']:>12,.4g} {found.get('unit', ''):<12}"
        f" {bound}{mark}"
    )


def measure(chosen: Iterable[str]) -> dict[str, list[dict[str, Any]]]:
    """Run the named benchmarks in order, printing each measurement as soon as it is available."""
    results: dict[str, list[dict[str, Any]]] = {}
    for name in chosen:
        results[name] = []
        for measurement in importlib.import_module(f"benchmarks.{name}").run():
            results[name].append(dict(measurement))
            print(format_row(name, measurement), flush=True)
    return results


def main(arguments: list[str]) -> int:
    unknown = set(arguments) - set(benchmark_names())
    if unknown:
        print(
            f"Unknown benchmark: {', '.join(sorted(unknown))}. Available: "
            f"{', '.join(benchmark_names())}."
        )
        return 2
    results = measure(arguments or benchmark_names())
    machine = {"python": platform.python_version(), "cores": usable_cpus()}
    target = HERE.parent / "var" / "bench.json"
    target.parent.mkdir(mode=0o700, exist_ok=True)
    target.write_text(json.dumps({"machine": machine, "results": results}, indent=1), "utf-8")
    print(f"Saved to {target.relative_to(HERE.parent)}")
    return 0 if all(meets_target(found) for group in results.values() for found in group) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
