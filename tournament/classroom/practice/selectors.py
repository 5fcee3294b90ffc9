"""Queries for practice: a team's remaining quota, the queue, waiting times and results."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import timedelta
from statistics import fmean

from django.db.models import Q, QuerySet
from django.utils import timezone

from pacman_engine.trials.comparison import TYPICAL_MATCHES, Comparison, Setup
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.master_lease import current_master
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.progress import progress
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.time_estimates import DEFAULT_SECONDS_PER_MOVE, parallel_jobs

from . import opponents
from .models import PUBLIC, Practice, PracticeMatch, PracticeState

DAY = timedelta(days=1)
_TIMING_SAMPLE_SIZE = 100
_STARTUP_SECONDS = 3.0  # seconds until the first match begins


@dataclass(frozen=True)
class Quota:
    """A team's practice allowance for any 24-hour period, and how much of it is used.

    `recent` has the team's practice requests from the last 24 hours, and any that are still open.
    """

    course: Course
    recent: list[Practice]

    @property
    def matches_left(self) -> int:
        plain = (one for one in self.recent if one.old_id is None)
        used = sum(one.planned if one.is_open else one.played for one in plain)
        return max(0, self.course.practice_matches - used)

    @property
    def comparisons_left(self) -> int:
        used = sum(bool(one.old_id and (one.is_open or one.played)) for one in self.recent)
        return max(0, self.course.comparisons - used)

    def practice_blocker(self, matches: int) -> str:
        """Return the reason why the team cannot request this many matches, or "" if it can."""
        if not self.course.practice_matches:
            return "Practice on the server is turned off for this course."
        if any(one.is_open and one.old_id is None for one in self.recent):
            return (
                "Your team is already playing practice matches. Stop them or wait until they end."
            )
        if matches > self.matches_left:
            return (
                f"You asked for {matches} matches, but your team has {self.matches_left} left. "
                f"The limit is {self.course.practice_matches} in 24 hours."
            )
        return ""

    def comparison_blocker(self) -> str:
        if any(one.is_open and one.old_id for one in self.recent):
            return "Your team already has a comparison running. Stop it or wait until it finishes."
        if not self.course.comparisons:
            return "Server comparisons are turned off for this course. Compare in your browser."
        if not self.comparisons_left:
            return (
                f"Your team has reached its limit of server comparisons ({self.course.comparisons} "
                "in 24 hours). There is no limit on comparisons in your browser."
            )
        return ""


def quota_of(team: Team) -> Quota:
    recent = Q(created_at__gt=timezone.now() - DAY) | Q(state=PracticeState.WAITING)
    return Quota(team.course, list(team.practices.filter(recent).defer("boards")))


def queue() -> list[Practice]:
    """Return the open practice requests in running order. Comparisons are slow, so come last."""
    waiting = Practice.objects.filter(state=PracticeState.WAITING).defer("boards")
    return sorted(waiting, key=lambda one: (one.old_id is not None, one.pk))


def running_tournaments() -> QuerySet[Tournament]:
    return Tournament.objects.filter(state=TournamentState.RUNNING)


@dataclass(frozen=True)
class QueueStatus:
    """The position of a practice request in the queue, and its expected waiting time.

    `time` is the formatted time until the last match ends, or "" if it cannot be estimated.
    """

    place: int
    time: str
    for_tournament: bool
    for_master: bool


def queue_status(practice: Practice) -> QueueStatus:
    ahead = [
        one for one in queue() if (bool(one.old_id), one.pk) < (bool(practice.old_id), practice.pk)
    ]
    recent = PracticeMatch.objects.order_by("-pk").values_list("seconds", flat=True)[
        :_TIMING_SAMPLE_SIZE
    ]
    each = fmean([*recent] or [practice.conditions["length"] * DEFAULT_SECONDS_PER_MOVE])
    seconds = (
        _STARTUP_SECONDS
        + each * sum(map(_expected_matches_left, [*ahead, practice])) / parallel_jobs()
    )
    estimates = [progress(one).estimate for one in running_tournaments()]
    seconds += sum(one.seconds for one in estimates if one)
    master = current_master()
    time = format_duration(seconds) if master and all(estimates) else ""
    return QueueStatus(len(ahead) + 1, time, bool(estimates), master is None)


def _expected_matches_left(practice: Practice) -> float:
    left = practice.planned - practice.played
    usual = max(TYPICAL_MATCHES - practice.played, TYPICAL_MATCHES / 4)
    return min(left, usual) if practice.old_id else left


def comparison_of(practice: Practice, matches: Sequence[PracticeMatch]) -> Comparison | None:
    if practice.old is None:
        return None
    results = [match.result for match in matches]
    names = (f"v{practice.old.version}", f"v{practice.agent.version}")
    pairs = zip(results[::2], results[1::2], strict=False)
    return Comparison(practice.plan, names, pairs, max_pairs=practice.planned // 2)


def tally_text(matches: Iterable[PracticeMatch]) -> str:
    ends = Counter(match.result.half_points for match in matches)
    return f"{ends[2]} won, {ends[1]} drawn, {ends[0]} lost."


@dataclass(frozen=True)
class Row:
    """One planned match in the table of practice results.

    `matches` has the result for each submission that plays it, or None if it has not been played.
    """

    setup: Setup
    board: str
    opponent: opponents.Opponent
    matches: list[PracticeMatch | None]


def result_rows(practice: Practice, matches: Sequence[PracticeMatch]) -> list[Row]:
    """Return the rows of the results table for a practice request.

    An ordinary request that is still open has a row for every planned match. A comparison of two
    submissions has rows only for the matches played so far, latest first.
    """
    known, width = opponents.by_key(practice.opponents), 2 if practice.old_id else 1
    total = practice.planned if width == 1 and practice.is_open else len(matches)
    cells = [*matches, *[None] * (total + 1 - len(matches))]
    rows = [
        Row(
            setup,
            practice.boards[setup.board][0],
            known[practice.opponents[setup.opponent]],
            cells[at : at + width],
        )
        for at in range(0, total, width)
        for setup in (practice.match_at(at)[1],)
    ]
    return rows[::-1] if width == 2 else rows


def practices_of(team: Team, *, private: bool) -> QuerySet[Practice]:
    """Return the practice requests that involve the team, latest first.

    These are the team's own requests, and other teams' requests to play against it with its
    permission. Requests that are not public are included only if `private` is true.
    """
    found = Practice.objects.filter(Q(team=team) | Q(partner=team), Q() if private else PUBLIC)
    return found.select_related("agent__team", "old").defer("boards")


def with_titles(practices: Iterable[Practice]) -> list[tuple[Practice, str]]:
    found = list(practices)
    known = opponents.by_key(key for one in found for key in one.opponents)
    return [(one, _title(one, known[one.opponents[0]])) for one in found]


def _title(practice: Practice, opponent: opponents.Opponent) -> str:
    if practice.old:
        return f"{practice.agent} compared with v{practice.old.version}"
    return f"{practice.agent} vs {opponent}"


def own_versions(team: int | None) -> list[Agent]:
    """Return the team's submissions that can practise on a server or in a browser, newest first."""
    found = Agent.objects.filter(opponents.RUNS_IN_SANDBOX, team=team).select_related("team")
    return list(found) if team else []
