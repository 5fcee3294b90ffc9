"""Tests for the background work that keeps calculated grades current."""

import pytest
from django.core.cache import cache
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.built_once import built_once
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_to_completion
from tournament.classroom.grades import calculated, grading_services
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading, Recalculation
from tournament.core.background import work, work_queue
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.models import Participant
from tournament.pipeline import job_controls
from tournament.processes.periodic_tasks import run_due_actions
from tournament.results.ratings.bradley_terry import Fit


@pytest.fixture
@built_once
def grading(rivals, vic):
    """Return a scheme without calculated grades, as on a site that has just been upgraded."""
    (baseline,) = make_baselines(1)
    cup = started_tournament([*rivals, baseline])
    play_to_completion()
    parts = parts_of(baselines_beaten=50, points=50, baselines=[baseline.pk])
    Grading.objects.create(tournament=cup, name="Cup", confidence=60, parts=parts)
    return Grading.objects.get()


def run_background_work():
    run_due_actions()
    for pk in Recalculation.objects.filter(state="queued").values_list("pk", flat=True):
        work_queue.run(calculated.KIND, pk)


def rows(grades):
    return [(one.person, one.entry, one.value, one.reason) for one in grades]


def annul_the_rivals_pairing(grading):
    job = grading.tournament.jobs.get(
        first__team__is_baseline=False, second__team__is_baseline=False
    )
    job_controls.annul_job(job=job, actor=None)


def replace_a_participant(grading):
    absent = Enrolment.objects.get(user__username="vic")
    Participant.objects.filter(user__username="eve").update(user=absent.user)


def make_a_student_an_assistant(grading):
    Enrolment.objects.filter(user__username="eve").update(role="assistant")


def change_the_scheme(grading):
    Grading.objects.update(parts=[*grading.parts, *parts_of(participation=5)])


@pytest.mark.parametrize("is_archived", [False, True])
def test_the_schemes_of_an_upgraded_site_are_calculated_once(grading, is_archived):
    Course.objects.update(archived_at=grading.tournament.started_at if is_archived else None)
    assert calculated.pending_gradings(grading.course_id) == {grading.pk}
    run_background_work()
    assert rows(grading.calculated.order_by("pk")) == rows(calculate_grades(grading)) != []
    run_due_actions()
    assert calculated.pending_gradings(grading.course_id) == set()


@pytest.mark.database
@pytest.mark.parametrize(
    "change",
    [
        annul_the_rivals_pairing,
        replace_a_participant,
        make_a_student_an_assistant,
        change_the_scheme,
    ],
)
def test_grades_are_pending_after_a_change_until_they_are_recalculated(grading, change):
    before = rows(calculated.refresh(grading))
    change(grading)
    assert not calculated.is_current(Grading.objects.get())
    run_background_work()
    after = calculated.load(Grading.objects.get())
    assert not after.is_pending
    assert rows(after.grades) == rows(calculate_grades(Grading.objects.get())) != before


def test_a_change_during_the_calculation_is_not_lost(grading, monkeypatch):
    def calculate_and_change(column):
        grades = calculate_grades(column)
        change_the_scheme(column)
        return grades

    monkeypatch.setattr(calculated, "calculate_grades", calculate_and_change)
    run_background_work()
    assert not calculated.is_current(Grading.objects.get())


def test_a_failing_calculation_is_not_queued_again_at_once(grading, monkeypatch):
    monkeypatch.setattr(calculated, "calculate_grades", lambda _: 1 / 0)
    for _ in range(work.MAX_FAILURES + 2):
        run_background_work()
    assert Recalculation.objects.get().state == "failed"


def test_the_calculation_of_a_deleted_scheme_ends_without_an_error(grading, ada):
    calculated.enqueue(grading.course_id)
    grading_services.remove(grading=grading, actor=ada)
    run_background_work()
    assert Recalculation.objects.get().state == "done"


def test_loading_takes_the_same_queries_for_any_number_of_grades(grading):
    counts = []
    for absent_get_zero in (False, True):
        Grading.objects.update(absent_get_zero=absent_get_zero)
        calculated.refresh(grading)
        with CaptureQueriesContext(connection) as queries:
            names = [str(one.person) for one in calculated.load(Grading.objects.get()).grades]
        counts.append((len(names), len(queries)))
    assert counts[1] == (counts[0][0] + 1, counts[0][1])


@pytest.mark.parametrize("is_outdated", [False, True])
def test_no_page_fits_a_rating(grading, client_of, ada, monkeypatch, is_outdated):
    staff, own = client_of(ada), grading.get_absolute_url()
    person = calculated.refresh(grading)[0].person
    Grading.objects.update(published_at=grading.tournament.started_at)
    if is_outdated:
        annul_the_rivals_pairing(grading)
    cache.clear()
    monkeypatch.setattr(Fit, "__init__", lambda *_: pytest.fail("a page fitted a rating"))
    pages = [own + page for page in ("", "edit/", f"students/{person.pk}/")]
    pages += ["/", "/instructor/", "/instructor/gradebook/"]
    for page in pages:
        assert staff.get(page, follow=True).status_code == 200, page
    Grading.objects.update(published_at=None)
    table = staff.get(f"{own}grades.csv")
    assert (b"bob" in table.getvalue()) != is_outdated


def test_a_preview_of_outdated_grades_cannot_be_published(grading, client_of, ada):
    staff = client_of(ada)
    calculated.refresh(grading)
    seen = staff.get(f"/gradings/{grading.pk}/publish/").context["preview"].digest
    annul_the_rivals_pairing(grading)
    staff.post(f"/gradings/{grading.pk}/publish/", {"seen": seen})
    assert not grading.grades.exists()
