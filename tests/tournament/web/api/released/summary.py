"""Prints the names and defaults of an OpenAPI schema, to be saved here at each release.

python -m tests.tournament.web.api.released.summary < openapi.json > api.json
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from typing import Any

_STATED_DEFAULT = re.compile(r"The default is `([^`]+)`")


def summarise(document: dict[str, Any]) -> dict[str, Any]:
    operations = {
        one["operationId"]: one for path in document["paths"].values() for one in path.values()
    }
    schemas = document["components"]["schemas"]
    fields = {
        f"{owner}.{name}": field
        for owner, schema in schemas.items()
        for name, field in schema.get("properties", {}).items()
    } | {
        f"{owner}.{one['name']}": one["schema"]
        for owner, operation in operations.items()
        for one in operation["parameters"]
    }
    return {
        "operations": sorted(operations),
        "schemas": sorted(schemas),
        "defaults": dict(sorted(_defaults(fields))),
    }


def _defaults(fields: dict[str, Any]) -> Iterator[tuple[str, Any]]:
    """A field that accepts null for its default states that default in its description."""
    for name, field in fields.items():
        if field.get("default") is not None:
            yield name, field["default"]
        elif stated := _STATED_DEFAULT.search(field.get("description", "")):
            yield name, _value(stated[1])


def _value(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text


if __name__ == "__main__":
    print(json.dumps(summarise(json.load(sys.stdin)), indent=1))
