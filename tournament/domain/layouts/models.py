"""The model for layouts (maps) that instructors add to a course."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

from pacman_engine.layout import Layout
from tournament.core.database.fields import ExactField
from tournament.domain.courses.models import FIRST, Course

MAX_NAME = 40


class CourseLayout(models.Model):
    """An instructor's layout. Its text never changes, so a name always means the same map."""

    course = models.ForeignKey(
        Course, on_delete=models.PROTECT, default=FIRST, related_name="layouts"
    )
    name = models.CharField(max_length=MAX_NAME)
    # Prevents duplicate names that users, or some file systems, would treat as the same.
    name_key = ExactField(max_length=160, editable=False)
    text = models.TextField()
    retired = models.BooleanField(default=False)
    added_by = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.PROTECT, null=True, related_name="+"
    )
    added_at = models.DateTimeField(default=timezone.now, editable=False)

    class Meta:
        ordering = ["name_key"]
        constraints = [
            models.UniqueConstraint(fields=["course", "name_key"], name="layout_named_once")
        ]

    def __str__(self) -> str:
        return self.name

    @property
    def layout(self) -> Layout:
        return Layout.stored(self.text, self.name)
