"""`manage.py export_report`: write a finished tournament's static report to a folder."""

from __future__ import annotations

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db.models import F, Q

from tournament.core.background import work_queue
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.replays import gif_rendering
from tournament.results.replays.models import Gif
from tournament.results.statistics.recount import prepare_report
from tournament.web.static_report.folder import PRIVATE, FolderError, check_folder, is_report
from tournament.web.static_report.private_files import write_private_files
from tournament.web.static_report.report import write_report


class Command(BaseCommand):
    help = "Write a finished tournament's results as static pages that work without the site."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("slug", help="the last part of the tournament's URL")
        parser.add_argument(
            "--out", type=Path, required=True, metavar="DIR", help="folder for the public report"
        )
        parser.add_argument(
            "--private",
            type=Path,
            metavar="DIR",
            help="also write each team's source code, check report and logs to this folder",
        )
        parser.add_argument("--no-gifs", action="store_true", help="do not render missing GIFs")

    def handle(self, *args: Any, **options: Any) -> None:
        tournament, out, private = _find(options["slug"]), options["out"], options["private"]
        pruned = tournament.jobs.exclude(pruned_after_days=None).count()
        try:
            _check_folders(out, private)
            if pruned and (is_report(out) or (private and is_report(private, PRIVATE))):
                raise FolderError(
                    "Replays and logs of this tournament have expired, so the earlier export may"
                    " have their only copies. Choose new folders."
                )
            highlights = [gif.match_id for gif in prepare_report(tournament)]
            if not options["no_gifs"]:
                self._render_gifs(tournament, highlights)
            write_report(tournament, out)
            self.stdout.write(f"Report: {out / 'index.html'}")
            if private:
                write_private_files(tournament, private)
                self.stdout.write(f"Private files, one folder per team: {private}")
        except FolderError as error:
            raise CommandError(str(error), returncode=2) from error
        except OSError as error:
            raise CommandError(f"The files could not be written: {error}") from error
        if pruned:
            self.stderr.write(
                f"Warning: the replays, logs and GIFs of {counted(pruned, 'pairing')} have expired,"
                " so the report has only their results."
            )
        if tournament.withholds:
            self.stderr.write("Warning: the report contains results that are hidden on the site.")

    def _render_gifs(self, tournament: Tournament, highlights: list[int]) -> None:
        """Render the report's GIFs, except those that exist or that a worker is rendering."""
        is_shown = Q(number=F("job__representative")) | Q(pk__in=highlights)
        shown = Match.objects.filter(is_shown, job__tournament=tournament)
        shown = shown.filter(job__pruned_after_days=None)
        gifs = {one.match_id: one for one in Gif.objects.filter(match__job__tournament=tournament)}
        missing = [one for one in shown if one.pk not in gifs or not store.has(gifs[one.pk].sha256)]
        if missing:
            self.stdout.write(f"Rendering {counted(len(missing), 'GIF')}. To skip, use --no-gifs.")
        for match in missing:
            if match.pk in gifs and gifs[match.pk].is_over:  # It failed, or its file was lost.
                gifs[match.pk].delete()
            work_queue.run(gif_rendering.KIND, gif_rendering.get_or_queue_gif(match=match).pk)
        if left := shown.exclude(gif__sha256__gt="").count():
            self.stderr.write(f"Warning: the report lacks {counted(left, 'GIF')}.")


def _find(slug: str) -> Tournament:
    tournament = Tournament.objects.filter(slug=slug).first()
    if tournament is None:
        raise CommandError(
            f"There is no tournament {slug!r}. Use the last part of its URL.", returncode=2
        )
    if tournament.state != TournamentState.FINISHED:
        raise CommandError(f"{tournament} has not finished, so it has no report.", returncode=2)
    return tournament.in_full()


def _check_folders(out: Path, private: Path | None) -> None:
    check_folder(out)
    if private is None:
        return
    one, other = out.resolve(), private.resolve()
    if one.is_relative_to(other) or other.is_relative_to(one):
        raise FolderError("--out and --private must be separate folders, neither inside the other.")
    check_folder(private, PRIVATE)
