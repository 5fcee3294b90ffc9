"""Files that rows point to and the store lacks, as after a restore from a backup older than they
are: which, and making again what can be made again.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Model, QuerySet

from tournament.classroom.practice.models import PracticeMatch
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check
from tournament.domain.tournaments.models import Job, Match
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline.blockers import obstacle
from tournament.pipeline.controls import requeue
from tournament.results.replays.models import Gif
from tournament.results.replays.services import draw_again
from tournament.volunteers.models import AppFile

FILES: dict[str, tuple[type[Model], tuple[str, ...]]] = {
    "submissions": (Agent, ("sha256",)),
    "replays": (Match, ("replay_sha256",)),
    "agent logs": (Job, ("first_logs", "second_logs")),
    "match GIFs and stills": (Gif, ("sha256", "still_sha256")),
    "check GIFs": (Check, ("gif_sha256",)),
    "practice replays and logs": (PracticeMatch, ("replay_sha256", "logs", "partner_logs")),
    "volunteer apps": (AppFile, ("sha256",)),
}
"""By what people call them, the columns that name files."""
WHY = "Replay or log files were missing from the server."


def lost_files() -> dict[str, int]:
    """How many files of each kind are missing; kinds of which none is are left out."""
    there = store.names()
    counts = {what: len(_named(*columns) - there) for what, columns in FILES.items()}
    return {what: count for what, count in counts.items() if count}


def _named(model: type[Model], columns: Iterable[str]) -> set[str]:
    rows = model._default_manager.order_by()
    return {name for column in columns for name in rows.values_list(column, flat=True) if name}


@dataclass(frozen=True)
class MadeAgain:
    """What is on its way: jobs to be played, pictures to be drawn; and jobs that cannot be."""

    jobs: int
    pictures: int
    left: int


def make_again() -> MadeAgain:
    """Plays jobs again whose replays or logs are missing, and draws pictures that are.

    A match in the sandbox is a function of its job's spec, so its result stays what it was. Where
    an agent, the image or the engine's version is not here any more, the job is left as it is.
    """
    there = store.names()
    lost = list(_incomplete(there))
    playable = [job for job in lost if _can_be_played(job, there)]
    for job in playable:
        requeue(job=job, actor=None, why=WHY)
    pictures = [gif for gif in _gifs() if _can_be_drawn(gif, there)]
    for gif in pictures:
        draw_again(match=gif.match)
    return MadeAgain(len(playable), len(pictures), len(lost) - len(playable))


def checks_without_film() -> list[Check]:
    """Checks whose film is missing and whose agent is not, the newest first."""
    there = store.names()
    filmed = Check.objects.exclude(gif_sha256="").select_related("agent").defer("report")
    lost = (check for check in filmed.order_by("-pk") if check.gif_sha256 not in there)
    return [check for check in lost if check.agent.sha256 in there]


def _incomplete(there: set[str]) -> Iterable[Job]:
    """Done jobs that lack a file, the oldest first."""
    done = Job.objects.filter(state=JobState.DONE)
    replays = Match.objects.filter(job__in=done).order_by()
    numbers = {pk for pk, name in replays.values_list("job", "replay_sha256") if name not in there}
    for pk, *logs in done.order_by().values_list("pk", "first_logs", "second_logs"):
        if any(name and name not in there for name in logs):
            numbers.add(pk)
    for pk in sorted(numbers):
        yield Job.objects.select_related("tournament").get(pk=pk)


def _can_be_played(job: Job, there: set[str]) -> bool:
    return (
        job.tournament.state != TournamentState.CANCELLED
        and job.tournament.backend == "wasm"  # elsewhere times depend on the machine
        and not obstacle(job.spec)
        and all(team["sha256"] in there for team in job.spec["teams"])
    )


def _gifs() -> QuerySet[Gif]:
    return Gif.objects.exclude(sha256="").select_related("match").order_by("pk")


def _can_be_drawn(gif: Gif, there: set[str]) -> bool:
    lost = not {gif.sha256, gif.still_sha256} <= there
    return lost and gif.match.replay_sha256 in there
