"""Tests that forms and the API report doubtful seeds and unreachable marks before the start."""

import pytest

from tests.tournament.knockouts import qualifier
from tests.tournament.simulated_term import ONCE_FORM, make_baselines
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import HIDDEN, Tournament

KNOCKOUT = {"system": "knockout"}
REPEATS = {"repeat": "weekly", "last_day": "2026-10-30"}
WITHOUT_BASELINES = [KNOCKOUT, {"field": "baselines"}]


@pytest.fixture
def staff(clock, rivals, client_of, ada):
    return client_of(ada)


@pytest.fixture
def graded():
    """Return the fields of a new tournament with marks for beating a baseline."""
    (baseline,) = make_baselines(1)
    marks = {"marks-part_0_measure": "best-baseline", f"marks-threshold_{baseline.pk}": 100}
    return ONCE_FORM | {"graded": "on", **marks}


def post(user, path, **body):
    return api_client(user).post(API + path, body, content_type="application/json")


@pytest.mark.parametrize("top", ["", 8])
def test_the_form_and_the_draft_name_the_results_that_seeds_leave_out(staff, rivals, top):
    qualifier(rivals, shown_until=HIDDEN)
    fields = ONCE_FORM | KNOCKOUT | {"name": "Final", "top": top}
    preview = staff.post("/tournaments/new/", fields | {"preview": "1"})
    notes = preview.context["form"].seeding_notes
    assert len(notes) == 2
    assert sum("Qualifier" in note for note in notes) == 1
    draft = staff.post("/tournaments/new/", fields, follow=True)
    for page in (preview, draft, staff.get("/tournaments/final/settings/")):
        assert all(note in page.text for note in notes)


def test_the_final_preset_has_a_note_only_until_teams_are_ranked(staff, rivals, ada, course):
    def notes():
        return staff.get("/tournaments/new/?preset=final").context["form"].seeding_notes

    created = post(ada, f"/courses/{course.slug}/tournaments", name="F", format="knockout", top=8)
    assert created.json()["warnings"] == notes() != []
    qualifier(rivals)
    assert notes() == []


@pytest.mark.parametrize("schedule", [{}, REPEATS])
@pytest.mark.parametrize("settings", WITHOUT_BASELINES)
def test_a_new_tournament_refuses_marks_for_an_absent_baseline(staff, graded, schedule, settings):
    page = staff.post("/tournaments/new/", graded | schedule | settings)
    assert [name.partition("_")[0] for name in page.context["marks"].errors] == ["threshold"]
    assert not Tournament.objects.exists()


@pytest.mark.parametrize("settings", WITHOUT_BASELINES)
def test_an_edit_cannot_remove_a_baseline_that_earns_marks(staff, graded, settings):
    staff.post("/tournaments/new/", graded | REPEATS)
    staff.post("/tournaments/new/", graded | {"name": "Cup"})
    for source in (Series.objects.get(), *Tournament.objects.all()):
        url, fields = (
            f"{source.get_absolute_url()}edit/",
            ONCE_FORM | REPEATS | {"name": source.name},
        )
        assert staff.post(url, fields | settings).status_code == 422
        assert staff.post(url, fields).status_code == 302


def test_the_api_refuses_baseline_marks_for_a_knockout(staff, ada):
    (baseline,) = make_baselines(1)
    staff.post("/tournaments/new/", ONCE_FORM | KNOCKOUT)
    path = "/tournaments/nightly/gradings"
    for marks in ({"thresholds": {baseline.slug: 50}}, {"baselines_beaten": 50}):
        assert post(ada, path, marks=marks, baselines=[baseline.slug]).status_code == 422
    assert post(ada, path).status_code == 201
    assert not Grading.objects.get().compares_with_baselines
