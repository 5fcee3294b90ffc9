"""Deleting a person's account and personal data.

The user's row is anonymised rather than deleted, so that tournament results stay intact.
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
from tournament.classroom.teams.membership import assign_missing_leads, renew_join_links
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import Role, User, no_address
from tournament.domain.agents.models import Agent, ImportedSubmitter, Invitation, Membership, Team
from tournament.domain.agents.selectors import authored_by
from tournament.domain.courses.enrolment import check_role_change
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
from tournament.volunteers.models import ProjectEvent, Result, Volunteer
from tournament.volunteers.services.abandoned_results import abandon_results

from .log_erasure import Erasure

DELETED_PERSON = "a deleted person"
FORMER_TEAM_SLUG = "former-team-"


def delete_person(*, user: User) -> str:
    """Erase a user's personal data, and return a message that describes the outcome.

    Raises Refusal if the user is the only owner of a course that is not archived.
    """
    return atomically(lambda: _delete(user.pk))


def delete_student(*, person: Enrolment) -> str:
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
    return delete_person(user=user)


def _delete(pk: int) -> str:
    lock_rows(Course.objects.all())
    user = User.objects.filter(pk=pk).first()
    if user is None:
        raise Refusal(
            "This account was changed or deleted after you opened the page. Reload the page."
        )
    for person in user.enrolments.filter(course__archived_at=None):
        check_role_change(person, CourseRole.STUDENT, None)
    teams = list(user.memberships.values_list("team", flat=True))
    theirs_ever = _teams_of(user)
    renamed = _without_other_members(user, theirs_ever)
    marks = {team: secrets.token_hex(3) for team in (*renamed, *_inherited(user, renamed))}
    names = {team: f"Former team {mark}" for team, mark in marks.items()}
    erasure = Erasure(user, names, DELETED_PERSON)
    _anonymise_hosts(user)
    erasure.from_project_log()
    with_reasons = Q(extensions__team__in=renamed) | Q(entries__team__in=renamed)
    keys = list(Tournament.objects.filter(with_reasons).values_list("pk", flat=True))
    lock_rows(Tournament.objects.filter(pk__in=keys))
    erasure.from_activity_logs()
    _erase_reasons(renamed, theirs_ever)
    for team, mark in marks.items():
        team.name, team.slug, team.former_key = names[team], f"{FORMER_TEAM_SLUG}{mark}", ""
        team.save()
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
    if renamed:
        left.append("Existing replay files and GIFs still show the old team name.")
    return " ".join(["The account has been deleted.", *left])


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
    played = (
        Participant.objects.filter(user__is_active=True).exclude(user=user).values("entry__team")
    )
    return list(Team.objects.filter(pk__in=teams).exclude(Q(pk__in=members) | Q(pk__in=played)))


def _inherited(user: User, teams: list[Team]) -> set[Team]:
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
    user.shown_name, user.shown_key = DELETED_PERSON, None
    user.first_name = user.last_name = ""
    user.is_active = user.is_placeholder = False
    user.role, user.last_login = Role.STUDENT, None
    user.set_unusable_password()
    user.save()
    user.identities.all().delete()
    user.access_tokens.all().delete()
    user.password_reset_mails.all().delete()
