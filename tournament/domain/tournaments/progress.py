"""The progress of running tournaments. Every open page polls for it, so it must stay cheap."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace

from django.db.models import Count, F, Subquery, Sum

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.domain.courses.models import AnyCourse, Course
from tournament.domain.tournaments.labels import format_estimate
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.domain.tournaments.time_estimates import (
    Estimate,
    estimate_remaining,
)


@dataclass(frozen=True)
class Progress:
    """A tournament's job counts by state, and the estimated time remaining.

    `share` is the completed fraction from 0 to 1, including partly played jobs.
    """

    done: int = 0
    running: int = 0
    waiting: int = 0
    undecided: int = 0
    cancelled: int = 0
    share: float = 0.0
    estimate: Estimate | None = None

    @property
    def total(self) -> int:
        """The number of jobs that have been or will be played."""
        return self.done + self.running + self.waiting + self.undecided

    @property
    def matches(self) -> int:
        return self.done * MATCHES_PER_JOB

    @property
    def all_matches(self) -> int:
        return self.total * MATCHES_PER_JOB

    @property
    def label(self) -> str:
        return f"{self.matches} of {self.all_matches} matches"

    @property
    def eta(self) -> str:
        time = format_estimate(self.estimate)
        return f"{time} left" if time else ""


def progress(tournament: Tournament) -> Progress:
    counts = job_counts([tournament])[tournament.pk]
    in_progress = tournament.jobs.filter(state=JobState.RUNNING).aggregate(part=Sum("progress"))
    open_jobs, done = counts.running + counts.waiting, counts.done
    over = done + counts.undecided
    live = tournament.state == TournamentState.RUNNING and open_jobs
    return replace(
        counts,
        share=(over + (in_progress["part"] or 0)) / (over + open_jobs) if over + open_jobs else 0.0,
        estimate=estimate_remaining(tournament, open_jobs=open_jobs, done=done) if live else None,
    )


def cache_version(tournament: Tournament) -> str:
    """Return a cache version that changes when a job starts or ends, or an event is logged.

    Live pages need it often, so it uses only indexes.
    """
    moving = [tournament.jobs.filter(state=state) for state in (JobState.DONE, JobState.RUNNING)]
    # Every other relevant change logs an event, and events are never deleted.
    counts = [
        Subquery(rows.order_by().values("tournament").annotate(n=Count("pk")).values("n"))
        for rows in (tournament.events.all(), *moving)
    ]
    numbers = Tournament.objects.values_list("pk", *counts).get(pk=tournament.pk)
    return ".".join(str(number or 0) for number in numbers)


def job_counts(tournaments: Sequence[Tournament]) -> dict[int, Progress]:
    """Return each tournament's progress by ID, without `share` and `estimate`."""
    counts = {
        one.pk: Counter({JobState.WAITING.value: one.unpaired if one.is_live else 0})
        for one in tournaments
    }
    jobs = Job.objects.filter(tournament__in=counts)
    # A knockout's tie-break would give away that a pairing was drawn.
    if secret := [one for one in tournaments if one.is_knockout and one.cutoff]:
        jobs = jobs.exclude(tournament__in=secret, first__number__gt=F("second__number"))
    rows = jobs.order_by().values_list("tournament", "state")
    for pk, state, number in rows.annotate(number=Count("pk")):
        counts[pk][state] += number
    return {pk: Progress(**found) for pk, found in counts.items()}  # type: ignore[arg-type]


@dataclass(frozen=True)
class LiveStrip:
    """Data for the banner that shows a running tournament. `done` and `total` count matches."""

    course_slug: str
    name: str
    url: str
    done: int
    total: int
    eta: str


def live_strip(course: AnyCourse) -> LiveStrip | None:
    """Return the banner data for the course's oldest running tournament."""
    # Every page asks, and Django builds this query faster without an ordering.
    running = Tournament.objects.filter(state=TournamentState.RUNNING, course=course).order_by()
    tournament = min(running, key=lambda one: (one.started_at, one.pk), default=None)
    if tournament is None:
        return None
    found = progress(tournament)
    return LiveStrip(
        course_slug=(course if isinstance(course, Course) else tournament.course).slug,
        name=tournament.name,
        url=tournament.get_absolute_url(),
        done=found.matches,
        total=found.all_matches,
        eta=found.eta,
    )
