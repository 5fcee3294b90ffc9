"""Response schemas that several modules of endpoints share."""

from __future__ import annotations

from django.conf import settings
from ninja import Field, Schema


def absolute_url(path: str) -> str:
    return f"{settings.SITE_URL}{path}"


class TeamReference(Schema):
    """The identifier and the name of a team."""

    slug: str
    name: str


class PersonReference(Schema):
    """The identifier and the name of a person in a course."""

    id: int
    full_name: str

    @staticmethod
    def resolve_full_name(person: object) -> str:
        return str(person)


class TournamentReference(Schema):
    """The identifier and the name of a tournament."""

    slug: str
    name: str


class FieldError(Schema):
    field: str = Field(description="The parameter's name, or empty if no single one is wrong.")
    message: str


class ProblemDetails(Schema):
    """An error, in the format of RFC 9457."""

    type: str
    title: str = Field(description="The name of the HTTP status.")
    status: int
    code: str = Field(description="A stable name for the kind of error.")
    detail: str = Field(description="A message for the user.")
    errors: list[FieldError] = Field([], description="The invalid parameters.")
    choices: list[str] = Field(
        [], description="The possible main files, if an upload must name one in `main`."
    )
    newer_version: int | None = Field(
        None, description="The teammate's version that an upload would have replaced."
    )
