"""Merging two accounts of one student within a course.

The records in the course move to the kept account, and the duplicate leaves the course. Passwords,
sign-in identities, access tokens, volunteer computers and other courses are never touched.
"""

from __future__ import annotations

from collections.abc import Mapping

from django.db.models import Q
from django.utils import timezone

from tournament.classroom.courses import members
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import CalculatedGrade, Override
from tournament.classroom.lti.models import SentGrade
from tournament.classroom.teams import assignment, membership
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.sentences import (
    mention,
    private_reason,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.agents.models import (
    Agent,
    Choice,
    CourseEvent,
    ImportedSubmitter,
    Invitation,
    Membership,
    MergedAccount,
    Team,
)
from tournament.domain.agents.states import InvitationState
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, Enrolment, InvitationMail
from tournament.domain.tournaments import audit
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import Participant
from tournament.results.notices.mail import MERGE_PREFIX
from tournament.results.notices.models import Notice
from tournament.results.notices.services import Notification, notify_users
from tournament.volunteers.services.abandoned_results import lock_hosts
from tournament.volunteers.services.conflicts_of_interest import accounts_of, exclude_from_jobs

from .merge_plan import ROSTER, TEAM, Item, Plan, Side, account_name, plan_merge

PREVIEW_OUTDATED = (
    "Nothing was merged, because one of the accounts changed after you opened the preview."
    " Review the new preview."
)
_ROSTER_FIELDS = ("first_name", "last_name", "email", "login", "number", "lti_id", "roster_team")


def merge(
    *, kept: Enrolment, duplicate: Enrolment, answers: Mapping[str, str], seen: str, actor: User
) -> None:
    """Move everything that the course holds about `duplicate` to `kept`.

    `seen` is the digest of the previewed plan, and `answers` maps the key of each of its questions
    to a `Side`. Raises Refusal if the plan has changed or a question is unanswered.
    """

    def change() -> None:
        course = lock(kept.course_id)
        fresh = course.enrolments.select_related("user").in_bulk([kept.pk, duplicate.pk])
        if not {kept.pk, duplicate.pk} <= fresh.keys():
            raise Refusal(PREVIEW_OUTDATED)
        _lock(course, fresh[kept.pk], fresh[duplicate.pk])
        plan = plan_merge(fresh[kept.pk], fresh[duplicate.pk])
        if plan.digest != seen:
            raise Refusal(PREVIEW_OUTDATED)
        for item in plan.questions:
            if answers.get(item.key) not in tuple(Side):
                raise Refusal(f"Nothing was merged. Choose what to keep for “{item.label}”.")
        sides = {item.key: item.side or Side(answers[item.key]) for item in plan.items}
        _apply(course, plan, sides, actor)

    atomically(change)


def _lock(course: Course, kept: Enrolment, duplicate: Enrolment) -> None:
    """Lock the course's tournaments and teams, so that no tournament starts during the merge.

    Call this before locking the users. It also bars the volunteer computers of both accounts from
    the unfinished jobs of either account's team.
    """
    accounts = accounts_of([kept.user_id, duplicate.user_id], course.pk)
    lock_hosts(user__in=accounts)
    exclude_from_jobs(accounts, [team for one in (kept, duplicate) if (team := team_of(one))])
    lock_rows(course.tournaments.all())
    members.share_log_entries(course, duplicate.user, kept.user)
    lock_rows(course.teams.all())


def _apply(course: Course, plan: Plan, sides: Mapping[str, Side], actor: User) -> None:
    old, new = plan.duplicate.user, plan.kept.user
    teams = list(course.teams.all())
    Agent.objects.filter(team__in=teams, uploaded_by=old).update(uploaded_by=new)
    Choice.objects.filter(team__in=teams, chosen_by=old).update(chosen_by=new)
    lock_rows(User.objects.filter(pk__in=[old.pk, new.pk]))
    event = _log(course, plan, sides, actor)
    _merge_memberships(course, plan, sides.get(TEAM, Side.KEPT))
    _move_invitations(teams, plan)
    for item in plan.items:
        _merge_rows(plan, item, sides[item.key])
    plan.duplicate.override_events.update(person=plan.kept)
    plan.duplicate.accommodations.update(person=plan.kept)
    CalculatedGrade.objects.filter(person=plan.duplicate).delete()
    _merge_sent_grades(plan, sides.get(ROSTER, Side.KEPT))
    _move_import_matches(course, plan)
    InvitationMail.objects.filter(enrolment=plan.duplicate).delete()
    plan.duplicate.staff_mails.update(enrolment=plan.kept)
    known = list(new.notices.values_list("key", flat=True))
    Notice.objects.filter(course=course, user=old, key__in=known).delete()
    Notice.objects.filter(course=course, user=old).update(user=new)
    _notify(course, plan, event)
    _merge_enrolments(plan, sides.get(ROSTER, Side.KEPT))
    calculated.enqueue(course.pk)


def _log(course: Course, plan: Plan, sides: Mapping[str, Side], actor: User) -> CourseEvent:
    old, new = plan.duplicate.user, plan.kept.user
    summary = "Merged the account " + mention(old, new, name=account_name(plan.duplicate))
    summary += " into " + mention(new, name=account_name(plan.kept)) + "."
    for tournament in plan.tournaments:
        audit.record(
            tournament=tournament, actor=actor, action=Action.PARTICIPANTS, sentence=summary
        )
    for item in plan.questions:
        # Roster details and the comments of overrides are personal, and the log is permanent.
        if item.key != ROSTER:
            options = [item.kept, item.duplicate]
            if any(isinstance(row, Override) for row in item.rows):
                options = [text.partition(" (")[0] for text in options]
            chosen, dropped = options if sides[item.key] == Side.KEPT else options[::-1]
            choice = private_reason(f" {item.label}: kept “{chosen}” instead of “{dropped}”.", new)
            course.events.create(actor=actor, **CourseEvent.columns(summary + choice))
    return course.events.create(actor=actor, **CourseEvent.columns(summary))


def _merge_memberships(course: Course, plan: Plan, side: Side) -> None:
    """Give the kept account one team membership. Within a team, a lead's or the older one wins."""
    old, new = plan.duplicate.user, plan.kept.user
    both = Membership.objects.filter(course=course, user__in=[old, new])
    rows = list(both.order_by("-is_lead", "joined_at"))
    if len({row.team_id for row in rows}) > 1:
        assignment.apply_moves(course, {old if side == Side.KEPT else new: None}, silent=[old, new])
    elif len(rows) > 1:
        rows[1].delete()
    both.update(user=new)
    membership.assign_missing_leads([row.team_id for row in rows])


def _move_invitations(teams: list[Team], plan: Plan) -> None:
    old, new = plan.duplicate.user, plan.kept.user
    invitations = Invitation.objects.filter(team__in=teams)
    waiting = invitations.filter(state=InvitationState.OPEN)
    invited_to = list(waiting.filter(invitee=new).values_list("team", flat=True))
    redundant = Q() if team_of(plan.kept) else Q(team__in=invited_to)
    waiting.filter(redundant, invitee=old).update(
        state=InvitationState.REVOKED, answered_at=timezone.now()
    )
    invitations.filter(invitee=old).update(invitee=new)
    invitations.filter(invited_by=old).update(invited_by=new)


def _merge_rows(plan: Plan, item: Item, side: Side) -> None:
    """Delete those of `item.rows` that were not chosen, and give the rest to the kept account."""
    if not item.rows:
        return
    dropped = plan.duplicate if side == Side.KEPT else plan.kept
    keys = [row.pk for row in item.rows]
    if isinstance(item.rows[0], Participant):
        Participant.objects.filter(pk__in=keys, user=dropped.user_id).delete()
        Participant.objects.filter(pk__in=keys).update(user=plan.kept.user_id)
    else:
        model = type(item.rows[0])
        model.objects.filter(pk__in=keys, person=dropped).delete()
        model.objects.filter(pk__in=keys).update(person=plan.kept)


def _merge_sent_grades(plan: Plan, side: Side) -> None:
    """Keep the `SentGrade` rows of the account whose LTI ID survives, and delete the other's."""
    chosen, other = (plan.kept, plan.duplicate)[:: 1 if side == Side.KEPT else -1]
    recipient, dropped = (chosen, other) if chosen.lti_id else (other, chosen)
    SentGrade.objects.filter(person=dropped).delete()
    SentGrade.objects.filter(person=recipient).update(person=plan.kept)


def _move_import_matches(course: Course, plan: Plan) -> None:
    old, new = str(plan.duplicate.pk), str(plan.kept.pk)
    for submitter in ImportedSubmitter.objects.filter(course=course):
        if old in submitter.people:
            submitter.people.setdefault(new, submitter.people.pop(old))
            submitter.save(update_fields=["people"])


def _notify(course: Course, plan: Plan, event: CourseEvent) -> None:
    old, new = account_name(plan.duplicate), account_name(plan.kept)
    notification = Notification(
        key=f"{MERGE_PREFIX}-{event.pk}",
        title="Accounts merged",
        sentence=(
            f"An instructor of {course} merged the account {old} into {new}. Sign in as {new} to"
            " see your team and grades in this course. Other courses are not affected. If these"
            " accounts are not both yours, tell your instructor."
        ),
        path="my-team/",
        link_words="View team",
    )
    users = (plan.kept.user_id, plan.duplicate.user_id)
    notify_users(course.pk, dict.fromkeys(users, notification))


def _merge_enrolments(plan: Plan, side: Side) -> None:
    """Combine the roster details, save the rest in a `MergedAccount`, and unenrol the duplicate."""
    kept, duplicate = plan.kept, plan.duplicate
    chosen, other = (kept, duplicate) if side == Side.KEPT else (duplicate, kept)
    details = {name: getattr(chosen, name) or getattr(other, name) for name in _ROSTER_FIELDS}
    unused = {
        name: getattr(other, name)
        for name in ("email", "login", "number", "roster_team")
        if getattr(other, name) != details[name]
    }
    is_placeholder = duplicate.user.is_placeholder
    MergedAccount.objects.filter(person=duplicate).update(person=kept)
    MergedAccount.objects.create(
        person=kept, user=None if is_placeholder else duplicate.user, **unused
    )
    Enrolment.objects.filter(pk=kept.pk).update(
        on_roster=kept.on_roster or duplicate.on_roster,
        token=kept.token or duplicate.token,
        **details,
    )
    Enrolment.objects.filter(pk=duplicate.pk).update(
        on_roster=False, token="", unproved_email="", **dict.fromkeys(_ROSTER_FIELDS, "")
    )
    members.mark_left([duplicate])
