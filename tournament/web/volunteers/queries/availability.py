"""Checks of whether any volunteer's host that is online may compute a tournament's jobs."""

from __future__ import annotations

from collections import Counter

from django.conf import settings
from django.utils import timezone

from pacman_engine import ENGINE_VERSION
from tournament.domain.tournaments.labels import (
    effective_computed_by,
    still_private,
    uses_volunteers,
)
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.volunteers.code_access import waiting_students
from tournament.volunteers.models import Result, Workunit
from tournament.volunteers.project import APPS, playable_apps
from tournament.volunteers.selectors import available_hosts
from tournament.volunteers.states import Reach, ServerState
from tournament.web.volunteers.wait_reasons import Shortage, WaitingWorkunit, shortage

from .staff import online_hosts, open_workunits, waiting_states

SAMPLE_SIZE = 200
"""Maximum number of a tournament's waiting workunits to examine, oldest first."""


def shortage_of(tournament: Tournament) -> Shortage | None:
    """Return why no online host may compute the jobs, or None if one may or none is needed."""
    if not uses_volunteers() or effective_computed_by(tournament) == ComputedBy.SERVER:
        return None
    if tournament.state != TournamentState.RUNNING:
        return _predicted_shortage(tournament)
    if Workunit.objects.filter(batch=tournament.slug).exists():
        return _observed_shortage(tournament) or _students_shortage(tournament)
    expected = _predicted_shortage(tournament)
    # the server plays if no app is published
    return None if expected == Shortage.NO_APP else expected


def has_waiting_students(tournament: Tournament) -> bool:
    """Return True if hosts are online that wait for the course to allow students' computers."""
    return available_hosts().filter(user__in=waiting_students(tournament.course_id)).exists()


def has_other_hosts(tournament: Tournament) -> bool:
    """Return True if an approved host is online whose owner is not barred as a student."""
    return not all(host.is_barred for host in online_hosts(tournament.course_id, tournament))


def count_working_hosts(tournament: Tournament) -> int:
    """Return the number of volunteers' hosts that have a result in progress for the tournament."""
    held = Result.objects.filter(
        server_state=ServerState.IN_PROGRESS, workunit__batch=tournament.slug, user__isnull=False
    )
    return held.order_by().values("host").distinct().count()


def _predicted_shortage(tournament: Tournament) -> Shortage | None:
    """Before the workunits exist, predict why no host could take them. Return None if one could."""
    app = APPS.get(tournament.engine_version or ENGINE_VERSION)
    workunit = WaitingWorkunit(_reach(tournament), has_program=app in playable_apps())
    present = online_hosts(tournament.course_id, tournament)
    found = shortage(workunit, present)
    allowed = [host for host in present if not host.is_barred]
    if found or any(host.trusted for host in allowed):
        return found
    if len({host.owner for host in allowed}) >= settings.VOLUNTEER_QUORUM:
        return None
    return Shortage.NO_SECOND_OWNER if allowed == present else Shortage.ONLY_STUDENTS


def _students_shortage(tournament: Tournament) -> Shortage | None:
    """Return `ONLY_STUDENTS` if it applies. No workunit shows it once the server has taken over."""
    found = _predicted_shortage(tournament)
    return found if found == Shortage.ONLY_STUDENTS else None


def _reach(tournament: Tournament) -> Reach:
    """Return the hosts that may compute the jobs: all volunteers, or only trusted hosts.

    The tournament is assumed to start now, or at its scheduled time if it starts automatically.
    """
    if tournament.computed_by != ComputedBy.DEADLINE:
        return Reach.TRUSTED if tournament.computed_by == ComputedBy.TRUSTED else Reach.VOLUNTEERS
    closes = tournament.submissions_close_at
    is_scheduled = tournament.state == TournamentState.DRAFT and tournament.starts_itself
    if closes is None or (closes > timezone.now() and not is_scheduled):
        return Reach.TRUSTED
    is_private = Tournament.objects.filter(still_private(), pk=tournament.pk).exists()
    return Reach.TRUSTED if is_private else Reach.VOLUNTEERS


def _observed_shortage(tournament: Tournament) -> Shortage | None:
    """Return the most common reason why no host may take the tournament's waiting workunits.

    Return None if any of the workunits can make progress.
    """
    results = Result.objects.filter(workunit__batch=tournament.slug)
    if results.filter(server_state=ServerState.IN_PROGRESS).exists():
        return None
    workunits = open_workunits(tournament.course_id).filter(batch=tournament.slug)[:SAMPLE_SIZE]
    present = online_hosts(tournament.course_id, tournament)
    found = Counter(
        shortage(state, present) if state.needs_a_host else None
        for state in waiting_states(list(workunits))
    )
    return None if None in found else max(found, key=found.__getitem__, default=None)
