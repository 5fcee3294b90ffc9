"""Tests for reading and downloading a course's library."""

from __future__ import annotations

import gzip

import pytest

from pacman_engine.teams.library import Library
from tests.tournament.web.library.games import LIBRARY, set_game
from tournament.classroom.courses.lifecycle import create_course
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.django_db


def test_the_index_lists_the_modules_and_the_top_folder(course, anonymous):
    assert "has no library" in anonymous.get("/library/").text
    assert anonymous.get("/library/files/paths.py").status_code == 404
    set_game(course, LIBRARY)
    page = anonymous.get("/library/")
    assert "<code>paths</code>" in page.text
    assert [one.name for one in page.context["entries"]] == ["tools/", "paths.py"]
    folder = anonymous.get(page.context["entries"][0].url)
    assert [one.name for one in folder.context["entries"]] == ["__init__.py", "table.bin"]


def test_a_file_is_shown_as_text_or_explained(course, anonymous):
    set_game(course, Library({**LIBRARY.files, "long.txt": b"\n" * 20_000}))
    assert ">    return &#x27;&lt;b&gt;&#x27;</li>" in anonymous.get("/library/files/paths.py").text
    assert "is not text" in anonymous.get("/library/files/tools/table.bin").text
    assert "is empty" in anonymous.get("/library/files/tools/__init__.py").text
    assert "too long" in anonymous.get("/library/files/long.txt").text
    assert anonymous.get("/library/files/tool").status_code == 404


def test_an_earlier_library_is_still_sent_compressed_and_cacheable(course, anonymous):
    set_game(course, LIBRARY)
    set_game(course, Library({"other.py": b""}))
    url = f"/library/{LIBRARY.sha256}.zip"
    response = anonymous.get(url, HTTP_ACCEPT_ENCODING="gzip")
    assert gzip.decompress(response.getvalue()) == anonymous.get(url).getvalue() == LIBRARY.to_zip()
    assert response["Cache-Control"] == "private, max-age=31536000, immutable"


def test_a_library_stays_within_its_course(course, anonymous, ada):
    set_game(course, LIBRARY)
    create_course(name="Robotics", owner=ada, is_private=False)
    Course.objects.filter(pk=course.pk).update(is_private=True)
    url = f"library/{LIBRARY.sha256}.zip"
    assert anonymous.get(f"/courses/robotics/{url}").status_code == 404
    for path in (url, "library/", "library/files/paths.py"):
        assert anonymous.get(f"/courses/{course.slug}/{path}").status_code == 403
