"""Tests that the Play page and the pages about rules follow the course's game."""

from __future__ import annotations

import pytest

from pacman_engine.teams.library import MAX_ANALYSED_BYTES, Library
from tests.tournament.web.library.games import LIBRARY, set_game
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.django_db
GAME = {"rules": "points-for-kills", "length": 3000, "layouts": ["citadel", "glowworm"]}


def test_play_gets_the_courses_game(course, anonymous):
    game = set_game(course, LIBRARY, **GAME)
    page = anonymous.get("/play/").context
    given = page["given"]
    assert given["game"] == game.document()
    assert list(given["boards"]) == GAME["layouts"]
    assert page["first_layout"] == given["board"] == "citadel"
    assert anonymous.get(given["library"]["url"]).getvalue() == LIBRARY.to_zip()


def test_only_library_modules_that_need_numpy_ask_for_its_image(course, anonymous):
    files = {
        "graphs/__init__.py": b"def to_array():\n    import numpy\n" + b"#" * MAX_ANALYSED_BYTES,
        "graphs/tests/test_arrays.py": b"import numpy\n",
        "learning/deep.py": b"import numpy as np\n",
        "policies.py": b"from learning import deep\n",
    }
    set_game(course, Library(files))
    library = anonymous.get("/play/").context["given"]["library"]
    assert library["numpyModules"] == ["learning", "policies"]


@pytest.mark.parametrize("path", ["/rules/", "/play/"])
def test_the_rules_describe_the_courses_game(course, anonymous, path):
    usual = anonymous.get(path).text
    assert "carry it home" in usual
    assert "1,200 moves (300 per agent)" in usual
    assert 'href="/library/"' not in usual
    set_game(course, LIBRARY, limits={"warning": 0.25}, **GAME)
    text = anonymous.get(path).text
    for part in ("scores 3 points", "3,000 moves", "has eaten all but 2", "0.25 s", '"/library/"'):
        assert part in text
    assert "carry it home" not in text
    assert "drops its food" not in text


def test_site_pages_mention_a_game_only_to_those_who_may_see_it(course, anonymous):
    def mentions():
        guide, start = (anonymous.get(path).text for path in ("/guide/rules/", "/get-started/"))
        return "3 points per kill and red moving first; 3,000" in guide, '"/library/"' in start

    assert "describes the default game" not in anonymous.get("/guide/rules/").text
    assert mentions() == (False, False)
    set_game(course, LIBRARY, **GAME)
    assert mentions() == (True, True)
    Course.objects.update(is_private=True)
    assert mentions() == (False, False)
