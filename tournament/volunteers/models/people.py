"""People who give computing time, and the keys by which their computers attach."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

MAX_DEVICE_NAME = 40
FOR_TABS = "Browser tabs"
BY_EMAIL = "Attached by e-mail"
"""The name of the key that clients get for an e-mail address and the BOINC password."""
NONCE = 32


class Volunteer(models.Model):
    """A person in the part of somebody who gives computing time; made when first needed.

    `admitted`: by any of the `courses`. Instructors need no admission to their own.
    `nonce` makes the password for attaching by e-mail (see `keys`).
    """

    user = models.OneToOneField(
        settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="volunteer"
    )
    admitted = models.BooleanField(default=False)
    # Without a constraint, so that a new row locks no course.
    courses = models.ManyToManyField("courses.Course", related_name="+", db_constraint=False)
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
        """Whether this person's hosts get work; needs `user`."""
        return self.admitted or self.user.is_instructor


class Device(models.Model):
    """A revocable account key, by which one or more computers of a person attach.

    The key is made from the number, the nonce and the site's secret (see `keys`).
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
        """Whether it stands for all computers that attached by e-mail address."""
        return self.name == BY_EMAIL

    @property
    def label(self) -> str:
        """Return the name to display. BY_EMAIL is stored in existing rows, so it cannot change."""
        return "Attached by email" if self.is_by_email else self.name
