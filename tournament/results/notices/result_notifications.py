"""Notifications that inform teams of their final rank, repeated errors and changed results."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from django.db.models import QuerySet

from pacman_engine.match.text import ordinal
from tournament.core.sentences import (
    mention,
)
from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.labels import fault_label
from tournament.domain.tournaments.models import Fault, Job, Match, Participant, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.results.fault_groups import cause_of_row, group_by_cause
from tournament.results.standings.aggregates import COUNTED_FAULTS, OWN_FAULTS
from tournament.results.standings.models import EntryTotals
from tournament.results.standings.scoring import Scoring

from .models import Notice
from .services import Notification, notify_teams, notify_users

REPEATED_ERROR_THRESHOLD = 3
"""A team is notified during a tournament once this many of its agents' errors share a cause."""
ERROR_PREFIX, RANK_PREFIX = "error-", "place-"  # of the notifications' keys
_DEBUG_LINK = "Debug"


class ErrorGroup(NamedTuple):
    """A team's errors that share a cause: the number of matches and the latest error."""

    matches: int
    fault: Fault

    @property
    def path(self) -> str:
        return f"matches/{self.fault.match_id}/debug/{self.fault.side}/"

    @property
    def description(self) -> str:
        return self.fault.place or f"an agent {fault_label(self.fault.kind)}"


def notify_repeated_errors(job: Job, faults: list[Fault]) -> None:
    """Notify a team if the `faults` of a finished job show that one of its errors keeps recurring.

    Each error of a submission is reported only once across all tournaments.
    """
    tournament = job.tournament
    for entry, new in _groups_by_entry([] if tournament.withholds else faults):
        kind, place = new[0].kind, new[0].place
        if job.first_replaced_id if entry == job.first_id else job.second_replaced_id or job.extra:
            continue
        matches = Fault.objects.filter(OWN_FAULTS, entry=entry, kind=kind, place=place).count()
        if matches - len(new) < REPEATED_ERROR_THRESHOLD <= matches:
            error, agent = ErrorGroup(matches, new[-1]), new[-1].entry.agent
            cause_hash = hashlib.sha256(f"{kind} {place}".encode()).hexdigest()
            sentence = (
                f"Submission v{agent.version} keeps forfeiting matches. {_describe_errors([error])}"
            )
            notification = Notification(
                f"{ERROR_PREFIX}{agent.pk}-{cause_hash}",
                tournament.name,
                sentence,
                error.path,
                _DEBUG_LINK,
                tournament.pk,
                job.finished_at,
            )
            notify_teams(tournament.course_id, {agent.team_id: notification})


def notify_ranks(tournament: Tournament) -> None:
    """Notify the participants of a finished tournament of their team's rank.

    Call this after the totals are stored. If a rank changes later, calling it again updates the
    notification. Errors are mentioned only to users who are still in the team, and nothing is sent
    to those who have left the course.
    """
    if tournament.state != TournamentState.FINISHED or tournament.withholds:
        return
    totals = EntryTotals.objects.filter(entry__tournament=tournament).defer("against").in_bulk()
    errors = _errors(Fault.objects.filter(entry__tournament=tournament))
    teams = dict(Membership.objects.filter(course=tournament.course_id).values_list("user", "team"))
    left = tournament.course.enrolments.filter(has_left=True).values("user")
    people = Participant.objects.filter(entry__in=totals).exclude(user__in=left).order_by()
    with_rank = Counter(one.rank for one in totals.values())
    notifications = {
        user: _rank_notification(
            tournament,
            totals[entry],
            errors[entry] if teams.get(user) == team else [],
            is_shared=with_rank[totals[entry].rank] > 1,
        )
        for user, entry, team in people.values_list("user", "entry", "entry__team")
    }
    notify_users(tournament.course_id, notifications, update_existing=True)
    Notice.objects.filter(tournament=tournament, key__startswith=ERROR_PREFIX).update(is_read=True)


def notify_job_change(job: Job, sentence: str, match: Match | None = None) -> None:
    """Notify both teams that the result of their pairing was changed, such as by an annulment.

    Add the change to the tournament's event log first, because the number of events is part of the
    key that prevents duplicate notifications.
    """
    tournament, notifications = job.tournament, {}
    key = f"job-{job.pk}-{tournament.events.count()}"
    which = f"Match {match.number} vs" if match else "Pairing vs"
    for own, other in ((job.first, job.second), (job.second, job.first)):
        notifications[own.team_id] = Notification(
            key,
            tournament.name,
            f"{which} " + mention(other.team) + f". {sentence}",
            f"jobs/{job.pk}/",
            "View pairing",
            tournament.pk,
            job.finished_at,
        )
    notify_teams(tournament.course_id, notifications)


def _rank_notification(
    tournament: Tournament, totals: EntryTotals, errors: list[ErrorGroup], *, is_shared: bool
) -> Notification:
    scoring = Scoring.of(tournament)
    _, won, drawn, lost, _ = scoring.record(totals.tally)
    notification = Notification(
        f"{RANK_PREFIX}{totals.pk}",
        tournament.name,
        "Your team was removed from the tournament.",
        f"tournaments/{tournament.slug}/",
        "View standings",
        tournament.pk,
        tournament.finished_at,
    )
    if totals.rank is None:
        return notification
    details = f"{scoring.unit.capitalize()}: {won} won, {drawn} drawn, {lost} lost."
    if errors:
        details, notification = (
            _describe_errors(errors),
            replace(notification, path=errors[0].path, link_words=_DEBUG_LINK),
        )
    rank = f"Your team finished {'joint ' * is_shared}{ordinal(totals.rank)} of {totals.teams}."
    return replace(notification, sentence=f"{rank} {details}")


def _describe_errors(errors: list[ErrorGroup]) -> str:
    matches = sum(error.matches for error in errors)
    worst = errors[0]
    if matches == 1:
        return f"An error cost you 1 match ({worst.description})."
    if len(errors) == 1:
        return f"The same error cost you {matches} matches ({worst.description})."
    return (
        f"{len(errors)} different errors cost you {matches} matches."
        f" The most frequent one ({worst.description}) cost you {worst.matches}."
    )


def _errors(faults: QuerySet[Fault]) -> defaultdict[int, list[ErrorGroup]]:
    """Return each team's agent errors, most frequent first, keyed by tournament entry ID."""
    found: defaultdict[int, list[ErrorGroup]] = defaultdict(list)
    for entry, group in _groups_by_entry(faults.filter(COUNTED_FAULTS).order_by("pk")):
        found[entry].append(ErrorGroup(len({fault.match_id for fault in group}), group[-1]))
    for errors in found.values():
        errors.sort(key=lambda error: (-error.matches, error.fault.pk))
    return found


def _groups_by_entry(faults: Iterable[Fault]) -> Iterator[tuple[int, list[Fault]]]:
    by_entry = defaultdict(list)
    for fault in faults:
        by_entry[fault.entry_id].append(fault)
    for entry, own in by_entry.items():
        for group in group_by_cause(own, cause_of_row):
            yield entry, group
