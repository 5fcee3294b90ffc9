"""Applying a planned roster import to a course in a single transaction."""

from __future__ import annotations

import secrets
from collections.abc import Callable

from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX

from tournament.classroom.courses import invitations, members
from tournament.classroom.tables.import_questions import PREVIEW_OUTDATED
from tournament.classroom.teams import assignment, personal_names
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User, no_address
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import Team
from tournament.domain.courses import activity, enrolment
from tournament.domain.courses.models import Course, CourseRole, Enrolment, InvitationMail

from .import_plan import Plan, Step

PLACEHOLDER_NAME = "invited member"


def import_roster(
    *, course: Course, plan: Callable[[], Plan], seen: str, by: User, invite: bool, remove: bool
) -> Plan:
    """Import a roster into the course, and return the plan of changes that was applied.

    `plan` is a function that builds this plan, and is called with the course locked. `seen` is the
    digest of the plan that the instructor previewed. Raises Refusal if the plan has changed since,
    or if a question about the roster is unanswered.

    With `invite`, people in the roster who have not been invited yet get an email. With `remove`,
    students who are missing from the roster are removed from the course.
    """

    def change() -> Plan:
        enrolment.lock(course)
        current = plan()
        if unanswered := next((one for one in current.questions if not one.answer), None):
            raise Refusal(
                f"Nothing was imported. Answer the question about {unanswered.subject} first."
            )
        if current.digest != seen:
            raise Refusal(PREVIEW_OUTDATED)
        users = _apply_plan(course, current, by, current.missing if remove else [])
        if invite:
            uninvited = course.enrolments.filter(user__in=users, mail=None)
            invitations.invite(course=course, people=list(uninvited.values_list("pk", flat=True)))
        return current

    return atomically(change)


def _apply_plan(course: Course, plan: Plan, by: User, leaving: list[Enrolment]) -> list[User]:
    """Save the planned changes, and return the user accounts of everyone in the roster."""
    known = plan.teams | personal_names.create_roster_teams(
        course, plan.new_teams, plan.personal, is_shown=plan.shows_personal
    )
    new = list(zip(create_placeholders(len(plan.new)), plan.new, strict=True))
    everybody = [*new, *((step.person.user, step) for step in plan.steps if step.person)]
    moves: dict[User, Team | None] = {
        user: known[same_name_key(step.team)]
        for user, step in everybody
        if "roster_team" in step.changes
    }
    gone = [one.user for one in leaving]
    before = assignment.apply_moves(course, moves | dict.fromkeys(gone), silent=gone)
    Enrolment.objects.bulk_create(
        (_new_enrolment(course, user, step, by) for user, step in new), 500
    )
    _log_import(course, plan, everybody, by)
    members.log_removals(course, leaving, by)
    members.mark_left(leaving, before)  # locks users, which come before invitations
    for step in plan.steps:
        if step.person and step.description:
            _update_enrolment(step.person, step.changes)
        if step.person and step.is_promoted:
            Enrolment.objects.filter(pk=step.person.pk).update(role=CourseRole.ASSISTANT)
    return [user for user, _ in everybody]


def _log_import(course: Course, plan: Plan, everybody: list[tuple[User, Step]], by: User) -> None:
    if not (plan.new or plan.changed):
        return
    assistants = (
        "Made " + mention(user, name=str(step.person or _new_enrolment(course, user, step, by)))
        for user, step in everybody
        if step.makes_assistant or step.is_promoted
    )
    summary = f"Imported a roster: {len(plan.new)} new, {len(plan.changed)} changed."
    activity.log(course, by, summary, *(one + " a teaching assistant." for one in assistants))


def create_placeholders(number: int) -> list[User]:
    names = [f"invited-{secrets.token_hex(10)}" for _ in range(number)]
    alike = {"password": UNUSABLE_PASSWORD_PREFIX, "is_active": False, "is_placeholder": True}
    made = (
        User(username=name, email=no_address(), shown_name=PLACEHOLDER_NAME, **alike)
        for name in names
    )
    User.objects.bulk_create(made, 500)
    return list(User.objects.filter(username__in=names).order_by("pk"))


def _new_enrolment(course: Course, user: User, step: Step, by: User) -> Enrolment:
    role = CourseRole.ASSISTANT if step.line.is_staff or step.is_promoted else CourseRole.STUDENT
    return Enrolment(
        course=course,
        user=user,
        role=role,
        on_roster=True,
        token=new_token(),
        invited_by=by,
        **step.changes,
    )


def _update_enrolment(person: Enrolment, changes: dict[str, str]) -> None:
    if "email" in changes and person.email:  # the old link may have been sent to someone else
        changes = changes | {"token": new_token()}
        InvitationMail.objects.filter(enrolment=person).delete()
    Enrolment.objects.filter(pk=person.pk).update(on_roster=True, has_left=False, **changes)


def new_token() -> str:
    return secrets.token_hex(16)
