"""The runtime images: shown and served to everybody, and nothing else with them."""

from __future__ import annotations

import gzip
import hashlib
import re

import pytest

from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.interpreter.labels import labelled
from tests.tournament.factories import make_tournament
from tests.tournament.web.agents.pages import Page
from tournament.processes.checks import check_images
from tournament.web.pages import images

pytestmark = pytest.mark.django_db
CONTENT = b"\0asm and some more"
OLD = b"\0asm of last year"


@pytest.fixture
def store(settings, monkeypatch):
    """The images of this site: CONTENT, which is the current one, and OLD."""
    settings.IMAGES = settings.VAR / "images"
    made = ImageStore(settings.IMAGES)
    made.add(OLD, "old")
    current = made.add(CONTENT, "new")
    monkeypatch.setattr(images, "current_image_or_none", lambda: current)
    return made


def name_of(data):
    return hashlib.sha256(data).hexdigest()


def test_an_image_is_served_under_its_name_to_everybody_and_for_ever(anonymous, store):
    response = anonymous.get(f"/images/{name_of(CONTENT)}.wasm")
    assert b"".join(response.streaming_content) == CONTENT
    assert response["Content-Type"] == "application/wasm"
    assert response["Content-Length"] == str(len(CONTENT))
    assert response["X-Content-Type-Options"] == "nosniff"
    assert "immutable" in response["Cache-Control"]
    assert name_of(CONTENT) in response["Content-Disposition"]
    again = anonymous.get(f"/images/{name_of(CONTENT)}.wasm", HTTP_IF_NONE_MATCH=response["ETag"])
    assert (again.status_code, again.content) == (304, b"")


@pytest.mark.parametrize(
    "name", ["0" * 64, "", "lock", "..", "%2e%2e%2fsecret_key", "A" * 64, "recipes%2fnew"]
)
def test_nothing_but_an_image_that_is_there_is_served(anonymous, store, settings, name):
    (settings.VAR / "secret_key.wasm").write_text("secret")
    assert anonymous.get(f"/images/{name}.wasm").status_code == 404


def test_the_page_says_what_to_type_and_links_the_image(anonymous, store):
    words = anonymous.get("/runtime/").text
    assert Page(words).faults == []
    assert f'value="{name_of(CONTENT)}"' in words
    assert f'href="/images/{name_of(CONTENT)}.wasm"' in words
    assert f"--image {name_of(CONTENT)[:12]}*.wasm" in words
    assert name_of(OLD)[:12] not in words


def test_an_older_image_is_offered_while_a_tournament_is_pinned_to_it(anonymous, store):
    make_tournament("Last year", state="finished", image=name_of(OLD))
    words = anonymous.get("/runtime/").text
    assert f'href="/images/{name_of(OLD)}.wasm"' in words
    assert "Last year" in words


def test_images_say_which_version_of_the_engine_they_are_of(anonymous, store, monkeypatch):
    current = store.keep(labelled(CONTENT, "pacman_engine 7"))
    monkeypatch.setattr(images, "current_image_or_none", lambda: current)
    make_tournament("Last year", state="finished", image=name_of(OLD))
    words = re.sub(r"<[^>]+>", "", anonymous.get("/runtime/").text)
    assert "Engine version7" in words
    assert "engine version 1 · Last year" in words


def test_the_doctor_names_the_image_that_a_tournament_needs_to_go_on(store):
    make_tournament("Old", state="finished", image="cd" * 32)
    make_tournament("Here", state="running", image=name_of(OLD))
    assert check_images(["default"]) == []
    make_tournament("Halfway", state="paused", image="ab" * 32)
    (found,) = check_images(["default"])
    assert "ab" * 32 in found.msg
    assert "Halfway" in found.msg
    assert "IMAGES_DIR" in found.hint


def test_without_an_image_the_page_tells_those_who_can_help_what_to_run(
    anonymous, client_of, ada, settings, monkeypatch
):
    settings.IMAGES = settings.VAR / "images"
    monkeypatch.setattr(images, "current_image_or_none", lambda: None)
    assert "image build" in client_of(ada).get("/runtime/").text
    assert "image build" not in anonymous.get("/runtime/").text


def test_the_page_says_how_a_match_is_proved(anonymous, store):
    words = anonymous.get("/runtime/").text
    commands = re.sub(r"<[^>]+>", "", words)
    assert "verify match.json" in commands
    proof = f"verify --replay-agents --archives . --image {name_of(CONTENT)[:12]}*.wasm match.json"
    assert proof in commands


def test_a_browser_finds_the_mark_where_it_looks_first(anonymous):
    response = anonymous.get("/favicon.ico")
    assert response.status_code == 302
    assert response["Location"].endswith(".svg")


@pytest.mark.parametrize(("takes", "packed"), [("gzip, br", True), ("gzip;q=0", False)])
def test_an_image_travels_compressed_to_whoever_takes_that(anonymous, store, takes, packed):
    content = b"large" * 20_000
    address = f"/images/{store.keep(content).sha256}.wasm"
    answer = anonymous.get(address, headers={"Accept-Encoding": takes})
    sent = b"".join(answer)
    assert (gzip.decompress(sent) if packed else sent) == content
    assert (answer["Image-Length"], "Content-Encoding" in answer) == ("100000", packed)
