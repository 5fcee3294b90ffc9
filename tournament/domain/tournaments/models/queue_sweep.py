"""The last sweep of each background queue."""

from __future__ import annotations

from django.db import models
from django.utils import timezone


class QueueSweep(models.Model):
    """When a worker last looked at the queue of one kind of work, and last found nothing due."""

    kind = models.CharField(max_length=40, primary_key=True)
    swept_at = models.DateTimeField(default=timezone.now)
    empty_at = models.DateTimeField(null=True)

    def __str__(self) -> str:
        return f"sweep of {self.kind}"
