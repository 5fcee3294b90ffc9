"""`manage.py master`: run the process that schedules matches and records their results."""

from __future__ import annotations

from typing import Any

from django.core.management.base import BaseCommand, CommandError, CommandParser

from tournament.domain.tournaments.master_lease import LeaseHeld
from tournament.pipeline.dispatch.heartbeat import MasterStopped
from tournament.processes.backup import guard
from tournament.processes.master import run_master, stopped_by_signals
from tournament.processes.sandbox_images import prepare_image
from tournament.processes.subprocesses import MAX_WORKERS


class Command(BaseCommand):
    help = (
        "Run the master, the process that schedules tournament and practice matches and records "
        "their results. Only one master can run at a time."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--workers",
            type=int,
            default=0,
            help="number of jobs to run in parallel (default: $MATCH_WORKERS, or one per CPU core "
            "as far as the memory allows)",
        )
        parser.add_argument(
            "--until-idle",
            action="store_true",
            help="exit when no tournament, trial, practice or dispute matches are left to play",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        workers = options["workers"]
        if not 0 <= workers <= MAX_WORKERS:
            raise CommandError(f"--workers must be between 1 and {MAX_WORKERS}.", returncode=2)
        prepare_image(self.stdout.write)
        try:
            with guard.service(), stopped_by_signals() as stop:
                run_master(stop=stop, workers=workers, until_idle=options["until_idle"])
        except (LeaseHeld, MasterStopped) as error:
            raise CommandError(str(error), returncode=2) from error
