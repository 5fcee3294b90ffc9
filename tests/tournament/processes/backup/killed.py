"""A `manage.py` that sends itself SIGKILL when a function of the backup package returns.

Usage: python -m tests.tournament.processes.backup.killed MODULE:FUNCTION ARGUMENT...
"""

from __future__ import annotations

import os
import pkgutil
import signal
import sys

import django

from tournament.__main__ import main


def kill_after(step: str) -> None:
    module, _, path = step.partition(":")
    parent, _, name = path.rpartition(".")
    owner = pkgutil.resolve_name(f"tournament.processes.backup.{module}:{parent}")
    original = getattr(owner, name)

    def call_and_die(*args, **kwargs):
        original(*args, **kwargs)
        os.kill(os.getpid(), signal.SIGKILL)

    setattr(owner, name, call_and_die)


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "tournament.settings"
    django.setup()
    kill_after(sys.argv.pop(1))
    main()
