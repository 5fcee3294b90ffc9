"""Helpers that request the pages and the API in each user role and check who is granted access."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from django.db import transaction
from django.http import HttpResponse
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver

from tests.tournament.web.api.clients import API, problem_of
from tournament.domain.permissions import Audience

# Anonymous, student of another team, member, teaching assistant, instructor, owner.
A, S, M, T, I, O = Audience  # noqa: E741


@dataclass(frozen=True)
class Endpoint:
    """A URL to request, with the roles that may access it. All other roles must be denied.

    The role "member" means a member of the test user bob's team.
    """

    path: str
    open_to: frozenset[Audience]
    method: str = "get"

    def send(self, client: Client, names: Mapping[str, Any]) -> Any:
        return getattr(client, self.method)(self.path.format(**names))

    def is_expected(self, response: HttpResponse, audience: Audience) -> bool:
        """Return True if the response grants or denies access as it should for this role."""
        location = response.get("Location", "")
        sent_to_sign_in = response.status_code == 302 and "/accounts/sign-in/" in location
        if audience in self.open_to:
            return response.status_code in (200, 302, 404, 422) and not sent_to_sign_in
        if audience is Audience.ANONYMOUS:
            return sent_to_sign_in
        if self.path.startswith("/accounts/sign-"):
            return response.status_code == 302
        return response.status_code in (403, 404)


@dataclass(frozen=True)
class ApiEndpoint(Endpoint):
    """A valid request to the REST API. `path` is relative to the API's root.

    `page` is the path of the page or form that does the same, and `scope` is the scope that a token
    needs. `body` returns the JSON body, or the form of an upload. `prepare` changes the database so
    that the request can succeed. Both receive the values of the URL parameters.
    """

    page: str = ""
    scope: str = "read"
    is_concealed: bool = False  # other roles must not learn that the object exists
    body: Callable[[Mapping[str, Any]], dict[str, Any]] | None = None
    prepare: Callable[[Mapping[str, Any]], object] = lambda names: None

    def url(self, names: Mapping[str, Any]) -> str:
        return API + self.path.format_map(names)

    def send(self, client: Client, names: Mapping[str, Any], **changes: Any) -> Any:
        """Send the request, with `changes` applied to its body."""
        self.prepare(names)
        send = getattr(client, self.method)
        if self.method == "get":
            return send(self.url(names), changes or None)
        valid = self.body(names) if self.body else {}
        body = valid | changes
        if "file" in valid:
            return send(self.url(names), body)
        return send(self.url(names), body or "", content_type="application/json")

    def is_expected(self, response: HttpResponse, audience: Audience) -> bool:
        if response.status_code < 300:
            return audience in self.open_to
        status, code = problem_of(response)
        if code == "no-team":  # the request is about the user's own team
            return audience in self.open_to - {M}
        denials = (401,) if audience is A else (403, 404)
        return audience not in self.open_to and status in ((404,) if self.is_concealed else denials)

    @property
    def matching_page(self) -> Endpoint:
        return Endpoint(self.page, self.open_to, "get" if self.method == "get" else "post")


def allow(*audiences: Audience) -> frozenset[Audience]:
    """Return the set of the given roles, plus the roles that share their access.

    Teaching assistants share the access of students, and owners share the access of instructors.
    """
    also = {S: T, I: O}
    return frozenset({*audiences, *(also[one] for one in audiences if one in also)})


def uncovered_patterns(
    endpoints: Iterable[Endpoint], *apps: str, elsewhere: Iterable[str] = (), **names: Any
) -> list[URLPattern]:
    """Return the URL patterns of `apps` that no endpoint and no path in `elsewhere` matches.

    The app name "" selects the patterns that belong to no app.
    """
    paths = [*(endpoint.path.format(**names) for endpoint in endpoints), *elsewhere]
    paths = [path.lstrip("/").partition("?")[0] for path in paths]
    entries = get_resolver().url_patterns
    found = [(one, paths) for one in entries if isinstance(one, URLPattern) and "" in apps]
    for entry in entries:
        if isinstance(entry, URLResolver) and entry.app_name in apps:
            below = [rest[0] for rest in map(entry.pattern.match, paths) if rest]
            found += [(one, below) for one in entry.url_patterns]
    assert found
    return [one for one, below in found if not any(map(one.resolve, below))]


def skip_recording_token_use(monkeypatch: Any) -> None:
    """Leave out the update of a token's last-used time, for requests that are rolled back.

    The site commits that update at once. In a test's transaction, it would break the lock order.
    """
    monkeypatch.setattr("tournament.web.api.access.record_use", lambda token: None)


def try_request(endpoint: Endpoint, client: Client, names: Mapping[str, Any], **more: Any) -> Any:
    """Send the endpoint's request, roll it back and return the response."""
    with transaction.atomic():
        response = endpoint.send(client, names, **more)
        if response.streaming:
            deque(response, maxlen=0)  # a file is closed only after it has been sent in full
        transaction.set_rollback(True)
    return response


def access_violations(
    endpoints: Iterable[Endpoint], names: Mapping[str, Any], audience: Audience, client: Client
) -> list[str]:
    """Request every endpoint as `audience`, and describe each wrongly granted or denied request.

    Each request is rolled back, so all requests see the same data.
    """
    wrong = []
    for endpoint in endpoints:
        response = try_request(endpoint, client, names)
        if not endpoint.is_expected(response, audience):
            wrong.append(f"{audience} {endpoint.method} {endpoint.path}: {response.status_code}")
    return wrong


def cross_course_violations(
    endpoints: Iterable[Endpoint], names: Mapping[str, Any], client: Client
) -> list[str]:
    """Describe each wrongly granted request when the owner of another course tries restricted URLs.

    `client` is signed in as the owner of the Robotics course, who is at most a student in the
    default course. URLs of the default course's objects are also tried under the Robotics prefix.
    """
    restricted = [endpoint for endpoint in endpoints if S not in endpoint.open_to]
    attempts = [replace(endpoint, path=f"/courses/first{endpoint.path}") for endpoint in restricted]
    object_urls = [endpoint for endpoint in restricted if "{" in endpoint.path]
    attempts += [
        *object_urls,
        *(replace(endpoint, path=f"/courses/robotics{endpoint.path}") for endpoint in object_urls),
    ]
    assert object_urls
    return access_violations(attempts, names, S, client)
