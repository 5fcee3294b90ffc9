from __future__ import annotations

from typing import Any

from django.apps import AppConfig
from django.conf import settings
from django.db.models.signals import post_migrate, post_save


class CoursesConfig(AppConfig):
    name = "tournament.courses"
    label = "courses"

    def ready(self) -> None:
        from tournament.background import mail as emails

        from .models import InvitationMail
        from .services import enrolling, mail

        post_migrate.connect(_after_flush, sender=self)
        post_save.connect(enrolling.into_the_only_course, sender=settings.AUTH_USER_MODEL)
        emails.register(mail.KIND, InvitationMail, mail.compose, words="course invitation emails")


def _after_flush(*, plan: Any = None, **_: Any) -> None:
    """A database that was emptied has its first course again."""
    from .models import FIRST, Course

    if plan is None:
        Course.objects.get_or_create(pk=FIRST, defaults={"name": "Pacman", "slug": "first"})
