from __future__ import annotations

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from tournament.accounts.services import UnknownPerson, make_instructor
from tournament.agents.refusals import Refusal
from tournament.courses.models import Course


class Command(BaseCommand):
    help = "Make people who have signed up instructors."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name", nargs="+", help="a user name or an e-mail address")
        parser.add_argument(
            "--course",
            metavar="SLUG",
            help="as in its address; default: the oldest that is not archived",
        )
        parser.add_argument("--owner", action="store_true", help="and owners of the course")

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
                    f"Nobody here is called {name}. They must sign up first.", returncode=2
                ) from error
            except Refusal as error:
                raise CommandError(str(error), returncode=2) from error
            self.stdout.write(f"{user.username} is an instructor now.")
