"""Tests for the front page and the typeface."""

import re
from pathlib import Path

import pytest
from django.contrib.staticfiles.finders import find
from PIL import Image

from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.results.replays.models import Gif

pytestmark = pytest.mark.django_db
DIGEST = "5e" * 32


def match_url(client):
    return re.search(r'<img src="([^"]+)"', client.get("/").text)[1]


def played_with_gif(teams, **how):
    cup = started_tournament(teams)
    play_to_completion(**how)
    assert Gif.objects.update(state="done", sha256=DIGEST, still_sha256=DIGEST)
    return cup


def test_a_new_site_plays_a_match_and_has_no_empty_card(anonymous, client_of, bob):
    for client in (anonymous, client_of(bob)):
        assert 'class="card' not in client.get("/").text
        with Image.open(find(match_url(client).removeprefix("/static/"))) as image:
            assert image.is_animated


def test_the_courses_own_match_plays_only_while_it_is_public(rivals, anonymous):
    sample = match_url(anonymous)
    cup = played_with_gif(rivals)
    assert DIGEST in match_url(anonymous)
    controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    assert match_url(anonymous) == sample


def test_a_forfeited_match_is_not_shown(rivals, anonymous):
    played_with_gif(rivals, crashes=rivals[:1])
    assert DIGEST not in match_url(anonymous)


def test_browsers_may_cache_the_typeface_permanently(anonymous):
    names = re.findall(r"url\((.+?)\)", Path(find("fonts/inter.css")).read_text("utf-8"))
    assert names
    for name in names:
        assert "immutable" in anonymous.head(f"/static/fonts/{name}")["Cache-Control"]
