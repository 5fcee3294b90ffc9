"""Runs the stale suites of some stages, in the checkout that is the current folder."""

from __future__ import annotations

import argparse
import fcntl
import os
import re
import shutil
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from pymw_bridge.interpreter.cpus import usable_cpus
from scripts.suites.definitions import STAGES, Definitions
from scripts.suites.processes import run_all
from scripts.suites.records import FOLDER
from scripts.suites.session import Session
from tests.saved_databases import SAVED_DATABASES

_WITHHELD_VARIABLES = re.compile(
    "FRESH|ONLY|REQUIRE_ALL|MAKE.*|MFLAGS|PYTHON(DONTWRITEBYTECODE|UNBUFFERED)"
    "|VIRTUAL_ENV.*|TERM.*|COLORTERM|COLUMNS|LINES"
)
"""Tests do not get these, so another command or terminal does not make a suite stale."""


def main() -> int:
    root = Path.cwd()
    options = _parse_arguments(root)
    fresh = any(os.environ.get(name, "") not in ("", "0", "false") for name in ("FRESH", "CI"))
    environment = _environment(root)
    if options.dry_run:
        Session(root, environment).plan(options.stages, options.only, fresh=fresh)
        return 0
    with _lock(root / FOLDER / "lock") as lock:
        session = Session(root, environment)
        work = session.plan(options.stages, options.only, fresh=fresh)
        if fresh:
            shutil.rmtree(root / SAVED_DATABASES, ignore_errors=True)
        session.prepare(work)
        # An extra suite uses the time in which the others wait for a subprocess or a server.
        run_all(work, usable_cpus() + 1, environment, lock, session.end)
    session.print_summary()
    return bool(session.failed)


def _environment(root: Path) -> dict[str, str]:
    kept = {
        name: one for name, one in os.environ.items() if not _WITHHELD_VARIABLES.fullmatch(name)
    }
    folders = dict.fromkeys(os.get_exec_path())
    folders.pop(str(root / ".venv" / "bin"), None)
    return kept | {"PATH": os.pathsep.join(folders)}


def _parse_arguments(root: Path) -> argparse.Namespace:
    names = [suite.name for suite in Definitions.read(root).suites]
    parser = argparse.ArgumentParser(prog="python -m scripts.suites", description=__doc__)
    parser.add_argument("stages", nargs="+", choices=STAGES)
    parser.add_argument("--only", nargs="*", default=[], choices=names, metavar="SUITE")
    parser.add_argument("--dry-run", action="store_true", help="only print what is stale")
    return parser.parse_args()


@contextmanager
def _lock(path: Path) -> Iterator[int]:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"Waiting for the tests that process {path.read_text()} has started.")
            fcntl.flock(lock, fcntl.LOCK_EX)
        path.write_text(str(os.getpid()))
        yield lock.fileno()


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    # A background job ignores Ctrl-C, and the suites would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) is not signal.SIG_IGN:  # as under nohup
            signal.signal(number, signal.default_int_handler)
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("\nStopped. The next run continues from here, unless it has FRESH=1.")
        sys.exit(130)
