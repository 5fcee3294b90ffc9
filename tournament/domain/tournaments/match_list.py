"""The list of a course's matches, which stays fast with hundreds of thousands of them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import overload

from django.db.models import Q, QuerySet

from pacman_engine.job_documents import MATCHES_PER_JOB
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import public_jobs


def matches_with_teams() -> QuerySet[Match]:
    """Return matches with their tournament, teams, submissions and faults. Two queries."""
    related = ("first__team", "second__team", "tournament", "first__agent", "second__agent")
    replaced = ("first_replaced__agent", "second_replaced__agent")
    found = Match.objects.select_related(*(f"job__{name}" for name in (*related, *replaced)))
    return found.defer("job__spec", "job__former", "job__hosts").prefetch_related("faults")


class MatchList(Sequence[Match]):
    """A course's matches, newest pairing first. Only a slice of it is ever loaded.

    Every finished job has three matches, so counting and skipping need only the jobs.
    """

    def __init__(
        self,
        course: Course,
        *,
        with_hidden: bool,
        team: Team | None = None,
        tournament: Tournament | None = None,
    ) -> None:
        jobs = Job.objects.filter(tournament__course=course, state=JobState.DONE)
        if not with_hidden:
            jobs = jobs.filter(public_jobs())
        if tournament:
            jobs = jobs.filter(tournament=tournament)
        if team:
            entries = Entry.objects.filter(team=team).values("pk")
            jobs = jobs.filter(Q(first__in=entries) | Q(second__in=entries))
        self._jobs = jobs.order_by("-finished_at", "-pk")

    def __len__(self) -> int:
        return self._jobs.count() * MATCHES_PER_JOB

    @overload
    def __getitem__(self, index: int) -> Match: ...
    @overload
    def __getitem__(self, index: slice) -> list[Match]: ...
    def __getitem__(self, index: int | slice) -> Match | list[Match]:
        if isinstance(index, int):
            return self[index : index + 1][0]
        first_job, skipped = divmod(index.start, MATCHES_PER_JOB)
        last_job = (index.stop - 1) // MATCHES_PER_JOB
        jobs = list(self._jobs.values_list("pk", flat=True)[first_job : last_job + 1])
        found = matches_with_teams().filter(job__in=jobs).order_by()
        ordered = sorted(found, key=lambda match: (jobs.index(match.job_id), match.number))
        return ordered[skipped : skipped + index.stop - index.start]
