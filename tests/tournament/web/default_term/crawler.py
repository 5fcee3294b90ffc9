"""Collects everything that one person can read: pages, files, feeds, API responses and emails."""

import re
from collections import deque
from html import unescape
from itertools import product
from urllib.parse import parse_qsl, urljoin, urlsplit

from django.conf import settings
from django.core import mail

from tests.tournament.url_samples import fetch
from tests.tournament.web.api.clients import API
from tests.tournament.web.api.endpoints import ENDPOINTS
from tournament.classroom.grades.models import Grading
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Match, Tournament

_LINK = re.compile(r"""(?:href|src|value|data-[\w-]+)="((?:/|\?|http)[^"]*)"|"(http://[^"]+)\"""")
_SAME_FOR_EVERY_SITE = ("/static/", "/guide/", "/kit/", "/images/", "/runtime/", "/api/docs")
_BEARER_LINK = re.compile(r"/join/|/invitations/|/confirm/\w|[?&]key=|/unsubscribe/")
_API_OBJECTS = {
    "courses": (Course, "slug"),
    "tournaments": (Tournament, "slug"),
    "teams": (Team, "slug"),
    "agents": (Agent, "pk"),
    "matches": (Match, "pk"),
    "gradings": (Grading, "pk"),
}


def crawl(client, start):
    """Follow every link from the paths in `start`, and return each response's text by its path.

    Of the links that differ only in the values of their query, one is followed.
    """
    found, queue, seen = {}, deque(start), set()
    while queue:
        path = queue.popleft()
        parts = urlsplit(path)
        kind = (parts.path, *sorted(name for name, _ in parse_qsl(parts.query)))
        if kind in seen or any(one in parts.path for one in _SAME_FOR_EVERY_SITE):
            continue
        seen.add(kind)
        response, found[path] = fetch(client, path)
        assert response.status_code < 500, path
        links = [unescape(a or b) for a, b in _LINK.findall(found[path])]
        for link in filter(None, [*links, response.get("Location")]):
            url = urlsplit(urljoin(settings.SITE_URL + path, link))
            if url.netloc == urlsplit(settings.SITE_URL).netloc:
                queue.append(url.path + (f"?{url.query}" if url.query else ""))
    return found


def guessable(paths):
    """Leave out the links whose secret is all that protects them."""
    return [path for path in paths if not _BEARER_LINK.search(path)]


def api_paths():
    """Return the path of every readable API route, for every object that exists."""
    paths = []
    for template in (one.path for one in ENDPOINTS if one.method == "get"):
        keys = re.findall(r"{(\w+)/", template)
        for values in product(*map(_api_values, keys)):
            filled = re.sub(r"{[^}]+}", "{}", template).format(*values)
            paths += {API + filled, API + filled.replace("/red", "/blue")}
    return sorted(paths)


def _api_values(key):
    model, field = _API_OBJECTS.get(key, (None, None))
    return model.objects.values_list(field, flat=True) if model else [1]


def emails_to(address):
    sent = (one for one in mail.outbox if address in one.recipients())
    return {f"email {at}": f"{one.subject}\n{one.body}" for at, one in enumerate(sent)}
