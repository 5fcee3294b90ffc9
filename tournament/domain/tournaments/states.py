"""The states of tournaments, entries and jobs, and the allowed transitions between them.

The tables here are only data. `transitions` enforces them for every state change but one: deleting
a course cancels all its tournaments, even the finished ones.
"""

from __future__ import annotations

from collections.abc import Mapping

from django.db import models


class TournamentState(models.TextChoices):
    DRAFT = "draft", "Draft"
    STARTING = "starting", "Waiting to start"
    RUNNING = "running", "Running"
    PAUSED = "paused", "Paused"
    FINISHED = "finished", "Finished"
    CANCELLED = "cancelled", "Cancelled"


class EntryState(models.TextChoices):
    ACTIVE = "active", "Active"
    WITHDRAWN = "withdrawn", "Withdrawn"
    DISQUALIFIED = "disqualified", "Disqualified"
    # The team was not ranked when it entered. It has no pairings, unless staff rank it later.
    UNRANKED = "unranked", "Unranked"


class JobState(models.TextChoices):
    WAITING = "waiting", "Waiting"
    RUNNING = "running", "Running"
    DONE = "done", "Done"
    UNDECIDED = "undecided", "Needs a decision"
    CANCELLED = "cancelled", "Cancelled"


class JobWinner(models.TextChoices):
    """The outcome of a job. VOID means that none of its matches could be played."""

    FIRST = "first", "First team won"
    SECOND = "second", "Second team won"
    DRAW = "draw", "Draw"
    VOID = "void", "Void"


# A job in one of these states needs no more computing.
FINAL_JOB_STATES = (JobState.DONE, JobState.UNDECIDED, JobState.CANCELLED)
OPEN_JOB_STATES = (JobState.WAITING, JobState.RUNNING)
LIVE_STATES = (TournamentState.RUNNING, TournamentState.PAUSED)
UPCOMING_STATES = (TournamentState.DRAFT, TournamentState.STARTING)
# Tournaments in these states have standings to show.
STARTED_STATES = (*LIVE_STATES, TournamentState.FINISHED)
# The members of a team in one of these states are graded as if they had not taken part.
ABSENT_STATES = (EntryState.WITHDRAWN, EntryState.UNRANKED)
STARTED_WITH_ALL_TEAMS = models.Q(all_ready=True, started_at__isnull=False)
ENTERED = ~models.Q(state=EntryState.UNRANKED)
"""Filter for the entries that belong to their tournament, even if they were removed later."""

# After its start is requested, a tournament stays in STARTING until earlier submissions have been
# checked and nothing else is in the way. A finished tournament runs again if one of its jobs is
# requeued.
TOURNAMENT_TRANSITIONS: Mapping[str, frozenset[str]] = {
    TournamentState.DRAFT: frozenset(
        {TournamentState.STARTING, TournamentState.RUNNING, TournamentState.CANCELLED}
    ),
    TournamentState.STARTING: frozenset(
        {TournamentState.DRAFT, TournamentState.RUNNING, TournamentState.CANCELLED}
    ),
    TournamentState.RUNNING: frozenset(
        {TournamentState.PAUSED, TournamentState.FINISHED, TournamentState.CANCELLED}
    ),
    TournamentState.PAUSED: frozenset(
        {TournamentState.RUNNING, TournamentState.FINISHED, TournamentState.CANCELLED}
    ),
    TournamentState.FINISHED: frozenset({TournamentState.RUNNING}),
    TournamentState.CANCELLED: frozenset(),
}

ENTRY_TRANSITIONS: Mapping[str, frozenset[str]] = {
    EntryState.ACTIVE: frozenset({EntryState.WITHDRAWN, EntryState.DISQUALIFIED}),
    EntryState.WITHDRAWN: frozenset({EntryState.ACTIVE, EntryState.DISQUALIFIED}),
    EntryState.DISQUALIFIED: frozenset({EntryState.ACTIVE}),
    EntryState.UNRANKED: frozenset({EntryState.ACTIVE}),
}

JOB_TRANSITIONS: Mapping[str, frozenset[str]] = {
    JobState.WAITING: frozenset({JobState.RUNNING, JobState.CANCELLED}),
    JobState.RUNNING: frozenset(
        {JobState.DONE, JobState.WAITING, JobState.UNDECIDED, JobState.CANCELLED}
    ),
    JobState.DONE: frozenset({JobState.WAITING}),
    JobState.UNDECIDED: frozenset({JobState.WAITING, JobState.CANCELLED}),
    JobState.CANCELLED: frozenset({JobState.WAITING}),
}
