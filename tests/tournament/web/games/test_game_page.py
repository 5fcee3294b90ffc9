"""Tests of the *Game* page, its REST API, and the game's place in the tournament form."""

from __future__ import annotations

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from pacman_engine.layout import layout_names
from pacman_engine.teams.library import Library
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    upload_agent,
)
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.courses.models import Course
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.games import change_game
from tournament.pipeline.planning.drafts import create_tournament

pytestmark = pytest.mark.django_db
PAGE = "/instructor/game/"
LIBRARY = Library({"plans.py": b"DEPTH = 1\n"})


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def shown(staff):
    return form_with(staff.get(PAGE), "preset")


def test_an_option_replaces_the_preset_s_value_and_the_length_is_only_suggested(course, staff):
    assert "Nothing has changed." in staff.post(PAGE, shown(staff), follow=True).text
    create_tournament(course=course, name="Week 1", actor=None, length=600)
    make_tournament("Live", state="running")
    page = staff.post(PAGE, shown(staff) | {"preset": "points-for-kills"}, follow=True).text
    assert "Matches still have 1,200 moves; 3,000 is usual" in page
    assert "Updated to match: Week 1. Still different from the game: Week 1 (match length)." in page
    assert "Live has started and keeps its game." in page

    staff.post(
        PAGE,
        shown(staff) | {"preset": "full-sight", "kill_points": "1000", "mazes": "7", "layouts": []},
    )
    game, form = game_of(course), shown(staff)
    assert game.rules == "classic,sight=all,distances=none,kill_points=1000"
    assert (game.length, game.layouts) == (1200, ["RANDOM7"])
    assert (form["preset"], form["kill_points"], form["sight"]) == (["full-sight"], ["1000"], [""])


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"library": ("broken.py", b"def (")}, "does not compile"),
        ({"library": ("util.py", b"X = 1")}, "cannot replace modules of the agent API"),
        ({"library": ("big.py", b"#" * 3000)}, "larger than the limit"),
        ({"library": ("fine.py", b"X = 1"), "warning": "50"}, "Choose the file again"),
        ({"library": ("fine.py", b"X = 1"), "remove_library": "on"}, "not both"),
        ({"sight": "7", "preset": "other"}, "Select a valid choice"),
        ({"layouts": "gone", "mazes": "x"}, "Enter whole numbers"),
    ],
)
def test_bad_input_loses_nothing(course, staff, settings, changes, message):
    settings.UPLOAD_MAX_BYTES = 2000
    change_game(course, None, library=LIBRARY)
    data = shown(staff) | {"length": "777", **changes}
    if "library" in changes:
        data["library"] = SimpleUploadedFile(*changes["library"])
    page = staff.post(PAGE, data)
    assert page.status_code == 422
    assert message in page.text
    assert form_with(page, "seen")["length"] == ["777"]
    assert (game_of(course).length, game_of(course).library) == (1200, LIBRARY.sha256)


def test_the_library_is_added_kept_and_removed(course, staff):
    upload = SimpleUploadedFile("plans.py", LIBRARY.files["plans.py"])
    assert ">plans<" in staff.post(PAGE, shown(staff) | {"library": upload}, follow=True).text
    staff.post(PAGE, shown(staff) | {"length": "600"})
    assert game_of(course).library == LIBRARY.sha256
    staff.post(PAGE, shown(staff) | {"remove_library": "on"})
    assert game_of(course).library == ""


def test_a_colleague_s_change_is_not_overwritten_without_notice(course, staff):
    stale = shown(staff) | {"length": "600"}
    change_game(course, None, rules="legacy")
    page = staff.post(PAGE, stale)
    assert "someone else changed the game" in page.text
    assert game_of(course).rules == "legacy"
    staff.post(PAGE, form_with(page, "preset"))
    assert (game_of(course).rules, game_of(course).length) == ("modern", 600)


def test_an_archived_course_cannot_be_changed(course, staff):
    data = shown(staff) | {"preset": "legacy"}
    Course.objects.update(archived_at=timezone.now())
    staff.post(PAGE, data)
    assert game_of(course).rules == "modern"


def test_the_tournament_form_has_the_game_and_follows_a_change_while_it_is_open(course, staff):
    rules = "modern,kill_points=3"
    change_game(course, None, rules=rules, limits={"move": 5}, layouts=["meadow", "RANDOM7"])
    page = staff.get("/tournaments/new/")
    data = form_with(page, "rules")
    assert [data[name][0] for name in ("rules", "move", "layouts", "mazes")] == [
        rules, "5", "meadow", "7",
    ]  # fmt: skip
    assert page.context["summary"].endswith("Rules: Modern with 3 points per kill.")
    data["length"] = "300"
    preview = staff.post("/tournaments/new/", data | {"preview": "1"})
    assert preview.context["summary"].endswith("from the course's game in its match length.")

    change_game(course, None, rules="legacy", length=3000)
    assert (
        "changed while you were editing" in staff.post("/tournaments/new/", data, follow=True).text
    )
    assert Tournament.objects.values_list("rules", "length").get() == ("legacy", 300)


def test_a_started_tournament_names_its_rules_and_differences(course, staff):
    tournament = make_tournament(state="finished", rules="full-sight", library="a" * 64)
    page = staff.get(f"{tournament.get_absolute_url()}settings/").text
    assert "<dd>Full sight</dd>" in page
    assert "in its rules, match length, layouts and library." in page


def test_the_api_changes_only_what_it_is_sent(course, ada):
    api, url = api_client(ada), f"{API}/courses/{course.slug}"

    def send(method, path, **body):
        return getattr(api, method)(url + path, body, content_type="application/json")

    send("patch", "/game", rules="Mini_Contest", limits={"move": 5}, maze_seeds=[7])
    upload = SimpleUploadedFile("plans.py", LIBRARY.files["plans.py"])
    assert api.post(f"{url}/game/library", {"file": upload}).json()["message"] == "Game saved."
    refused = send("patch", "/game", rules="classic,speed=2", length=600)
    assert "no rule option named 'speed'" in refused.json()["detail"]
    assert (
        api.post(f"{url}/game/library", {"file": SimpleUploadedFile("a.py", b"(")}).status_code
        == 422
    )
    game = send("patch", "/game", limits={"startup": 5}).json()
    assert (game["rules"], game["length"], game["maze_seeds"]) == ("mini-contest", 1200, [7])
    assert (game["limits"]["move"], game["library"]["modules"]) == (5, ["plans"])

    assert send("post", "/tournaments", name="Usual").json()["rules"] == "mini-contest"
    send("post", "/tournaments", name="Own", layouts=["meadow"], rules="modern, sight=all")
    assert set(map(str, Tournament.objects.values_list("rules", "layouts"))) == {
        "('mini-contest', ['RANDOM7'])",
        "('modern,sight=all', ['meadow'])",
    }
    assert api.delete(f"{url}/game/library").json()["library"] is None


def test_practice_offers_the_game_s_layouts(course, bob, bobs_team, client_of):
    ready_agent(bobs_team, bob)
    change_game(course, None, layouts=["meadow", "RANDOM7"])
    page = client_of(bob).get(reverse("practice:index"))
    assert form_with(page, "boards")["boards"] == ["meadow", "RANDOM7"]


def test_a_library_that_cannot_be_imported_changes_nothing(course, staff, runtime_image):
    upload = SimpleUploadedFile("plans.py", b"1 / 0")
    page = staff.post(PAGE, shown(staff) | {"library": upload, "length": "600"})
    assert (page.status_code, "ZeroDivisionError" in page.text) == (422, True)
    assert (game_of(course).pk, course.libraries.count()) == (None, 0)


def test_a_library_that_drops_what_a_team_imports_changes_nothing(
    course, ada, bob, bobs_team, staff, runtime_image
):
    change_game(course, None, library=LIBRARY)
    complete_check(upload_agent(bobs_team, bob, b"import plans\n" + SOURCE), READY)
    page = staff.post(PAGE, shown(staff) | {"library": SimpleUploadedFile("other.py", b"A = 1")})
    upload = {"file": SimpleUploadedFile("other.py", b"A = 1")}
    answer = api_client(ada).post(f"{API}/courses/first/game/library", upload)
    for refusal in (page, answer):
        assert (refusal.status_code, f"{bobs_team.name} needs" in refusal.text) == (422, True)
    assert game_of(course).library == LIBRARY.sha256


def test_a_library_s_missing_dependency_is_named_at_the_upload(course, ada, runtime_image):
    upload = SimpleUploadedFile("plans.py", b"import absent\ndef go():\n    absent.go()\n")
    answer = api_client(ada).post(f"{API}/courses/first/game/library", {"file": upload}).json()
    assert (answer["library"]["modules"], "absent" in answer["message"]) == (["plans"], True)


def test_the_ticked_layouts_are_the_ones_that_are_played(course, staff):
    every = shown(staff)["layouts"]
    assert every == layout_names()
    assert staff.get(PAGE).text.count('<svg class="layout-drawing"') == len(every)
    assert staff.post(PAGE, shown(staff) | {"layouts": []}).status_code == 422
    for ticked, stored in ((every[:-1], every[:-1]), (every, [])):
        staff.post(PAGE, shown(staff) | {"layouts": ticked})
        assert (game_of(course).layouts, shown(staff)["layouts"]) == (stored, ticked)
