"""Models for learning platforms, connected courses and the grades that are sent to them."""

from __future__ import annotations

from django.db import models
from django.utils import timezone

from tournament.core.background.work import Work
from tournament.core.database.fields import ExactField

IDENTITY_PREFIX = "lti:"
"""Starts the provider of an `Identity`, because a platform can also be a single sign-on issuer."""
MAX_ISSUER = 250


class Platform(models.Model):
    """One registration of this site in a learning platform."""

    name = models.CharField(max_length=60)
    issuer = ExactField(max_length=MAX_ISSUER)
    client_id = ExactField(max_length=255)
    deployment_ids = models.JSONField(default=list)
    auth_url = models.TextField()
    token_url = models.TextField()
    key_set_url = models.TextField()
    origins = models.JSONField(default=list)  # the only ones that the site may contact

    class Meta:
        ordering = ["pk"]
        constraints = [
            models.UniqueConstraint(fields=["issuer", "client_id"], name="platform_registered_once")
        ]

    def __str__(self) -> str:
        return self.name


class OneTimeToken(models.Model):
    """The SHA-256 of a value that works only once. See `tokens`."""

    sha256 = models.CharField(max_length=64, unique=True)
    data = models.JSONField(null=True)
    expires_at = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"token {self.pk}"


class Connection(models.Model):
    """The platform's course, or context, that belongs to a course on this site."""

    course = models.OneToOneField("courses.Course", on_delete=models.PROTECT, related_name="+")
    platform = models.ForeignKey(Platform, on_delete=models.PROTECT, related_name="connections")
    deployment_id = ExactField(max_length=255)
    context_id = ExactField(max_length=255)
    # The remaining fields come from the latest launch.
    title = models.CharField(max_length=150)
    members_url = models.TextField(blank=True)
    columns_url = models.TextField(blank=True)
    link_column_url = models.TextField(blank=True)
    grade_scopes = models.JSONField(default=list)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["platform", "deployment_id", "context_id"], name="context_connected_once"
            )
        ]

    def __str__(self) -> str:
        return f"“{self.title}” in {self.platform}"


class Transfer(Work):
    """The latest sending of one column of the gradebook, or of the total if `grading` is None."""

    connection = models.ForeignKey(Connection, on_delete=models.CASCADE, related_name="transfers")
    grading = models.ForeignKey(
        "grades.Grading", on_delete=models.CASCADE, null=True, related_name="+"
    )
    missing_as_zero = models.BooleanField(default=False)
    column_url = models.TextField(blank=True)  # empty until a new column has been created
    column_label = models.CharField(max_length=150)
    maximum = models.DecimalField(max_digits=12, decimal_places=2)
    failing_since = models.DateTimeField(null=True)
    retry_at = models.DateTimeField(null=True)

    def __str__(self) -> str:
        return f"grades for {self.column_label}"

    @property
    def is_due(self) -> bool:
        return self.retry_at is None or self.retry_at <= timezone.now()


class SentGrade(models.Model):
    """One student's grade in a transfer. Its numbers are scaled to the transfer's maximum."""

    class State(models.TextChoices):
        WAITING = "waiting"
        CONFIRMED = "confirmed"
        LEFT_OUT = "left out"

    transfer = models.ForeignKey(Transfer, on_delete=models.CASCADE, related_name="grades")
    person = models.ForeignKey("courses.Enrolment", on_delete=models.CASCADE, related_name="+")
    value = models.DecimalField(max_digits=14, decimal_places=2, null=True)
    state = models.CharField(max_length=10, choices=State)
    reason = models.TextField(blank=True)
    # The platform's grade in the preview. No other grade is overwritten.
    previewed = models.CharField(max_length=60, blank=True)
    # The last grade that the platform stored for this site. Any other grade is a teacher's.
    stored = models.DecimalField(max_digits=14, decimal_places=2, null=True)
    failures = models.PositiveIntegerField(default=0)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["transfer", "person"], name="sent_once")]

    def __str__(self) -> str:
        return f"{self.value} ({self.state})"
