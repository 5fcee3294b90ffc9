from __future__ import annotations

from django.apps import AppConfig


class DisputesConfig(AppConfig):
    name = "tournament.classroom.disputes"
    label = "contests"  # Table names and migration records contain the label.
