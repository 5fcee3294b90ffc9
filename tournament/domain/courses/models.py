"""Models for courses, enrolments, roster invitation emails and the records of deletions."""

from __future__ import annotations

import secrets
from typing import Any
from zoneinfo import ZoneInfo

from django.conf import settings
from django.db import models
from django.urls import reverse
from django.utils import timezone

from tournament.core.background.mail import Mail
from tournament.core.database.fields import ExactField
from tournament.domain.accounts.names import same_name_key

FIRST = 1
"""Primary key of the course that a new site has. It is the default if a caller names no course.

This course can be deleted, so the site's own code must always name a course.
"""
MAX_NAME = 60
MAX_TEXT = 150
TEAM_SIZE = 5
"""The default for the maximum number of members in a team."""
LARGEST_TEAM_SIZE = 50


class CourseRole(models.TextChoices):
    """Roles in a course. Each role has all the permissions of the roles listed before it."""

    STUDENT = "student", "Student"
    ASSISTANT = "assistant", "Teaching assistant"
    INSTRUCTOR = "instructor", "Instructor"
    OWNER = "owner", "Owner"


TEACHING = (CourseRole.INSTRUCTOR, CourseRole.OWNER)


class GradesSent(models.TextChoices):
    """The instructor's choice of the grades that the course's learning platform receives."""

    UNDECIDED = ""
    COLUMNS = "columns"
    TOTAL = "total"


def role_with_article(role: str) -> str:
    """Return the role for use in a sentence, such as "a student" or "an instructor"."""
    label = CourseRole(role).label.lower()
    return f"{'an' if label[0] in 'aeiou' else 'a'} {label}"


def new_join_token() -> str:
    """Return a secret for the link with which people join a course or a team."""
    return secrets.token_hex(16)


class Course(models.Model):
    """One class in one term. A course's URL never changes."""

    name = models.CharField(max_length=MAX_NAME)
    name_key = ExactField(max_length=240, unique=True, editable=False)
    slug = models.SlugField(max_length=60, unique=True)
    anyone_joins = models.BooleanField(default=False)
    # The secret in `join_link`.
    join_token = ExactField(max_length=32, default=new_join_token, db_default="", editable=False)
    students_choose_teams = models.BooleanField(default=True)
    time_zone = models.CharField(max_length=60, blank=True, default="", db_default="")
    # Practice limits: matches and comparisons per team in 24 hours, and matches per comparison.
    practice_matches = models.PositiveIntegerField(default=48, db_default=48)
    comparisons = models.PositiveIntegerField(default=0, db_default=0)
    comparison_matches = models.PositiveIntegerField(default=300, db_default=300)
    # A private course is visible only to the people who are enrolled in it.
    is_private = models.BooleanField(default=True, db_default=True)
    # Set by the upgrade that made privacy the default, until an instructor chooses the access.
    has_unconfirmed_access = models.BooleanField(default=False, db_default=False, editable=False)
    # If set, only a team's own members and the staff see who is in the team.
    hides_names = models.BooleanField(default=False, db_default=False)
    max_team_size = models.PositiveSmallIntegerField(default=TEAM_SIZE, db_default=TEAM_SIZE)
    teams_lock_at = models.DateTimeField(null=True, blank=True)
    rules = models.TextField(null=True, blank=True)  # noqa: DJ001 (Markdown; MySQL has no default)
    # Set when the first step of the checklist is saved, even with its defaults.
    is_confirmed = models.BooleanField(default=False, db_default=False, editable=False)
    grades_sent = models.CharField(
        max_length=10, choices=GradesSent, default="", db_default="", editable=False
    )
    archived_at = models.DateTimeField(null=True, editable=False)
    # Set from the course's deletion until the master process has removed its rows.
    deleted_at = models.DateTimeField(null=True, editable=False)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name

    def save(self, *args: Any, **kwargs: Any) -> None:
        self.name_key = same_name_key(self.name)
        super().save(*args, **kwargs)

    def get_absolute_url(self) -> str:
        return f"/courses/{self.slug}/"

    @property
    def zone(self) -> ZoneInfo:
        return ZoneInfo(self.time_zone or settings.TIME_ZONE)

    @property
    def link(self) -> str:
        return settings.SITE_URL + self.get_absolute_url()

    @property
    def join_link(self) -> str:
        """The URL that staff give to the class. It is secret unless anyone may join anyway."""
        if self.anyone_joins:
            return self.link
        return settings.SITE_URL + reverse("courses:join_course", args=[self.join_token])

    @property
    def teams_are_locked(self) -> bool:
        return self.teams_lock_at is not None and self.teams_lock_at <= timezone.now()

    @property
    def teams_are_open(self) -> bool:
        return self.students_choose_teams and not (self.teams_are_locked or self.archived_at)


AnyCourse = Course | int
"""A course or its primary key."""


def key_of(course: AnyCourse) -> int:
    return course if isinstance(course, int) else course.pk


class Enrolment(models.Model):
    """A person's enrolment in a course, with their details from the roster.

    Until the person registers, `user` is a placeholder account that represents them in teams and
    tournaments. The row is kept when the person leaves, because their grades refer to it.
    """

    course = models.ForeignKey(Course, on_delete=models.PROTECT, related_name="enrolments")
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="enrolments"
    )
    role = models.CharField(max_length=10, choices=CourseRole, default=CourseRole.STUDENT)
    has_left = models.BooleanField(default=False)
    on_roster = models.BooleanField(default=False)
    # Staff count this person as one of the class, whether or not a roster lists them.
    is_admitted = models.BooleanField(default=False, db_default=False, editable=False)
    first_name = models.CharField(max_length=MAX_TEXT, blank=True)
    last_name = models.CharField(max_length=MAX_TEXT, blank=True)
    email = ExactField(max_length=254, blank=True, db_index=True)
    login = ExactField(max_length=MAX_TEXT, blank=True, db_index=True)
    number = models.CharField(max_length=MAX_TEXT, blank=True)
    # The person's user ID in the learning platform that the course is connected to.
    lti_id = ExactField(max_length=255, blank=True, default="", db_default="")
    # The team named in the last roster import. The next import moves the person only if it changes.
    roster_team = models.CharField(max_length=MAX_TEXT, blank=True)
    # The ID of the team that the person was in when they left the course.
    last_team = models.PositiveBigIntegerField(null=True, editable=False)
    token = ExactField(max_length=32, blank=True, db_index=True)
    # The typed address by which an older release may have given the account this entry or role.
    unproved_email = ExactField(max_length=254, default="", db_default="", editable=False)
    invited_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )

    class Meta:
        ordering = ["pk"]
        constraints = [models.UniqueConstraint(fields=["course", "user"], name="enrolled_once")]

    def __str__(self) -> str:
        """Return the name under which staff see this person."""
        known_by = self.email or self.login or self.number
        return self.full_name or (known_by if self.user.is_placeholder else self.user.username)

    def get_absolute_url(self) -> str:
        return reverse("course:person", args=[self.pk])

    @property
    def full_name(self) -> str:
        return f"{self.first_name} {self.last_name}".strip() or self.user.get_full_name()

    @property
    def address(self) -> str:
        return self.email or self.user.address

    @property
    def shown_address(self) -> str:
        """The address for staff who must decide who this is. It says if it was only typed."""
        is_typed = self.address and not (self.email or self.user.proved_address)
        return f"{self.address} (unconfirmed)" if is_typed else self.address

    @property
    def identifier(self) -> str:
        """A login, student number, email address or username, to tell namesakes apart."""
        username = "" if self.user.is_placeholder else self.user.username
        return self.login or self.number or self.address or username

    @property
    def link(self) -> str:
        """The personal invitation URL. The first user who opens it can claim this roster entry."""
        return settings.SITE_URL + reverse("courses:join", args=[self.token])


class InvitationMail(Mail):
    """The latest invitation or reminder email to a person on the roster."""

    enrolment = models.OneToOneField(Enrolment, on_delete=models.CASCADE, related_name="mail")
    is_reminder = models.BooleanField(default=False)

    def __str__(self) -> str:
        return f"email to {self.enrolment}"

    @property
    def address(self) -> str:
        return self.enrolment.email


class DeletedCourse(models.Model):
    """The record of a course's deletion. No later course gets its `slug`."""

    name = models.CharField(max_length=MAX_NAME)
    slug = models.SlugField(max_length=60, unique=True)
    at = models.DateTimeField(default=timezone.now, editable=False)
    actor = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")
    counts = models.CharField(max_length=500)
    # The course's former instructors and owners, who may see this record.
    instructors = models.ManyToManyField(settings.AUTH_USER_MODEL, related_name="+")

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return self.name


class DeletedTournament(models.Model):
    """The slug of a deleted tournament, which no later tournament gets.

    The slug is part of old links, and of the keys of workunits that hosts may still report.
    """

    slug = models.SlugField(max_length=90, unique=True)

    def __str__(self) -> str:
        return self.slug
