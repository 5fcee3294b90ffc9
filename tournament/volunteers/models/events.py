"""The model for the BOINC project's activity log."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

from tournament.core.sentences import (
    StoredSentence,
)

from .fields import MAX_PROBLEM
from .hosts import Host
from .workunits import Workunit


class ProjectEvent(StoredSentence):
    """An entry in the append-only log of actions on volunteers, hosts and workunits.

    `actor` is None for automatic actions. Events that concern a single tournament are stored as
    `AuditEvent` rows instead.
    """

    at = models.DateTimeField(default=timezone.now, editable=False)
    actor = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.PROTECT, null=True, related_name="+"
    )
    action = models.CharField(max_length=20)
    sentence = models.CharField(max_length=MAX_PROBLEM)
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.SET_NULL, null=True, related_name="+"
    )
    host = models.ForeignKey(Host, on_delete=models.SET_NULL, null=True, related_name="events")
    workunit = models.ForeignKey(
        Workunit, on_delete=models.SET_NULL, null=True, related_name="events"
    )

    class Meta:
        ordering = ["-at", "-pk"]
        indexes = [models.Index(fields=["-at"], name="project_event_latest")]

    def __str__(self) -> str:
        return self.sentence
