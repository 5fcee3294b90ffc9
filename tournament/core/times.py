"""Arithmetic on points in time."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils import timezone


def age(moment: datetime) -> timedelta:
    return timezone.now() - moment


def latest(moment: datetime, *others: datetime | None) -> datetime:
    return max([moment, *filter(None, others)])
