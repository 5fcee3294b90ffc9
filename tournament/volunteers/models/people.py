"""Models for volunteers and for the account keys that their computers attach with."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

MAX_DEVICE_NAME = 40
FOR_TABS = "Browser tabs"
BY_EMAIL = "Attached by e-mail"
"""The name of the device that is used for clients that attach by email address and password."""
NONCE = 32


class Volunteer(models.Model):
    """The profile of a user who donates computing time, created on first use.

    `courses` are those that have admitted the user as a volunteer, and `admitted` is true if there
    are any. Instructors need no admission to their own courses. `account_keys` derives the user's
    BOINC password from `nonce`.

    `offered_to` are the courses that the user has asked for approval, or started computing for.
    `exempt_in` are the courses that approved this student before they had a `CoursePolicy` to
    choose. Only a migration adds to it.
    """

    user = models.OneToOneField(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="volunteer"
    )
    admitted = models.BooleanField(default=False)
    # There is no foreign key constraint, so that inserting a row does not lock the course.
    courses = models.ManyToManyField("courses.Course", related_name="+", db_constraint=False)
    offered_to = models.ManyToManyField("courses.Course", related_name="+", db_constraint=False)
    exempt_in = models.ManyToManyField("courses.Course", related_name="+", db_constraint=False)
    admitted_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.PROTECT, null=True, related_name="+"
    )
    admitted_at = models.DateTimeField(null=True)
    shows_name = models.BooleanField("show my name in the table of volunteers", default=False)
    nonce = models.CharField(max_length=NONCE)
    credit = models.FloatField(default=0.0)
    created_at = models.DateTimeField(default=timezone.now, editable=False)

    class Meta:
        ordering = ["pk"]
        indexes = [models.Index(fields=["-credit"], name="volunteer_by_credit")]

    def __str__(self) -> str:
        return str(self.user)

    @property
    def is_admitted(self) -> bool:
        """True if this volunteer's hosts may receive work. Loads `user`, which may be a query."""
        return self.admitted or self.user.is_instructor


class CoursePolicy(models.Model):
    """An instructor's choice of whether the course's students may compute its jobs.

    A course has no row until an instructor has decided. Read it through `code_access`.
    """

    course = models.OneToOneField("courses.Course", on_delete=models.PROTECT, related_name="+")
    allows_students = models.BooleanField()

    def __str__(self) -> str:
        return f"policy of {self.course}"


class Device(models.Model):
    """A revocable BOINC account key, with which a user's computers attach to the project.

    The key is not stored. `account_keys` derives it from the ID, `nonce` and the site's secret.
    """

    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="devices"
    )
    name = models.CharField(max_length=MAX_DEVICE_NAME)
    nonce = models.CharField(max_length=NONCE)
    created_at = models.DateTimeField(default=timezone.now, editable=False)
    revoked_at = models.DateTimeField(null=True)
    last_seen = models.DateTimeField(null=True)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name

    @property
    def is_by_email(self) -> bool:
        """True for the key shared by the user's computers that sign in with email and password."""
        return self.name == BY_EMAIL

    @property
    def label(self) -> str:
        """The name for display. It spells the "e-mail" in the stored `BY_EMAIL` as "email"."""
        return "Attached by email" if self.is_by_email else self.name
