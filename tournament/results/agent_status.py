"""The status that pages display for a submission, taking its forfeited matches into account.

The automatic check of an upload plays only a few moves. A submission that passes the check but then
forfeits matches may still play, but it must not be displayed as healthy.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from typing import Any

from django.db.models import Count, Exists, OuterRef, QuerySet, Subquery

from pacman_engine.job.documents import MATCHES_PER_JOB
from tournament.core.background.work import WorkState
from tournament.core.cache import cached
from tournament.core.database.prepared import fetch_prepared
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course, DeletedTournament
from tournament.domain.games.models import OF_COURSE, Recheck
from tournament.domain.tournaments.models import AuditEvent, Entry, Fault, Job, Tournament
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import RESTRICTED, SETTLED, not_hidden, public_jobs
from tournament.results.standings.aggregates import COUNTED_FAULTS, COUNTS_FOR

CHECK_FAILED, FAILING = "unchecked", "failing"
"""Statuses that pages display in addition to those of `AgentState`.

`CHECK_FAILED` means that a server error broke the submission's automatic check. `FAILING` means
that the submission often forfeits matches.
"""
MAX_FORFEIT_SHARE = 0.1
"""A submission counts as failing if it forfeits more than this share of its matches."""
MAX_HIDDEN_TOURNAMENTS = 3
Counts = tuple[int, int, int]  # (submission ID, matches played, matches forfeited)


def display_status(agent: Agent, failing: Collection[int]) -> str:
    """Return the first of these statuses that applies to a submission.

    - `CHECK_FAILED`, if a server error broke its check.
    - `FAILING`, if it is ready but in `failing`, the IDs of the submissions that often forfeit.
    - Its own `state`.
    """
    check = getattr(agent, "check_row", None)
    if check is not None and check.state == WorkState.FAILED:
        return CHECK_FAILED
    fails = agent.state == AgentState.READY and agent.pk in failing
    return FAILING if fails else str(agent.state)


def failing_ids(agents: Iterable[Agent]) -> frozenset[int]:
    """Return the primary keys of the submissions that often forfeit trial or tournament matches."""
    return failing_in_public([agent.pk for agent in agents if agent.state == AgentState.READY])


def failing_in_public(keys: list[int]) -> frozenset[int]:
    """Return the submission IDs in `keys` that often forfeit, according to public results.

    This includes those that failed their re-check after a change of the course's game.
    """
    failed = Recheck.objects.filter(agent=OuterRef("pk"), fault__isnull=False, **OF_COURSE)
    rows = Agent.objects.filter(pk__in=keys).order_by()
    own = list(rows.values_list("pk", "trial__report", Exists(failed)))
    trials = (_in_trial(key, report) for key, report, _ in own if report)
    broken = {key for key, _, fault in own if fault}
    return _failing([*trials, *_in_tournaments(keys)]) | broken


def failing_for_staff(course: int, keys: list[int]) -> frozenset[int]:
    """Return the submission IDs in `keys` that often forfeit, counting hidden results too.

    Never show the result to students. It is cached until there are new faults or rulings.
    """
    if not keys:
        return frozenset()
    name = f"failing-{course}-{hash(frozenset(keys))}"
    started = Tournament.objects.filter(course=course, state__in=STARTED_STATES)

    def compute() -> frozenset[int]:
        # Hidden results have no stored totals, so only the latest ones are counted.
        withheld = started.exclude(SETTLED).filter(RESTRICTED).order_by("-started_at")
        recent = list(withheld.values_list("pk", flat=True)[:MAX_HIDDEN_TOURNAMENTS])
        entries = Entry.objects.filter(tournament__in=recent, agent__in=keys).order_by()
        hidden = _in_jobs(dict(entries.values_list("pk", "agent")), only_public=False)
        return failing_in_public(keys) | _failing(hidden)

    return cached(name, fetch_prepared(_latest_results, course), compute)


def _latest_results(course: int) -> QuerySet[Course, Any]:
    """Return a query whose result serves as a cache version.

    It changes with any trial, re-check, fault, audit event or deletion of a tournament.
    """
    trials = Trial.objects.order_by("-finished_at").values("finished_at")
    rechecks = Recheck.objects.order_by("-finished_at").values("finished_at")
    events = AuditEvent.objects.order_by("-pk").values("pk")
    faults = Fault.objects.order_by("-pk").values("pk")
    deletions = DeletedTournament.objects.order_by("-pk").values("pk")
    latest = [Subquery(rows[:1]) for rows in (trials, rechecks, events, faults, deletions)]
    return Course.objects.filter(pk=course).values_list(*latest)


def _failing(counts: Iterable[Counts]) -> frozenset[int]:
    matches: Counter[int] = Counter()
    forfeits: Counter[int] = Counter()
    for key, played, forfeited in counts:
        matches[key] += played
        forfeits[key] += forfeited
    return frozenset(
        key for key, number in forfeits.items() if number > MAX_FORFEIT_SHARE * matches[key]
    )


def _in_trial(key: int, report: dict[str, Any]) -> Counts:
    played = [match for match in report.get("matches", []) if match["state"] == "played"]
    return key, len(played), sum(bool(match["fault"]) for match in played)


def _in_tournaments(keys: list[int]) -> Iterator[Counts]:
    """Yield `(submission ID, matches played, matches forfeited)` for the submissions' tournaments.

    The counts come from stored totals, or from the jobs of a tournament that is still in progress.
    """
    entries = Entry.objects.filter(
        not_hidden(), agent__in=keys, tournament__state__in=STARTED_STATES
    )
    live: dict[int, int] = {}
    for entry, key, jobs, faults in entries.order_by().values_list(
        "pk", "agent", "totals__jobs", "totals__faults"
    ):
        if jobs is None:
            live[entry] = key
        else:
            yield key, jobs * MATCHES_PER_JOB, faults
    yield from _in_jobs(live, only_public=True)


def _in_jobs(entries: dict[int, int], *, only_public: bool) -> Iterator[Counts]:
    """Yield `(submission ID, matches played, matches forfeited)` from the jobs of `entries`.

    `entries` maps entry IDs to submission IDs. A submission's counts must be added up.
    """
    if not entries:
        return
    faults = Fault.objects.filter(COUNTED_FAULTS, entry__in=entries)
    jobs = Job.objects.filter(outcome__gt="", annulled="")
    if only_public:
        faults, jobs = faults.filter(public_jobs("match__job__")), jobs.filter(public_jobs())
    for entry, number in _count_by_entry(faults, "entry"):
        yield entries[entry], 0, number
    for side in ("first", "second"):
        own = jobs.filter(COUNTS_FOR[side], **{f"{side}__in": entries})
        for entry, number in _count_by_entry(own, side):
            yield entries[entry], number * MATCHES_PER_JOB, 0


def _count_by_entry(rows: QuerySet[Any], entry: str) -> Iterator[tuple[int, int]]:
    yield from rows.order_by().values_list(entry).annotate(Count("pk"))
