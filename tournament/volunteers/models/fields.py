"""Length limits and field factories shared by the BOINC project's models."""

from __future__ import annotations

from django.db import models

MAX_TEXT = 255
MAX_KEY = 200
MAX_PROBLEM = 500


def text(max_length: int = MAX_TEXT) -> models.CharField[str, str]:
    return models.CharField(max_length=max_length, blank=True, default="")


def state(choices: type[models.IntegerChoices], default: int) -> models.PositiveSmallIntegerField:
    return models.PositiveSmallIntegerField(choices=choices.choices, default=default)
