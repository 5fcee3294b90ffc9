from django.apps import AppConfig


class NoticesConfig(AppConfig):
    name = "tournament.notices"

    def ready(self) -> None:
        from tournament.background import work

        from . import mail
        from .models import NoticeMail

        work.register(mail.KIND, NoticeMail, mail.send, words="notices by mail", due=mail.due)
