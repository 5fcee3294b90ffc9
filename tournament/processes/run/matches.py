"""Playing a tournament's jobs in this process, with a progress bar and a time estimate."""

from __future__ import annotations

import time

from django.conf import settings

from tournament.core.lab_workers import LAB_INTERFACE
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import MasterSeat, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline.controls import finish_if_complete
from tournament.pipeline.dispatch.heartbeat import MasterStopped
from tournament.processes.master import run_master, stopped_by_signals
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.processes.terminal import format_played_pairings, progress_bar, tournament_progress

REDRAW_INTERVAL = 1.0
LOCAL_TASK = "pacman_engine.job.local:play"
"""The task for local workers. Lab machines accept only the dispatcher's default task."""


def play(tournament: Tournament, workers: int) -> None:
    """Play the jobs that have no result yet, and print how many there were.

    Raises KeyboardInterrupt after SIGINT or SIGTERM, and RunError if this machine cannot continue.
    """
    if tournament.has_ended:
        return
    done_before = _played(tournament)
    started = time.monotonic()
    if not finish_if_complete(tournament=tournament):
        _run_master(tournament, workers)
    tournament.refresh_from_db()
    if tournament.state != TournamentState.FINISHED:
        reason = tournament.events.filter(action=Action.AUTO_PAUSED).order_by("pk").last()
        raise RunError(reason.sentence if reason else "The tournament did not finish.")
    done = tournament.jobs.filter(state=JobState.DONE).count()
    played = _played(tournament) - done_before
    output.write(format_played_pairings(played, done - played, time.monotonic() - started))


def _played(tournament: Tournament) -> int:
    """Return the number of finished jobs, except those copied from earlier tournaments."""
    return tournament.jobs.filter(state=JobState.DONE, attempt__gt=0).count()


def _run_master(tournament: Tournament, workers: int) -> None:
    # The private folder is locked, so a master that still holds the lease has ended.
    master_lease.release(MasterSeat.row().owner)
    bar = _MatchProgress(tournament)
    try:
        with stopped_by_signals() as stop:
            run_master(
                stop=stop,
                workers=workers,
                until_idle=True,
                loop_tasks=[bar],
                retry=False,
                task_name="" if settings.PYMW_INTERFACE == LAB_INTERFACE else LOCAL_TASK,
            )
        if stop.is_set():
            raise KeyboardInterrupt
        bar.draw()
    except MasterStopped as error:
        raise RunError(f"{error} Finished pairings are saved for the next run.") from error
    finally:
        bar.line.done()


class _MatchProgress:
    """A task for the dispatcher's loop that shows the progress of the jobs that are not reused."""

    activity = "showing the progress"

    def __init__(self, tournament: Tournament) -> None:
        self.line = progress_bar("Pairings")
        self._tournament = tournament
        self._next_draw = 0.0

    def step(self) -> bool:
        if time.monotonic() >= self._next_draw:
            self._next_draw = time.monotonic() + REDRAW_INTERVAL
            self.draw()
        return False

    def draw(self) -> None:
        jobs = self._tournament.jobs
        reused = jobs.filter(state=JobState.DONE, attempt=0).count()
        self.line(*tournament_progress(self._tournament, reused=reused))
