"""Linking user accounts to roster entries, and removing people from a course.

An imported roster entry belongs to a placeholder account until a real user claims it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from django.db import connection
from django.db.models import Exists, ManyToOneRel, OuterRef, QuerySet
from django.db.models.expressions import Combinable

from tournament.classroom.teams import assignment
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.sentences import (
    Part,
    mention,
    private_reason,
    share_mentions,
    subject_key,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import team_of, unclaimed_entries
from tournament.domain.agents.models import CourseEvent, Membership, Team
from tournament.domain.courses import activity
from tournament.domain.courses.enrolment import appoint, check_role_change, lock, sync_user_role
from tournament.domain.courses.models import Course, CourseRole, Enrolment, InvitationMail
from tournament.domain.tournaments.models import AuditEvent, Participant

INVITATION_USED = (
    "This invitation has already been used or was withdrawn. If you have an account, sign in."
    " Otherwise, ask your instructor for a new invitation."
)
_NEVER_REGISTERED = "a person who never registered"
_NOT_RECORDS = (
    "courses.Enrolment.user",
    "courses.InvitationMail.enrolment",
    "grades.CalculatedGrade.person",  # derived from other rows
)


def claim_roster_entry(*, entry: Enrolment, user: User, by: User | None = None) -> None:
    """Link a roster entry to `user`, who takes over its role, team and past tournaments.

    A user who is already in a team stays in that team. The caller must have verified that the entry
    belongs to the user. Raises Refusal if the entry can no longer be claimed, for example because
    someone else has claimed it. Also raises Refusal if the user is already on the roster.

    If the staff member `by` makes the link, it is logged, and the user is notified of their team.
    """
    atomically(lambda: _claim(entry, user, by))


def _claim(entry: Enrolment, user: User, by: User | None) -> None:
    course = lock(entry.course_id)
    person = unclaimed_entries().filter(pk=entry.pk, token=entry.token).first()
    if person is None:
        raise Refusal(INVITATION_USED)
    own = course.enrolments.filter(user=user).first()
    if own and own.on_roster and not own.has_left:
        raise Refusal(
            f"The account {user.username} is already on the roster as {own}, so it cannot also be"
            f" linked to {person}."
        )
    placeholder = person.user
    share_log_entries(course, placeholder, user)
    has_team = Membership.objects.filter(course=course, user=user).exists()
    moves = {placeholder: None, **({} if has_team else {user: team_of(person)})}
    assignment.apply_moves(course, moves, silent=[] if by else [user])
    account, listed = mention(user, name=user.username), mention(user, name=str(person))
    activity.log(course, by, "Linked the account " + account + " to " + listed + ".")
    entered = list(user.participations.values_list("entry__tournament", flat=True))
    Participant.objects.filter(user=placeholder, entry__tournament__in=entered).delete()
    Participant.objects.filter(user=placeholder).update(user=user)
    if own:
        person.role = max(person.role, own.role, key=CourseRole.values.index)
        _move_grades(own, person)
        own.override_events.update(person=person)
        own.accommodations.update(person=person)
        own.merges.update(person=person)
        sent = list(own.sent_grades.values_list("transfer", flat=True))
        person.sent_grades.filter(transfer__in=sent).delete()
        own.sent_grades.update(person=person)
        person.lti_id = own.lti_id or person.lti_id
        own.delete()
    person.user = user
    person.save(update_fields=["user", "role", "lti_id"])
    InvitationMail.objects.filter(enrolment=person).delete()
    _delete_placeholders([placeholder.pk])
    sync_user_role(user)


def _move_grades(own: Enrolment, entry: Enrolment) -> None:
    """Give the roster entry the grades of the user's own enrolment, which is about to be deleted.

    If both have a grade under the same grading, the user's own grade counts, unless it is a 0 for
    absence.
    """
    taken = list(entry.grades.values_list("grading", flat=True))
    own.grades.filter(grading__in=taken, entry=None, value=0, base_reason=None).delete()
    for override in entry.overrides.filter(grading__in=own.overrides.values("grading")):
        was = "excused" if override.kind == override.Kind.EXCUSE else override.value
        sentence = "Linked " + mention(own.user) + " to a roster entry."
        sentence += private_reason(
            f" Its “{override.grading}” grade ({was}) was replaced.", own.user
        )
        own.course.events.create(actor=own.user, **CourseEvent.columns(sentence))
    for name in ("grades", "overrides", "team_overrides"):
        moved = getattr(own, name)
        columns = list(moved.values_list("grading", flat=True))
        getattr(entry, name).filter(grading__in=columns).delete()
        moved.update(person=entry)


def share_log_entries(course: Course, old: User, new: User) -> None:
    """Mark the course's log entries about `old` as also about `new`, the same person."""
    share_mentions(AuditEvent.objects.filter(tournament__course=course), old, new)
    share_mentions(course.events.all(), old, new)


def remove(*, person: Enrolment, by: User) -> None:
    """Remove a person from the course and from their team.

    Raises Refusal if the user `by` is not allowed to make this change.
    """

    def change() -> None:
        course = lock(person.course_id)
        for fresh in course.enrolments.filter(pk=person.pk):
            check_role_change(fresh, CourseRole.STUDENT, by)
            teams = assignment.apply_moves(course, {fresh.user: None}, silent=[fresh.user])
            log_removals(course, [] if fresh.has_left else [fresh], by)
            mark_left([fresh], teams)

    atomically(change)


def log_removals(course: Course, people: Sequence[Enrolment], by: User) -> None:
    names = (mention(one.user, name=str(one)) for one in people)
    activity.log(course, by, *("Removed " + name + " from the course." for name in names))


def add_back(*, person: Enrolment, team: Team | None, by: User) -> None:
    """Re-enrol a student who has left, in `team`. Their old results and grades still apply.

    Does nothing for a current student. Raises Refusal.
    """

    def change() -> None:
        course = lock(person.course_id)
        for fresh in course.enrolments.filter(pk=person.pk, has_left=True):
            assignment.apply_moves(course, {fresh.user: team})
            appoint(course=course, user=fresh.user, role=CourseRole.STUDENT, by=by)

    atomically(change)


def mark_left(people: Sequence[Enrolment], teams: Mapping[int, int] | None = None) -> None:
    """Mark enrolments as having left the course. The people must already be out of their teams.

    `teams` maps their user IDs to their former teams' IDs. A roster entry that was never claimed is
    deleted instead, if the site has no record about it.
    """
    rows = Enrolment.objects.filter(pk__in=[one.pk for one in people])
    rows.update(has_left=True, role=CourseRole.STUDENT)
    for one in people:
        if teams and one.user_id in teams:
            Enrolment.objects.filter(pk=one.pk).update(last_team=teams[one.user_id])
        if one.user.is_instructor:
            sync_user_role(one.user)
    unclaimed = rows.filter(*_without_records(), user__is_placeholder=True)
    users = list(unclaimed.values_list("user", flat=True))
    _forget_names(CourseEvent.objects.filter(course__in={one.course_id for one in people}), users)
    rows.filter(user__in=users).delete()
    _delete_placeholders(users)


def _forget_names(events: QuerySet[CourseEvent], users: Collection[int]) -> None:
    """Erase deleted placeholders from the log. They have no account with which to ask for that."""
    keys = {subject_key(User(pk=one)) for one in users}

    def replace(part: Part) -> Part:
        is_theirs = part.subjects and keys.issuperset(part.subjects)
        return Part("" if part.is_reason else _NEVER_REGISTERED) if is_theirs else part

    for event in events.filter(parts__icontains='"user-').order_by("pk") if keys else ():
        event.rewrite(event.stored_parts(), replace)


def _without_records() -> Iterator[Combinable]:
    """Yield a "no row refers to this enrolment or its user" condition for each table.

    The tables are found from the models, so new ones are covered automatically.
    """
    for model, key in ((Enrolment, "pk"), (User, "user")):
        for relation in model._meta.get_fields(include_hidden=True):
            if isinstance(relation, ManyToOneRel) and str(relation.field) not in _NOT_RECORDS:
                rows = relation.field.model._base_manager
                yield ~Exists(rows.filter(**{relation.field.name: OuterRef(key)}))


def _delete_placeholders(keys: Collection[int]) -> None:
    # No rows refer to these users. `delete()` would take locks in every table that could refer to
    # them.
    with connection.cursor() as cursor:
        table = connection.ops.quote_name(User._meta.db_table)
        cursor.executemany(f"DELETE FROM {table} WHERE id = %s", [[key] for key in keys])  # noqa: S608
