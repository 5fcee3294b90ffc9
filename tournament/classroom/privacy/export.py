"""Export of all the personal data that the site stores about a user, as a zip file."""

from __future__ import annotations

import json
import zipfile
from typing import Any, BinaryIO

from django.core.serializers.json import DjangoJSONEncoder
from django.db.models import Case, F, Q, QuerySet, When

from tournament.classroom.grades.models import Grade
from tournament.classroom.grades.overrides import published_overrides
from tournament.classroom.grades.selectors import own_grades
from tournament.classroom.lti.models import SectionMember, SentGrade
from tournament.core.files import store
from tournament.domain.accounts.models import User
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Choice, CourseEvent, Invitation, MergedAccount
from tournament.domain.agents.selectors import authored_by
from tournament.domain.courses.models import Course, DeletedCourse
from tournament.domain.tournaments.models import (
    Accommodation,
    AuditEvent,
    Extension,
    PlannedExtension,
    Tournament,
)
from tournament.domain.tournaments.visibility import SETTLED, public_jobs
from tournament.results.notices.models import Announcement, StaffMessage
from tournament.volunteers.models import ProjectEvent, Volunteer


def write_personal_data(file: BinaryIO, user: User) -> None:
    """Write a zip file with the user's uploads and a `data.json` of their personal data.

    Passwords, keys, tokens' hashes and results that are not yet public are left out.
    """
    courses = Course.objects.filter(enrolments__user=user)
    grades = [grade.pk for course in courses for grade in own_grades(user.pk, course)]
    public = Tournament.objects.filter(SETTLED)
    rank = Case(When(entry__tournament__in=public, then="entry__totals__rank"))
    uploads = authored_by(user).order_by("pk")
    tables: dict[str, tuple[QuerySet[Any], str]] = {
        "account": (
            User.objects.filter(pk=user.pk),
            "username shown_name first_name last_name email date_joined last_login"
            " mails_notices mails_deadlines",
        ),
        "sign_ins": (user.identities.all(), "provider uid"),
        "access_tokens": (
            user.access_tokens.all(),
            "name can_submit has_staff_rights created_at expires_at last_used_at",
        ),
        "courses": (
            user.enrolments.all(),
            "course__name role has_left first_name last_name email login number roster_team lti_id",
        ),
        "merged_accounts": (
            MergedAccount.objects.filter(person__user=user),
            "person__course__name user__username email login number roster_team merged_at",
        ),
        "teams": (user.memberships.all(), "course__name team__name is_lead joined_at"),
        "invitations": (
            Invitation.objects.filter(Q(invitee=user) | Q(invited_by=user)),
            "team__name state created_at",
        ),
        "uploads": (
            uploads,
            "team__name version filename note sha256 state uploaded_at consent_at",
        ),
        "choices": (Choice.objects.filter(chosen_by=user), "team__name agent__version chosen_at"),
        "tournaments": (
            user.participations.annotate(rank=rank),
            "entry__tournament__name entry__team__name entry__agent__version rank",
        ),
        "grades": (
            Grade.objects.filter(pk__in=grades),
            "grading__name value most is_excused reason changes",
        ),
        "sections": (
            SectionMember.objects.filter(
                connection__course__enrolments__user=user,
                connection__course__enrolments__lti_id=F("user_id"),
            ),
            "connection__title is_staff",
        ),
        "sent_grades": (
            SentGrade.objects.filter(person__user=user).exclude(stored=None),
            "transfer__column_label stored transfer__maximum transfer__created_at",
        ),
        "overrides": (published_overrides(grades), "grading__name kind value comment changed_at"),
        "notices": (user.notices.filter(public_jobs()), "told_at title sentence"),
        "announcements": (Announcement.objects.filter(author=user), "posted_at title text"),
        "staff_emails": (
            StaffMessage.objects.filter(Q(sender=user) | Q(mails__enrolment__user=user)).distinct(),
            "sent_at subject text",
        ),
        # The reason for a team's extra time may be about a teammate.
        "extensions": (
            Extension.objects.filter(team__members=user),
            "tournament__name until is_penalised",
        ),
        "planned_extensions": (
            PlannedExtension.objects.filter(team__members=user),
            "series__name day until is_penalised",
        ),
        "accommodations": (
            Accommodation.objects.filter(person__user=user),
            "course__name hours reason created_at",
        ),
        "team_accommodations": (
            Accommodation.objects.filter(team__members=user),
            "team__name hours created_at",
        ),
        "actions": (AuditEvent.objects.filter(actor=user), "tournament__name at sentence"),
        "course_actions": (CourseEvent.objects.filter(actor=user), "course__name at sentence"),
        "deleted_courses": (DeletedCourse.objects.filter(instructors=user), "name at"),
        "volunteer": (Volunteer.objects.filter(user=user), "admitted shows_name credit created_at"),
        "devices": (user.devices.all(), "name created_at revoked_at last_seen"),
        "hosts": (
            user.hosts.all(),
            "domain_name ip os_name os_version cpu_model ncpus memory trusted distrusted credit",
        ),
        "decisions": (
            ProjectEvent.objects.filter(Q(user=user) | Q(host__user=user)),
            "at sentence",
        ),
    }
    data = {name: _rows(rows, fields.split()) for name, (rows, fields) in tables.items()}
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        text = json.dumps(data, cls=DjangoJSONEncoder, ensure_ascii=False, indent=1)
        archive.writestr("data.json", text)
        for agent in uploads.select_related("team"):
            if store.has(agent.sha256):
                name = f"uploads/{file_name(agent.team)}-v{agent.version}.zip"
                archive.writestr(name, store.get(agent.sha256))


def _rows(rows: QuerySet[Any], fields: list[str]) -> list[dict[str, Any]]:
    names = [field.removesuffix("__name").rpartition("__")[2] for field in fields]
    return [dict(zip(names, row, strict=True)) for row in rows.values_list(*fields)]
