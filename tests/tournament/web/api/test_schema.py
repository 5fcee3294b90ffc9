"""Tests that the OpenAPI schema is complete enough to be the API's reference."""

import re
from collections import Counter

from tests.tournament.web.api.operations import document, operations


def subclasses(base):
    return {base}.union(*map(subclasses, base.__subclasses__()))


def test_every_operation_has_a_unique_name_a_description_and_a_described_group():
    assert len(operations()) == sum(map(len, document()["paths"].values()))
    used_tags = {tag for one in operations().values() for tag in one.details["tags"]}
    assert used_tags == {tag["name"] for tag in document()["tags"]}
    descriptions = {name: one.details["description"] for name, one in operations().items()}
    assert [name for name, text in descriptions.items() if not text[0].isupper()] == []


def test_schema_names_are_readable_and_unique():
    """django-ninja silently replaces one schema with another that has the same name."""
    from ninja import Schema

    names = document()["components"]["schemas"]
    assert [name for name in names if not re.fullmatch("[A-Z][A-Za-z]+", name)] == []
    classes = Counter(one.__name__ for one in subclasses(Schema) if "tournament" in one.__module__)
    assert [name for name in names if classes[name] > 1] == []


def test_no_request_body_has_a_default_that_client_generators_reject():
    for name, operation in operations().items():
        for body in operation.details.get("requestBody", {}).get("content", {}).values():
            assert "default" not in body["schema"], name
