"""The model for a tournament's activity log."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone

from tournament.core.sentences import (
    StoredSentence,
)
from tournament.domain.tournaments.models.jobs import Job
from tournament.domain.tournaments.models.tournament import Tournament


class AuditEvent(StoredSentence):
    """An entry in a tournament's append-only activity log. `actor` is None if it was automatic."""

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="events")
    at = models.DateTimeField(default=timezone.now, editable=False)
    actor = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.PROTECT, null=True, related_name="+"
    )
    action = models.CharField(max_length=20)
    sentence = models.CharField(max_length=500)
    job = models.ForeignKey(Job, on_delete=models.SET_NULL, null=True, related_name="+")

    class Meta:
        ordering = ["-at", "-pk"]
        indexes = [models.Index(fields=["tournament", "-at"], name="audit_by_tournament")]

    def __str__(self) -> str:
        return self.sentence
