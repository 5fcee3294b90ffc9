"""The API's operations, as its OpenAPI schema describes them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cache
from typing import Any


@dataclass(frozen=True)
class Operation:
    """One HTTP method on one path, such as `/api/v1/teams/{slug}`."""

    name: str
    method: str
    path: str
    details: dict[str, Any]

    @property
    def scope(self) -> str:
        [scope] = self.details["security"][0]["BearerToken"]
        return scope

    @property
    def response_schema(self) -> dict[str, Any]:
        """The schema of the JSON response with status 200, or an empty dict."""
        content = self.details["responses"].get("200", {}).get("content", {})
        schema = content.get("application/json", {}).get("schema", {})
        name = schema.get("$ref", "").rpartition("/")[2]
        return document()["components"]["schemas"].get(name, schema)


def document() -> dict[str, Any]:
    """Return the OpenAPI schema."""
    from tournament.web.api.urls import api  # slow, so it is not imported during collection

    return dict(api.get_openapi_schema())


@cache
def operations() -> dict[str, Operation]:
    """Return all operations by their ID, which is the name of the endpoint's function."""
    return {
        details["operationId"]: Operation(details["operationId"], method, path, details)
        for path, methods in document()["paths"].items()
        for method, details in methods.items()
    }


def find_operation(method: str, url: str) -> tuple[Operation, dict[str, str]]:
    """Return the operation that handles a request, and the values of its path parameters."""
    for one in operations().values():
        pattern = re.sub(r"{(\w+)}", r"(?P<\1>[^/]+)", one.path)
        if one.method == method and (found := re.fullmatch(pattern, url.partition("?")[0])):
            return one, found.groupdict()
    raise AssertionError(f"The API has no operation for {method} {url}.")
