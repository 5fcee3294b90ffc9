from __future__ import annotations

from django.apps import AppConfig
from django.contrib.auth.signals import user_logged_out


class VolunteersConfig(AppConfig):
    name = "tournament.volunteers"
    label = "volunteers"

    def ready(self) -> None:
        from . import checks  # noqa: F401 - registers itself
        from .tab_keys import revoke_on_sign_out

        user_logged_out.connect(revoke_on_sign_out)
