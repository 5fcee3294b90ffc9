"""Command line that starts a worker: `python -m pymw_bridge.celery worker`.

The exit code is 0 after a requested shutdown. After invalid input or a missing dependency, the
command prints a one-sentence error and exits with 2.
"""

from __future__ import annotations

import argparse
import logging
import sys
from collections.abc import Sequence
from pathlib import Path

from pymw_bridge.boinc.functions.image import user_images_folder
from pymw_bridge.errors import InterfaceException
from pymw_bridge.interpreter.cpus import usable_cpus

__all__ = ["main"]

BAD_INPUT = 2


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the command and return its exit code. On invalid options, argparse exits with 2."""
    options = _parser().parse_args(arguments)
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s", datefmt="%H:%M:%S")
    logging.getLogger("celery").setLevel(logging.WARNING)
    try:
        from pymw_bridge.celery.broker import get_broker
        from pymw_bridge.celery.worker import run_worker

        broker = get_broker(options.broker, options.program)
    except InterfaceException as error:
        print(f"pymw_bridge.celery: {error}", file=sys.stderr)
        return BAD_INPUT
    entries = {entry: entry for entry in options.entry}
    run_worker(broker, processes=options.processes, images=options.images, entries=entries)
    return 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m pymw_bridge.celery",
        description="Compute PyMW tasks received through a Redis or RabbitMQ broker.",
    )
    commands = parser.add_subparsers(title="commands", required=True, metavar="COMMAND")
    worker = commands.add_parser(
        "worker", help="compute tasks on this machine until you press Ctrl-C"
    )
    worker.description = "Compute PyMW tasks on this machine until you press Ctrl-C."
    worker.add_argument(
        "--broker",
        metavar="URL",
        help="broker URL, such as redis://:password@host:6379/0 (default: $CELERY_BROKER_URL;"
        " prefer the variable, because other users of this machine can read command-line"
        " arguments)",
    )
    worker.add_argument(
        "--processes",
        type=_whole_number,
        default=usable_cpus(),
        help="number of tasks to run at once (default: one per CPU core)",
    )
    worker.add_argument(
        "--entry",
        action="append",
        default=[],
        metavar="MODULE:FUNCTION",
        help="allow masters to call this locally installed function outside the sandbox (can be"
        " repeated)",
    )
    worker.add_argument(
        "--program",
        default="pymw",
        help="accept tasks only from masters that use this program name (default: %(default)s)",
    )
    worker.add_argument(
        "--images",
        type=Path,
        default=user_images_folder(),
        metavar="FOLDER",
        help="folder for runtime images (default: %(default)s)",
    )
    return parser


def _whole_number(text: str) -> int:
    if not text.isdecimal() or not 1 <= int(text) <= 1024:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number from 1 to 1024")
    return int(text)


if __name__ == "__main__":
    sys.exit(main())
