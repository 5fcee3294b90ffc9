"""`manage.py run`: play a tournament from a download of submissions, without a site.

`tournament.__main__` starts this command before Django is set up, so that it never touches a site's
database. This module adds it to `manage.py help`, and starts it in a new process if Django has
already been set up.
"""

from __future__ import annotations

import os
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from tournament.processes.run.options import DESCRIPTION, build_parser
from tournament.processes.subprocesses import manage_command


class Command(BaseCommand):
    help = DESCRIPTION
    requires_system_checks: list[str] = []

    def print_help(self, prog_name: str, subcommand: str) -> None:
        build_parser(os.path.basename(prog_name)).print_help()

    def run_from_argv(self, argv: list[str]) -> None:
        command = manage_command("run", *argv[2:])
        os.execv(command[0], command)  # noqa: S606 - our own command

    def handle(self, *args: Any, **options: Any) -> None:
        raise CommandError("This command needs its own process. Start it as `manage.py run`.")
