from __future__ import annotations

from django.apps import AppConfig


class ProcessesConfig(AppConfig):
    name = "tournament.processes"
    label = "processes"

    def ready(self) -> None:
        from tournament.processes import checks, startup  # noqa: F401 - `checks` registers itself

        startup.register_work()
        startup.connect_signals()
