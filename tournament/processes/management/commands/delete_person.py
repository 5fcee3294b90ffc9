"""`manage.py delete_person`: permanently delete an account and its personal data."""

from __future__ import annotations

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from tournament.classroom.accounts import find_person
from tournament.classroom.privacy.deletion import delete_person, request_deletion
from tournament.core.errors import Refusal


class Command(BaseCommand):
    help = "Permanently delete an account and its personal data in all courses. Matches are kept."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name", help="username or email address")
        parser.add_argument(
            "--erase-grades",
            action="store_true",
            help="erase everything now, even if a course that is not archived has their grades",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        delete = delete_person if options["erase_grades"] else request_deletion
        try:
            self.stdout.write(delete(user=find_person(options["name"])))
        except Refusal as error:
            raise CommandError(str(error), returncode=2) from error
