"""The model that records when each background queue was last checked for waiting tasks."""

from __future__ import annotations

from django.db import models
from django.utils import timezone


class QueueSweep(models.Model):
    """The times when a worker last checked a background queue, and last found no task due."""

    kind = models.CharField(max_length=40, primary_key=True)
    swept_at = models.DateTimeField(default=timezone.now)
    empty_at = models.DateTimeField(null=True)

    def __str__(self) -> str:
        return f"sweep of {self.kind}"
