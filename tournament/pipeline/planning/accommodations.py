"""Standing accommodations, which give a student's team or a team more time for every deadline.

An accommodation takes effect through ordinary `Extension` rows, which `apply` keeps up to date
until the tournament starts. Those rows name neither the student nor the reason.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from tournament.core.database.locks import lock_rows
from tournament.core.plurals import counted
from tournament.core.sentences import (
    mention,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments import deadlines, extra_time
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.models import (
    MAX_EXTRA_HOURS,
    Accommodation,
    Extension,
    Participant,
    Tournament,
)
from tournament.domain.tournaments.states import STARTED_STATES, UPCOMING_STATES
from tournament.pipeline.submissions import window_use


@transaction.atomic
def grant(*, holder: Enrolment | Team, hours: int, reason: str, actor: User) -> None:
    """Give a student or a team an accommodation, which replaces any that they already have.

    Raise Refusal if the course is archived.
    """
    course = _lock(holder.course_id)
    holder.accommodations.all().delete()
    holder.accommodations.create(course=course, hours=hours, reason=reason)
    _changed(course, actor, f"Gave {counted(hours, 'extra hour')} for every deadline.")


@transaction.atomic
def revoke(*, accommodation: Accommodation, actor: User) -> None:
    """Delete an accommodation. Its extra time in tournaments that have started remains."""
    course = _lock(accommodation.course_id)
    if course.accommodations.filter(pk=accommodation.pk).delete()[0]:
        hours = counted(accommodation.hours, "hour")
        _changed(course, actor, f"Revoked extra time of {hours} for every deadline.")


def outdated() -> list[Tournament]:
    """Return the tournaments whose extensions do not match the accommodations.

    This happens when a student with an accommodation joins or leaves a team.
    """
    accommodated = Extension.objects.filter(outcome="", accommodated_until__isnull=False)
    relevant = Q(course__in=Accommodation.objects.values("course"))
    relevant |= Q(pk__in=accommodated.values("tournament"))
    since = timezone.now() - timedelta(days=1, hours=MAX_EXTRA_HOURS)
    recent = Q(state__in=STARTED_STATES, submissions_close_at__gt=since)
    tournaments = Tournament.objects.filter(relevant, course__archived_at=None)
    by_course: dict[int, dict[int, list[Accommodation]]] = {}
    found = []
    for one in tournaments.filter(Q(state__in=UPCOMING_STATES) | recent).select_related("course"):
        if one.course_id not in by_course:
            by_course[one.course_id] = extra_time.accommodations_by_team(one.course_id)
        if any(_changes(one, by_course[one.course_id])):
            found.append(one)
    return found


@transaction.atomic
def update(tournament: Tournament) -> None:
    apply(Tournament.objects.select_for_update().get(pk=tournament.pk))


def apply(tournament: Tournament, *, has_moved: bool = False) -> None:
    """Make the tournament's extensions match the accommodations. The caller must hold its lock.

    Pass `has_moved` if the deadline or the course's time zone has just changed.
    """
    by_team = extra_time.accommodations_by_team(tournament.course_id)
    for extension, until in list(_changes(tournament, by_team, has_moved=has_moved)):
        one_off = extension.one_off_until if extension.pk else None
        if own := list(filter(None, (one_off, until))):
            if not extension.is_personal:  # the late window may have ended
                extension.outcome = ""
            extension.set_deadlines(one_off, until)
            extension.save()
            ends = deadlines.format_moment(max(own), tournament.course.zone)
            message = mention(extension.team) + f" has extra time until {ends}."
        else:
            extension.delete()
            message = "The extra time for " + mention(extension.team) + " no longer applies."
            # The common deadline applies to the team again, so a reminder may be due.
            Tournament.objects.filter(pk=tournament.pk).update(reminded_of=None)
        record(tournament=tournament, action=Action.EXTEND, sentence=message)
        window_use.update(tournament, extension.team_id)


def _changes(
    tournament: Tournament, by_team: dict[int, list[Accommodation]], *, has_moved: bool = False
) -> Iterator[tuple[Extension, datetime | None]]:
    """Yield (extension, new `accommodated_until`) for each extension to create or change."""
    closes = tournament.submissions_close_at
    if tournament.started_at and closes:
        by_team = _still_to_enter(tournament, closes, by_team)
        if not by_team:
            return
    teams = candidates(tournament).filter(pk__in=by_team) if by_team else ()
    wanted = {
        one.pk: closes and extra_time.accommodated(closes, by_team[one.pk], tournament.course.zone)
        for one in teams
    }
    rows = {one.team_id: one for one in tournament.extensions.all()}
    fixed = {team for team, one in rows.items() if one.is_personal}
    for team in sorted(wanted.keys() - fixed if tournament.started_at else {*wanted, *rows}):
        extension = rows.get(team) or Extension(tournament=tournament, team_id=team)
        stored, until = extension.accommodated_until, wanted.get(team)
        if closes and stored and until and stored > until and not has_moved:
            # Earlier releases stored elapsed hours, which end later if the clocks go forward.
            hours = extra_time.accommodated_hours(closes, by_team[team])
            if stored == closes + timedelta(hours=hours):
                continue
        if stored != until:
            yield extension, until


def _still_to_enter(
    tournament: Tournament, closes: datetime, by_team: dict[int, list[Accommodation]]
) -> dict[int, list[Accommodation]]:
    """Return the accommodations that can still bring a new team into a started tournament.

    A student may form a team during their extra time. A student who already takes part cannot gain
    extra time for another team by moving to it.
    """
    running = {
        team: found
        for team, found in by_team.items()
        if deadlines.is_open(
            extra_time.accommodated(closes, found, tournament.course.zone) or closes
        )
    }
    if not running:
        return {}
    entered = set(tournament.entries.values_list("team", flat=True))
    users = Participant.objects.filter(entry__tournament=tournament).values("user")
    playing = Enrolment.objects.filter(course=tournament.course_id, user__in=users)
    people = set(playing.values_list("pk", flat=True))
    return {
        team: [one for one in found if one.person_id not in people]
        for team, found in running.items()
        if team not in entered
    }


def _upcoming(course: Course) -> QuerySet[Tournament]:
    return course.tournaments.filter(state__in=UPCOMING_STATES)


def _lock(course: int) -> Course:
    row = lock(course)
    lock_rows(_upcoming(row))
    return row


def _changed(course: Course, actor: User, message: str) -> None:
    for tournament in _upcoming(course):
        apply(tournament)
    # Calendar programs update an event only if its sequence number has increased.
    course.series.update(revision=F("revision") + 1)
    CourseEvent.objects.create(course=course, actor=actor, sentence=message)
