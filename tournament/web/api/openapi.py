"""The API class, whose OpenAPI schema is also the reference that users read."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import cached_property
from typing import Any

from ninja import NinjaAPI
from ninja.openapi.schema import REF_TEMPLATE, OpenAPISchema
from ninja.operation import Operation

from tournament.domain.accounts.models import TokenScope
from tournament.domain.permissions import PERMISSIONS, Audience

from .access import BearerToken
from .middleware import ROOT
from .problems import CONTENT_TYPE, Problem
from .schemas import ProblemDetails

DESCRIPTION = """\
Submit code, read results and run a course from your own programs. You have the same permissions as
on the site's pages, as far as your token's scopes allow.

- **Authentication.** Send a personal access token in the header `Authorization: Bearer TOKEN`.
  Without a token, you can read what anonymous visitors see.
- **Lists** are paginated with `limit` and `offset`. Follow the URL in `next` until it is null.
- **Errors** are RFC 9457 problem details, with a stable `code` and a message in `detail`.
- **Times** are in RFC 3339 format, with an offset from UTC.
"""
TAGS = {
    "Site": "The site's version, and your account and token.",
    "Courses": "Courses, and their settings for local matches.",
    "People": "A course's students and staff, and the import of its roster.",
    "Teams": "Teams and their active submissions.",
    "Submissions": "Submit code and read its check report.",
    "Practice": "Request practice matches for your team.",
    "Tournaments": "Tournaments and deadlines. Instructors create, start and publish them.",
    "Series": "Tournaments that repeat on a schedule.",
    "Results": "Standings, ratings, matches, replays and logs.",
    "Extensions": "Extra time for a team or a student.",
    "Grades": "Your own grades, and the gradebook for staff.",
}
"""The groups of endpoints, in the order in which the reference shows them."""
_ERROR = {
    "description": "The request was rejected.",
    "content": {
        CONTENT_TYPE: {
            "schema": {"$ref": REF_TEMPLATE.format(model="ProblemDetails")},
            "example": json.loads(Problem(404, "not-found", "Not found.").response().content),
        }
    },
}
_PAGE_NAME = re.compile(r"\bPage[_\[](\w+)[_\]]")  # Pydantic's names for `Page[Course]`
_REFERENCE = re.compile(REF_TEMPLATE.format(model=r"([\w.-]+)"))


class _Schema(OpenAPISchema):
    def __init__(self, api: NinjaAPI, path_prefix: str) -> None:
        super().__init__(api, path_prefix)
        self.update(json.loads(_PAGE_NAME.sub(r"\1Page", json.dumps(self))))
        self["tags"] = [{"name": name, "description": text} for name, text in TAGS.items()]
        schemas = self["components"]["schemas"]
        used = sorted(_used_names(self["paths"], schemas, set()))
        self["components"]["schemas"] = {name: schemas[name] for name in used}
        for field in _fields(self):
            field.pop("title", None)  # only the field's name again, capitalised

    def operation_details(self, operation: Operation) -> dict[str, Any]:
        details = super().operation_details(operation)
        (check,) = operation.auth_callbacks
        assert isinstance(check, BearerToken)  # noqa: S101
        is_public = Audience.ANONYMOUS in PERMISSIONS[check.resource]
        for response in details["responses"].values():
            content = response.get("content", {})
            if "application/zip" in content:  # Some client generators know only this binary type.
                content["application/octet-stream"] = content["application/zip"]
        details["responses"]["4XX"] = _ERROR
        details["security"] = [{BearerToken.__name__: [check.scope.value]}]
        if is_public:
            details["security"].append({})
        for body in details.get("requestBody", {}).get("content", {}).values():
            _drop_default(body)
        for parameter in details["parameters"]:
            if parameter["in"] == "path" and parameter["name"] == "course":
                parameter.setdefault("description", "The course's slug, as listed by `/courses`.")
        if operation.summary.istitle():  # generated from the function's name
            details["summary"] = operation.summary.capitalize()
        details["description"] = f"{operation.description}\n\n{_token_note(check, is_public)}"
        return details

    def get_components(self) -> dict[str, Any]:
        problem = ProblemDetails.model_json_schema(ref_template=REF_TEMPLATE)
        self.add_schema_definitions({**problem.pop("$defs"), "ProblemDetails": problem})
        return super().get_components()


def _drop_default(body: dict[str, Any]) -> None:
    """Remove an optional body's default, because client generators reject an object as a default.

    The body's fields state their own defaults.
    """
    if "default" in body["schema"]:
        (body["schema"],) = body["schema"]["allOf"]


def _token_note(check: BearerToken, is_public: bool) -> str:
    if is_public:
        return "**Token:** optional for public data."
    if check.scope is TokenScope.READ:
        return "**Token:** required, with any scope."
    return f"**Token:** required, with the scope `{check.scope}`."


def _used_names(part: object, schemas: dict[str, Any], found: set[str]) -> set[str]:
    """Add the names of all schemas that `part` refers to, directly or not, and return `found`."""
    for name in _REFERENCE.findall(json.dumps(part)):
        if name not in found:
            found.add(name)
            _used_names(schemas[name], schemas, found)
    return found


def _fields(part: object) -> Iterator[dict[str, Any]]:
    """Yield the schema of every property and parameter in a part of the document."""
    if isinstance(part, dict):
        if part.get("type") == "object":
            yield from part.get("properties", {}).values()
        if "in" in part:
            yield part["schema"]
        part = list(part.values())
    if isinstance(part, list):
        for child in part:
            yield from _fields(child)


class Api(NinjaAPI):
    @cached_property
    def _schema(self) -> OpenAPISchema:
        return _Schema(self, ROOT)

    def get_openapi_schema(self, **arguments: Any) -> OpenAPISchema:
        return self._schema

    def get_openapi_operation_id(self, operation: Operation) -> str:
        return str(operation.view_func.__name__)
