"""Roster entries and staff roles that an older release may have given to a typed address.

The upgrade only marks these enrolments. An instructor confirms or undoes each one, unless its
account proves the address first.
"""

from __future__ import annotations

from django.conf import settings
from django.db.models import QuerySet

from tournament.classroom.courses import invitations, members
from tournament.classroom.grades import calculated
from tournament.classroom.teams import assignment
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import appoint, check_role_change, lock, sync_user_role
from tournament.domain.courses.models import AnyCourse, Course, CourseRole, Enrolment
from tournament.domain.tournaments.models import Participant

from .services import create_placeholders, new_token


def unproved_links(course: AnyCourse) -> QuerySet[Enrolment]:
    """Return the people whose roster entry or staff role may rest on a typed address."""
    marked = Enrolment.objects.filter(course=course, has_left=False).exclude(unproved_email="")
    doubtful = marked.exclude(role=CourseRole.STUDENT) | marked.filter(
        on_roster=True, invited_by=None
    )
    return doubtful.filter(user__is_active=True).select_related("user")


def confirm(*, person: Enrolment, by: User) -> None:
    """Record that the account is this person's. That proves nothing for other courses."""

    def change() -> None:
        course = lock(person.course_id)
        fresh = _reload(person)
        if fresh.user == by:
            raise Refusal("Ask another instructor to confirm you, or confirm your email address.")
        Enrolment.objects.filter(pk=fresh.pk).update(unproved_email="")
        _log(course, "Confirmed the account ", fresh.user, by)

    atomically(change)


def unlink(*, person: Enrolment, by: User) -> None:
    """Take from the account what its address gave it. Raises Refusal if `by` may not do that.

    A roster entry goes back to a placeholder, as a student with the entry's team and grades. A
    staff member who holds an entry by its invitation keeps the entry, and becomes a student.
    """

    def change() -> None:
        course = lock(person.course_id)
        fresh = _reload(person)
        account = fresh.user
        check_role_change(fresh, CourseRole.STUDENT, by)
        Enrolment.objects.filter(pk=fresh.pk).update(unproved_email="")
        if not fresh.on_roster:
            members.remove(person=fresh, by=by)
        elif fresh.invited_by_id:
            appoint(course=course, user=account, role=CourseRole.STUDENT, by=by)
        else:
            _return_to_placeholder(course, fresh, by)
        _log(course, "Unlinked the account ", account, by)

    atomically(change)


def _reload(person: Enrolment) -> Enrolment:
    fresh = unproved_links(person.course_id).filter(pk=person.pk).first()
    if fresh is None:
        raise Refusal(f"{person} has already been confirmed or unlinked.")
    return fresh


def _return_to_placeholder(course: Course, person: Enrolment, by: User) -> None:
    account, (placeholder,) = person.user, create_placeholders(1)
    moves = {account: None, placeholder: team_of(person)}
    assignment.apply_moves(course, moves, silent=[account, placeholder])
    lock_rows(course.tournaments.all())
    tournaments = list(course.tournaments.values_list("pk", flat=True))
    played = account.participations.filter(entry__tournament__in=tournaments)
    Participant.objects.filter(pk__in=list(played.values_list("pk", flat=True))).update(
        user=placeholder
    )
    launches = account.identities.filter(uid=person.lti_id)  # then the ID is not the roster's
    Enrolment.objects.filter(pk=person.pk).update(
        user=placeholder,
        role=CourseRole.STUDENT,
        token=new_token(),
        invited_by=by,
        lti_id="" if launches.exists() else person.lti_id,
    )
    sync_user_role(account)
    if settings.HAS_MAIL_SERVER:
        invitations.invite(course=course, people=[person.pk])
    account.notices.filter(course=course).delete()  # they quote the entry's grades
    calculated.enqueue(course.pk)


def _log(course: Course, action: str, account: User, by: User) -> None:
    sentence = action + mention(account, name=account.username) + "."
    course.events.create(actor=by, **CourseEvent.columns(sentence))
