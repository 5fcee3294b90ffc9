"""Tests for what all endpoints share: tokens, courses, pagination and the error format."""

import pytest
from django.test import Client

from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("path", ["/api/v1", "/api/v1/"])
def test_anyone_can_read_the_version_of_the_site(client, path, settings):
    assert client.get(path).json()["url"] == settings.SITE_URL


@pytest.mark.parametrize("path", ["/me", "/me/"])
def test_a_token_identifies_its_user(bob, path):
    account = api_client(bob, "read").get(API + path).json()
    assert (account["username"], account["token"]["scopes"]) == ("bob", ["read"])


def test_a_browser_session_is_not_accepted(bob, client_of):
    assert problem_of(client_of(bob).get(f"{API}/me")) == (401, "token-required")


def test_a_wrong_token_is_rejected_even_where_none_is_needed():
    client = Client(headers={"Authorization": "Bearer wrong"})
    assert problem_of(client.get(f"{API}/courses")) == (401, "token-invalid")


def test_errors_outside_an_endpoint_have_the_same_format(client):
    assert problem_of(client.get(f"{API}/nothing")) == (404, "not-found")
    assert problem_of(client.get("/api/v2/")) == (404, "not-found")
    response = client.delete(f"{API}/courses")
    assert problem_of(response) == (405, "method-not-allowed")
    assert response["Allow"] == "GET"


def test_an_unexpected_exception_is_logged_once_and_not_revealed(monkeypatch, caplog):
    monkeypatch.setattr("tournament.web.api.endpoints.courses.paginate", lambda *_: 1 / 0)
    response = Client(raise_request_exception=False).get(f"{API}/courses")
    assert problem_of(response) == (500, "server-error")
    assert b"division" not in response.content
    assert [one.exc_info[0] for one in caplog.records] == [ZeroDivisionError]


def test_an_invalid_parameter_is_named(client):
    response = client.get(f"{API}/courses?limit=0")
    assert problem_of(response) == (422, "invalid")
    assert [one["field"] for one in response.json()["errors"]] == ["limit"]


def test_the_next_links_lead_through_a_whole_list(client, robotics):
    first = client.get(f"{API}/courses?limit=1").json()
    second = client.get(first["next"]).json()
    assert [one["slug"] for one in first["items"] + second["items"]] == ["first", "robotics"]
    assert (second["count"], second["next"]) == (2, None)


def test_a_private_course_is_closed_to_outsiders(client, bob, ida, robotics):
    Course.objects.filter(pk=robotics.pk).update(is_private=True)
    url = f"{API}/courses/robotics"
    assert problem_of(client.get(url)) == (401, "token-required")
    assert problem_of(api_client(bob).get(url)) == (403, "private-course")
    assert api_client(bob).get(f"{API}/courses").json()["count"] == 1
    assert api_client(ida).get(url).json()["role"] == "owner"


def test_staff_count_as_students_without_the_staff_scope(ida, robotics):
    assert api_client(ida, "submit").get(f"{API}/courses/robotics").json()["role"] == "student"


def test_the_schema_describes_the_errors(client):
    schema = client.get(f"{API}/openapi.json").json()
    assert "4XX" in schema["paths"][f"{API}/me"]["get"]["responses"]
    assert "ProblemDetails" in schema["components"]["schemas"]
