from __future__ import annotations

from django.apps import AppConfig


class RatingsConfig(AppConfig):
    name = "tournament.ratings"
    label = "ratings"

    def ready(self) -> None:
        from tournament.background import work

        from . import asking, keeping
        from .models import Refresh

        work.register(asking.KIND, Refresh, keeping.refresh)
