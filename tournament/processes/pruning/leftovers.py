"""Data outside the stored files that nothing else removes: temporary files and sessions."""

from __future__ import annotations

import os
import re
from datetime import datetime
from pathlib import Path

from django.conf import settings
from django.contrib.sessions.models import Session
from django.db.models import QuerySet

from pymw_bridge.atomic_file import TEMP_PREFIX
from tournament.core.files import store

_TEMP_NAME = re.compile(rf"{TEMP_PREFIX}[a-z0-9_]{{8}}")  # as `tempfile.mkstemp` makes them


def temporary_files() -> list[Path]:
    """Return the unfinished files that killed processes left in the store and among the images."""
    images = Path(settings.IMAGES)
    return [
        file
        for folder in (*store.folders(), images, images / "compiled")
        if os.access(folder, os.W_OK)
        for file in store.abandoned_files(folder)
        if _TEMP_NAME.fullmatch(file.name)
    ]


def expired_sessions(now: datetime) -> QuerySet[Session]:
    return Session.objects.filter(expire_date__lt=now)
