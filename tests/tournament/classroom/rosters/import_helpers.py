"""Test helpers that import a roster through the instructor's import page."""

from __future__ import annotations

from html import unescape
from pathlib import Path

from django.core.files.uploadedfile import SimpleUploadedFile

from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import Enrolment

SAMPLES = Path(__file__).parents[3] / "data" / "rosters"
PAGE = "/instructor/people/import/"
CLASS = """First name,Last name,Email,Login,Student ID,Team
Zoë,Größe,zoe@uni.example,zg1,0012345,Foxes
Yan,Li,yan@uni.example,yl2,0012346,Foxes
Uma,Rao,uma@uni.example,ur3,0012347,Hares
"""


def text_of(answer):
    return unescape(answer.content.decode())


def review(client, given):
    """Submit a roster as text or as a file's bytes, and return the response with the preview."""
    is_text = isinstance(given, str)
    return client.post(
        PAGE, {"text": given} if is_text else {"file": SimpleUploadedFile("a", given)}
    )


def change(client, page, **fields):
    return client.post(PAGE, page.context["form"].data.dict() | fields, follow=True)


def confirm(client, page, **fields):
    return change(client, page, **fields, **{"import": page.context["plan"].digest})


def import_roster(client, given=CLASS, **fields):
    return confirm(client, review(client, given), **fields)


def roster_entry(name):
    """Return the enrolment with the email address `name`@uni.example."""
    return Enrolment.objects.get(email=f"{name}@uni.example")


def teams():
    """Return each team's name mapped to its members' first names, or usernames where those are
    blank.
    """
    found = {}
    for one in Membership.objects.all():
        name = one.user.enrolments.get(course=one.course).first_name or one.user.username
        found.setdefault(one.team.known_as, set()).add(name)
    return found
