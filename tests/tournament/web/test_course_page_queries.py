"""Tests that the number of queries for a course's own pages does not grow with its rows."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, make_tournament
from tests.tournament.simulated_term import FORM
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.courses.enrolment import appoint
from tournament.domain.tournaments.models import HIDDEN, Extension
from tournament.results.notices import announcements
from tournament.results.notices.models import Announcement


@pytest.fixture
def staff(clock, course, ada, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


@pytest.fixture
def series(staff):
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-11-06", "results": "hidden"})
    return Series.objects.get()


@pytest.fixture
def add_rows(course, series, ada, make_team, make_user):
    def add(number):
        """Add a team, an announcement, a past run, and a run that staff have customised."""
        team = make_team(f"Team {number}", make_user(f"student{number}"))
        add_agent(team)
        announcements.post(course=course, by=ada, title="News", text="Text", form_key=uuid4())
        for state, month in (("finished", 9), ("draft", 12)):
            day = date(2026, month, number)
            run = make_tournament(
                f"Run {day}",
                state=state,
                series=series,
                night=day,
                shown_until=HIDDEN,
                submissions_close_at=series.moment(day),
            )
            until = timezone.now() + timedelta(days=90)
            Extension.objects.create(tournament=run, team=team, until=until, reason="Ill")
            Grading.objects.create(tournament=run, name=run.name, parts=parts_of(points=1))

    return add


@pytest.mark.parametrize(
    "page",
    [
        "/instructor/course/",
        "/tournaments/",
        "/tournaments/new/?preset=graded-league",
        *(f"/series/{{series}}/{tab}/" for tab in ("season", "settings", "release")),
        "/announcements/",
        "/announcements/{announcement}/",
    ],
)
def test_the_number_of_queries_does_not_grow(page, staff, series, add_rows):
    def count():
        path = page.format(series=series.pk, announcement=Announcement.objects.first().pk)
        staff.get(path)
        with CaptureQueriesContext(connection) as queries:
            assert staff.get(path).status_code == 200
        return len(queries)

    add_rows(1)
    before = count()
    for number in range(2, 5):
        add_rows(number)
    assert count() == before
