"""Simulates two machines with Linux namespaces. Start this program under `unshare`.

The program is the first machine and creates the second. The second machine has its own network and
hostname, and cannot see the folder that holds the first machine's files.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge import Master, get_interface
from tests.pymw_bridge.celery.brokers import Redis, running

FIRST, SECOND = "10.77.0.1", "10.77.0.2"
NAME = "lab2"
READ = "tests.pymw_bridge.master.jobs:read_files"
_AS_SECOND = 'hostname "$0"; echo made; read go; mount -t tmpfs none "$1"; shift; exec "$@"'


def main(folder: Path) -> None:
    """Run a task on the second machine that reads a file that only the first machine has.

    Print the task's result and the names of the hosts that ran it, as JSON.
    """
    secret = folder / "secret.txt"
    secret.write_text("of the first machine")
    _run("ip link set lo up")
    worker = [sys.executable, "-m", "pymw_bridge.celery", "worker", "--processes", "2"]
    broker = Redis(folder / "redis", FIRST)
    options = ["--entry", READ, "--broker", broker.url, "--images", str(folder / "images")]
    with second_machine(folder, [*worker, *options]), running(broker):
        interface = get_interface("celery", broker=broker.url, entries=[READ])
        with Master(interface) as master:
            task = master.submit_task(READ, ("secret.txt",), data_files=[secret])
            hosts: set[str] = set()
            while not task.done():
                hosts |= interface.get_status()["hosts"].keys()
            print(json.dumps([task.result(), sorted(hosts)]))


@contextmanager
def second_machine(hidden: Path, command: list[str]) -> Iterator[None]:
    """Run `command` on a simulated second machine that cannot see the folder `hidden`."""
    args = ["unshare", "--net", "--mount", "--uts", "sh", "-c", _AS_SECOND, NAME, str(hidden)]
    with subprocess.Popen(
        [*args, *command], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as machine:
        assert machine.stdin is not None
        assert machine.stdout is not None
        try:
            assert machine.stdout.readline() == "made\n", "there can be no second machine here"
            _run("ip link add near type veth peer name far")
            _run(f"ip link set far netns {machine.pid}")
            _run(f"ip address add {FIRST}/24 dev near")
            _run("ip link set near up")
            remote_ip = f"nsenter --net=/proc/{machine.pid}/ns/net ip"
            _run(f"{remote_ip} address add {SECOND}/24 dev far")
            _run(f"{remote_ip} link set far up")
            print("go", file=machine.stdin, flush=True)
            yield
        finally:
            machine.terminate()


def _run(command: str) -> None:
    subprocess.run(command.split(), check=True)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
