"""`manage.py make_instructor`: give existing accounts the instructor role in a course."""

from __future__ import annotations

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from tournament.classroom.accounts import UnknownPerson, make_instructor
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Course


class Command(BaseCommand):
    help = "Give existing accounts the instructor role in a course."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name", nargs="+", help="username or email address")
        parser.add_argument(
            "--course",
            metavar="SLUG",
            help="the course, as named in its URL (default: the oldest unarchived course)",
        )
        parser.add_argument(
            "--owner", action="store_true", help="also make them owners of the course"
        )

    def handle(self, *args: Any, **options: Any) -> None:
        courses = Course.objects.in_bulk(field_name="slug")
        course = courses.get(options["course"])
        if options["course"] and course is None:
            raise CommandError(f"--course must be one of {', '.join(courses)}.", returncode=2)
        for name in options["name"]:
            try:
                user = make_instructor(name=name, course=course, owner=options["owner"])
            except UnknownPerson as error:
                raise CommandError(
                    f"No account matches {name}. This person must sign up first.", returncode=2
                ) from error
            except Refusal as error:
                raise CommandError(str(error), returncode=2) from error
            self.stdout.write(f"{user.username} is now an instructor.")
