from __future__ import annotations

from django.apps import AppConfig


class AgentsConfig(AppConfig):
    name = "tournament.agents"
    label = "agents"

    def ready(self) -> None:
        from tournament.background import mail as emails
        from tournament.background import work

        from . import mail
        from .models import Check, TeamInvitationMail, Trial
        from .services import checks, trials

        work.register(checks.KIND, Check, checks.run_check, words="submission checks")
        work.register(
            trials.KIND,
            Trial,
            trials.run_trial,
            words="trial matches",
            due=trials.due,
        )
        emails.register(mail.KIND, TeamInvitationMail, mail.compose, words="team invitation emails")
