"""Walking the addresses of the site as one audience: where it is let in, where sent away."""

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
class Stop:
    """One address of bob's team: who may go there; the others are sent away."""

    path: str
    open_to: frozenset[Audience]
    method: str = "get"


def to(*audiences: Audience) -> frozenset[Audience]:
    """Assistants go where students do, and owners where instructors do."""
    also = {S: T, I: O}
    return frozenset({*audiences, *(also[one] for one in audiences if one in also)})


def unwalked(
    stops: Iterable[Stop], *apps: str, elsewhere: Iterable[str] = (), **names: Any
) -> list[URLPattern]:
    """The addresses of these apps ("": of no app) to which no stop leads, nor a path that is asked
    for `elsewhere`."""
    paths = [*(stop.path.format(**names) for stop in stops), *elsewhere]
    paths = [path.lstrip("/") for path in paths]
    entries = get_resolver().url_patterns
    found = [(one, paths) for one in entries if isinstance(one, URLPattern) and "" in apps]
    for entry in entries:
        if isinstance(entry, URLResolver) and entry.app_name in apps:
            below = [rest[0] for rest in map(entry.pattern.match, paths) if rest]
            found += [(one, below) for one in entry.url_patterns]
    assert found
    return [one for one, below in found if not any(map(one.resolve, below))]


def walk(
    stops: Iterable[Stop], names: Mapping[str, Any], audience: Audience, client: Client
) -> list[str]:
    """The stops where the audience was not treated as it should be; each finds the same site."""
    wrong = []
    for stop in stops:
        with transaction.atomic():
            answer = getattr(client, stop.method)(stop.path.format(**names))
            if answer.streaming:
                deque(answer, maxlen=0)  # a file is closed when all of it was sent
            transaction.set_rollback(True)
        if not _is_right(answer, stop, audience):
            wrong.append(f"{audience} {stop.method} {stop.path}: {answer.status_code}")
    return wrong


def trespass(stops: Iterable[Stop], names: Mapping[str, Any], client: Client) -> list[str]:
    """The same for the owner of the course Robotics, who is a student at most in the first one:
    also where an address of one of its things names Robotics."""
    closed = [stop for stop in stops if S not in stop.open_to]
    ways = [replace(stop, path=f"/courses/first{stop.path}") for stop in closed]
    things = [stop for stop in closed if "{" in stop.path]
    ways += [*things, *(replace(stop, path=f"/courses/robotics{stop.path}") for stop in things)]
    assert things
    return walk(ways, names, S, client)


def _is_right(answer: HttpResponse, stop: Stop, audience: Audience) -> bool:
    sent_to_sign_in = answer.status_code == 302 and "/accounts/sign-in/" in answer["Location"]
    if audience in stop.open_to:
        return answer.status_code in (200, 302, 404, 422) and not sent_to_sign_in
    if audience is Audience.ANONYMOUS:
        return sent_to_sign_in
    if stop.path.startswith("/accounts/sign-"):
        return answer.status_code == 302
    return answer.status_code in (403, 404)
