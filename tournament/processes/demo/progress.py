"""Waiting for each stage of the demo (checks, matches and GIFs) while showing a progress bar."""

from __future__ import annotations

import socket
import sys
import time
from collections.abc import Callable

from pacman_engine.cli.progress import Progress
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.progress import progress
from tournament.processes.demo import entrants
from tournament.processes.demo import tournament as demo_tournament
from tournament.processes.demo.site_process import SiteProcess

POLL_INTERVAL = 0.5
STALL_TIMEOUT = 300.0
"""Seconds without progress after which the demo is considered stuck."""

ProgressProbe = Callable[[], tuple[float, str]]
"""A callback that returns the fraction done, from 0 to 1, and a note to show beside the bar."""


class Stuck(Exception):
    """Raised when the demo has made no progress for `STALL_TIMEOUT` seconds."""


def wait_for_web_server(site: SiteProcess, host: str, port: int) -> None:
    """Wait until the site accepts connections."""
    deadline = time.monotonic() + STALL_TIMEOUT
    while time.monotonic() < deadline:
        try:
            return socket.create_connection((host, port), POLL_INTERVAL).close()
        except OSError:
            site.pause(POLL_INTERVAL)
    raise Stuck(f"The web server has not started. Look for errors in {site.log}")


def wait_for_checks(site: SiteProcess) -> None:
    """Wait until all of the demo's submissions have been checked."""

    def probe() -> tuple[float, str]:
        left, total = entrants.check_counts()
        done = total - left
        return (done / total if total else 1.0), f"{done} of {total} submissions"

    watch(site, "Checks", probe)


def wait_for_matches(site: SiteProcess, tournament: Tournament) -> None:
    """Wait until the tournament is finished.

    The remaining time is shown only if the server plays. The estimate is far too high for
    volunteers' hosts, which queue many short jobs.
    """
    shows_estimate = tournament.computed_by == ComputedBy.SERVER

    def probe() -> tuple[float, str]:
        tournament.refresh_from_db()
        found = progress(tournament)
        note = f"{found.matches} of {found.all_matches} matches"
        if tournament.has_ended:
            return 1.0, note
        return min(found.share, 0.999), f"{note}  {found.eta}".rstrip() if shows_estimate else note

    watch(site, "Matches", probe)


def wait_for_gifs(site: SiteProcess, tournament: Tournament) -> None:
    """Wait until all queued GIFs of the tournament have been rendered or have failed."""

    def probe() -> tuple[float, str]:
        found = demo_tournament.gif_progress(tournament)
        share = found.finished / found.total if found.total else 1.0
        return share, f"{found.finished} of {found.total} GIFs"

    watch(site, "GIFs", probe)


def watch(site: SiteProcess, label: str, probe: ProgressProbe) -> None:
    """Show a progress bar until `probe` reports that the stage is complete."""
    # A command's `self.stdout` would end every redraw with a newline.
    bar = Progress(f"{label:<9}", 0, bar=True, log=sys.stdout)
    best, last_progress_at = -1.0, time.monotonic()
    while True:
        share, note = probe()
        bar(share, note)
        if share >= 1.0:
            return bar.done()
        if share > best:
            best, last_progress_at = share, time.monotonic()
        elif time.monotonic() - last_progress_at > STALL_TIMEOUT:
            raise Stuck(
                f"The demo has made no progress for {STALL_TIMEOUT:.0f} seconds. Look for errors "
                f"in {site.log}"
            )
        site.pause(POLL_INTERVAL)
