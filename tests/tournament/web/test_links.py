"""Tests that follow every link on every page that a role can reach."""

import re
from collections import deque
from datetime import date
from html import unescape
from urllib.parse import parse_qs, urljoin, urlsplit

import pytest
from django.urls import resolve

from tests.tournament.classroom.grades.publishing import publish
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.domain.filled_course import fill_course
from tests.tournament.factories import enter_teams, finish_job, make_tournament, store_totals
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Agent, Check
from tournament.domain.permissions import Audience
from tournament.domain.tournaments.models import HIDDEN, Match

LINK = re.compile(r'<a\b[^>]*?\shref="([^"#]+)')
# These are the same for every role and expensive to build, and they have tests of their own.
NOT_FOLLOWED = ("/guide/", "/kit/", "/images/", "/static/")


@pytest.fixture
def term(course, job, people, bob, eve, vic, make_user, bobs_team, eves_team):
    """A course with every kind of page, a graded series, a hidden run and a draft."""
    fill_course(course, job, member=bob, rival=eve, invitee=make_user("ivy"), volunteer=vic)
    series = Series.objects.get()
    for day, shown_until in ((1, None), (2, HIDDEN)):
        fields = {"series": series, "night": date(2026, 10, day), "shown_until": shown_until}
        run = make_tournament(f"Run {day}", state="finished", **fields)
        finish_job(*enter_teams(run, [bobs_team, eves_team]))
        store_totals(run)
    Match.objects.update(replay_sha256=job.matches.first().replay_sha256)
    Agent.objects.update(sha256=bobs_team.agents.earliest("pk").sha256)
    Check.objects.bulk_create(
        Check(agent=one, state="done") for one in Agent.objects.filter(check_row=None)
    )
    make_tournament("Draft", all_ready=True)
    grading = Grading.objects.create(
        course=course, series=series, name="Runs", parts=parts_of(participation=10), weight=1
    )
    assert publish(people[Audience.INSTRUCTOR], grading)


def broken_links(client):
    """Return the links that end in an error, and the names of the views that were reached.

    Links that differ only in the values of their query, such as a page number, are followed once.
    """
    queue, seen, broken, views = deque([("/", "")]), {("/",)}, [], set()
    while queue:
        url, source = queue.popleft()
        response = client.get(url, follow=True)
        content = response.getvalue()
        if response.status_code >= 400:
            broken.append(f"{url} on {source}: {response.status_code}")
            continue
        path = response.request["PATH_INFO"]
        views.add(getattr(response.wsgi_request.resolver_match, "view_name", ""))
        is_page = response["Content-Type"].startswith("text/html")
        for href in LINK.findall(content.decode()) if is_page else ():
            link = urlsplit(urljoin(path, unescape(href)))
            key = (link.path, *sorted(parse_qs(link.query)))
            if not (link.scheme or key in seen or link.path.startswith(NOT_FOLLOWED)):
                seen.add(key)
                queue.append((link.geturl(), url))
    return broken, views


@pytest.mark.parametrize(
    "role",
    list(Audience),
)
def test_every_link_works_for_the_role_that_sees_it(term, people, role):
    broken, views = broken_links(people[role])
    assert not broken, "\n".join(broken)
    assert "tournaments:job" in views
    assert role != Audience.MEMBER or resolve("/my-team/grades/").view_name in views
