"""A league whose terms change during the term, used through its pages."""

import re
from decimal import Decimal

import lxml.html
import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.simulated_term import DAY, make_baselines, notifications_of
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.season.league import DAYS, League, submit
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated, grading_services, selectors, services
from tournament.classroom.grades.comparison.regrade import FINAL_GRADES_KEPT
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.terms import document_of
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job
from tournament.pipeline.games import change_game

OWLS, BIRDS = "Night Owls", "Early Birds"
FEWER_POINTS = {"part_0_marks": 40, "part_2_marks": 40}
"""The preset has 60 marks for points, 20 for the rank and 20 for taking part."""


@pytest.fixture
def staff(clock, client_of, ada):
    return client_of(ada)


@pytest.fixture
def league(clock, staff, rivals):
    """The first run is released: the Owls have 100 marks, and the Birds 20."""
    rate = {"marks-late_penalty": 10, "marks-late_penalty_cap": 30}
    league = League(clock, staff, late_hours=48, **rate)
    league.play(DAYS[0])
    league.release()
    return league


def edit(league, page=None, **changes):
    url = f"/gradings/{league.grading.pk}/edit/"
    response = league.staff.post(url, form_with(page or league.staff.get(url), "seen") | changes)
    calculated.refresh(league.grading)
    return response


def edit_settings(league, page=None, **changes):
    page = page or league.staff.get(f"{league.base}settings/")
    prefix = f"late-{league.grading.pk}-"
    given = {prefix * name.startswith(("late_p", "as_")) + name: v for name, v in changes.items()}
    return league.staff.post(f"{league.base}edit/", form_with(page, "late_hours") | given)


def marks(league, name, runs=2):
    return league.table()[name][:runs]


def test_an_edit_applies_from_the_next_run(league, eve):
    assert edit(league, **FEWER_POINTS).status_code == 302
    assert not Grading.objects.get().has_unpublished_changes
    assert "next run" in notifications_of(eve)[-1]
    league.play(DAYS[1])
    assert marks(league, BIRDS) == ["20", "40"]


def test_a_new_baseline_takes_nothing_from_runs_that_could_not_play_it(league):
    (baseline,) = make_baselines(1)
    page = edit(league, preview="template:baselines")
    assert edit(league, page, **{f"threshold_{baseline.pk}": 100}).status_code == 302
    assert marks(league, OWLS, 1) == ["100"]
    page = league.staff.get(f"{league.base}release/")
    assert (page.context["obstacle"], baseline.name in page.text) == ("", False)
    asked = edit(league, regrade_from=DAYS[0])
    assert baseline.name in asked.context["regrade"].effect.warnings[0]


def test_earlier_runs_keep_their_percentage_of_a_new_maximum(league, eve, client_of):
    edit(league, part_0_marks=10, part_1_marks=5, part_2_marks=10)
    assert (marks(league, OWLS, 1), marks(league, BIRDS, 1)) == (["25"], ["5"])
    league.release("grades")
    page = client_of(eve).get("/my-team/grades/").text
    assert all(text in page for text in ("Maximum 100 → 25", "the run of 29 Oct", "up to 60 marks"))


def test_an_edit_that_is_undone_leaves_no_trace(league):
    edit(league, **FEWER_POINTS)
    edit(league, part_0_marks=60, part_2_marks=20)
    assert Grading.objects.get().earlier_terms is None


def test_regrading_shows_its_effect_first_and_then_has_that_effect(league, eve, client_of):
    asked = edit(league, regrade_from=DAYS[0], **FEWER_POINTS)
    (row,) = asked.context["regrade"].rows
    assert (row.team, row.students, row.before, row.after) == (BIRDS, ["eve"], 20, 40)
    assert marks(league, BIRDS, 1) == ["20"]
    asked = edit(league, asked, part_0_marks=50, part_2_marks=30)
    assert asked.context["regrade"].rows[0].after == 30
    assert edit(league, asked).status_code == 302
    assert marks(league, BIRDS, 1) == ["30"]
    assert "29 Oct" in notifications_of(eve)[-1]
    league.release("grades")
    league.release("grades")
    assert "29 Oct 20 → 30 (regraded" in client_of(eve).get("/my-team/grades/").text
    (own,) = (
        api_client(eve).get(f"{API}/courses/{league.series.course.slug}/my-grades").json()["items"]
    )
    assert own["changes"] == ["29 Oct 20 → 30 (regraded with other marks): +10"]


@pytest.fixture
def three_runs(league, client_of, ada):
    """The Birds have 20 marks, and then twice 40."""
    edit(league, **FEWER_POINTS)
    for day in DAYS[1:3]:
        league.play(day)
    league.staff = client_of(ada)  # the session has expired
    return league


def test_marks_apply_from_the_chosen_run_after_a_preview(three_runs, eve):
    league, changes = three_runs, {"part_0_marks": 50, "part_2_marks": 30}
    asked = edit(league, regrade_from=DAYS[2], **changes)
    assert marks(league, BIRDS, 3) == ["20", "40", "40"]
    (row,) = asked.context["regrade"].rows
    assert (len(row.steps), "40 → 30" in row.steps[0].text) == (1, True)
    asked = edit(league, asked, regrade_from=DAYS[1])
    assert len(asked.context["regrade"].rows[0].steps) == 2, "Another run needs another preview."
    assert edit(league, asked).status_code == 302
    assert marks(league, BIRDS, 3) == ["20", "30", "30"]


def test_a_slip_that_was_corrected_for_later_runs_can_be_corrected_for_its_own(three_runs):
    league = three_runs
    edit(league, part_0_marks=50, part_2_marks=30)
    edit(league, edit(league, regrade_from=DAYS[2]))
    assert marks(league, BIRDS, 3) == ["20", "40", "30"]


def test_the_late_penalty_applies_from_the_chosen_day_too(three_runs):
    grading_services.save(grading=three_runs.grading, regrade_from=DAYS[1], late_penalty=Decimal(5))
    column = Grading.objects.get()
    rates = [column.terms_of(run.pk).late.daily for run in grading_services.started_runs(column)]
    assert rates == [10, 5, 5]


def test_only_graded_runs_that_have_started_can_be_chosen(three_runs):
    grading_services.save(grading=three_runs.grading, first_day=DAYS[1], best_runs=1)
    refused = [edit(three_runs, regrade_from=day).status_code == 422 for day in DAYS[:4]]
    assert refused == [True, False, False, True]


def test_a_new_maximum_is_questioned_and_can_scale_the_parts(league):
    asked = edit(league, maximum=200)
    assert (asked.status_code, Grading.objects.get().most) == (422, 100)
    assert edit(league, asked, scaling="scale").status_code == 302
    league.play(DAYS[1])
    assert (marks(league, OWLS), marks(league, BIRDS)) == (["200", "200"], ["40", "40"])


def test_a_new_maximum_for_the_same_parts_is_previewed_and_applies_to_earlier_runs(league, eve):
    asked = edit(league, edit(league, maximum=200), scaling="keep")
    rows = [(row.team, row.after, row.gain) for row in asked.context["regrade"].rows]
    assert (rows, Grading.objects.get().most) == ([(OWLS, 100, -100), (BIRDS, 20, -20)], 100)
    assert edit(league, asked).status_code == 302
    assert "29 Oct" in notifications_of(eve)[-1]
    league.play(DAYS[1])
    assert marks(league, OWLS) == ["100", "100"]


def test_a_lower_maximum_needs_scaled_parts(league):
    asked = edit(league, edit(league, maximum=25), scaling="keep")
    assert asked.context["form"].errors.keys() == {"maximum", "scaling"}
    assert edit(league, asked, scaling="scale").status_code == 302
    assert [part.most for part in Grading.objects.get().scheme.parts] == [15, 5, 5]


def test_parts_that_cannot_be_scaled_are_refused(league):
    refused = edit(league, maximum=9000, scaling="scale")
    assert refused.context["form"].errors.keys() == {"maximum"}


def test_clearing_the_maximum_is_previewed(league):
    grading_services.save(grading=league.grading, maximum=Decimal(200))
    asked = edit(league, maximum="")
    assert [row.gain for row in asked.context["regrade"].rows] == [10, 50]
    edit(league, asked)
    assert Grading.objects.get().earlier_terms is None


def test_runs_that_an_earlier_release_left_with_different_maximums_can_be_regraded(league):
    run = league.series.nights.get(night=DAYS[0])
    earlier = [{"terms": document_of(vars(league.grading)), "runs": [run.pk]}]
    Grading.objects.update(maximum=200, earlier_terms=earlier)
    league.play(DAYS[1])
    assert edit(league, name="Renamed").status_code == 302
    assert marks(league, OWLS) == ["200", "100"]
    edit(league, edit(league, regrade_from=DAYS[0]))
    assert marks(league, OWLS) == ["100", "100"]


def test_a_single_tournament_previews_a_new_maximum_and_names_kept_grades(league, ada):
    run = league.play(DAYS[0], 3 * DAY)  # after the late window
    league.grading = column = grading_services.unsaved_for(run)
    grading_services.save(grading=column, parts=parts_of(participation=10))
    services.publish(grading=column, seen=selectors.preview_of(column).digest, actor=ada)
    asked = edit(league, edit(league, maximum=20), scaling="keep")
    effect = asked.context["regrade"].effect
    assert ({row.gain for row in effect.rows}, effect.warnings) == ({-10}, [FINAL_GRADES_KEPT])
    assert edit(league, asked).status_code == 302


def test_advanced_opens_only_for_an_error_or_an_unsaved_change(league):
    def is_open(page):
        return bool(lxml.html.fromstring(page.text).xpath("//details[@open]//*[@name='maximum']"))

    grading_services.save(grading=league.grading, first_day=DAYS[0], maximum=Decimal(120))
    page = league.staff.get(f"/gradings/{league.grading.pk}/edit/")
    assert (is_open(page), "120" in page.context["form"].advanced_values) == (False, True)
    opened = [is_open(edit(league, preview="1", maximum=one)) for one in ("120", "130", "x")]
    assert opened == [False, True, True]


def test_the_editor_labels_a_retired_baseline(league):
    (baseline,) = make_baselines(1)
    edit(league, edit(league, preview="template:baselines"))
    Team.objects.filter(pk=baseline.pk).update(retired=True)
    form = league.staff.get(f"/gradings/{league.grading.pk}/edit/").context["form"]
    assert "retired" in form[f"threshold_{baseline.pk}"].label


def test_the_rate_is_edited_with_the_window_and_an_open_window_keeps_its_price(
    league, rivals, ada, bob, client_of
):
    editor = form_with(league.staff.get(f"/gradings/{league.grading.pk}/edit/"), "seen")
    assert "late_penalty" not in editor
    assert edit_settings(league, late_penalty=25, late_hours=24).status_code == 302
    rate, window = notifications_of(bob)[-2:]
    assert ("25%" in rate, "10%" in rate, "24 hours" in window, "25 marks" in window) == (True,) * 4
    assert "10 marks" in client_of(bob).get("/my-team/").text
    for day in DAYS[:2]:
        league.play(day)
        submit(rivals[0], late=True)
        league.play(day, 3 * DAY)
    league.staff = client_of(ada)  # the session has expired
    assert marks(league, OWLS) == ["90 late", "75 late"]


def test_an_old_settings_page_does_not_undo_another_rate(league):
    old = league.staff.get(f"{league.base}settings/")
    edit_settings(league, late_penalty=25)
    edit_settings(league, old, late_penalty_cap="")
    assert Grading.objects.get().terms.late == (25, None)


def test_after_the_last_run_the_rate_is_edited_with_the_marks(league):
    league.staff.post(f"{league.base}end/")
    assert form_with(league.staff.get(f"/gradings/{league.grading.pk}/edit/"), "late_penalty")


def test_a_percentage_that_looks_like_a_fraction_is_questioned_once(league):
    refused = edit_settings(league, late_penalty="0.1")
    assert (refused.status_code, "enter 10" in refused.text) == (422, True)
    assert Grading.objects.get().late_penalty == 10
    assert edit_settings(league, refused, as_typed="on").status_code == 302
    assert Grading.objects.get().late_penalty == Decimal("0.1")
    table = edit(league, preview="expand:0")
    refused = edit(league, table, part_0_at_1=1)
    assert (refused.status_code, "enter 100" in refused.text) == (422, True)
    assert edit(league, refused, as_typed="on").status_code == 302
    assert edit(league, name="Renamed").status_code == 302


def test_students_can_read_the_terms_before_they_apply(clock, staff, rivals, bob, client_of):
    League(clock, staff, late_hours=48, length=24, **{"marks-late_penalty": 35})
    student = client_of(bob)
    for url in ("/my-team/", "/my-team/grades/", "/rules/"):
        assert re.search("35(%| marks)", student.get(url).text)
    assert "up to 60 marks" in student.get("/my-team/grades/").text
    assert "Moves per match: 24" in student.get("/rules/").text


def test_hidden_marks_stay_hidden_but_their_rate_is_announced(league, bob):
    Grading.objects.update(is_shown_to_students=False)
    before = len(notifications_of(bob))
    edit(league, **FEWER_POINTS)
    edit_settings(league, late_penalty=20)
    (notice,) = notifications_of(bob)[before:]
    assert "20%" in notice


def test_a_change_of_the_game_is_announced_once(league, bob, ada, course):
    before = len(notifications_of(bob))
    change_game(course, ada, length=600)
    change_game(course, ada, length=600)
    edit_settings(league)
    edit_settings(league, length=300, late_hours="")
    of_course, of_league = notifications_of(bob)[before:]
    assert ("600" in of_course, "300" in of_league, "window" in of_league) == (True,) * 3


def test_a_run_from_before_an_upgrade_keeps_exact_thresholds_until_it_is_regraded(league):
    parts = [{"measure": "matches", "against": "teams", "win": 1, "draw": 0, "steps": [[66.67, 8]]}]
    exact = document_of(vars(league.grading)) | {"parts": parts, "is_exact": True}
    runs = [league.series.nights.get(night=DAYS[0]).pk]
    Grading.objects.update(parts=parts, earlier_terms=[{"terms": exact, "runs": runs}])
    league.play(DAYS[1])
    Job.objects.filter(outcome="first").update(first_wins=2, second_wins=1)
    Job.objects.filter(outcome="second").update(first_wins=1, second_wins=2)
    assert marks(league, OWLS) == ["0", "8"]
    calculated.refresh(league.grading)
    edit(league, edit(league, regrade_from=DAYS[0]))
    assert marks(league, OWLS) == ["8", "8"]
