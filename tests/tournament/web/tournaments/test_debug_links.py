"""Tests for the links from a pairing's page to the editor."""

import re

import pytest
from django.urls import reverse

from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion


@pytest.fixture
def crashed(rivals):
    """Return a pairing in which the first of the `rivals` crashed in every match."""
    cup = started_tournament(rivals)
    play_to_completion(crashes=rivals[:1])
    return cup.jobs.get()


def links(client, job):
    return re.findall(r'href="(/matches/\d+/debug/\w+/)"', client.get(job.get_absolute_url()).text)


def urls_of(team, job):
    return [
        reverse("replays:debug", args=[one.pk, "red" if one.red.team == team else "blue"])
        for one in job.matches.order_by("number")
    ]


def test_each_match_and_each_log_links_to_the_teams_own_side(crashed, rivals, client_of, bob, eve):
    for user, team in zip((bob, eve), rivals, strict=True):
        assert links(client_of(user), crashed) == urls_of(team, crashed) * 2


def test_staff_can_debug_both_sides_and_others_neither(
    crashed, rivals, client_of, ada, vic, anonymous
):
    both = urls_of(rivals[0], crashed) + urls_of(rivals[1], crashed)
    assert sorted(links(client_of(ada), crashed)) == sorted(both)
    assert links(client_of(vic), crashed) == links(anonymous, crashed) == []


def test_the_link_follows_the_exception_and_its_line(crashed, client_of, bob):
    html = client_of(bob).get(crashed.get_absolute_url()).text
    parts = re.findall(r"failure-head|failure-line|/debug/", html[html.index("job-logs") :])
    assert parts == ["failure-head", "failure-line", "/debug/"] * 3
