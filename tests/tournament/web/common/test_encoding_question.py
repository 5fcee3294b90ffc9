"""Tests for the question that every import asks about a file that is not Unicode."""

import random
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from pacman_engine.layout import load_layout
from tests.tournament.classroom.rosters.import_helpers import PAGE, import_roster, roster_entry
from tests.tournament.classroom.submission_downloads.downloads import agent, zipped_in
from tests.tournament.page_forms import Page
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.similarity.course_references import solutions_of
from tournament.classroom.similarity.models import ReferenceSource
from tournament.classroom.submission_import import staging
from tournament.domain.courses.models import Enrolment
from tournament.domain.layouts.models import CourseLayout

MARKS = "/instructor/gradebook/columns/new/"
SUBMISSIONS = "/instructor/import/"
TEAMS = {f"{name}/myTeam.py": agent(name) for name in ("김민준", "이서연")}


@pytest.fixture
def staff(course, client_of, ada):
    return client_of(ada)


def upload(client, url, data, filename="list.csv", **fields):
    return Page(
        client.post(url, {"file": SimpleUploadedFile(filename, data), **fields}, follow=True)
    )


def choices(page):
    return page.tree.xpath("//button[@name='encoding']/@value")


def stored_files(course):
    return [path for path in staging.folder_of(course.pk).rglob("*") if path.is_file()]


@pytest.mark.parametrize(
    ("encoding", "name"),
    [("cp1252", "Núñez"), ("cp949", "김민준"), ("cp950", "許功蓋"), ("cp1255", "כהן")],
    ids=["western", "korean", "traditional-chinese", "hebrew"],
)
def test_a_roster_is_imported_with_the_names_that_the_user_picks(staff, course, encoding, name):
    question = upload(staff, PAGE, f"Last name;Email\r\n{name};a@uni.example\r\n".encode(encoding))
    assert not Enrolment.objects.filter(email="a@uni.example")
    assert not stored_files(course)
    question.press(name).press(r"Import \d")
    assert roster_entry("a").last_name == name


def test_a_wrong_choice_for_a_roster_is_corrected_in_the_preview(staff):
    question = upload(staff, PAGE, "Last name;Email\nŻółć;a@uni.example\n".encode("cp1250"))
    question.press("Western European$").press("Change encoding").press("Żółć").press(r"Import \d")
    assert roster_entry("a").last_name == "Żółć"


def test_a_wrong_choice_for_marks_keeps_the_other_fields(staff):
    import_roster(staff, "Name,Email\nAda Quill,a@uni.example\n")
    data = "Name;Report;Comment\r\nAda Quill;17;część\r\n".encode("cp1250")
    question = upload(staff, MARKS, data, name="Report", maximum=20, preview="on")
    question.press("Western European$").press("Change encoding").press("część").press(r"\b1\b")
    assert (Grading.objects.get().name, Override.objects.get().comment) == ("Report", "część")


@pytest.mark.parametrize("url", [SUBMISSIONS, f"/courses/first{SUBMISSIONS}"])
def test_a_wrong_choice_for_submissions_replaces_the_staged_download(staff, course, url):
    question = upload(staff, url, zipped_in("cp949", TEAMS), "teams.zip")
    review = question.press(r"Western European \(DOS").press("Change encoding").press("김민준")
    (staged,) = staging.unconfirmed(course)
    assert {team.name for team in staged.download.teams} == {"김민준", "이서연"}
    review.press("^Discard")
    assert not stored_files(course)


@pytest.mark.parametrize("answer", ["", "cp1252"])
@pytest.mark.parametrize(
    ("encoding", "rest"), [("utf-8-sig", b"S\xf8ren,b@x.edu"), ("utf-16", b"S")]
)
def test_damaged_unicode_is_refused_with_its_line(staff, encoding, rest, answer):
    data = "Name,Email\nJörg,a@uni.example\n".encode(encoding) + rest
    page = upload(staff, PAGE, data, encoding=answer)
    assert not choices(page)
    assert "line 3" in page.text


def test_a_unicode_file_raises_no_question(staff):
    assert not choices(upload(staff, PAGE, "Name,Email\nZoë,a@uni.example".encode("utf-16")))


def test_a_file_that_is_not_a_table_raises_no_question(staff):
    page = upload(staff, PAGE, b"%PDF-1.5\n%\xe2\xe3\xcf\xd3\n")
    assert (page.response.status_code, choices(page)) == (422, [])


def test_an_answer_that_is_not_offered_is_asked_again(staff):
    data = "Name,Email\nZoë,a@uni.example".encode("cp1252")
    assert choices(upload(staff, PAGE, data, encoding="punycode"))[0] == "cp1252"


@pytest.mark.parametrize("preview", ["on", ""])
def test_marks_keep_their_comments_and_the_other_fields(staff, preview):
    import_roster(staff, "Name,Email\nŁucja Żak,a@uni.example\n")
    data = "Name;Report;Comment\r\nŁucja Żak;17,5;Świetna część\r\n".encode("cp1250")
    question = upload(staff, MARKS, data, name="Report", maximum=20, preview=preview)
    assert not Grading.objects.exists()
    answered = question.press("Świetna część")
    if preview:
        answered.press(r"\b1\b")
    assert (Grading.objects.get().name, Override.objects.get().comment) == (
        "Report",
        "Świetna część",
    )


def test_a_platforms_gradebook_keeps_its_names(staff):
    text = (Path(__file__).parents[3] / "data/grade_files/canvas.csv").read_text("utf-8")
    question = upload(staff, "/instructor/gradebook/fill/", text.encode("cp1252"))
    sheet = question.press("Western European$").response.context["form"].export
    assert not text.isascii()
    assert all(cells[0] in text for _, cells in sheet.rows)


def test_submissions_get_their_teams_names(staff, course):
    question = upload(staff, SUBMISSIONS, zipped_in("cp949", TEAMS), "teams.zip")
    assert not stored_files(course)
    question.press("김민준")
    (staged,) = staging.unconfirmed(course)
    assert {team.name for team in staged.download.teams} == {"김민준", "이서연"}


def test_a_large_upload_waits_on_the_server_until_the_answer(staff, course):
    video = random.Random(1).randbytes(5_000_000)
    data = zipped_in("cp949", TEAMS | {"김민준/demo.mp4": video})
    question = upload(staff, SUBMISSIONS, data, "teams.zip")
    (waiting,) = stored_files(course)
    assert "김민준" in question.press("김민준").text
    assert not waiting.exists()
    assert question.press("김민준").path == SUBMISSIONS
    assert len(staging.unconfirmed(course)) == 1


def test_reference_solutions_get_their_names(staff):
    question = upload(staff, "/instructor/references/", zipped_in("cp949", TEAMS), "old.zip")
    assert not ReferenceSource.objects.exists()
    question.press("김민준")
    names = solutions_of(ReferenceSource.objects.get()).names()
    assert set(names.values()) == {"김민준", "이서연"}


def test_layouts_in_a_zip_get_their_names(staff):
    first, second = (load_layout("glowworm").text.replace(".", " ", n).encode() for n in (1, 2))
    data = zipped_in("cp850", {"a.lay": first, "Höhle.lay": second})
    question = upload(staff, "/layouts/new/", data, "maps.zip")
    assert not CourseLayout.objects.exists()
    question.press("Höhle")
    assert {one.name for one in CourseLayout.objects.all()} == {"a", "Höhle"}
