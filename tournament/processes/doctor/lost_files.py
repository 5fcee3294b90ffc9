"""Finding and regenerating files that the database refers to but the file store lacks.

This happens, for example, after the store is restored from a backup that is older than the
database.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import QuerySet

from pacman_engine.job.documents import input_files
from tournament.core.files import store
from tournament.domain.agents.models import Check
from tournament.domain.files.references import missing_files
from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline.blockers import is_reproducible
from tournament.pipeline.job_controls import requeue
from tournament.results.replays.gif_rendering import regenerate_gif
from tournament.results.replays.models import Gif

REQUEUE_REASON = "Replay or log files were missing from the server."


def lost_files() -> dict[str, int]:
    """Return the number of missing files by kind, omitting kinds with no missing files."""
    return {kind: len(lost) for kind, lost in missing_files(store.names()).items()}


@dataclass(frozen=True)
class RegenerationCounts:
    """The numbers of jobs and GIFs queued for regeneration, and of jobs that cannot be re-run."""

    jobs: int
    gifs: int
    skipped: int


def regenerate() -> RegenerationCounts:
    """Requeue the jobs whose replays or logs are missing, and queue missing GIFs for rendering.

    Sandboxed matches are deterministic, so re-running a job does not change its result. A job is
    skipped if a submission, the runtime image or the engine version is no longer available.
    """
    stored = store.names()
    lost = list(_incomplete(stored))
    playable = [job for job in lost if _can_be_played(job, stored)]
    for job in playable:
        requeue(job=job, actor=None, why=REQUEUE_REASON)
    gifs = [gif for gif in _gifs() if _can_be_rendered(gif, stored)]
    for gif in gifs:
        regenerate_gif(match=gif.match)
    return RegenerationCounts(len(playable), len(gifs), len(lost) - len(playable))


def checks_without_gif() -> list[Check]:
    """Return the checks whose GIF is missing but whose code is still stored, newest first."""
    stored = store.names()
    with_gif = Check.objects.exclude(gif_sha256="").select_related("agent").defer("report")
    lost = (check for check in with_gif.order_by("-pk") if check.gif_sha256 not in stored)
    return [check for check in lost if check.agent.sha256 in stored]


def _incomplete(stored: set[str]) -> Iterable[Job]:
    """Yield the finished jobs that lack a replay or a log file, oldest first."""
    done = Job.objects.filter(state=JobState.DONE)
    replays = Match.objects.filter(job__in=done).exclude(replay_sha256="").order_by()
    job_ids = {pk for pk, name in replays.values_list("job", "replay_sha256") if name not in stored}
    for pk, *logs in done.order_by().values_list("pk", "first_logs", "second_logs"):
        if any(name and name not in stored for name in logs):
            job_ids.add(pk)
    for pk in sorted(job_ids):
        yield Job.objects.select_related("tournament").get(pk=pk)


def _can_be_played(job: Job, stored: set[str]) -> bool:
    return (
        job.tournament.state != TournamentState.CANCELLED
        and is_reproducible(job)
        and stored.issuperset(input_files(job.spec).values())
    )


def _gifs() -> QuerySet[Gif]:
    return Gif.objects.exclude(sha256="").select_related("match").order_by("pk")


def _can_be_rendered(gif: Gif, stored: set[str]) -> bool:
    lost = not {gif.sha256, gif.still_sha256} <= stored
    return lost and gif.match.replay_sha256 in stored
