"""Tests for the runtime image page and its public downloads."""

from __future__ import annotations

import gzip
import hashlib
import re

import pytest

from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.interpreter.labels import with_label
from tests.tournament.factories import make_tournament
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.processes.checks import check_images
from tournament.web.pages import runtime_images

pytestmark = pytest.mark.django_db
CONTENT = b"\0asm and some more"
OLD = b"\0asm of last year"


@pytest.fixture
def store(settings, monkeypatch):
    """The site's image store, with `CONTENT` as the current image and `OLD` as an earlier image."""
    settings.IMAGES = settings.VAR / "images"
    made = ImageStore(settings.IMAGES)
    made.add(OLD, "old")
    current = made.add(CONTENT, "new")
    monkeypatch.setattr(runtime_images, "current_image_or_none", lambda: current)
    return made


def sha256_of(data):
    return hashlib.sha256(data).hexdigest()


def test_an_image_is_served_publicly_by_hash_and_cached_permanently(anonymous, store):
    response = anonymous.get(f"/images/{sha256_of(CONTENT)}.wasm")
    assert b"".join(response.streaming_content) == CONTENT
    assert response["Content-Type"] == "application/wasm"
    assert response["Content-Length"] == str(len(CONTENT))
    assert response["X-Content-Type-Options"] == "nosniff"
    assert "immutable" in response["Cache-Control"]
    assert sha256_of(CONTENT) in response["Content-Disposition"]
    again = anonymous.get(f"/images/{sha256_of(CONTENT)}.wasm", HTTP_IF_NONE_MATCH=response["ETag"])
    assert (again.status_code, again.content) == (304, b"")


@pytest.mark.parametrize(
    "name", ["0" * 64, "", "lock", "..", "%2e%2e%2fsecret_key", "A" * 64, "recipes%2fnew"]
)
def test_only_existing_images_are_served(anonymous, store, settings, name):
    (settings.VAR / "secret_key.wasm").write_text("secret")
    assert anonymous.get(f"/images/{name}.wasm").status_code == 404


def test_the_page_shows_the_commands_and_links_to_the_image(anonymous, store):
    html = anonymous.get("/runtime/").text
    assert HtmlChecker(html).faults == []
    assert f'value="{sha256_of(CONTENT)}"' in html
    assert f'href="/images/{sha256_of(CONTENT)}.wasm"' in html
    assert f"--image {sha256_of(CONTENT)[:12]}*.wasm" in html
    assert sha256_of(OLD)[:12] not in html


def test_an_older_image_is_offered_while_a_tournament_is_pinned_to_it(anonymous, store):
    make_tournament("Last year", state="finished", image=sha256_of(OLD))
    html = anonymous.get("/runtime/").text
    assert f'href="/images/{sha256_of(OLD)}.wasm"' in html
    assert "Last year" in html


def test_the_page_shows_each_images_engine_version(anonymous, store, monkeypatch):
    current = store.keep(with_label(CONTENT, "pacman_engine 7"))
    monkeypatch.setattr(runtime_images, "current_image_or_none", lambda: current)
    make_tournament("Last year", state="finished", image=sha256_of(OLD))
    html = re.sub(r"<[^>]+>", "", anonymous.get("/runtime/").text)
    assert "Engine version7" in html
    assert "engine version 1 · Last year" in html


def test_doctor_reports_a_missing_image_of_an_unfinished_tournament(store):
    make_tournament("Old", state="finished", image="cd" * 32)
    make_tournament("Here", state="running", image=sha256_of(OLD))
    assert check_images(["default"]) == []
    make_tournament("Halfway", state="paused", image="ab" * 32)
    (found,) = check_images(["default"])
    assert "ab" * 32 in found.msg
    assert "Halfway" in found.msg
    assert "IMAGES_DIR" in found.hint


def test_without_an_image_only_instructors_see_the_build_command(
    anonymous, client_of, ada, settings, monkeypatch
):
    settings.IMAGES = settings.VAR / "images"
    monkeypatch.setattr(runtime_images, "current_image_or_none", lambda: None)
    assert "image build" in client_of(ada).get("/runtime/").text
    assert "image build" not in anonymous.get("/runtime/").text


def test_the_page_explains_how_to_verify_a_match(anonymous, store):
    html = anonymous.get("/runtime/").text
    commands = re.sub(r"<[^>]+>", "", html)
    assert "verify match.json" in commands
    proof = (
        f"verify --replay-agents --archives . --image {sha256_of(CONTENT)[:12]}*.wasm match.json"
    )
    assert proof in commands


def test_favicon_ico_redirects_to_the_svg_icon(anonymous):
    response = anonymous.get("/favicon.ico")
    assert response.status_code == 302
    assert response["Location"].endswith(".svg")


@pytest.mark.parametrize(("takes", "packed"), [("gzip, br", True), ("gzip;q=0", False)])
def test_an_image_is_gzipped_if_the_client_accepts_it(anonymous, store, takes, packed):
    content = b"large" * 20_000
    url = f"/images/{store.keep(content).sha256}.wasm"
    response = anonymous.get(url, headers={"Accept-Encoding": takes})
    sent = b"".join(response)
    assert (gzip.decompress(sent) if packed else sent) == content
    assert (response["Image-Length"], "Content-Encoding" in response) == ("100000", packed)
