"""Tests that no total passes over a column, and that a download has the grades of its page."""

import csv
import io
from decimal import Decimal
from importlib import import_module
from types import SimpleNamespace

import lxml.html
import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import override, release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.api.test_tournament_management import post
from tournament.classroom.grades.gradebook.cells import Columns
from tournament.classroom.grades.gradebook.table import Gradebook
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.sending_guard import OVERLAP, SET_UP, sending_obstacles
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls

BOOK, CSV, FILL = (f"/instructor/gradebook{end}" for end in ("/", ".csv", "/fill/"))


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
def add(course, staff, ada, bob):
    def add(name, mark=None, weight=None):
        column = manual.create(
            course=course, name=name, maximum=Decimal(100), actor=ada, weight=weight
        )
        if mark is not None:
            override(staff, column, bob, mark)
            release(column, ada)
        return column

    return add


@pytest.fixture
def league(add):
    """A released column with a chosen weight, in which bob has 60."""
    return add("League", 60, Decimal(2))


def bobs_row(response):
    (row,) = csv.DictReader(io.StringIO(response.getvalue().decode("utf-8-sig")))
    return row


def press(client, url, field, **values):
    """Post the page's form that has `field`, as it stands but for `values`."""
    (form,) = lxml.html.fromstring(client.get(url).text).xpath(f"//form[.//*[@name='{field}']]")
    data = {}
    for name, value in form.form_values():
        data.setdefault(name, []).append(value)
    return client.post(form.get("action") or url, data | values)


def exported_total(staff, *, anyway=False, **answers):
    """Return bob's total in a platform's file, or None if the download is refused."""
    file = SimpleUploadedFile("a", b"Email address,Term (Real)\nbob@uni.example,-\n")
    data = staff.post(FILL, {"file": file}).context["form"].data.dict() | {"column": 1} | answers
    page = staff.post(FILL, data).context
    data |= {"download": page["seal"], "confirm": [one.key for one in page["obstacles"]] * anyway}
    response = staff.post(FILL, data)
    return bobs_row(response)["Term (Real)"] if response.streaming else None


def api_gradebook(user, query=""):
    return api_client(user).get(f"{API}/courses/first/gradebook{query}").json()


@pytest.mark.parametrize("preset", ["round-robin", "graded-league"])
@pytest.mark.parametrize("weight", [0, 3])
def test_a_new_graded_tournament_needs_a_weight(staff, league, preset, weight):
    url, deadline = f"/tournaments/new/?preset={preset}", {"submissions_close_at": ""}
    assert press(staff, url, "graded", **deadline).status_code == 422
    assert press(staff, url, "graded", **deadline, **{"marks-weight": weight}).status_code == 302
    assert [one.weight for one in Grading.objects.all()] == [2, weight]


def test_a_column_for_an_existing_tournament_needs_a_weight(staff, league):
    url = f"{make_tournament().get_absolute_url()}grades/"
    assert press(staff, url, "parts").status_code == 422
    press(staff, url, "parts", weight="1,5")
    assert [one.weight for one in Grading.objects.all()] == [2, 1.5]


def test_no_weight_is_asked_for_while_all_are_equal(staff, add):
    add("Quiz")
    assert press(staff, "/tournaments/new/?preset=round-robin", "graded").status_code == 302
    assert [one.weight for one in Grading.objects.all()] == [1, 1]


@pytest.mark.parametrize("given", [{}, {"weight": 0}, {"weight": 1.5}])
def test_the_api_stores_a_weight_only_if_it_is_given(ada, league, given):
    client, cup = api_client(ada), make_tournament()
    column = post(client, "/courses/first/manual-columns", name="Talk", out_of=5, **given).json()
    grading = post(client, f"/tournaments/{cup.slug}/gradings", **given).json()
    for one in (column, grading):
        assert (one["relative_weight"], bool(one["warnings"])) == (given.get("weight"), not given)


def test_no_total_passes_over_grades_without_a_weight(staff, league, add, ada, bob, client_of):
    final = add("Final", 90)
    refused = staff.get(CSV)
    assert (refused.status_code, exported_total(staff)) == (409, None)
    assert api_gradebook(ada)["items"][0]["total"] is None
    assert "Final" in api_gradebook(ada)["total_obstacle"]
    assert client_of(bob).get("/my-team/grades/").context["report"].total is None
    assert staff.get(BOOK).context["step"].url == f"{BOOK}#columns"

    row = bobs_row(staff.get(CSV, {"confirm": refused.context["obstacles"][0].key}))
    assert (row["total"], "Final" in row["notes"]) == ("60.0", True)
    assert exported_total(staff, anyway=True) == "60.00"
    assert api_gradebook(ada, "?confirm=true")["items"][0]["total"]["value"] == 60

    press(staff, BOOK, f"weight_{final.pk}")  # A blank is no answer.
    assert staff.get(CSV).status_code == 409
    for weight, total in ((0, 60), (1, 70), ("", 60)):
        press(staff, BOOK, f"weight_{final.pk}", **{f"weight_{final.pk}": weight})
        assert float(bobs_row(staff.get(CSV))["total"]) == float(exported_total(staff)) == total
        assert client_of(bob).get("/my-team/grades/").context["report"].total.value == total


def test_a_column_without_grades_or_weight_holds_up_no_export(staff, league, add):
    add("Final")
    assert (bobs_row(staff.get(CSV))["total"], exported_total(staff)) == ("60.0", "60.00")
    assert staff.get(BOOK).context["step"].url == f"{BOOK}#columns"


@pytest.mark.database
def test_the_upgrade_keeps_every_total(staff, league, add):
    add("Quiz", 90), add("Final")
    migration = import_module("tournament.classroom.grades.migrations.0014_answered_weights")
    migration.store_zeros(apps, SimpleNamespace(connection=connection))
    assert [one.weight for one in Grading.objects.all()] == [2, 0, None]
    assert bobs_row(staff.get(CSV))["total"] == "60.0"


def test_a_file_has_the_pages_grades_or_only_released_ones(staff, league, add, ada, bob):
    assert "grades=released" not in staff.get(BOOK).text
    override(staff, league, bob, 80)
    override(staff, add("Report", weight=Decimal(2)), bob, 40)
    assert all(f"{CSV}?grades={one}" in staff.get(BOOK).text for one in ("current", "released"))
    for query, expected in (
        ({"grades": "current"}, ["80.0", "40.0", "60.0"]),
        ({"grades": "released"}, ["60.0", "", "30.0"]),
    ):
        assert list(bobs_row(staff.get(CSV, query)).values())[5:8] == expected
        column = bobs_row(staff.get(f"/gradings/{league.pk}/grades.csv", query))
        assert (column["grade"], column["released"]) == (
            expected[0],
            str(query["grades"] == "released"),
        )
    assert "not graded" not in bobs_row(staff.get(CSV, {"grades": "released"}))["notes"]
    (row,) = api_gradebook(ada)["items"]
    assert (row["current_total"]["value"], row["grades"][0]["current"]["value"]) == (60, 80)


def test_the_copies_before_a_deletion_do_not_mix_current_and_released_grades(
    staff, league, ada, bob
):
    override(staff, league, bob, 80)
    Course.objects.create(name="Next", slug="next")
    league.course.enrolments.filter(user=ada).update(role="owner")
    Course.objects.filter(pk=league.course_id).update(archived_at=timezone.now())
    page = lxml.html.fromstring(staff.get("/courses/first/instructor/course/delete/").text)
    links = page.xpath("//a[contains(@href, 'gradebook.csv')]/@href")
    assert [bobs_row(staff.get(link))["total"] for link in links] == ["80.0", "60.0"]


def test_unreleased_grades_reach_a_platforms_file_only_on_request(staff, league, ada, bob):
    override(staff, league, bob, 80)
    assert exported_total(staff) is None
    assert exported_total(staff, grades="released") == "60.00"
    assert exported_total(staff, anyway=True) == "80.00"
    release(league, ada)
    assert exported_total(staff) == "80.00"


@pytest.mark.parametrize(
    ("weights", "maxima", "differs"),
    [
        ((1, 1), [{1: 100}], True),
        ((5, 1), [{1: 100}], False),
        ((5, 1), [{1: 100, 2: 20}, {1: 100, 2: 100}], True),
        ((1, 1), [{1: 20, 2: 20}], False),
        ((1, 0), [{1: 100}], False),
        ((1, 0), [{1: 100, 2: 20}], True),
        ((1, None), [{2: 20}], True),
        ((0, 0), [{1: 100, 2: 20}], False),
    ],
)
def test_columns_are_sent_separately_only_if_their_points_follow_the_weights(
    db, weights, maxima, differs
):
    gradings = [
        Grading(pk=pk, course_id=1, manual_maximum=Decimal(most), weight=weight and Decimal(weight))
        for pk, most, weight in zip((1, 2), (100, 20), weights, strict=True)
    ]
    book = Gradebook(gradings, {}, frozenset())
    assert bool(sending_obstacles(book, gradings[0], maxima=maxima)) == differs
    assert not sending_obstacles(book, maxima=maxima)


def columns_and_book(**weights):
    """Return unsaved columns with these weights, and a gradebook in which all are graded."""
    gradings = [
        Grading(pk=pk, course_id=1, name=name, manual_maximum=Decimal(1), weight=weight)
        for pk, (name, weight) in enumerate(weights.items(), 1)
    ]
    return gradings, Gradebook(gradings, {}, frozenset(one.pk for one in gradings))


def test_a_column_without_a_weight_stops_only_the_total_and_has_no_share(db):
    (quiz, talk), book = columns_and_book(Quiz=Decimal(1), Talk=None)
    (obstacle,) = sending_obstacles(book)
    assert "Talk" in str(obstacle)
    assert sending_obstacles(book, talk) == []
    assert sending_obstacles(book, quiz, maxima=[{talk.pk: Decimal(1)}])


@pytest.mark.parametrize(
    ("found", "prefix", "is_tied_to_names"),
    [("overlaps", OVERLAP, False), ("foreign", SET_UP, True), ("overwritten", "", True)],
)
def test_what_is_already_in_the_platform_is_named(db, found, prefix, is_tied_to_names):
    _, book = columns_and_book(Quiz=Decimal(1))
    (first,), (again,), (other,) = (
        sending_obstacles(book, **{found: names})
        for names in (["Essay", "Lab"], ["Essay", "Lab"], ["Essay"])
    )
    assert (first, first.key.startswith(prefix), " " in first.key) == (again, True, False)
    assert ("Essay" in first.cause, "Lab" in first.cause, bool(first.remedy)) == (True,) * 3
    assert (first.key != other.key) == is_tied_to_names


def test_many_overwritten_grades_are_counted_and_the_first_are_named(db):
    names = [f"Student {letter}" for letter in "ABCDEFGHIJKL"]
    (obstacle,) = sending_obstacles(columns_and_book()[1], overwritten=names)
    assert obstacle.cause.startswith("12 existing grades")
    assert [name for name in names if name in obstacle.cause] == names[:5]


def test_unreleased_grades_stop_only_their_own_column_and_the_total(staff, league, add, bob):
    report = add("Report", weight=Decimal(2))
    override(staff, report, bob, 40)
    book = Gradebook.of(Columns.of(league.course), [bob.enrolments.get().pk]).current()
    assert [len(sending_obstacles(book, one)) for one in (None, report, league)] == [1, 1, 0]
    assert sending_obstacles(book, is_for_staff=True) == []


def test_released_grades_of_results_that_are_hidden_again_are_not_sent(rivals, ada):
    cup = started_tournament(rivals)
    play_to_completion()
    grading = Grading.objects.create(
        tournament=cup, name="Cup", parts=parts_of(participation=5), weight=1
    )
    release(grading, ada)
    book = Gradebook.of_grades(grading, grading.grades.all())
    assert sending_obstacles(book, grading) == []
    controls.set_visibility(tournament=cup, actor=ada, shown_until=HIDDEN)
    assert len(sending_obstacles(book, grading)) == 1
