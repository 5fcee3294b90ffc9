"""Tests for the gradebook: its cells, weights, totals, exports and the student's page."""

import csv
import io
from decimal import Decimal

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from python_calamine import CalamineWorkbook

from tests.tournament.built_once import built_once
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_to_completion
from tournament.classroom.grades import calculated
from tournament.classroom.grades.gradebook.cells import KEPT, Columns, load_cells
from tournament.classroom.grades.gradebook.exports import total_source
from tournament.classroom.grades.gradebook.histogram import histogram_of
from tournament.classroom.grades.models import Grading, Override
from tournament.classroom.grades.selectors import preview_of
from tournament.core.errors import Refusal
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls

BOOK, WEIGHTS, FILL = (f"/instructor/gradebook/{page}" for page in ("", "weights/", "fill/"))
OWN = "/my-team/grades/"


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def cup(rivals, vic):
    cup = started_tournament([*rivals, *make_baselines(1)])
    play_to_completion()
    cup.refresh_from_db()
    return cup


@pytest.fixture
def rank(cup):
    """A scheme in which bob has 20 of 20, eve has 0, and vic has no grade."""
    return make_grading("Rank", tournament=cup, parts=parts_of(rank=20), weight=60)


@pytest.fixture
def entry(cup, rank):
    """A scheme in which bob and eve have 5 of 5, and vic has 0."""
    return make_grading(
        "Entry", tournament=cup, parts=parts_of(participation=5), absent_get_zero=True, weight=40
    )


def make_grading(name, **fields):
    grading = Course.objects.get().gradings.create(name=name, **fields)
    calculated.refresh(grading)
    return grading


def publish(staff, grading):
    seen = staff.get(f"/gradings/{grading.pk}/publish/").context["preview"].digest
    staff.post(f"/gradings/{grading.pk}/publish/", {"seen": seen})
    assert grading.grades.exists()


def override(grading, value, user=None, team=None):
    person = user and user.enrolments.get()
    grading.overrides.create(
        person=person, team=team, kind=Override.Kind.SET, value=value, comment="Regraded"
    )


def cell(grading, user):
    person = user.enrolments.get().pk
    found = load_cells(Columns.of(Course.objects.get())).get(person, {}).get(grading.pk)
    return found and (found.value, *found.labels)


def names(staff, **query):
    return [str(row.person) for row in staff.get(BOOK, query).context["rows"]]


def table(staff):
    text = staff.get("/instructor/gradebook.csv").getvalue().decode("utf-8-sig")
    return {row["full_name"]: row for row in csv.DictReader(io.StringIO(text))}


def totals(staff):
    return {name: row.get("total") for name, row in table(staff).items()}


def sorting_totals(staff):
    """Return the lowest and the highest of the totals that are used for sorting and the chart."""
    histogram = staff.get(BOOK, {"chart": "total"}).context["chart"].histogram
    return [histogram.lowest, histogram.highest]


def save_weights(client, weights, seen=None):
    data = {f"weight_{grading.pk}": value for grading, value in weights.items()}
    return client.post(WEIGHTS, data | {"seen": seen or client.get(BOOK).context["seen"]})


def saved_weights():
    return list(Grading.objects.values_list("weight", flat=True))


def export_total(staff, comment="", **answers):
    """Return the preview, and the grade and feedback of each student in the file."""
    rows = "".join(f'{name}@uni.example,-,"{comment}"\n' for name in ("bob", "eve", "vic"))
    file = SimpleUploadedFile("a", f"Email address,Term (Real),Term (Feedback)\n{rows}".encode())
    data = staff.post(FILL, {"file": file}).context["form"].data.dict() | {"column": 1} | answers
    page = staff.post(FILL, data)
    data["confirm"] = [one.key for one in page.context["obstacles"]]
    text = staff.post(FILL, data | {"download": page.context["seal"]}).getvalue().decode()
    return page, {row[0][:3]: row[1:] for row in list(csv.reader(io.StringIO(text)))[1:]}


def test_a_cell_shows_the_published_grade_and_otherwise_the_current_one(staff, rank, eve, vic):
    assert (cell(rank, eve), cell(rank, vic)) == ((0, "not published"), None)
    publish(staff, rank)
    assert cell(rank, eve) == (0,)
    override(rank, 7, eve)
    override(rank, 9, vic)
    assert cell(rank, eve) == (0, "overridden", "out of date")
    assert cell(rank, vic) == (9, "not published", "overridden")
    assert f"/gradings/{rank.pk}/students/{vic.enrolments.get().pk}/" in staff.get(BOOK).text


def test_a_kept_grade_is_not_out_of_date_but_a_grade_that_would_rise_is(staff, rank, bob, eve):
    publish(staff, rank)
    rank.calculated.update(value=10)
    assert (cell(rank, bob), cell(rank, eve)) == ((20, KEPT), (0, "out of date"))


def test_an_override_that_offsets_a_lower_result_makes_a_grade_out_of_date(staff, rank, bob):
    publish(staff, rank)
    rank.calculated.filter(person__user=bob).update(value=15)
    rank.overrides.create(
        person=bob.enrolments.get(), kind=Override.Kind.ADJUST, value=5, is_extra_credit=True
    )
    assert preview_of(rank).changes[0].new.value == 25  # the kept 20, plus 5
    assert cell(rank, bob) == (20, "overridden", "out of date", KEPT)


def test_a_teams_override_does_not_reach_a_member_who_joined_later(rank, eves_team, eve, vic):
    eves_team.memberships.create(user=vic)
    override(rank, 12, team=eves_team)
    assert (cell(rank, eve)[0], cell(rank, vic)) == (12, None)


@pytest.mark.database
def test_rows_are_sorted_searched_and_filtered(staff, rank, entry, vic):
    publish(staff, entry)
    assert names(staff, sort="-name") == ["vic", "eve", "bob"]
    assert names(staff, sort="total") == names(staff, sort=rank.pk) == ["eve", "bob", "vic"]
    assert names(staff, sort="-total") == ["bob", "eve", "vic"]
    assert names(staff, q="early") == names(staff, q="eve@") == ["eve"]
    assert names(staff, show="missing") == ["vic"]
    assert names(staff, sort="x", chart="0", show="y", page="z") == ["bob", "eve", "vic"]
    override(rank, 15, vic)
    assert names(staff, sort="-total") == ["bob", "vic", "eve"]
    vic.enrolments.update(has_left=True)
    assert (names(staff), names(staff, show="left")) == (["bob", "eve"], ["vic"])


def test_queries_do_not_grow_with_students_or_schemes(staff, entry, cup, make_user):
    def count():
        staff.get(BOOK)
        with CaptureQueriesContext(connection) as queries:
            assert staff.get(BOOK).context["rows"]
        return len(queries)

    before = count()
    for number in range(55):
        make_user(f"student{number}")
    make_grading("More", tournament=cup, parts=parts_of(points=3), absent_get_zero=True)
    assert count() == before
    assert len(names(staff) + names(staff, page=2)) == 58


def test_a_missing_grade_leaves_no_total_and_is_explained(staff, entry):
    assert totals(staff) == {"bob": "100.0", "eve": "40.0", "vic": ""}
    assert "Rank: no grade" in table(staff)["vic"]["notes"]
    chart = staff.get(BOOK).context["chart"]
    assert (chart.histogram.count, chart.without) == (2, 1)


def test_an_unplayed_scheme_is_left_out_of_everyones_total(staff, rank):
    make_grading("Final", parts=parts_of(points=10), weight=40)
    row = table(staff)["bob"]
    assert (row["total"], row["total_out_of"]) == ("60.0", "60.0")
    page, rows = export_total(staff)
    assert "Final" in page.context["source_warnings"][0]
    assert rows["bob"][0] == "100.00"
    assert "Final, 40%" in rows["bob"][1]


@pytest.mark.database
@pytest.mark.parametrize("is_published", [False, True])
def test_an_override_in_an_unplayed_scheme_changes_no_total(staff, rank, eve, is_published):
    final = make_grading("Final", parts=parts_of(points=10), weight=40)
    before = totals(staff), sorting_totals(staff), names(staff, show="missing")
    override(final, 5, eve)
    if is_published:
        publish(staff, final)
    assert (totals(staff), sorting_totals(staff), names(staff, show="missing")) == before
    assert (before[0]["bob"], cell(final, eve)[0]) == ("60.0", 5)
    assert export_total(staff)[1]["bob"][0] == "100.00"


def test_a_scheme_of_overrides_counts_once_most_students_have_a_grade(staff, cup, bob, eve):
    report = make_grading("Report", parts=parts_of(points=10), weight=100)
    override(report, 5, eve)
    override(report, 8, bob)
    assert totals(staff) == {"bob": "80.0", "eve": "50.0", "vic": ""}
    assert (sorting_totals(staff), names(staff, show="missing")) == ([50, 80], ["vic"])


def test_published_results_count_after_the_calculated_grades_are_gone(staff, cup, eve):
    grading = make_grading("Rank", tournament=cup, parts=parts_of(rank=20), weight=100)
    publish(staff, grading)
    with transaction.atomic():
        lock(grading.course)
        grading.calculated.all().delete()
        grading.grades.filter(person__user=eve).delete()
    assert totals(staff) == {"bob": "100.0", "eve": "", "vic": ""}


def test_half_a_hundredth_is_rounded_up(staff, cup, bob):
    grading = make_grading(
        "Thirds", tournament=cup, parts=parts_of(rank=30), weight=Decimal("16.5")
    )
    make_grading("Final", parts=parts_of(points=10), weight=Decimal("83.5"))
    override(grading, Decimal("0.1"), bob)  # adds exactly 0.055
    assert (totals(staff)["bob"], sorting_totals(staff)) == ("0.06", [0, 0.06])


@pytest.mark.database
def test_sorting_follows_changed_grades_and_overrides(staff, rank, entry, eve, vic):
    publish(staff, rank)
    assert sorting_totals(staff) == [40, 100]
    rank.grades.filter(person__user=eve).update(value=10)
    assert sorting_totals(staff) == [70, 100]
    override(entry, 0, eve)
    assert sorting_totals(staff) == [30, 100]


def test_sorting_notices_that_a_grade_of_zero_moved_to_another_student(staff, rank, eve, vic):
    publish(staff, rank)
    assert names(staff, show="missing") == ["vic"]
    rank.grades.filter(person__user=eve).update(person=vic.enrolments.get())
    assert names(staff, show="missing") == []


def test_deleting_a_weighted_column_raises_the_others_shares(staff, rank, entry, bob, client_of):
    publish(staff, rank)
    staff.post(f"/gradings/{entry.pk}/remove/")
    assert totals(staff)["bob"] == "100.0"
    assert client_of(bob).get(OWN).context["report"].total.value == 100


@pytest.mark.parametrize("weights", [(60, 1000), (110, -10), ("x", 100), ("33.333", 60)])
def test_invalid_weights_save_nothing(staff, rank, entry, weights):
    response = save_weights(staff, dict(zip((rank, entry), weights, strict=True)))
    assert (response.status_code, saved_weights()) == (422, [60, 40])


def test_three_equal_weights_give_three_equal_parts(staff, rank, entry, cup):
    third = make_grading("Third", tournament=cup, parts=parts_of(participation=7))
    save_weights(staff, {rank: 1, entry: 1, third: 1})
    assert totals(staff) == {"bob": "100.0", "eve": "66.67", "vic": ""}
    assert sorting_totals(staff) == [66.67, 100]
    assert [one.share for one in staff.get(BOOK).context["columns"]] == ["33.33"] * 3


def test_weights_are_saved_logged_and_removed(staff, rank, entry):
    save_weights(staff, {rank: "87,5", entry: "12.5 %"})
    assert totals(staff)["eve"] == "12.5"
    assert "87.5%" in staff.get("/instructor/activity/").text
    save_weights(staff, {rank: "", entry: 0})
    assert (saved_weights(), totals(staff)["eve"]) == ([0, 0], None)


@pytest.mark.database
def test_weights_that_someone_else_changed_are_not_overwritten_unseen(staff, rank, entry):
    seen = staff.get(BOOK).context["seen"]
    save_weights(staff, {rank: 50, entry: 50})
    seen = save_weights(staff, {rank: "typo", entry: 90}, seen).context["seen"]
    refused = save_weights(staff, {rank: 10, entry: 90}, seen)
    assert (refused.status_code, saved_weights()) == (422, [50, 50])
    save_weights(staff, {rank: 10, entry: 90}, refused.context["seen"])
    assert saved_weights() == [10, 90]


def test_an_archived_course_keeps_its_weights(staff, rank, entry):
    seen = staff.get(BOOK).context["seen"]
    Course.objects.update(archived_at=timezone.now())
    save_weights(staff, {rank: 50, entry: 50}, seen)
    assert saved_weights() == [60, 40]


def test_exported_totals_count_a_missing_grade_as_zero_only_on_request(staff, entry):
    page, rows = export_total(staff)
    assert {name: row[0] for name, row in rows.items()} == {"bob": "100.00", "eve": "40.00"}
    assert "vic" in page.context["source_warnings"][-1]
    page, rows = export_total(staff, missing="zero")
    assert "vic" in page.context["source_warnings"][-1]
    assert (rows["vic"][0], "counted as 0" in rows["vic"][1]) == ("0.00", True)


def test_totals_are_not_exported_from_outdated_calculated_grades(staff, entry):
    Grading.objects.filter(pk=entry.pk).update(absent_get_zero=False)
    file = SimpleUploadedFile("a", b"Student ID,Student Name,Term [100]\nbob,Bob,\n")
    with pytest.raises(Refusal):
        total_source(entry.course, missing_as_zero=False)
    assert entry.calculated.count() == 3
    assert staff.post(FILL, {"file": file}).status_code == 200
    assert entry.calculated.count() == 2
    assert "Entry: no grade" in table(staff)["vic"]["notes"]


def test_downloads_keep_names_as_text_and_schemes_of_one_name_apart(staff, cup, bob):
    Enrolment.objects.filter(user=bob).update(first_name="=1+1")
    for _ in range(2):
        make_grading("=<b>Cup", tournament=cup, parts=parts_of(participation=5))
    row = table(staff)["'=1+1"]
    assert [value for key, value in row.items() if key.startswith("'=<b>Cup")] == ["5.0", "5.0"]
    book = CalamineWorkbook.from_filelike(
        io.BytesIO(staff.get("/instructor/gradebook.xlsx").getvalue())
    )
    rows = book.get_sheet_by_index(0, load_merged_cells=False).to_python()
    assert ["=1+1", 5, 5] in [[row[0], *row[5:7]] for row in rows]
    assert "<b>Cup" not in staff.get(BOOK).text


def test_a_student_sees_a_total_of_published_grades_only(staff, rank, entry, cup, bob, client_of):
    student = client_of(bob)
    publish(staff, rank)
    page = student.get(OWN)
    total = page.context["report"].total
    assert (total.value, total.most, "Entry" in page.text) == (60, 60, False)
    publish(staff, entry)
    assert student.get(OWN).context["report"].total.value == 100
    controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    report = student.get(OWN).context["report"]
    assert (report.items, report.total.parts) == ([], [])


def test_a_student_sees_a_shown_scheme_that_has_no_tournament(bob, client_of):
    make_grading("Final", parts=parts_of(points=17), weight=100, is_shown_to_students=True)
    make_grading("Secret", parts=parts_of(points=1))
    text = client_of(bob).get(OWN).text
    assert ("Final" in text, "17 marks" in text, "Secret" in text) == (True, True, False)


def test_a_course_without_schemes_has_an_empty_gradebook(staff):
    for url in (BOOK, WEIGHTS):
        assert f"{BOOK}columns/new/" in staff.get(url, follow=True).text


def test_a_histogram_puts_edges_in_the_upper_bin_and_the_maximum_in_the_last():
    bins = histogram_of([0, 0.29, 0.3, 2.1, 3, 3.5], Decimal(3)).bins
    assert [one.count for one in bins] == [2, 1, 0, 0, 0, 0, 0, 1, 0, 2]
