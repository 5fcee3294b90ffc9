"""`manage.py make_instructor`: give accounts the instructor role in a course."""

from __future__ import annotations

import sys
from argparse import ArgumentParser
from getpass import getpass
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import transaction

from tournament.classroom.accounts import UnknownPerson, make_instructor
from tournament.core.errors import Refusal
from tournament.domain.courses.models import Course
from tournament.web.accounts.forms import SignUpForm


class Command(BaseCommand):
    help = "Give existing accounts, or a new one, the instructor role in a course."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name", nargs="+", help="username or confirmed email address")
        parser.add_argument(
            "--course",
            metavar="SLUG",
            help="the course, as named in its URL (default: the oldest unarchived course)",
        )
        parser.add_argument(
            "--owner", action="store_true", help="also make them owners of the course"
        )
        parser.add_argument(
            "--create",
            metavar="EMAIL",
            help="create the account with this email address, and ask for its password (or read "
            "the password from standard input)",
        )

    def handle(self, *args: Any, **options: Any) -> None:
        courses = Course.objects.filter(deleted_at=None).in_bulk(field_name="slug")
        course = courses.get(options["course"])
        if options["course"] and course is None:
            raise CommandError(f"--course must be one of {', '.join(courses)}.", returncode=2)
        form = None
        if options["create"] is not None:
            form = _sign_up_form(options["name"], options["create"])
        for name in options["name"]:
            try:
                with transaction.atomic():
                    username = name if form is None else form.save().username
                    user = make_instructor(name=username, course=course, owner=options["owner"])
            except UnknownPerson as error:
                raise CommandError(
                    f"No account matches {name}. This person must sign up first. To create the "
                    "account now, add --create EMAIL.",
                    returncode=2,
                ) from error
            except Refusal as error:
                raise CommandError(str(error), returncode=2) from error
            self.stdout.write(f"{user.username} is now an instructor.")


def _sign_up_form(names: list[str], email: str) -> SignUpForm:
    if len(names) != 1:
        raise CommandError("--create takes exactly one username.", returncode=2)
    fields = {"username": names[0], "email": email, "password": _read_password()}
    form = SignUpForm(fields, is_invited=True, proved_address=email)
    if not form.is_valid():
        problems = [f"{name}: {text}" for name, texts in form.errors.items() for text in texts]
        raise CommandError("\n  ".join(["The account was not created.", *problems]), returncode=2)
    return form


def _read_password() -> str:
    if not sys.stdin.isatty():
        return sys.stdin.readline().rstrip("\r\n")
    password = getpass("Password: ")
    if getpass("Password (again): ") != password:
        raise CommandError("The passwords differ. The account was not created.", returncode=2)
    return password
