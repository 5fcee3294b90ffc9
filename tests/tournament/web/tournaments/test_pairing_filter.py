"""Tests for the filter of a tournament's *Pairings* tab."""

import re
from html import unescape

import pytest
from django.http import QueryDict

from tests.tournament.factories import make_played_tournament
from tournament.web.tournaments.views import pages

pytestmark = pytest.mark.django_db
TAB = "/tournaments/spring-cup/jobs/"


def linked_queries(page):
    return [QueryDict(unescape(one)) for one in re.findall(r'<a href="\?([^"]*)"', page)]


def test_the_menu_the_status_links_and_the_pages_keep_each_others_choice(anonymous, monkeypatch):
    monkeypatch.setattr(pages, "PER_PAGE", 2)
    make_played_tournament(4)
    response = anonymous.get(TAB, {"team": "team-002", "state": "done"})
    assert response.context["page"].paginator.count == 3
    assert re.findall(r'<option value="(team-\d+)"( selected)?', response.text) == [
        (f"team-00{number}", " selected" * (number == 2)) for number in range(4)
    ]
    assert '<input type="hidden" name="state" value="done">' in response.text
    *states, following = linked_queries(response.text)
    assert {one.get("team") for one in states} == {"team-002"}
    assert following.dict() == {"page": "2", "state": "done", "team": "team-002"}


def test_an_unknown_team_selects_nothing_and_adds_no_parameter(anonymous):
    make_played_tournament(2)
    response = anonymous.get(TAB, {"team": "x&page=2"})
    assert response.context["page"].paginator.count == 0
    assert {one.get("team") for one in linked_queries(response.text)} == {"x&page=2"}
