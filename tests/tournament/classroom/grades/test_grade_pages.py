"""Tests for how pages show the grades of a series, and long lists of grades."""

import re
from datetime import date

import pytest

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import override, page_of, preview, publish
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.web.grades import views


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def grading(course, rivals):
    """A scheme that counts the best two of three runs."""
    series = Series.objects.create(course=course, name="Weekly", at="02:00")
    for day in (1, 2, 3):
        started_tournament(rivals, name=f"Run {day}", series=series, night=date(2026, 10, day))
        play_to_completion()
    return Grading.objects.create(
        course=course,
        series=series,
        name="Weekly",
        best_runs=2,
        parts=parts_of(points=80, participation=20),
    )


def test_the_explanation_of_a_series_grade_is_grouped_by_run(grading, staff, client_of, eve):
    override(staff, grading, eve, 50)
    publish(staff, grading)
    for page in (client_of(eve).get("/my-team/grades/"), staff.get(page_of(grading, eve))):
        explanation = page.text.split('class="explanation"')[1].split("</ul>")[0]
        kinds = re.findall(r'<li(?: class="(\w+)")?>', explanation)
        assert kinds == ["part", *["run", "part", "part"] * 2, "whole", "whole"]


def test_a_series_grade_leads_to_its_override_and_matches(grading, staff, rivals, eve):
    override(staff, grading, eve, 50, comment="Viva")
    preview(staff, grading)
    url = f"{grading.get_absolute_url()}teams/{rivals[1].pk}/"
    assert url in staff.get(grading.get_absolute_url(), follow=True).text
    assert "Viva" in staff.get(url).text
    assert (
        f"/tournaments/run-3/jobs/?team={rivals[1].slug}" in staff.get(page_of(grading, eve)).text
    )


def test_each_page_of_the_table_has_the_rows_of_the_full_preview(
    grading, staff, rivals, eve, monkeypatch
):
    monkeypatch.setattr(views, "PER_PAGE", 1)
    grading.tournament, grading.series = grading.series.nights.first(), None
    grading.save()
    publish(staff, grading)
    override(staff, grading, rivals[0], -90, kind="adjust")
    override(staff, grading, eve, 50)

    def summary(rows):
        return [
            (row.person, row.team, str(row.old), str(row.new), row.new.explanation) for row in rows
        ]

    pages = [staff.get(grading.get_absolute_url(), {"page": n}).context for n in (1, 2)]
    full = sorted(preview(staff, grading).rows, key=lambda row: -row.new.value)
    assert summary(row for page in pages for row, *_ in page["grades"]) == summary(full)
    assert pages[0]["overview"].changes == 2
