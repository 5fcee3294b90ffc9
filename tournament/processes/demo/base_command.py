"""The options and steps that the plain demo and the demo with volunteers have in common."""

from __future__ import annotations

import socket
from argparse import ArgumentParser
from collections.abc import Sequence
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from pacman_engine.match.replay import MAX_LENGTH
from tournament.core import env
from tournament.domain.tournaments.models import Tournament
from tournament.processes.demo import entrants, people, progress, report
from tournament.processes.demo import tournament as demo_tournament
from tournament.processes.demo.site_process import SiteProcess
from tournament.processes.terminal import format_played_matches, format_standings


class DemoCommand(BaseCommand):
    make_target: str

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "--length",
            type=int,
            default=demo_tournament.LENGTH,
            help="maximum number of moves per match (default: %(default)s)",
        )
        parser.add_argument(
            "--teams",
            type=int,
            default=entrants.MAX_TEAMS,
            help="number of sample teams (default: %(default)s)",
        )
        parser.add_argument(
            "--no-serve",
            action="store_true",
            default=not env.flag("SERVE", default=True),
            help="exit after printing the standings (same as SERVE=0)",
        )

    def _enter_teams(self, number: int, volunteers: Sequence[str] = ()) -> None:
        self._write("Creating sample accounts, teams and submissions...")
        names = entrants.entrant_names(number)
        created = people.ensure_accounts(students=len(names), volunteers=volunteers)
        if created:
            self._write(report.format_logins(created))
        entrants.ensure_entrants(names)

    def _await_checks(self, site: SiteProcess) -> None:
        progress.wait_for_checks(site)
        self._write(report.format_check_results(entrants.demo_agents()))

    def _show(self, tournament: Tournament) -> None:
        self._write("", format_standings(tournament), format_played_matches(tournament))
        self._write("", *report.verification_lines(tournament))

    def _announce(self, site: SiteProcess, url: str, *notes: str) -> None:
        self._write(f"\nThe site is running at {url}/", *notes)
        self._write(f"Log messages and outgoing emails are written to {site.log}")
        self._write("Press Ctrl-C to stop the site.")

    def _write(self, *lines: str) -> None:
        for line in lines:
            self.stdout.write(line)
        self.stdout.flush()

    def _check_numbers(self, options: dict[str, Any]) -> None:
        for name, minimum, maximum in (("length", 1, MAX_LENGTH), ("teams", 2, entrants.MAX_TEAMS)):
            if not minimum <= options[name] <= maximum:
                raise CommandError(
                    f"--{name} must be between {minimum} and {maximum}.", returncode=2
                )

    def _check_port(self, host: str, port: int) -> None:
        with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((host, port))
            except OSError as error:
                raise CommandError(
                    f"Cannot listen on port {port} ({error.strerror}). Choose another port, for "
                    f"example: WEB_PORT={port + 1} make {self.make_target}",
                    returncode=2,
                ) from error
