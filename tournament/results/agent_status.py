"""What a version is shown as, wherever it is shown: its state, unless its matches say otherwise.

A check plays only a few moves. A version that passed it and then forfeits its matches can play, but
nobody should read that it is well.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from typing import Any

from django.db.models import Count, QuerySet

from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.models import Entry, Fault, Job
from tournament.domain.tournaments.states import STARTED_STATES
from tournament.domain.tournaments.visibility import not_hidden, shown
from tournament.results.standings.aggregates import COUNTED_FAULTS

BROKEN, FAILING = "unchecked", "failing"
"""What a version can be shown as besides its states."""
OFTEN = 0.1
"""A version that forfeits such a share of its matches fails."""
MATCHES_OF_A_JOB = 3
Counts = tuple[int, int, int]  # the key of a version, its matches, those it forfeited


def condition(agent: Agent, failing: Collection[int]) -> str:
    """The name of the look that a version has; `failing` has the keys of those that fail."""
    check = getattr(agent, "check_row", None)
    if check is not None and check.state == WorkState.FAILED:
        return BROKEN
    fails = agent.state == AgentState.READY and agent.pk in failing
    return FAILING if fails else str(agent.state)


def failing(agents: Iterable[Agent]) -> frozenset[int]:
    """The keys of those that forfeit matches, in their trials or in tournaments.

    Two queries, and three more while one of them plays in a tournament.
    """
    keys = [agent.pk for agent in agents if agent.state == AgentState.READY]
    matches: Counter[int] = Counter()
    forfeits: Counter[int] = Counter()
    for key, played, forfeited in (*_in_trials(keys), *_in_tournaments(keys)):
        matches[key] += played
        forfeits[key] += forfeited
    return frozenset(key for key, number in forfeits.items() if number > OFTEN * matches[key])


def _in_trials(keys: list[int]) -> Iterator[Counts]:
    for key, report in Trial.objects.filter(agent__in=keys).values_list("agent", "report"):
        played = [match for match in report.get("matches", []) if match["state"] == "played"]
        yield key, len(played), sum(bool(match["fault"]) for match in played)


def _in_tournaments(keys: list[int]) -> Iterator[Counts]:
    """What is kept of finished ones, and what live ones add up to now."""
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
            yield key, jobs * MATCHES_OF_A_JOB, faults
    if not live:
        return
    for entry, number in _numbers(
        Fault.objects.filter(COUNTED_FAULTS, shown("match__job__"), entry__in=live), "entry"
    ):
        yield live[entry], 0, number
    for side in ("first", "second"):
        done = Job.objects.filter(shown(), outcome__gt="", annulled="", **{f"{side}__in": live})
        for entry, number in _numbers(done, side):
            yield live[entry], number * MATCHES_OF_A_JOB, 0


def _numbers(rows: QuerySet[Any], entry: str) -> Iterator[tuple[int, int]]:
    """How many rows each entry has. One query."""
    yield from rows.order_by().values_list(entry).annotate(Count("pk"))
