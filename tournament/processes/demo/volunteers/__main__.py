"""Entry point of `make demo-volunteers`. It sets up the environment before it starts Django."""

from __future__ import annotations

import os
import signal
import sys
from contextlib import suppress
from types import FrameType

import django
from django.core.exceptions import ImproperlyConfigured

from tournament.__main__ import exit_with_error
from tournament.processes import subprocesses
from tournament.processes.demo.volunteers.environment import use_demo_settings

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def main() -> None:
    for number in STOP_SIGNALS:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # nohup
            signal.signal(number, _interrupt)
    if "MAKELEVEL" in os.environ:  # A killed `make` cannot pass the signal on.
        subprocesses.stop_with_parent()
    try:
        use_demo_settings()
        django.setup()
        from tournament.processes.demo.volunteers.command import Command  # needs the models

        Command().run_from_argv([f"python -m {__package__}", "", *sys.argv[1:]])
    except ImproperlyConfigured as error:
        exit_with_error(str(error), error)
    except KeyboardInterrupt:
        with suppress(OSError):  # After SIGHUP, the terminal is gone.
            print("\nStopped the site and the BOINC clients.", flush=True)


def _interrupt(number: int, frame: FrameType | None) -> None:
    """Raise KeyboardInterrupt for the first signal only, so that the clean-up can finish."""
    for other in STOP_SIGNALS:
        signal.signal(other, lambda *_: None)
    raise KeyboardInterrupt


if __name__ == "__main__":
    main()
