from __future__ import annotations

from django.apps import AppConfig


class DisputesConfig(AppConfig):
    name = "tournament.contests"
    label = "contests"  # Table names and migration records contain the label.
