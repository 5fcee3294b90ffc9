"""Tests for adding a course's own layouts, downloading them and using them in tournaments."""

from __future__ import annotations

import io
import re
import zipfile

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from pacman_engine.layout import Layout, layout_names, load_layout
from tests.tournament.classroom.submission_downloads.downloads import zipped
from tests.tournament.factories import add_agent, make_tournament
from tests.tournament.web.layouts.sample_layout import YARD, make_layout
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.planning.start import start_tournament

pytestmark = pytest.mark.django_db
ADD = "/layouts/new/"


def layout_file(data: bytes, name="Yard 2.lay"):
    return SimpleUploadedFile(name, data)


def test_an_instructor_adds_a_layout_as_text(client_of, ada):
    page = client_of(ada).post(
        ADD, {"name": "Yard", "text": YARD.replace("\n", "\r\n")}, follow=True
    )
    assert "Yard added" in page.content.decode()
    row = CourseLayout.objects.get()
    assert (row.name, row.text, row.added_by) == ("Yard", YARD, ada)


def test_an_uploaded_file_supplies_the_name_and_may_be_utf16(client_of, ada):
    client_of(ada).post(ADD, {"file": layout_file(YARD.encode("utf-16"))})
    row = CourseLayout.objects.get()
    assert (row.name, row.text) == ("Yard 2", YARD)


@pytest.mark.parametrize("is_zipped", [False, True])
def test_several_layouts_are_added_and_unusable_ones_are_named(client_of, ada, is_zipped):
    texts = {"a.lay": YARD, "b.lay": YARD.replace("%  .  .  %", "%5      6%"), "twin.lay": YARD}
    files = {name: text.encode() for name, text in (texts | {"broken.lay": "%"}).items()}
    files = {"all.zip": zipped(files | {"__MACOSX/._a.lay": b"\0"})} if is_zipped else files

    def post(url):
        uploads = [layout_file(data, name) for name, data in files.items()]
        return client_of(ada).post(url, {"file": uploads}, follow=True).text

    assert "data-text" not in post("/layouts/look/")  # The script would drop the chosen files.
    page = post(ADD)
    assert [row.name for row in CourseLayout.objects.all()] == ["a", "b"]
    assert ("twin.lay" in page, "broken.lay" in page, "MACOSX" in page) == (True, True, False)


def test_an_error_shows_line_and_column_and_keeps_the_input(client_of, ada):
    wrong = YARD.replace("%1 .", "%1 x")
    response = client_of(ada).post(ADD, {"file": layout_file(wrong.encode())})
    html = response.content.decode()
    assert response.status_code == 422
    assert "Line 4, column 4" in html
    assert wrong in html
    assert 'value="Yard 2"' in html
    assert not CourseLayout.objects.exists()


def test_an_unfair_layout_is_added_with_a_warning(client_of, ada):
    data = {"name": "Slope", "text": YARD.replace("%1 .", "%1  ")}
    page = client_of(ada).post(ADD, data, follow=True).content.decode()
    assert "not symmetric: line 4, column 4 is empty" in page
    assert CourseLayout.objects.exists()


@pytest.mark.parametrize(
    ("data", "sentence"),
    [
        ({"text": ""}, "The layout is empty"),
        ({"text": YARD.replace(".", " ")}, "no food in the left half"),
        ({"text": load_layout("meadow").text}, "under the name meadow"),
        ({"name": ""}, "Enter a name"),
        ({"name": "Meadow"}, "this name already exists"),
        ({"name": "old YARD"}, "this name already exists"),
        ({"name": "random7"}, "reserved for random mazes"),
        ({"name": "a/b"}, "cannot contain “/”"),
        ({"name": "x" * 41}, "at most 40"),
        ({"file": layout_file(b"PK\3\4")}, "must be plain text"),
        ({"file": layout_file(b"%" * 100_000)}, "too large"),
    ],
)
def test_an_invalid_layout_is_rejected_with_a_message(client_of, ada, data, sentence):
    make_layout(text=YARD.replace("%  .  .  %", "%        %"))
    response = client_of(ada).post(ADD, {"name": "Yard", "text": YARD, **data})
    assert response.status_code == 422
    assert sentence in response.content.decode()
    assert CourseLayout.objects.count() == 1


def test_a_layout_is_previewed_while_it_is_edited(client_of, ada):
    browser = client_of(ada)
    html = browser.post("/layouts/look/", {"text": YARD[:-1]}).content.decode()
    assert "<svg" in html
    assert "Line 5 of the layout has 9 characters, but line 1 has 10" in html
    html = browser.post(
        "/layouts/look/", {"text": "", "file": layout_file(YARD.encode())}
    ).content.decode()
    assert "fair to both sides" in html
    assert f'data-text="{YARD}" data-name="Yard 2"' in html


def test_students_can_download_the_course_layouts(anonymous):
    make_layout()
    make_layout("Später", YARD.replace(".", "o", 1))
    page = anonymous.get("/layouts/").content.decode()
    assert re.findall(r'href="(/layouts/[^"]+\.lay)"', page) == [
        "/layouts/Old%20yard.lay",
        "/layouts/Sp%C3%A4ter.lay",
    ]
    file = anonymous.get("/layouts/Old%20yard.lay")
    assert file["Content-Disposition"] == 'attachment; filename="Old yard.lay"'
    assert Layout.parse(file.getvalue().decode()).text == YARD
    with zipfile.ZipFile(io.BytesIO(anonymous.get("/layouts/all.zip").getvalue())) as packed:
        assert packed.namelist() == ["Old yard.lay", "Später.lay"]
    assert anonymous.get("/layouts/meadow.lay").status_code == 404


def test_a_tournament_is_played_on_the_layouts_of_the_course(
    client_of, ada, bobs_team, eves_team, runtime_image
):
    make_layout()
    for team in (bobs_team, eves_team):
        add_agent(team)
    url = reverse("tournaments:create")
    assert (
        "Old yard (10\N{MULTIPLICATION SIGN}5)"
        in client_of(ada).post(url, {"preview": "game"}).text
    )
    tournament = make_tournament(layouts=["Old yard", "meadow"])
    start_tournament(tournament=tournament, actor=ada)
    matches = tournament.jobs.get().spec["matches"]
    boards = {match["layout_name"]: match["layout"] for match in matches}
    assert boards == {"Old yard": YARD, "meadow": load_layout("meadow").text}


def test_a_layout_in_use_can_be_retired_but_not_removed(client_of, ada, anonymous):
    row, browser = make_layout(), client_of(ada)
    tournament = make_tournament(layouts=["Old yard", "meadow"])
    for action in ("remove", "retire"):
        browser.post(f"/layouts/{row.pk}/{action}/")
    row.refresh_from_db()
    assert row.retired
    assert "Old yard" not in anonymous.get("/layouts/").content.decode()
    chosen = 'value="Old yard"'
    assert chosen not in browser.get(reverse("tournaments:create")).content.decode()
    edit = reverse("tournaments:edit", args=[tournament.slug])
    assert chosen in browser.get(edit, follow=True).content.decode()
    browser.post(f"/layouts/{row.pk}/offer/")
    assert chosen in browser.get(reverse("tournaments:create")).content.decode()


def test_an_unused_layout_can_be_removed(client_of, ada):
    client_of(ada).post(f"/layouts/{make_layout().pk}/remove/")
    assert not CourseLayout.objects.exists()


def test_only_instructors_see_which_draft_tournaments_use_a_layout(client_of, ada, anonymous):
    make_layout()
    make_tournament("Secret cup", layouts=["Old yard", "meadow"])
    assert "Secret cup" in client_of(ada).get("/layouts/").content.decode()
    assert "Secret cup" not in anonymous.get("/layouts/").content.decode()


def test_all_layouts_are_preselected_for_a_new_tournament(client_of, ada):
    make_layout()
    page = client_of(ada).get(reverse("tournaments:create")).content.decode()
    boxes = re.findall(r'name="layouts" value="([^"]+)"', page)
    assert boxes == ["Old yard", *layout_names()]
    assert not Tournament.objects.exists()


def test_a_whole_folder_of_files_can_be_chosen(client_of, ada):
    files = [layout_file(YARD.encode(), f"{number}.lay") for number in range(40)]
    assert client_of(ada).post(ADD, {"file": files}).url == "/layouts/"
