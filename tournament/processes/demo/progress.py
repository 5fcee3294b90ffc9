"""Waiting for each stage of the demo (checks, matches and GIFs) while showing a progress bar."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable
from functools import partial

from django.db.models import QuerySet

from tournament.core.background.work import Work, WorkState
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.processes.demo.site_process import SiteProcess
from tournament.processes.terminal import Reading, count_progress, progress_bar, tournament_progress
from tournament.results.replays.models import Gif

POLL_INTERVAL = 0.5
STALL_TIMEOUT = 300.0
"""Seconds without progress after which the demo is considered stuck."""


class Stuck(Exception):
    """Raised when the demo has made no progress for `STALL_TIMEOUT` seconds."""


def wait_for_web_server(site: SiteProcess, host: str, port: int) -> None:
    deadline = time.monotonic() + STALL_TIMEOUT
    while time.monotonic() < deadline:
        try:
            return socket.create_connection((host, port), POLL_INTERVAL).close()
        except OSError:
            site.pause(POLL_INTERVAL)
    raise Stuck(f"The web server has not started. Look for errors in {site.log}")


def wait_for_checks(site: SiteProcess) -> None:
    checks = Check.objects.filter(agent__uploaded_by__is_demo=True)
    watch(site, "Checks", lambda: _task_progress(checks, "submissions"))


def wait_for_matches(site: SiteProcess, tournament: Tournament, label: str = "Matches") -> None:
    """Wait until the tournament is finished.

    The remaining time is shown only if this server plays the matches. For volunteers' hosts, which
    queue many short jobs, the estimate would be far too high.
    """
    is_local = tournament.computed_by == ComputedBy.SERVER
    probe = partial(tournament_progress, tournament, in_matches=True, with_estimate=is_local)
    watch(site, label, probe)


def wait_for_gifs(site: SiteProcess, tournament: Tournament) -> None:
    gifs = Gif.objects.filter(match__job__tournament=tournament)
    watch(site, "GIFs", lambda: _task_progress(gifs, "GIFs"))


def _task_progress(tasks: QuerySet[Work], unit: str) -> Reading:
    finished = tasks.filter(state__in=[WorkState.DONE, WorkState.FAILED]).count()
    return count_progress(finished, tasks.count(), unit)


def watch(site: SiteProcess, label: str, probe: Callable[[], Reading]) -> None:
    """Show a progress bar until `probe` reports that the stage is complete."""
    bar = progress_bar(label)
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
