"""Simulate volunteer hosts to see how much it helps to give long tasks to fast hosts.

By default, the tasks run in virtual time on simulated hosts that go online and offline. With any
other interface, the tasks run in real time and no scheduling strategies are compared.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from pymw_bridge import Master, Task, add_options, get_interface
from pymw_bridge.interfaces.simulator import SimulatorInterface
from pymw_bridge.virtual import VirtualHost, make_hosts

HOUR = 3600.0


def work_unit(number: int) -> int:
    """Return a trivial result in place of real work. The simulated duration comes from `cost`."""
    return number * number


def cost(task: Task) -> float:
    """Return the task's CPU time in seconds: one, two or three hours."""
    (number,) = task.input_data
    return HOUR * (1 + number % 3)


def fastest_first(tasks: list[Task], hosts: Sequence[VirtualHost]) -> tuple[Task, VirtualHost]:
    """Assign the longest task to the fastest host."""
    return max(tasks, key=cost), max(hosts, key=lambda host: host.speed)


def simulate(options: argparse.Namespace, clever: bool) -> str:
    """Simulate all tasks and return a one-line summary."""
    hosts = make_hosts(
        options.num_workers,
        seed=options.seed,
        availability=options.availability,
        spread=0.8,
        error_rate=0.02,
        loss_rate=0.02,
    )
    simulator = SimulatorInterface(hosts=hosts, cost=cost, lost_after=24 * HOUR)
    with Master(simulator, matcher=fastest_first if clever else None) as master:
        with simulator.paused():
            tasks = [
                master.submit_task(work_unit, (number,), retries=10)
                for number in range(options.tasks)
            ]
        done = sum(task.exception() is None for task in tasks)
        attempts = sum(task.attempts for task in tasks)
    return f"{done} tasks done in {simulator.now / HOUR:.1f} hours, {attempts} attempts"


def run_for_real(options: argparse.Namespace) -> str:
    """Run the same tasks on an interface other than the simulator."""
    with Master(get_interface(options)) as master:
        results = list(master.map(work_unit, range(options.tasks)))
    return f"{len(results)} tasks done"


def main(arguments: list[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument(
        "-t", "--tasks", type=int, default=100, help="number of tasks (default: %(default)s)"
    )
    parser.add_argument(
        "-v",
        "--availability",
        type=float,
        default=0.4,
        help="fraction of the time that a host is online (default: %(default)s)",
    )
    parser.add_argument("--seed", type=int, default=1, help="random seed (default: %(default)s)")
    add_options(parser, interface="simulator", workers=20)
    options = parser.parse_args(arguments)
    if options.tasks < 1 or not 0 < options.availability <= 1:
        parser.error("--tasks must be at least 1, and --availability above 0 and at most 1")
    if options.interface != "simulator":
        print(run_for_real(options))
        return
    print(f"first task to any host:       {simulate(options, clever=False)}")
    print(f"longest task to fastest host: {simulate(options, clever=True)}")


if __name__ == "__main__":
    main()
