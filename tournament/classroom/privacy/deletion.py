"""Deleting a person's account and personal data.

The user's row is anonymised rather than deleted, so that tournament results stay intact.
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Mapping
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.classroom.disputes.models import Contest
from tournament.classroom.grades.override_services import erase_overrides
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
from tournament.domain.tournaments.audit import PARTICIPANTS
from tournament.domain.tournaments.models import (
    Accommodation,
    AuditEvent,
    Extension,
    Participant,
    PlannedExtension,
    Tournament,
)
from tournament.results.notices.models import Notice, StaffMessage
from tournament.volunteers.models import ProjectEvent, Result, Volunteer
from tournament.volunteers.services.abandoned_results import abandon_results

DELETED_PERSON = "a deleted person"
# The part of a dispute's entry in the activity log that comes before the reason.
_DISPUTE_SUMMARY = re.compile(r".*? match \d of \S+\.(?= )")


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
    _anonymise_hosts(user)
    _anonymise_corrections(user)
    teams = list(user.memberships.values_list("team", flat=True))
    renamed = _anonymise_teams(user)
    theirs = [agent.pk for agent in (*authored_by(user), *_baseline_copies(user))]
    Agent.objects.filter(pk__in=theirs).update(filename="upload", note="", published=False)
    _forget_imports(user, list(renamed))
    erase_overrides(user, list(renamed), DELETED_PERSON)
    addresses = {user.email, *user.enrolments.values_list("email", flat=True)} - {""}
    _anonymise_account(user)
    user.memberships.all().delete()
    assign_missing_leads(teams)
    renew_join_links(teams)
    Invitation.objects.filter(
        Q(invitee=user) | Q(email__in=addresses) | Q(team__in=renamed)
    ).delete()
    user.merges.update(user=None)
    user.enrolments.all().delete()
    StaffMessage.objects.filter(mails=None).delete()  # their last recipient is gone
    user.notices.all().delete()
    for team, old in renamed.items():
        _replace_names(Notice.objects.filter(course=team.course_id), {old: team.name})
    left = [
        f"The team had no other members. Its matches are kept under the name {one}."
        for one in renamed
    ]
    if renamed:
        left.append("Existing replay files and GIFs still show the old team name.")
    return " ".join(["The account has been deleted.", *left])


def _forget_imports(user: User, own_teams: list[Team]) -> None:
    """Delete the remembered import matches of a user, and the downloads that may name the user."""
    ImportedSubmitter.objects.filter(team__in=own_teams).delete()
    for person in user.enrolments.all():
        known = ImportedSubmitter.objects.filter(course=person.course_id)
        theirs = [
            key for key, people in known.values_list("pk", "people") if str(person.pk) in people
        ]
        known.filter(pk__in=theirs).delete()
        transaction.on_commit(partial(staging.discard_all, person.course_id))


def _anonymise_hosts(user: User) -> None:
    hosts = {host.domain_name: f"host {host.pk}" for host in user.hosts.all() if host.domain_name}
    user.hosts.update(domain_name="", ip="", cpid="", os_version="", cpu_model="", trusted=False)
    user.devices.update(name="deleted", revoked_at=timezone.now())
    Volunteer.objects.filter(user=user).update(admitted=False, shows_name=False)
    abandon_results(user=user)
    Result.objects.filter(user=user).update(stderr="")
    ProjectEvent.objects.filter(user=user).update(
        sentence=f"A decision was made about {DELETED_PERSON}."
    )
    _replace_names(ProjectEvent.objects.filter(host__user=user), hosts)
    extended = list(Extension.objects.values_list("tournament", flat=True))
    # `_erase_extension_reasons` needs these locks, which must be taken before any audit event is
    # changed.
    lock_rows(Tournament.objects.filter(pk__in=extended))
    computed = {f"{old} had computed": f"{new} had computed" for old, new in hosts.items()}
    _replace_names(AuditEvent.objects.filter(action="requeue"), computed)


def _anonymise_corrections(user: User) -> None:
    """Erase the user's names from the log entries about corrected participants and merges."""
    for person in user.enrolments.all():
        known_by = [str(person), user.username, person.email, person.login, person.number]
        for merge in person.merges.all():
            known_by += [str(merge), merge.email, merge.login, merge.number]
        names = dict.fromkeys(sorted(filter(None, known_by), key=len, reverse=True), DELETED_PERSON)
        corrections = AuditEvent.objects.filter(
            tournament__course=person.course_id, action=PARTICIPANTS
        )
        _replace_names(corrections, names)
        _replace_names(person.course.events.filter(sentence__startswith="Merged the "), names)


def _anonymise_teams(user: User) -> dict[Team, str]:
    """Anonymise the teams that only this user was in, because they may be named after the user.

    Returns a mapping from each of these teams to its old name.
    """
    theirs = {
        *user.memberships.values_list("team", flat=True),
        *user.participations.values_list("entry__team", flat=True),
        *Agent.objects.filter(uploaded_by=user).values_list("team", flat=True),
        *user.invitations.filter(invited_by=user).values_list("team", flat=True),
    }
    members = Membership.objects.exclude(user=user).values("team")
    played = (
        Participant.objects.filter(user__is_active=True).exclude(user=user).values("entry__team")
    )
    alone = list(Team.objects.filter(pk__in=theirs).exclude(Q(pk__in=members) | Q(pk__in=played)))
    names = tuple(team.name for team in alone)
    _erase_extension_reasons(alone)
    # The reason for a remaining team's accommodation may be about this user.
    Accommodation.objects.filter(team__in=theirs).update(reason="")
    _erase_dispute_reasons(user, alone)
    inherited = {
        agent.team for agent in _baseline_copies(user) if agent.team.name.startswith(names)
    }
    for team in (*alone, *inherited):
        mark = secrets.token_hex(3)
        old, team.name, team.slug = team.name, f"Former team {mark}", f"former-team-{mark}"
        team.former_key = ""
        _replace_names(
            AuditEvent.objects.filter(tournament__course=team.course_id), {old: team.name}
        )
    Contest.objects.filter(team__in=alone).update(reason="")
    for team in (*alone, *inherited):
        team.save()
    return dict(zip(alone, names, strict=True))


def _erase_extension_reasons(teams: list[Team]) -> None:
    """Erase the reasons for these teams' deadline extensions, which may be personal information."""
    Accommodation.objects.filter(team__in=teams).delete()
    PlannedExtension.objects.filter(team__in=teams).delete()
    if extensions := Extension.objects.filter(team__in=teams):
        extensions.update(reason="", outcome="The extension has ended.")
    for team in teams:
        events = AuditEvent.objects.filter(tournament__course=team.course_id, action="extend")
        prefix = f"{team} has an extension"
        events.filter(sentence__startswith=prefix).update(sentence=f"{prefix}.")


def _erase_dispute_reasons(user: User, teams: list[Team]) -> None:
    """Erase the reasons for these teams' disputes from the activity log."""
    for team in teams:
        events = AuditEvent.objects.filter(tournament__course=team.course_id, action="contest")
        # Entries from earlier releases say "contests".
        by_name = Q(sentence__startswith=f"{team} disputed match ") | Q(
            sentence__startswith=f"{team} contests match "
        )
        # The team may have had another name when the entry was written.
        by_user = Q(actor=user) & (Q(job__first__team=team) | Q(job__second__team=team))
        for event in events.filter(by_name | by_user):
            if summary := _DISPUTE_SUMMARY.match(event.sentence):
                event.sentence = summary[0]
                event.save(update_fields=["sentence"])


def _baseline_copies(user: User) -> QuerySet[Agent]:
    """Return the copies of the user's submissions that later courses use as baseline teams."""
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


def _replace_names(events: QuerySet[Any], names: Mapping[str, str]) -> None:
    for old, new in names.items():
        for event in events.filter(sentence__contains=old):
            max_length = event._meta.get_field("sentence").max_length
            event.sentence = re.sub(rf"(?<!\w){re.escape(old)}(?!\w)", new, event.sentence)[
                :max_length
            ]
            event.save(update_fields=["sentence"])
