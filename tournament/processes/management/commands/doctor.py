"""`manage.py doctor`: report problems with the site's set-up and suggest fixes."""

from __future__ import annotations

from typing import Any

from django.core import checks
from django.core.management.base import BaseCommand, CommandParser

from pacman_engine.teams.interface import BackendUnavailable, HostFault
from tournament.core import sandbox_backends
from tournament.core.database.status import pending_migrations
from tournament.core.failures import folders
from tournament.core.files import disk
from tournament.core.plurals import counted
from tournament.domain.tournaments.master_lease import Outage
from tournament.pipeline.submissions.checks import regenerate_gif
from tournament.processes import doctor
from tournament.processes.doctor import backups, native_packages
from tournament.processes.doctor.lost_files import checks_without_gif, lost_files, regenerate
from tournament.processes.doctor.prerequisites import missing_tools
from tournament.web.stalls import outages, report
from tournament.web.stalls.stall import Stall

LOST_FILES_HINT = """\
    Copy these files from a backup into VAR_DIR/store (see "Regenerate missing files" in
    docs/maintenance.md). If no backup has them, run
    `manage.py doctor --make-again` to regenerate the replays, agent logs and GIFs of tournaments
    and checks. Missing submissions must be uploaded again."""
LOW_SPACE_HINT = """\
    Enlarge the volume, set RETENTION_DAYS, or delete old tournaments and courses.
    `manage.py prune --dry-run` shows what can be freed. See docs/maintenance.md."""


class Command(BaseCommand):
    help = (
        "Check the site for configuration problems and stalled work, and suggest how to fix "
        "them. Exits with status 1 if there are errors."
    )
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--make-again",
            action="store_true",
            help="regenerate replays, agent logs and GIFs that are missing from VAR_DIR/store",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        if options["make_again"]:
            self._regenerate()
            return
        packages = native_packages.trial()
        findings = [*checks.run_checks(databases=["default"]), *doctor.findings()]
        findings += packages.findings
        findings = [finding for finding in findings if not finding.is_silenced()]
        for finding in findings:
            style = self.style.ERROR if finding.is_serious() else self.style.WARNING
            self.stdout.write(style(f"{finding.id}: {finding.msg}"))
            if finding.hint:
                self.stdout.write(f"    {finding.hint}")
        for line in [*sandbox_backends.status_report(), *packages.lines]:
            self.stdout.write(line)
        pending = pending_migrations()
        lost = {} if pending else lost_files()
        for kind, count in lost.items():
            self.stdout.write(
                self.style.ERROR(f"missing from the store: {kind} ({counted(count, 'file')})")
            )
        if lost:
            self.stdout.write(LOST_FILES_HINT)
        stalls = [] if pending else report.site_stalls()
        said = {stall.sentence for stall in stalls}
        causes = (one for one in folders.unwritable() if one.sentence not in said)
        stalls = [*(outages.describe(Outage(*one)) for one in causes), *stalls]
        self._print_stalls(stalls)
        low = disk.low_space()
        self._print_low_space(low)
        at_risk = backups.warnings(has_database=not pending)
        self._print_backups(at_risk)
        notes = [*pending, *missing_tools()]
        for note in notes:
            self.stdout.write(self.style.WARNING(f"note: {note}"))
        if not any((findings, notes, lost, stalls, low, at_risk)):
            self.stdout.write(self.style.SUCCESS("No problems found."))
        is_stalled = any(stall.is_error for stall in stalls)
        if lost or is_stalled or any(finding.is_serious() for finding in findings):
            raise SystemExit(1)

    def _print_backups(self, warnings: list[str]) -> None:
        self.stdout.write(backups.summary())
        for warning in warnings:
            self.stdout.write(self.style.WARNING(f"backups: {warning}"))

    def _print_low_space(self, messages: list[str]) -> None:
        for message in messages:
            self.stdout.write(self.style.WARNING(f"low disk space: {message}"))
        if messages:
            self.stdout.write(LOW_SPACE_HINT)

    def _print_stalls(self, stalls: list[Stall]) -> None:
        for stall in stalls:
            if stall.is_error:
                self.stdout.write(self.style.ERROR(f"stalled: {stall.sentence}"))
            else:
                self.stdout.write(self.style.WARNING(f"waiting: {stall.sentence}"))
            self.stdout.write(f"    {stall.hint}")

    def _regenerate(self) -> None:
        queued = regenerate()
        self.stdout.write(
            f"Queued {counted(queued.jobs, 'job')} and {counted(queued.gifs, 'GIF')}. "
            "To process the queue, both `manage.py master` and "
            "`manage.py worker` must be running."
        )
        if queued.skipped:
            self.stdout.write(
                f"Skipped {counted(queued.skipped, 'job')} that cannot be re-run, "
                "for example because a submission or the runtime image is missing. The recorded "
                "results still count."
            )
        without_gif = checks_without_gif()
        for number, check in enumerate(without_gif, start=1):
            self.stdout.write(f"Regenerating the GIF for check {number} of {len(without_gif)}")
            try:
                regenerate_gif(check)
            except (BackendUnavailable, HostFault) as error:
                self.stdout.write(f"    Could not regenerate the GIF. {error}")
