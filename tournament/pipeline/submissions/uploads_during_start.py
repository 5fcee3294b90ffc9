"""Submissions that arrive on time but are stored only after the tournament has started.

The code that starts a tournament cannot see an upload that a proxy is still buffering or a web
process is still reading. To handle this race, starting a tournament and storing a submission both
lock the tournament's row:

- If the submission is stored first, `stored_count` changes. The starting code compares that count
  and detects that its list of entrants is out of date.
- If the tournament starts first, the storing code grants the team an extension that ends at the
  normal deadline. `extensions.settle` then enters the submission once it has passed its check.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from django.db import transaction
from django.db.models import Q

from tournament.core.http.arrival_time import MAX_REQUEST_AGE, arrival_time, uncapped_arrival_time
from tournament.core.sentences import (
    mention,
)
from tournament.domain.agents.models import Agent, Choice, Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadline_rule import MINUTE, minute_of
from tournament.domain.tournaments.entrants import may_take_part
from tournament.domain.tournaments.models import Extension, Tournament
from tournament.domain.tournaments.states import UPCOMING_STATES, TournamentState
from tournament.pipeline.submissions import window_use
from tournament.results.notices.services import Notification, notify_staff, notify_teams

REASON = "Submitted on time; the server was still receiving it at the start."


def stored_count(course: int, until: datetime, *, team: int | None = None) -> int:
    """Count the uploads and changes of active submission that arrived by `until`."""
    owner = Q(team=team) if team else Q(team__course=course)
    uploads = Agent.objects.filter(owner, uploaded_at__lte=until)
    return uploads.count() + Choice.objects.filter(owner, chosen_at__lte=until).count()


@contextmanager
def submitting(team: Team) -> Iterator[datetime]:
    """Open the transaction that stores a team's upload or choice of active submission.

    Yield the arrival time of the current HTTP request.

    A tournament may have started while the server was still receiving an on-time submission. In
    that case, the team is granted an extension when the block exits, so that the submission is
    still entered.
    """
    arrival = arrival_time()
    first_byte = min(uncapped_arrival_time(), arrival)
    with transaction.atomic():
        tournaments = _lock_affected(team, first_byte)
        yield arrival
        for tournament in tournaments:
            window_use.update(tournament, team.pk)
            _handle_missed_start(tournament, team, first_byte, arrival)


def notify_instructors(tournament: Tournament, key: str, message: str) -> None:
    """Send the instructors a notification that links to the tournament's deadline extensions."""
    path = f"tournaments/{tournament.slug}/teams/"
    notification = Notification(f"{key}-staff", tournament.name, message, path, "Extensions")
    notify_staff(tournament.course_id, notification)


def _lock_affected(team: Team, since: datetime) -> list[Tournament]:
    """Lock and return the tournaments that a submission sent at `since` could affect.

    These are the course's tournaments that had not started by then, and those in which the team
    still had an extension or a late window.
    """
    minute = minute_of(since)
    extended = Extension.objects.filter(team=team, until__gte=minute).values("tournament")
    affected = (
        Q(state__in=UPCOMING_STATES)
        | Q(started_at__gte=minute)
        | Q(started_at=None, finished_at__gte=minute)
        | Q(late_until__gte=minute)
        | Q(pk__in=extended)
    )
    tournaments = Tournament.objects.filter(affected, course=team.course_id)
    # Two queries, so that the database waits only for the rows that it has to lock.
    keys = list(tournaments.values_list("pk", flat=True))
    return list(Tournament.objects.select_for_update().filter(pk__in=keys).order_by("pk"))


def _handle_missed_start(
    tournament: Tournament, team: Team, first_byte: datetime, arrival: datetime
) -> None:
    if tournament.state in UPCOMING_STATES and first_byte >= arrival:
        return
    extension = tournament.extensions.filter(team=team).first()
    cutoff = deadlines.common_of(tournament).cutoff(extension.until if extension else None)
    if cutoff is None or first_byte >= cutoff or not (extension or may_take_part(tournament, team)):
        return
    if tournament.state == TournamentState.CANCELLED:
        if tournament.start_asked_at and not tournament.started_at:
            message = (
                mention(team)
                + " submitted on time, but the tournament was cancelled while the server"
                " was still receiving the submission."
            )
            _announce(tournament, team, message)
    elif arrival > cutoff:
        message = (
            mention(team) + " began an upload on time, but it took more than"
            f" {MAX_REQUEST_AGE // MINUTE} minutes and counts as late. An instructor "
            "can give extra time."
        )
        _announce(tournament, team, message)
    elif tournament.started_at and (extension is None or extension.outcome):
        _grant_extension(tournament, team, extension)


def _grant_extension(tournament: Tournament, team: Team, settled: Extension | None) -> None:
    until = deadlines.common_of(tournament).closes(settled.until if settled else None)
    fields = {"until": until, "outcome": ""}
    # A new row counts for all teams, because the submission was on time.
    new = fields | {"reason": REASON, "is_on_time": True}
    tournament.extensions.update_or_create(team=team, defaults=fields, create_defaults=new)
    message = (
        mention(team) + " submitted on time, but the tournament had already started. The submission"
        " will be entered automatically if it passes its check."
    )
    _announce(tournament, team, message)


def _announce(tournament: Tournament, team: Team, message: str) -> None:
    event = record(tournament=tournament, action=Action.EXTEND, sentence=message)
    key = f"event-{event.pk}"
    notification = Notification(key, tournament.name, message, "my-team/", "My team")
    notify_teams(tournament.course_id, {team.pk: notification})
    notify_instructors(tournament, key, message)
