"""Tests for creating, editing and copying gradings."""

import pytest
from django.db import transaction
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import editor_inputs, save_marks
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import FORM, make_baselines, play_to_completion
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.core.database.locks import lock_rows
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls

NEW = "/instructor/grades/new/"


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def fields_of(page):
    """Return the data that a browser would post for the page's unchanged form."""
    values = {field.name: field.value() for field in page.context["form"]}
    return {name: one for name, one in values.items() if one is not None and one is not False}


def submit(client, url, **changes):
    return client.post(url, fields_of(client.get(url, follow=True)) | changes)


def post_new(client, **fields):
    """Copy a column that gives 100 marks for points. Only the copy remains."""
    original = Grading.objects.create(course_id=FIRST, name="Old", parts=parts_of(points=100))
    page = submit(client, f"{NEW}?copy={original.pk}", **{"name": "Final", "weight": 1} | fields)
    client.post(f"/gradings/{original.pk}/remove/")
    return page


def edit_url(grading):
    return f"/gradings/{grading.pk}/edit/"


def test_a_scheme_is_made_first_and_gets_its_tournament_later(staff, rivals):
    assert post_new(staff).status_code == 302
    grading = Grading.objects.get()
    assert staff.get(grading.get_absolute_url()).status_code == 200
    cup = started_tournament(rivals)
    play_to_completion()
    form = fields_of(staff.get(edit_url(grading))) | {"source": f"tournament-{cup.pk}"}
    save_marks(staff, edit_url(grading), form)
    assert sorted(grading.calculated.values_list("value", flat=True)) == [0, 100]


def test_a_scheme_outlives_its_draft(staff):
    draft = make_tournament()
    submit(staff, f"{draft.get_absolute_url()}grades/")
    grading = draft.gradings.get()
    assert staff.get(grading.get_absolute_url()).status_code == 200
    controls.cancel(tournament=draft, actor=None)
    assert submit(staff, edit_url(grading), name="Kept").status_code == 302
    with transaction.atomic():
        lock_rows(lock(draft.course_id).tournaments.all())
        draft.delete()
    assert (Grading.objects.get().name, Grading.objects.get().tournament) == ("Kept", None)


def test_a_series_can_change_and_end_while_it_and_its_draft_have_schemes(clock, staff, rivals):
    form = FORM | {"last_day": "2026-10-28"}
    staff.post("/tournaments/new/", form)
    series, draft = Series.objects.get(), Tournament.objects.get()
    submit(staff, f"{draft.get_absolute_url()}grades/?add")
    submit(staff, f"/series/{series.pk}/grades/", best_runs=3)
    for action, data in (("edit", form | {"at": "03:00"}), ("end", {})):
        assert staff.post(f"/series/{series.pk}/{action}/", data).status_code == 302
    assert [(one.tournament, one.series) for one in Grading.objects.all()] == [
        (draft, None),
        (None, series),
    ]


@pytest.mark.parametrize(
    ("field", "changes"),
    [
        ("best_runs", {"best_runs": 3}),
        ("best_runs", {"best_runs": 0}),
        ("last_day", {"first_day": "2026-10-02", "last_day": "2026-10-01"}),
        ("late_penalty", {"late_penalty": 101}),
        ("late_penalty_cap", {"late_penalty_cap": 0}),
        ("source", {"source": "tournament-999"}),
        ("parts", {"part_0_marks": ""}),
    ],
)
def test_bad_input_is_reported_at_its_field(staff, course, field, changes):
    series = Series.objects.create(course=course, at="02:00", also=["2026-10-01", "2026-10-02"])
    page = submit(staff, f"/series/{series.pk}/grades/", **{"name": "Term", **changes})
    assert page.status_code == 422
    assert list(page.context["form"].errors) == [field]
    assert not Grading.objects.exists()


def test_a_threshold_for_a_baseline_that_did_not_play_is_refused(staff, rivals):
    cup, (baseline,) = started_tournament(rivals), make_baselines(1)
    field = f"threshold_{baseline.pk}"
    marks = {"part_1_measure": "best-baseline", field: 70}
    page = post_new(staff, source=f"tournament-{cup.pk}", **marks)
    assert set(page.context["form"].errors) == {field}


def test_the_second_of_two_editors_sees_the_first_version_before_replacing_it(staff, course):
    grading = Grading.objects.create(course=course, name="Final", parts=parts_of(points=10))
    second = fields_of(staff.get(edit_url(grading))) | {"part_0_marks": 30}
    submit(staff, edit_url(grading), part_0_marks="21,75")
    page = staff.post(edit_url(grading), second)
    assert (page.status_code, Grading.objects.get().most) == (409, 21.75)
    assert "21.75" in page.text
    staff.post(edit_url(grading), fields_of(page))
    assert Grading.objects.get().most == 30


def test_published_grades_keep_their_tournament(staff):
    cup, other = make_tournament(), make_tournament("Other cup")
    grading = Grading.objects.create(
        tournament=cup, name="Final", parts=parts_of(points=1), published_at=timezone.now()
    )
    submit(staff, edit_url(grading), source=f"tournament-{other.pk}")
    assert Grading.objects.get().tournament == cup


def test_an_archived_course_refuses_a_new_scheme(staff):
    url = f"{make_tournament().get_absolute_url()}grades/"
    form = fields_of(staff.get(url))
    Course.objects.update(archived_at=timezone.now())
    staff.post(url, form)
    assert not Grading.objects.exists()


def test_a_scheme_is_copied_only_from_a_course_that_the_user_teaches(staff, ada, robotics):
    (own,) = make_baselines(1)
    same, lacking = (
        Team.objects.create(course=robotics, is_baseline=True, name=name, name_key=key, slug=slug)
        for name, key, slug in ((own.name, own.name_key, "same"), ("Expert", "expert", "expert"))
    )
    thresholds = {same.pk: 50, lacking.pk: 90}
    original = Grading.objects.create(
        course=robotics,
        name="Final",
        parts=parts_of(thresholds=thresholds),
        late_penalty=5,
        weight=40,
    )
    url = f"{NEW}?copy={original.pk}"
    assert staff.get(url, follow=True).status_code == 404
    appoint(course=robotics, user=ada, role="instructor")
    page = staff.get(f"/courses/{own.course.slug}{url}", follow=True)
    assert lacking.name in page.text
    staff.post(f"/courses/{own.course.slug}{url}", fields_of(page))
    copy = own.course.gradings.get()
    assert (copy.threshold_marks, copy.late_penalty, copy.weight) == ({own.pk: 50}, 5, 1)


def test_the_grades_tab_suggests_rising_marks_for_winning_the_pairings(staff):
    weak, strong = make_baselines(2)
    url = f"{make_tournament().get_absolute_url()}grades/"
    assert not staff.get(url).context["form"].advanced_values
    submit(staff, url)
    grading = Grading.objects.get()
    assert grading.threshold_marks == {weak.pk: 50, strong.pk: 100}
    assert (grading.most, grading.confidence) == (100, None)
    assert staff.get(url).url.endswith(grading.get_absolute_url())
    submit(staff, f"{url}?add", name="Second")
    assert "Second" in staff.get(grading.get_absolute_url()).text


def test_saving_an_older_scheme_unchanged_keeps_every_rule(staff):
    (baseline,) = make_baselines(1)
    parts = parts_of(baselines_beaten=30, baselines=[baseline.pk])
    rules = {"parts": parts, "confidence": 80, "nights": 3}
    grading = Grading.objects.create(tournament=make_tournament(), name="Final", **rules)
    assert "80" in staff.get(edit_url(grading)).context["form"].advanced_values
    assert submit(staff, edit_url(grading)).status_code == 302
    assert Grading.objects.values(*rules).get() == rules
    submit(staff, edit_url(grading), confidence="")
    assert Grading.objects.get().confidence is None


def test_earlier_marks_are_copied_to_the_tournament_of_the_tab(staff, course):
    original = Grading.objects.create(
        course=course, name="Old", parts=parts_of(rank=7), late_penalty_cap=9
    )
    cup = make_tournament()
    submit(staff, f"{cup.get_absolute_url()}grades/?copy={original.pk}", weight=1)
    assert [(one.name, one.most, one.late_penalty_cap) for one in cup.gradings.all()] == [
        (cup.name, 7, 9)
    ]


def test_the_page_for_a_copy_needs_an_original(staff):
    assert staff.get(NEW).status_code == 302


def test_a_manual_column_cannot_be_given_rules(staff, course):
    report = Grading.objects.create(course=course, name="Report", manual_maximum=20)
    staff.post(
        edit_url(report), {"name": "Report", **editor_inputs(parts_of(points=5))}, follow=True
    )
    assert Grading.objects.get().parts is None


def test_an_assistant_sees_the_marks_of_a_draft_but_not_the_draft(client_of, course, eve):
    appoint(course=course, user=eve, role="assistant")
    draft = make_tournament()
    grading = Grading.objects.create(tournament=draft, name="Final", parts=parts_of(points=1))
    page = client_of(eve).get(grading.get_absolute_url())
    assert (page.status_code, draft.get_absolute_url() in page.text) == (200, False)
