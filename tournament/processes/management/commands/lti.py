"""`manage.py lti`: register the learning platforms that courses can be connected to."""

from __future__ import annotations

from typing import Any

from django.core.management.base import BaseCommand, CommandError, CommandParser

from tournament.classroom.lti import keys, platforms
from tournament.classroom.lti.errors import require_library
from tournament.classroom.lti.models import Platform
from tournament.classroom.lti.platform_urls import site_url
from tournament.core.errors import Refusal
from tournament.core.plurals import counted


class Command(BaseCommand):
    help = (
        "Register learning platforms such as Moodle and Canvas (LTI 1.3). Without an action, list"
        " them, and print this site's details for a registration by hand."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        actions = parser.add_subparsers(dest="action", metavar="ACTION")
        link = actions.add_parser("link", help="print a one-time link for dynamic registration")
        link.add_argument("url", nargs="+", help="each address that the platform uses")
        add = actions.add_parser("add", help="register a platform by its details, or update it")
        add.add_argument("--issuer", required=True, type=str.strip, help="the platform ID")
        add.add_argument("--client-id", required=True, type=str.strip)
        add.add_argument(
            "--deployment-id", action="append", default=[], type=str.strip, help="can be repeated"
        )
        add.add_argument("--auth-url", type=str.strip, help="the authentication request URL")
        add.add_argument("--token-url", type=str.strip, help="the access token URL")
        add.add_argument(
            "--token-audience",
            default="",
            type=str.strip,
            help="the audience of token requests (default: the access token URL)",
        )
        add.add_argument("--key-set-url", type=str.strip, help="the public keyset URL")
        add.add_argument(
            "--url",
            action="append",
            default=[],
            type=str.strip,
            help="another address at which the platform serves rosters and grades; can be repeated",
        )
        add.add_argument("--name", default="", help="the name on buttons (default: detected)")
        remove = actions.add_parser("remove", help="remove a platform and disconnect its courses")
        remove.add_argument("number", type=int, help="the platform's number in the list")

    def handle(self, *args: Any, **options: Any) -> None:
        try:
            require_library()
            keys.private_key()  # creates it, so that the next backup has it
            getattr(self, f"_{options['action'] or 'list'}")(options)
        except Refusal as refusal:
            raise CommandError(str(refusal), returncode=2) from refusal

    def _list(self, options: dict[str, Any]) -> None:
        self.stdout.write(
            f"Tool and redirect URL: {site_url('launch')}\n"
            f"Login URL:             {site_url('login')}\n"
            f"Public keyset URL:     {site_url('keys')}\n"
            f"Public key, for a platform that cannot fetch the keyset:\n{keys.public_key()}\n"
        )
        found = [_describe(one) for one in Platform.objects.registered()]
        self.stdout.write("\n".join(found) or "No platform is registered.")

    def _link(self, options: dict[str, Any]) -> None:
        self.stdout.write(
            f"{platforms.create_link(options['url'])}\n\nGive this link to the platform's"
            f" administrator. It works once, within {platforms.LINK_LIFETIME.days} days."
        )

    def _add(self, options: dict[str, Any]) -> None:
        fields = {name: options[name] for name in ("issuer", "client_id", "name", "token_audience")}
        fields |= {name: options[name] for name in platforms.ENDPOINTS}
        added = platforms.save(
            deployment_ids=options["deployment_id"], urls=options["url"], **fields
        )
        self.stdout.write(_describe(added))

    def _remove(self, options: dict[str, Any]) -> None:
        if not (platform := Platform.objects.registered().filter(pk=options["number"]).first()):
            raise Refusal("No platform has this number. Run `manage.py lti` for the list.")
        courses = counted(len(_courses(platform)), "course")
        platforms.remove(platform)
        self.stdout.write(f"Removed {platform}, and disconnected {courses}.")


def _courses(platform: Platform) -> list[str]:
    sections = platform.connections.filter(is_connected=True).order_by("course")
    return list(dict.fromkeys(sections.values_list("course__name", flat=True)))


def _describe(platform: Platform) -> str:
    return (
        f"{platform.pk}. {platform}\n"
        f"   Issuer:         {platform.issuer}\n"
        f"   Client ID:      {platform.client_id}\n"
        f"   Deployment IDs: {', '.join(platform.deployment_ids) or 'none, so no link works yet'}\n"
        f"   Addresses:      {', '.join(platform.origins)}\n"
        f"   Courses:        {', '.join(_courses(platform)) or 'none'}"
    )
