"""Deleting a person's account and personal data.

The user's row is anonymised rather than deleted, so that tournament results stay intact. If
staff still need the person's grades, the account is only closed, and is erased later.
"""

from __future__ import annotations

import secrets
from functools import partial

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.classroom.disputes.models import Contest
from tournament.classroom.grades.override_services import erase_overrides
from tournament.classroom.lti import sections
from tournament.classroom.submission_import import staging
from tournament.classroom.teams import personal_names, stored_names
from tournament.classroom.teams.membership import (
    assign_missing_leads,
    renew_join_links,
    store_names,
    taken_slugs,
)
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.plurals import listed
from tournament.core.sentences import mention
from tournament.domain.accounts.models import Role, User, no_address
from tournament.domain.accounts.names import unique_slug
from tournament.domain.agents.enrolled_people import NOT_CLOSED
from tournament.domain.agents.models import (
    Agent,
    CourseEvent,
    ImportedSubmitter,
    Invitation,
    Membership,
    PendingDeletion,
    Team,
)
from tournament.domain.agents.selectors import authored_by
from tournament.domain.courses import activity
from tournament.domain.courses.enrolment import check_role_change, owners_of
from tournament.domain.courses.models import Course, CourseRole, Enrolment
from tournament.domain.tournaments.models import (
    Accommodation,
    Entry,
    Extension,
    Participant,
    PlannedExtension,
    Tournament,
)
from tournament.results.notices.models import StaffMessage
from tournament.results.notices.services import Notification, notify_users
from tournament.volunteers.models import ProjectEvent, Result, Volunteer
from tournament.volunteers.services.abandoned_results import abandon_results

from .kept_grades import graded_enrolments
from .log_erasure import Erasure

DELETED_PERSON = "a deleted person"
FORMER_TEAM_SLUG = "former-team-"


def request_deletion(*, user: User) -> str:
    """Delete an account, or close it while a course that is not archived has a grade for it.

    Returns a message that describes the outcome. Raises Refusal like `delete_person`.
    """

    def change() -> str:
        current = _lock_for_deletion(user.pk)
        graded = graded_enrolments(current)
        return _close(current, graded) if graded else _delete(current)

    return atomically(change)


def finish_deletion(pending: PendingDeletion) -> None:
    """Erase a closed account, unless it has been reopened or has a grade in another course now."""

    def change() -> None:
        lock_rows(Course.objects.all())
        rows = PendingDeletion.objects.filter(pk=pending.pk)
        for row in rows.select_related("user"):
            if row.user.is_active:
                rows.delete()
            elif graded := graded_enrolments(row.user):
                rows.update(courses=[one.course_id for one in graded])
            else:
                _delete(row.user)

    atomically(change)


def delete_person(*, user: User) -> str:
    """Erase a user's personal data and grades, and return a message that describes the outcome.

    Raises Refusal if the user is the only owner of a course that is not archived.
    """
    return atomically(lambda: _delete(_lock_for_deletion(user.pk)))


def delete_student(*, person: Enrolment, by: User | None = None) -> str:
    """Delete a student's account on behalf of the course owner, and return a summary message.

    Raises Refusal if the person is a staff member or also belongs to another course. Without the
    second check, an owner could delete another course's student by enrolling them first.
    """
    user, others = person.user, Course.objects.exclude(pk=person.course_id)
    computes = Volunteer.objects.filter(user=user, courses__in=others).exists()
    if computes or user.enrolments.filter(course__in=others).exists():
        raise Refusal(
            f"{person} is also in another course, so you cannot delete this account."
            " The account's owner or the site's operator can delete it."
        )
    if person.role != CourseRole.STUDENT:
        raise Refusal(f"{person} is a staff member. Change their role to student first.")

    def change() -> str:
        outcome = _delete(_lock_for_deletion(user.pk))
        activity.log(person.course, by, "Deleted a student's account and grades.")
        return outcome

    return atomically(change)


def _lock_for_deletion(pk: int) -> User:
    lock_rows(Course.objects.all())
    user = User.objects.filter(pk=pk).first()
    if user is None:
        raise Refusal(
            "This account was changed or deleted after you opened the page. Reload the page."
        )
    for person in user.enrolments.filter(course__archived_at=None):
        check_role_change(person, CourseRole.STUDENT, None)
    return user


def _close(user: User, graded: list[Enrolment]) -> str:
    """Close the account and hide the person from other students. Staff keep their records.

    The person stays in their team, so that no grade changes.
    """
    _anonymise_hosts(user)
    named = _named_after(user, _teams_of(user))
    renamed = personal_names.neutral_names(named)
    old_names = store_names(renamed, {one: one.known_as for one in named})
    theirs = [agent.pk for agent in (*authored_by(user), *_baseline_copies(user))]
    Agent.objects.filter(pk__in=theirs).update(published=False)
    _close_account(user)
    user.memberships.update(is_lead=False)
    assign_missing_leads(list(user.memberships.values_list("team", flat=True)))
    courses = [one.course_id for one in graded]
    _, is_new = PendingDeletion.objects.update_or_create(user=user, defaults={"courses": courses})
    stored_names.rename_in_notices(old_names)
    for person in graded if is_new else ():
        _tell_owners(person)
    return (
        f"The account has been closed. The staff of {listed([str(one.course) for one in graded])}"
        " keep its name, student number, email address and grades. These are erased automatically"
        f" when {'the course is' if len(graded) == 1 else 'these courses are'} archived."
    )


def _tell_owners(person: Enrolment) -> None:
    sentence = mention(person.user, name=str(person)) + (
        " deleted their account. Their row stays in the gradebook until you archive the course,"
        " and is then erased."
    )
    CourseEvent.objects.create(
        course=person.course, actor=person.user, **CourseEvent.columns(sentence)
    )
    path = f"people/{person.pk}/"
    notice = Notification(f"closed-{person.pk}", "Account closed", sentence, path, "View student")
    notify_users(person.course_id, dict.fromkeys(owners_of(person.course_id), notice))


def _delete(user: User) -> str:
    teams = list(user.memberships.values_list("team", flat=True))
    theirs_ever = _teams_of(user)
    renamed = _without_other_members(user, theirs_ever)
    named = {*renamed, *_named_after(user, theirs_ever)}
    marks = {team: secrets.token_hex(3) for team in (*renamed, *_inherited(user, named))}
    names = {team: f"Former team {mark}" for team, mark in marks.items()}
    names |= personal_names.neutral_names(named - set(renamed))
    erasure = Erasure(user, names, DELETED_PERSON)
    _anonymise_hosts(user)
    erasure.from_project_log()
    with_reasons = Q(extensions__team__in=renamed) | Q(entries__team__in=list(names))
    keys = list(Tournament.objects.filter(with_reasons).values_list("pk", flat=True))
    lock_rows(Tournament.objects.filter(pk__in=keys))
    stored_names.rename_in_jobs(names)
    erasure.from_activity_logs()
    stored_names.redraw(list(names))
    _erase_reasons(renamed, theirs_ever)
    _rename_teams(names, marks)
    _forget_earlier_names(user, theirs_ever)
    theirs = [agent.pk for agent in (*authored_by(user), *_baseline_copies(user))]
    Agent.objects.filter(pk__in=theirs).update(filename="upload", note="", published=False)
    _forget_imports(user, renamed)
    erase_overrides(user, renamed, DELETED_PERSON)
    addresses = {user.email, *user.enrolments.values_list("email", flat=True)} - {""}
    _anonymise_account(user)
    user.memberships.all().delete()
    assign_missing_leads(teams)
    renew_join_links(teams)
    Invitation.objects.filter(
        Q(invitee=user) | Q(email__in=addresses) | Q(team__in=renamed)
    ).delete()
    user.merges.update(user=None)
    PendingDeletion.objects.filter(user=user).delete()
    for person in user.enrolments.exclude(lti_id=""):
        sections.forget(person)
    user.enrolments.all().delete()
    StaffMessage.objects.filter(mails=None).delete()  # their last recipient is gone
    user.notices.all().delete()
    erasure.from_notices()
    left = [
        f"The team had no other members. Its matches are kept under the name {one}."
        for one in renamed
    ]
    return " ".join(["The account has been deleted.", *left])


def _named_after(user: User, teams: set[int]) -> list[Team]:
    """Return the teams that show the user's name: any of `teams`, or one that has no members."""
    people = list(user.enrolments.select_related("user"))
    return [
        team
        for team in _possible_namesakes(user, teams)
        if any(
            personal_names.is_named_after(one, people) for one in personal_names.shown_names(team)
        )
    ]


def _possible_namesakes(user: User, teams: set[int]) -> QuerySet[Team]:
    courses = user.enrolments.values("course")
    imported = Q(course__in=courses, plays_without_members=True)
    return Team.objects.filter(Q(pk__in=teams) | imported, is_baseline=False).order_by("pk")


def _rename_teams(names: dict[Team, str], marks: dict[Team, str]) -> None:
    """Rename teams without keeping their earlier names, as `membership.rename` would."""
    taken = taken_slugs(Team.objects.all())
    for team in sorted(names, key=lambda one: one.pk):
        team.name, team.former_key, team.private_name = names[team], "", ""
        slug = f"{FORMER_TEAM_SLUG}{marks[team]}" if team in marks else team.name
        team.slug, team.former_slugs = unique_slug(slug, taken, "team"), None
        team.save()


def _forget_earlier_names(user: User, teams: set[int]) -> None:
    """Erase the user's name from the teams that had it before they were renamed."""
    people = list(user.enrolments.select_related("user"))
    keys = [
        team.pk
        for team in _possible_namesakes(user, teams)
        if any(
            personal_names.is_named_after(one, people)
            for one in (team.private_name, team.former_key, *(team.former_slugs or ()))
        )
    ]
    Team.objects.filter(pk__in=keys).update(private_name="", former_key="", former_slugs=None)


def _forget_imports(user: User, own_teams: list[Team]) -> None:
    """Delete the links from imported submitters to the user, and downloads that may name them."""
    ImportedSubmitter.objects.filter(team__in=own_teams).delete()
    for person in user.enrolments.all():
        known = ImportedSubmitter.objects.filter(course=person.course_id)
        theirs = [
            key for key, people in known.values_list("pk", "people") if str(person.pk) in people
        ]
        known.filter(pk__in=theirs).delete()
        transaction.on_commit(partial(staging.discard_all, person.course_id))


def _anonymise_hosts(user: User) -> None:
    user.hosts.update(domain_name="", ip="", cpid="", os_version="", cpu_model="", trusted=False)
    user.devices.update(name="deleted", revoked_at=timezone.now())
    Volunteer.objects.filter(user=user).update(admitted=False, shows_name=False)
    abandon_results(user=user)
    Result.objects.filter(user=user).update(stderr="")
    ProjectEvent.objects.filter(user=user).update(
        sentence=f"A decision was made about {DELETED_PERSON}."
    )


def _teams_of(user: User) -> set[int]:
    return {
        *user.memberships.values_list("team", flat=True),
        *user.participations.values_list("entry__team", flat=True),
        *Agent.objects.filter(uploaded_by=user).values_list("team", flat=True),
        *user.invitations.filter(invited_by=user).values_list("team", flat=True),
    }


def _without_other_members(user: User, teams: set[int]) -> list[Team]:
    """Return the teams that only this user was in, which may be named after the user."""
    members = Membership.objects.exclude(user=user).values("team")
    has_record = NOT_CLOSED | Q(user__pending_deletion__isnull=False)
    played = Participant.objects.filter(has_record).exclude(user=user).values("entry__team")
    return list(Team.objects.filter(pk__in=teams).exclude(Q(pk__in=members) | Q(pk__in=played)))


def _inherited(user: User, teams: set[Team]) -> set[Team]:
    """Return the baseline teams that copy the user's code and are named after one of `teams`."""
    names = tuple(team.name for team in teams)
    return {agent.team for agent in _baseline_copies(user) if agent.team.name.startswith(names)}


def _erase_reasons(own_teams: list[Team], all_teams: set[int]) -> None:
    """Erase the reasons for extra time, removals and disputes, which may be personal."""
    Accommodation.objects.filter(team__in=own_teams).delete()
    # The reason for a remaining team's accommodation may be about this user.
    Accommodation.objects.filter(team__in=all_teams).update(reason="")
    PlannedExtension.objects.filter(team__in=own_teams).delete()
    if extensions := Extension.objects.filter(team__in=own_teams):
        extensions.update(reason="", outcome="The extra time has ended.")
    if entries := Entry.objects.filter(team__in=own_teams).exclude(reason=""):
        entries.update(reason="")
    Contest.objects.filter(team__in=own_teams).update(reason="")


def _baseline_copies(user: User) -> QuerySet[Agent]:
    contents = authored_by(user).values("sha256")
    return Agent.objects.filter(team__is_baseline=True, sha256__in=contents).select_related("team")


def _anonymise_account(user: User) -> None:
    user.username, user.email = f"deleted-{secrets.token_hex(6)}", no_address()
    user.first_name = user.last_name = ""
    user.email_is_proved = False
    user.role, user.last_login = Role.STUDENT, None
    _close_account(user)


def _close_account(user: User) -> None:
    user.shown_name, user.shown_key = DELETED_PERSON, None
    user.is_active = user.is_placeholder = False
    user.set_unusable_password()
    user.save()
    user.identities.all().delete()
    user.access_tokens.all().delete()
    user.password_reset_mails.all().delete()
    user.confirmation_mails.all().delete()
