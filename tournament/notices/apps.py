from django.apps import AppConfig


class NoticesConfig(AppConfig):
    name = "tournament.notices"

    def ready(self) -> None:
        from tournament.background import mail as emails
        from tournament.tournaments.visibility import shown

        from . import mail
        from .models import NoticeMail

        public = shown("notice__")  # an email about hidden results waits until they are public
        emails.register(
            mail.KIND, NoticeMail, mail.compose, words="notification emails", only=public
        )
