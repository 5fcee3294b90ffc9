"""Models for notifications, announcements, staff messages and the emails that deliver them."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.urls import reverse
from django.utils import timezone

from tournament.core.background.mail import Mail
from tournament.core.database.fields import ExactField
from tournament.core.sentences import (
    StoredSentence,
)

MAX_SENTENCE = 600
MAX_SUBJECT = 120
MAX_TEXT = 5000


class Notice(StoredSentence):
    """A notification for one user.

    `key` identifies the event that the notice reports. A user receives at most one notice per key.

    A notice is written in the same transaction as its event. Its foreign keys have no database
    constraints, so writing a notice locks no other rows. Deleting a tournament or a course
    deletes its notices explicitly.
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


class Announcement(models.Model):
    """A post by the staff for everyone in a course. `text` is Markdown."""

    course = models.ForeignKey("courses.Course", models.PROTECT, related_name="announcements")
    title = models.CharField(max_length=MAX_SUBJECT)
    text = models.TextField()
    # Identifies the form that created the row, so that submitting it twice posts once.
    form_key = models.UUIDField(unique=True, editable=False)
    author = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.SET_NULL, null=True, related_name="+"
    )
    posted_at = models.DateTimeField(default=timezone.now)
    edited_at = models.DateTimeField(null=True)
    revision = models.PositiveIntegerField(default=0)

    class Meta:
        ordering = ["-posted_at", "-pk"]

    def __str__(self) -> str:
        return self.title

    def get_absolute_url(self) -> str:
        return reverse("announcements:detail", args=[self.pk])


class StaffMessage(models.Model):
    """The subject and plain text of an email from the staff to a list of students."""

    course = models.ForeignKey("courses.Course", models.PROTECT, related_name="+")
    subject = models.CharField(max_length=MAX_SUBJECT)
    text = models.TextField()
    # Identifies the form that created the row, so that submitting it twice sends once.
    form_key = models.UUIDField(unique=True, editable=False)
    sender = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.SET_NULL, null=True, related_name="+"
    )
    sent_at = models.DateTimeField(default=timezone.now)

    def __str__(self) -> str:
        return self.subject


class StaffMessageMail(Mail):
    """One recipient's copy of a `StaffMessage`."""

    # Named `message`, it would hide the inherited `message_id`.
    staff_message = models.ForeignKey(StaffMessage, models.CASCADE, related_name="mails")
    enrolment = models.ForeignKey("courses.Enrolment", models.CASCADE, related_name="staff_mails")

    def __str__(self) -> str:
        return f"email of message {self.staff_message_id} to enrolment {self.enrolment_id}"

    @property
    def address(self) -> str:
        return self.enrolment.address
