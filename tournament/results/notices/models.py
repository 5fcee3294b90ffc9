"""Models for users' notifications and for the emails that deliver them."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

from tournament.core.background.mail import Mail
from tournament.core.database.fields import ExactField

MAX_SENTENCE = 600


class Notice(models.Model):
    """A notification for one user.

    `key` identifies the event that the notice reports. A user receives at most one notice per key.

    A notice is written in the same transaction as its event. Its foreign keys have no database
    constraints, so writing a notice locks no other rows. Omitting the constraints is safe because
    the referenced rows are never deleted.
    """

    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.DO_NOTHING, db_constraint=False, related_name="notices"
    )
    course = models.ForeignKey(
        "courses.Course", models.DO_NOTHING, db_constraint=False, db_index=False, related_name="+"
    )
    key = ExactField(max_length=100)
    title = models.CharField(max_length=100)
    sentence = models.CharField(max_length=MAX_SENTENCE)
    path = models.CharField(max_length=200)  # Relative to the course's URL.
    link_words = models.CharField(max_length=30)
    # A notice about results records their tournament and the time at which they were finished. The
    # notice is hidden for as long as those results are hidden.
    tournament = models.ForeignKey(
        "tournaments.Tournament",
        models.DO_NOTHING,
        db_constraint=False,
        null=True,
        related_name="+",
    )
    finished_at = models.DateTimeField(null=True)
    told_at = models.DateTimeField(default=timezone.now)
    is_read = models.BooleanField(default=False)

    class Meta:
        ordering = ["-told_at", "-pk"]
        constraints = [models.UniqueConstraint(fields=["key", "user"], name="told_once")]

    def __str__(self) -> str:
        return f"{self.title}: {self.sentence}"


class NoticeMail(Mail):
    notice = models.OneToOneField(
        Notice, on_delete=models.CASCADE, db_constraint=False, related_name="mail"
    )

    def __str__(self) -> str:
        return f"mail of notice {self.notice_id}"

    @property
    def address(self) -> str:
        return self.notice.user.address
