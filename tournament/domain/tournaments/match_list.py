"""The list of a course's matches, which stays fast with hundreds of thousands of them."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import overload

from django.db.models import Q, QuerySet

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import public_jobs

_NEWEST_FIRST = ("-finished_at", "-pk")


def matches_with_teams() -> QuerySet[Match]:
    """Return matches with their tournament, teams, submissions and faults."""
    related = ("first__team", "second__team", "tournament", "first__agent", "second__agent")
    replaced = ("first_replaced__agent", "second_replaced__agent")
    found = Match.objects.select_related(*(f"job__{name}" for name in (*related, *replaced)))
    return found.defer("job__spec", "job__former", "job__hosts").prefetch_related("faults")


def jobs_with_results(condition: Q, *, with_hidden: bool) -> QuerySet[Job]:
    """Return the finished jobs that meet a `condition` on their entries or their tournament."""
    # A filter on `state` would make SQLite scan all finished jobs in order of time.
    return Job.objects.filter(condition, Q() if with_hidden else public_jobs(), outcome__gt="")


class MatchList(Sequence[Match]):
    """A course's matches, newest pairing first. Only a slice of it is ever loaded.

    Every finished job has three matches, so counting and skipping need only the jobs. `team` and
    `tournament` must belong to the course. `matches` is the query that loads a slice.
    """

    def __init__(
        self,
        course: Course,
        matches: QuerySet[Match],
        *,
        with_hidden: bool,
        team: Team | None = None,
        tournament: Tournament | None = None,
    ) -> None:
        self._matches = matches
        if team or tournament:
            entries = Entry.objects.filter(team=team).values("pk")
            wanted = Q(first__in=entries) | Q(second__in=entries) if team else Q()
            wanted &= Q(tournament=tournament) if tournament else Q()
            jobs = jobs_with_results(wanted, with_hidden=with_hidden)
            self._jobs = self._counted = jobs.order_by(*_NEWEST_FIRST)
        else:
            # Both select the same jobs. The first reads the index `job_latest`, which needs no
            # sorting, and the second reads `job_by_tournament`, which skips other courses.
            jobs = Job.objects.filter(Q() if with_hidden else public_jobs())
            done = jobs.filter(state=JobState.DONE).order_by(*_NEWEST_FIRST)
            self._jobs = done.filter(tournament__course=course)
            self._counted = done.filter(tournament__in=course.tournaments.values("pk"))

    @cached_property
    def _length(self) -> int:
        return self._counted.count() * MATCHES_PER_JOB

    def __len__(self) -> int:
        return self._length

    @overload
    def __getitem__(self, index: int) -> Match: ...
    @overload
    def __getitem__(self, index: slice) -> list[Match]: ...
    def __getitem__(self, index: int | slice) -> Match | list[Match]:
        if isinstance(index, int):
            return self[index : index + 1][0]
        start, stop, _ = index.indices(len(self))
        if start >= stop:
            return []
        first_job, skipped = divmod(start, MATCHES_PER_JOB)
        last_job = (stop - 1) // MATCHES_PER_JOB
        jobs = list(self._jobs.values_list("pk", flat=True)[first_job : last_job + 1])
        found = self._matches.filter(job__in=jobs).order_by()
        ordered = sorted(found, key=lambda match: (jobs.index(match.job_id), match.number))
        return ordered[skipped : skipped + stop - start]
