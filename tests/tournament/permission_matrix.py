"""Helpers that request the site's URLs in each user role and check who is granted access."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from django.db import transaction
from django.http import HttpResponse
from django.test import Client
from django.urls import URLPattern, URLResolver, get_resolver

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
    paths = [path.lstrip("/") for path in paths]
    entries = get_resolver().url_patterns
    found = [(one, paths) for one in entries if isinstance(one, URLPattern) and "" in apps]
    for entry in entries:
        if isinstance(entry, URLResolver) and entry.app_name in apps:
            below = [rest[0] for rest in map(entry.pattern.match, paths) if rest]
            found += [(one, below) for one in entry.url_patterns]
    assert found
    return [one for one, below in found if not any(map(one.resolve, below))]


def access_violations(
    endpoints: Iterable[Endpoint], names: Mapping[str, Any], audience: Audience, client: Client
) -> list[str]:
    """Request every endpoint as `audience`, and describe each wrongly granted or denied request.

    Each request is rolled back, so all requests see the same data.
    """
    wrong = []
    for endpoint in endpoints:
        with transaction.atomic():
            response = getattr(client, endpoint.method)(endpoint.path.format(**names))
            if response.streaming:
                deque(response, maxlen=0)  # a file is closed only after it has been sent in full
            transaction.set_rollback(True)
        if not _is_expected_response(response, endpoint, audience):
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


def _is_expected_response(response: HttpResponse, endpoint: Endpoint, audience: Audience) -> bool:
    sent_to_sign_in = response.status_code == 302 and "/accounts/sign-in/" in response["Location"]
    if audience in endpoint.open_to:
        return response.status_code in (200, 302, 404, 422) and not sent_to_sign_in
    if audience is Audience.ANONYMOUS:
        return sent_to_sign_in
    if endpoint.path.startswith("/accounts/sign-"):
        return response.status_code == 302
    return response.status_code in (403, 404)
