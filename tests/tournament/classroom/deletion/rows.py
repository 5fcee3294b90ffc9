"""Helpers that create a row in every table of a course, and that read all rows back."""

from __future__ import annotations

from uuid import uuid4

from django.apps import apps
from django.db import transaction

from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.analysis.story import Story
from tests.tournament.simulated_term import update_ratings
from tournament.classroom.disputes.models import Contest
from tournament.classroom.grades.models import CalculatedGrade, OverrideEvent, Recalculation
from tournament.classroom.lti.models import Connection, Transfer
from tournament.classroom.similarity.models import ReferenceSource, SimilarityCheck, StarterCode
from tournament.core.database.locks import lock_rows
from tournament.domain.accounts.models import User, no_address
from tournament.domain.agents.models import (
    Choice,
    CourseEvent,
    ImportedSubmitter,
    Invitation,
    MergedAccount,
    TeamInvitationMail,
    UploadKey,
)
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Enrolment, InvitationMail
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import (
    Failure,
    ReplacedSubmission,
    TimeoutSearch,
    Tournament,
)
from tournament.results.notices.models import Notice, NoticeMail, StaffMessage, StaffMessageMail
from tournament.results.statistics.models import MatchFigures


def all_rows():
    """Return the values of every row in the database, by model label."""
    return {
        model._meta.label: list(model._base_manager.order_by("pk").values())
        for model in apps.get_models(include_auto_created=True)
        if not model.__module__.startswith("tests.")  # Other tests define models without tables.
    }


def fill_tournament(job, user):
    """Add the kinds of rows that playing the job's tournament does not create."""
    cup, entry = job.tournament, job.first
    cup.teams.add(entry.team)
    with transaction.atomic():
        lock_rows(Tournament.objects.filter(pk=cup.pk))
        cup.summaries.create(version=0, events=0, jobs=0, document={})
        record(tournament=cup, action="requeue", sentence="Requeued.", job=job)
        replaced = ReplacedSubmission.objects.create(entry=entry, agent=entry.agent)
    cup.late_choices.create(team=entry.team, agent=entry.agent, chosen_at=cup.created_at)
    cup.jobs.filter(first=entry).exclude(pk=job.pk).update(first_replaced=replaced)
    Failure.objects.create(job=job, attempt=1)
    cup.recounts.create()
    counts = [0, [[0] * len(FIGURES)] * 2, [0] * len(Story._fields), [None, None]]
    MatchFigures.objects.get_or_create(match=job.matches.first(), defaults={"counts": counts})
    TimeoutSearch.objects.create(entry=entry, state="done")
    Contest.objects.create(job=job, team=entry.team, state="done")
    notice = Notice.objects.create(user=user, course=cup.course, key=str(uuid4()), tournament=cup)
    NoticeMail.objects.create(notice=notice)


def fill_remaining_tables(course, job, user):
    """Add the kinds of rows that `fill_course` does not create."""
    fill_tournament(job, user)
    update_ratings()
    team, grading, person = job.first.team, course.gradings.get(), user.enrolments.get()
    absent = User.objects.create(username="absent", email=no_address(), is_placeholder=True)
    invited, _ = Enrolment.objects.get_or_create(course=course, user=absent)
    Enrolment.objects.filter(pk=invited.pk).update(role="instructor")
    InvitationMail.objects.create(enrolment=invited)
    TeamInvitationMail.objects.get_or_create(invitation=Invitation.objects.first())
    Choice.objects.create(team=team, agent=job.first.agent)
    UploadKey.objects.create(agent=job.first.agent, digest=f"{team.pk:064}")
    Recalculation.objects.create(grading=grading)
    with transaction.atomic():
        lock_rows(lock(course).tournaments.all())
        CalculatedGrade.objects.create(grading=grading, person=person, entry=job.first, value=1)
        connection = Connection.objects.get(course=course)
        connection.members.create(user_id="3")
        transfer = Transfer.objects.create(connection=connection, grading=grading, maximum=1)
        transfer.grades.create(person=person)
        ImportedSubmitter.objects.create(course=course, key="key", team=team)
        StarterCode.objects.create(course=course, key="key", fingerprints=[], teams=6)
        ReferenceSource.objects.create(course=course, filename="solutions.zip")
        SimilarityCheck.objects.create(tournament=job.tournament, inputs="digest")
        MergedAccount.objects.create(person=person)
        event = CourseEvent.objects.create(course=course, actor=user, agent=job.first.agent)
        shared = grading.overrides.get(team=team)
        shared.members.create(grading=grading, person=person)
        OverrideEvent.objects.create(event=event, grading=grading, person=person, team=team)
        message = StaffMessage.objects.create(course=course, form_key=uuid4())
        StaffMessageMail.objects.create(staff_message=message, enrolment=person)
