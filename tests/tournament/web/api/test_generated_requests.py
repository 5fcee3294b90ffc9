"""Tests that no request causes a server error, or a response that the schema does not describe.

For a longer search, set `API_EXAMPLES` and `API_SEED` in the environment.
"""

import os
from collections import Counter

import pytest
from django.core.handlers.wsgi import WSGIHandler
from django.core.signals import request_finished, request_started
from django.db import close_old_connections, transaction
from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis.errors import Unsatisfiable

from tests.tournament.permission_matrix import I, M, try_request
from tests.tournament.web.api.clients import API, api_client, token_for
from tests.tournament.web.api.endpoints import ENDPOINTS
from tests.tournament.web.api.operations import document, find_operation, operations

pytestmark = pytest.mark.django_db

EXAMPLES = int(os.environ.get("API_EXAMPLES", "6"))
"""The most valid cases for each request in `ENDPOINTS`. There are as many invalid cases."""
SEED = int(os.environ.get("API_SEED", "1"))
TEXTS = ("\0", "x" * 5_000, "9" * 30, "0001-01-01T00:00+14:00", "9999-12-31T23:59-12:00")
JSON_VALUES = (*TEXTS, "\ud800", ["\ud800"], {"\ud800": 1}, 10**30, -1, 1e308, float("nan"), None)


@pytest.fixture
def schema():
    """Yield the schema, served by a WSGI application that stays in the test's transaction."""
    import schemathesis  # slow, so it is not imported during collection

    for signal in (request_started, request_finished):
        signal.disconnect(close_old_connections)
    yield schemathesis.openapi.from_wsgi(f"{API}/openapi.json", WSGIHandler())
    for signal in (request_started, request_finished):
        signal.connect(close_old_connections)


def generate(strategy, count):
    """Return at most `count` cases, so that each role can send the same ones."""
    cases = []

    @seed(SEED)
    @settings(
        max_examples=count,
        database=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    @given(strategy)
    def collect(case):
        cases.append(case)

    try:
        collect()
    except Unsatisfiable:  # an operation without input has no invalid cases
        return []
    return cases


def cases_for(schema, endpoint, samples):
    """Return the matrix's own request, and generated ones for real and for invented objects."""
    from schemathesis import GenerationMode

    found, ids = find_operation(endpoint.method, endpoint.url(samples))
    operation = schema[found.path][found.method]
    body = endpoint.body(samples) if endpoint.body else {}
    if "file" in body:
        own = {"body": {"file": body["file"].read()}, "media_type": "multipart/form-data"}
    else:
        own = {"body": body, "media_type": "application/json"} if body else {}
    cases = generate(operation.as_strategy(path_parameters=ids), EXAMPLES)
    for case in cases[::2] if own else ():  # valid required fields let the others have an effect
        case.body = (case.body if isinstance(case.body, dict) else {}) | own["body"]
    if "requestBody" in found.details or len(found.details["parameters"]) > len(ids):
        invalid = operation.as_strategy(GenerationMode.NEGATIVE, path_parameters=ids)
        cases += generate(invalid, EXAMPLES)
    cases += generate(operation.as_strategy(), 1 + EXAMPLES // 4) if ids else []
    return [operation.Case(path_parameters=ids, **own), *cases]


def test_the_schema_is_valid_openapi(schema):
    assert schema.raw_schema["openapi"] == "3.1.0"
    schema.validate()


def test_generated_requests_get_responses_that_match_the_schema(schema, api_samples, bob, ada):
    from schemathesis.checks import not_a_server_error
    from schemathesis.core.failures import FailureGroup
    from schemathesis.specs.openapi import checks

    applied = [
        not_a_server_error,
        checks.status_code_conformance,
        checks.content_type_conformance,
        checks.response_schema_conformance,
    ]
    callers = [{}, *({"Authorization": f"Bearer {token_for(user)}"} for user in (bob, ada))]
    statuses, succeeded, failures = Counter(), set(), {}
    for endpoint in ENDPOINTS:
        for case in cases_for(schema, endpoint, api_samples):
            case.headers.pop("Authorization", None)
            name = case.operation.definition.raw["operationId"]
            for headers in callers:
                with transaction.atomic():
                    endpoint.prepare(api_samples)
                    response = case.call(headers=headers)
                    transaction.set_rollback(True)
                statuses[response.status_code] += 1
                succeeded |= {name} if response.status_code < 300 else set()
                try:
                    case.validate_response(response, checks=applied)
                except FailureGroup as error:
                    failures.setdefault(name, error.message)
    print(f"{len(operations())} operations, {statuses.total()} requests: {dict(statuses)}")
    assert not failures, "\n".join(failures.values())
    assert succeeded == set(operations())


def input_names(operation):
    """Return the names of the query parameters of a GET request, or else of the body's fields."""
    if operation.method == "get":
        return [one["name"] for one in operation.details["parameters"] if one["in"] == "query"]
    for content in operation.details.get("requestBody", {}).get("content", {}).values():
        [body] = content["schema"].get("allOf", [content["schema"]])
        name = body.get("$ref", "").rpartition("/")[2]
        return [*document()["components"]["schemas"].get(name, body)["properties"], "unknown"]
    return []


@pytest.mark.database
def test_extreme_values_cause_no_server_error(api_samples, bob, ada):
    """Generated requests rarely have an extreme value in an otherwise valid request."""
    clients, wrong = {M: api_client(bob), I: api_client(ada)}, []
    for endpoint in ENDPOINTS:
        client = clients[M if M in endpoint.open_to else I]
        client.raise_request_exception = False
        operation, _ = find_operation(endpoint.method, endpoint.url(api_samples))
        is_json = "application/json" in operation.details.get("requestBody", {}).get("content", {})
        for name in input_names(operation):
            for value in JSON_VALUES if is_json else TEXTS:
                if try_request(endpoint, client, api_samples, **{name: value}).status_code >= 500:
                    wrong.append(f"{operation.name}: {name}={value!a:.40}")
        huge = {key: 10**30 for key in api_samples if key.endswith("/pk")}
        if endpoint.method == "get" and "/pk}" in endpoint.path:
            assert try_request(endpoint, client, api_samples | huge).status_code == 404
    assert wrong == []
