"""A model for a kind of background work that exists only in tests."""

from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work


class Chore(Work):
    note = models.CharField(max_length=40, default="")

    class Meta(Work.Meta):
        app_label = "processes"
