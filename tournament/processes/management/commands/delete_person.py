"""`manage.py delete_person`: permanently delete an account and its personal data."""

from __future__ import annotations

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from tournament.classroom.accounts import find_person
from tournament.classroom.privacy.deletion import delete_person
from tournament.core.errors import Refusal


class Command(BaseCommand):
    help = "Permanently delete an account and its personal data in all courses. Matches are kept."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name", help="username or email address")

    def handle(self, *args: Any, **options: Any) -> None:
        try:
            self.stdout.write(delete_person(user=find_person(options["name"])))
        except Refusal as error:
            raise CommandError(str(error), returncode=2) from error
