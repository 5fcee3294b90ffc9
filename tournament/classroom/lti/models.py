"""Models for learning platforms, connected sections and the grades that are sent to them."""

from __future__ import annotations

from enum import StrEnum
from functools import cached_property
from urllib.parse import urlsplit

from django.db import models
from django.utils import timezone

from tournament.core.background.work import Work
from tournament.core.database.fields import ExactField

IDENTITY_PREFIX = "lti:"
"""Starts the provider of an `Identity`, because a platform can also be a single sign-on issuer."""
MAX_ISSUER = 250


class Product(StrEnum):
    MOODLE = "Moodle"
    CANVAS = "Canvas"
    OTHER = ""


class PlatformQuerySet(models.QuerySet["Platform"]):
    def registered(self) -> PlatformQuerySet:
        return self.filter(is_removed=False)


class Platform(models.Model):
    """One registration of this site in a learning platform. A removed one keeps its records."""

    name = models.CharField(max_length=60)
    issuer = ExactField(max_length=MAX_ISSUER)
    client_id = ExactField(max_length=255)
    deployment_ids = models.JSONField(default=list)
    auth_url = models.TextField()
    token_url = models.TextField()
    token_audience = models.TextField(blank=True, default="")  # empty means `token_url`
    key_set_url = models.TextField()
    origins = models.JSONField(default=list)  # the only ones that the site may contact
    is_removed = models.BooleanField(default=False, db_default=False)

    objects = PlatformQuerySet.as_manager()

    class Meta:
        ordering = ["pk"]
        constraints = [
            models.UniqueConstraint(fields=["issuer", "client_id"], name="platform_registered_once")
        ]

    def __str__(self) -> str:
        return self.name

    @property
    def product(self) -> Product:
        """The kind of platform, judged by its login path, because its name is arbitrary."""
        path = urlsplit(self.auth_url).path
        if "/mod/lti/" in path:
            return Product.MOODLE
        return Product.CANVAS if path.startswith("/api/lti/authorize") else Product.OTHER


class OneTimeToken(models.Model):
    """The SHA-256 of a value that works only once. See `tokens`."""

    sha256 = models.CharField(max_length=64, unique=True)
    data = models.JSONField(null=True)
    expires_at = models.DateTimeField(db_index=True)

    def __str__(self) -> str:
        return f"token {self.pk}"


class Connection(models.Model):
    """A section: a learning platform's course (LTI context), linked to a course on this site.

    All of a course's sections that are not removed have the same issuer, so `Enrolment.lti_id` is
    valid in each. Disconnecting keeps a section's members, and even removal keeps its transfers. If
    several courses use one context, each has a row, and at most one is connected.
    """

    course = models.ForeignKey("courses.Course", on_delete=models.PROTECT, related_name="+")
    platform = models.ForeignKey(Platform, on_delete=models.PROTECT, related_name="connections")
    deployment_id = ExactField(max_length=255)
    context_id = ExactField(max_length=255)
    is_connected = models.BooleanField(default=True, db_default=True)
    is_removed = models.BooleanField(default=False, db_default=False)
    # Its member list has lost all students, as when their enrolments end. It keeps its members.
    is_closed = models.BooleanField(default=False, db_default=False)
    # The remaining fields come from the latest launch.
    title = models.CharField(max_length=150)
    short_name = models.CharField(max_length=150, blank=True, default="", db_default="")
    link_id = ExactField(max_length=255, blank=True, default="", db_default="")
    members_url = models.TextField(blank=True)
    columns_url = models.TextField(blank=True)
    link_column_url = models.TextField(blank=True)
    grade_scopes = models.JSONField(default=list)

    class Meta:
        constraints = [
            models.UniqueConstraint(
                fields=["platform", "deployment_id", "context_id", "course"],
                name="context_once_per_course",
            )
        ]

    def __str__(self) -> str:
        return f"“{self.name}” in {self.platform}"

    @cached_property
    def name(self) -> str:
        """The section's "Title (short name)". `connections.of_course` numbers any duplicates."""
        is_new = self.short_name not in ("", self.title)
        return f"{self.title} ({self.short_name})" if is_new else self.title


class SectionMember(models.Model):
    """A platform's user who was in a section at the last launch or reading of its member list.

    The user need not be in the course on this site.
    """

    connection = models.ForeignKey(Connection, on_delete=models.CASCADE, related_name="members")
    user_id = ExactField(max_length=255)
    # Set by a launch, because Moodle's member list calls a non-editing teacher a student.
    is_staff = models.BooleanField(default=False)

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["connection", "user_id"], name="in_section_once")
        ]

    def __str__(self) -> str:
        return f"user {self.user_id}"


class Transfer(Work):
    """The latest sending of a grading's grades to one section. A null `grading` means the total."""

    connection = models.ForeignKey(Connection, on_delete=models.CASCADE, related_name="transfers")
    grading = models.ForeignKey(
        "grades.Grading", on_delete=models.CASCADE, null=True, related_name="+"
    )
    missing_as_zero = models.BooleanField(default=False)
    # The instructor has confirmed that the course total counts no column too many.
    allows_overlap = models.BooleanField(default=False, db_default=False)
    # The keys of the obstacles that the instructor has confirmed. See `sending_guard`.
    confirmed = models.JSONField(null=True)
    # The same marks now go to another column. The row remains as the record of what was sent.
    is_superseded = models.BooleanField(default=False, db_default=False)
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


class SentGradeQuerySet(models.QuerySet["SentGrade"]):
    def withdraw(self, reason: str) -> None:
        """Mark the confirmed grades as no longer in the platform. The caller locks the course."""
        keys = list(self.filter(state=SentGrade.State.CONFIRMED).values_list("pk", flat=True))
        for start in range(0, len(keys), 500):  # by key, so that no joined table is locked
            rows = SentGrade.objects.filter(pk__in=keys[start : start + 500])
            rows.update(state=SentGrade.State.LEFT_OUT, reason=reason)


class SentGrade(models.Model):
    """One student's grade in a transfer. Its numbers are scaled to the transfer's maximum."""

    class State(models.TextChoices):
        WAITING = "waiting"
        CONFIRMED = "confirmed"
        LEFT_OUT = "left out"
        DECLINED = "declined"  # not ticked in the preview

    transfer = models.ForeignKey(Transfer, on_delete=models.CASCADE, related_name="grades")
    person = models.ForeignKey(
        "courses.Enrolment", on_delete=models.CASCADE, related_name="sent_grades"
    )
    value = models.DecimalField(max_digits=14, decimal_places=2, null=True)
    state = models.CharField(max_length=10, choices=State)
    reason = models.TextField(blank=True)
    # The platform's grade in the preview. No other grade is overwritten.
    previewed = models.CharField(max_length=60, blank=True)
    # The last grade that the platform stored for this site. Any other grade is a teacher's.
    stored = models.DecimalField(max_digits=14, decimal_places=2, null=True)
    # The grade that the platform last returned, which may be a teacher's.
    seen = models.DecimalField(max_digits=14, decimal_places=2, null=True)
    failures = models.PositiveIntegerField(default=0)

    objects = SentGradeQuerySet.as_manager()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["transfer", "person"], name="sent_once")]

    def __str__(self) -> str:
        return f"{self.value} ({self.state})"
