"""Tests for choosing and previewing the mazes of the original generator."""

import pytest

from pacman_engine.layout import load_layout
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.course_files.steps import GAME
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.games import change_game, copy_game

NEW = "/tournaments/new/?preset=practice"


@pytest.fixture
def staff(course, client_of, ada):
    return client_of(ada)


def save(staff, url, field, **changes):
    return staff.post(url, form_with(staff.get(url), field) | changes)


def test_the_games_generator_makes_its_mazes_and_those_of_new_tournaments(staff, course):
    save(staff, GAME, "preset", mazes="RANDOM53, 7", maze_dialect="py2", layouts=[])
    assert game_of(course).layouts == ["RANDOM53-py2", "RANDOM7-py2"]
    assert "RANDOM53-py2" in staff.get("/layouts/").text
    save(staff, GAME, "preset", mazes="", layouts=["meadow"])
    save(staff, NEW, "name", mazes="13", layouts=[])
    assert Tournament.objects.get().layouts == ["RANDOM13-py2"]


def test_saving_a_form_again_keeps_mazes_of_every_generator(staff, course):
    mazes = ["RANDOM4", "RANDOM5-py2", "RANDOM5-py3-62"]
    change_game(course, None, layouts=mazes, maze_dialect="py2")
    save(staff, GAME, "preset", length=600)
    save(staff, NEW, "name")
    cup = Tournament.objects.get()
    shown = form_with(staff.get(f"{cup.get_absolute_url()}settings/"), "name")
    assert staff.post(f"{cup.get_absolute_url()}edit/", shown | {"rounds": 20}).status_code == 302
    cup.refresh_from_db()
    assert (sorted(game_of(course).layouts), sorted(cup.layouts), cup.rounds) == (mazes, mazes, 20)


def test_a_game_can_have_twenty_mazes(staff, course):
    save(staff, GAME, "preset", mazes=" ".join(map(str, range(20))), layouts=[])
    assert len(game_of(course).layouts) == 20


def test_the_next_course_keeps_the_generator(course, robotics):
    change_game(course, None, maze_dialect="py2")
    copy_game(former=course, course=robotics)
    assert game_of(robotics).maze_dialect == "py2"


@pytest.mark.parametrize(
    "changes",
    [
        {"mazes": "0", "maze_dialect": "py2"},
        {"mazes": "1" * 30, "maze_dialect": "py2"},
        {"mazes": "5", "maze_dialect": "py4"},
        {"layouts": ["RANDOM5-py4"]},
        {"mazes": " ".join(map(str, range(21)))},
    ],
    ids=str,
)
@pytest.mark.parametrize(("url", "field"), [(GAME, "preset"), (NEW, "name")])
def test_a_bad_maze_changes_nothing(staff, course, url, field, changes):
    assert save(staff, url, field, **changes).status_code == 422
    assert (game_of(course).pk, Tournament.objects.count()) == (None, 0)


@pytest.mark.parametrize("typed", ["53", " random53 ", "RANDOM53-py2"])
def test_a_seed_is_previewed_in_every_dialect(staff, typed):
    cards = staff.get("/layouts/", {"seed": typed}).context["mazes"].cards
    assert [card.layout for card in cards[:2]] == [
        *map(load_layout, ["RANDOM53", "RANDOM53-py3-60"])
    ]


@pytest.mark.parametrize("typed", ["1" * 30, "-1", "five"])
def test_a_bad_seed_is_explained(staff, typed):
    mazes = staff.get("/layouts/", {"seed": typed}).context["mazes"]
    assert (mazes.cards, bool(mazes.error)) == ([], True)


def test_the_api_takes_a_dialect_and_mazes_names(course, ada):
    client, url = api_client(ada), f"{API}/courses/first/"
    body = {"maze_seeds": [53], "maze_dialect": "py3-62", "layouts": ["RANDOM4294967301-py2"]}
    assert client.patch(f"{url}game", body, "application/json").json().items() >= body.items()
    client.post(f"{url}tournaments", {"name": "Cup"}, "application/json")
    assert Tournament.objects.get().layouts == ["RANDOM53-py3-62", "RANDOM4294967301-py2"]
    assert client.patch(f"{url}game", {"maze_seeds": [0]}, "application/json").status_code == 422
