"""`manage.py demo`: play a tournament between sample teams, then serve the site."""

from __future__ import annotations

from argparse import ArgumentParser
from typing import Any

from django.conf import settings
from django.core.management.base import CommandError

from tournament.core.listen_address import add_bind_arguments, base_url, export_address, is_loopback
from tournament.core.plurals import counted
from tournament.processes.demo import people, progress, report
from tournament.processes.demo import tournament as demo_tournament
from tournament.processes.demo.base_command import DemoCommand
from tournament.processes.demo.site_process import SiteExited, SiteProcess, running_site
from tournament.processes.migrate import prepare_quickly
from tournament.processes.sandbox_images import prepare_image


class Command(DemoCommand):
    help = "Play a tournament between sample teams, then serve the site until you press Ctrl-C."
    make_target = "demo"

    def add_arguments(self, parser: ArgumentParser) -> None:
        add_bind_arguments(parser)
        parser.add_argument("--again", action="store_true", help="play another tournament")
        super().add_arguments(parser)
        parser.add_argument(
            "--new-passwords",
            action="store_true",
            help="reset the passwords of the demo accounts and print them",
        )
        parser.add_argument(
            "--close-accounts", action="store_true", help="deactivate the demo accounts and exit"
        )

    def handle(self, *args: Any, **options: Any) -> None:
        prepare_quickly(self._write)
        if options["close_accounts"]:
            closed = people.close_accounts()
            return self._write(f"Deactivated {counted(closed, 'demo account')}.")
        self._check_local_only(options["host"])
        self._check_numbers(options)
        if not options["no_serve"]:
            self._check_port(options["host"], options["port"])
        prepare_image(self._write)
        try:
            self._run(options)
        except (SiteExited, progress.Stuck, people.NameTaken) as error:
            raise CommandError(str(error)) from error
        except KeyboardInterrupt:
            self._write("\nStopped. Run the same command again to continue.")

    def _run(self, options: dict[str, Any]) -> None:
        if options["new_passwords"]:
            self._write(report.format_logins(people.reset_passwords()))
        if not options["again"] and self._show_finished() and options["no_serve"]:
            return
        serve = not options["no_serve"]
        export_address(options["host"], options["port"])
        with running_site(*(() if serve else ("--no-web",))) as site:
            if options["again"] or not self._is_finished():
                self._play(site, options)
            if serve:
                url = base_url(options["host"], options["port"])
                self._announce(site, url, *self._final_note(url))
                site.wait()

    def _play(self, site: SiteProcess, options: dict[str, Any]) -> None:
        self._enter_teams(options["teams"])
        self._await_checks(site)
        tournament = demo_tournament.ensure_started(
            again=options["again"], length=options["length"]
        )
        progress.wait_for_matches(site, tournament)
        final = demo_tournament.ensure_final_started(tournament)
        progress.wait_for_matches(site, final, "Final")
        if options["no_serve"]:  # A running site renders the rest, or any that a visitor opens.
            progress.wait_for_gifs(site, tournament)
        self._show(tournament)

    def _final_note(self, url: str) -> list[str]:
        cup = demo_tournament.latest()
        if not (final := cup and demo_tournament.final_of(cup)):
            return []
        return [f"To watch the final, sign in as ada at {url}{final.get_absolute_url()}projector/"]

    def _show_finished(self) -> bool:
        if not self._is_finished():
            return False
        tournament = demo_tournament.latest()
        assert tournament is not None  # noqa: S101 - checked above
        self._write("The demo tournament has already been played. Use --again to play another.")
        self._show(tournament)
        return True

    def _is_finished(self) -> bool:
        tournament = demo_tournament.latest()
        final = tournament and demo_tournament.final_of(tournament)
        return final is not None and final.has_ended

    def _check_local_only(self, host: str) -> None:
        if not settings.DEBUG or not is_loopback(host):
            raise CommandError(
                "The demo creates sample accounts, so it runs only on 127.0.0.1 with DEBUG=1. "
                "Run `make demo` or `DEBUG=1 pacman-tournament demo`.",
                returncode=2,
            )
