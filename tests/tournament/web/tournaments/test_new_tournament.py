"""Tests for the one form that creates a tournament, and that edits it on the Settings tab."""

import re
from datetime import time

import lxml.html
import pytest

from tests.tournament.simulated_term import make_baselines, utc
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.scheme import Measure
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.web.tournaments.late_window_text import EARLY_RELEASE
from tournament.web.tournaments.presets import PRESETS

NEW = "/tournaments/new/"
LATER = "2026-11-20T18:00"


@pytest.fixture
def staff(clock, course, client_of, ada):
    make_baselines(2)
    return client_of(ada)


def create(staff, preset, **changes):
    url = f"{NEW}?preset={preset}"
    return staff.post(url, form_with(staff.get(url), "name") | changes)


def nothing_exists():
    return not any(model.objects.exists() for model in (Tournament, Series, Grading))


@pytest.mark.parametrize("key", PRESETS)
def test_a_preset_can_be_saved_unchanged(staff, key):
    preset = PRESETS[key]
    assert HtmlChecker(staff.get(f"{NEW}?preset={key}").text).faults == []
    response = create(staff, key)
    source = (Series if preset.repeats else Tournament).objects.get()
    assert response["Location"] == source.get_absolute_url()
    assert (source.shown_until == HIDDEN) == (preset.is_graded or key == "final")
    assert [one.most for one in source.gradings.all()] == ([100] if preset.is_graded else [])
    assert Tournament.objects.get().system == preset.system


@pytest.mark.parametrize("key", ["practice", "league"])
@pytest.mark.parametrize(("chosen", "is_hidden"), [({}, True), ({"release": "now"}, False)])
def test_ticking_graded_hides_the_results_unless_they_are_wanted(staff, key, chosen, is_hidden):
    create(staff, key, graded="on", **chosen)
    assert Tournament.objects.get().is_hidden == is_hidden


def test_the_default_release_follows_the_box_after_a_preview(staff):
    page = create(staff, "league", graded="on", preview="1")
    assert not page.context["form"].releases_at_once
    staff.post(f"{NEW}?preset=league", form_with(page, "name") | {"graded": ""})
    assert not Tournament.objects.get().is_hidden


def test_a_new_league_can_start_with_a_pilot_week(staff):
    assert "marks-first_day" in form_with(staff.get(f"{NEW}?preset=league"), "name")
    create(staff, "league", graded="on", **{"marks-first_day": "2026-11-05"})
    assert not Grading.objects.get().is_for(Tournament.objects.get())


def test_a_second_tournament_from_a_preset_gets_another_name(staff):
    create(staff, "practice")
    create(staff, "practice")
    assert Tournament.objects.values("name").distinct().count() == 2


def test_the_switches_override_the_preset(staff):
    once = {"repeat": "once", "submissions_close_at": LATER, "starts_itself": "on"}
    create(staff, "graded-league", graded="", **once)
    tournament = Tournament.objects.get()
    assert (tournament.series, tournament.starts_itself) == (None, True)
    assert not Grading.objects.exists()
    dates = {"at": "12:00", "weekdays": 3, "last_day": "2026-12-01"}
    create(staff, "practice", name="League", repeat="weekly", graded="on", **dates)
    grading = Series.objects.get().gradings.get()
    assert (grading.confidence, list(grading.threshold_marks.values())) == (None, [50, 100])


@pytest.mark.parametrize(
    ("preset", "wrong", "message"),
    [
        ("graded-league", {"first_day": "2027-06-01"}, "before the first day"),
        ("graded-league", {"marks-best_runs": "40"}, "only 12 runs"),
        ("round-robin", {"marks-part_1_marks": "many"}, "Part 2"),
        ("round-robin", {"release": "time"}, "Enter the time"),
        ("round-robin", {"release": "weekly"}, "Only a repeating tournament"),
        ("round-robin", {"warning": "50"}, "cannot be higher"),
        ("round-robin", {"late_hours": "24"}, "needs a deadline"),
        ("graded-league", {"late_hours": "168"}, "before the next deadline"),
    ],
)
def test_an_error_creates_nothing_and_is_linked(staff, preset, wrong, message):
    page = create(staff, preset, **wrong)
    problems = page.text.partition('id="problems"')[2].partition("</div>")[0]
    assert message in problems
    assert page.status_code == 422
    assert nothing_exists()


def test_a_section_opens_only_for_an_error(staff):
    def unfolded(page):
        return set(re.findall(r'<details [^>]*id="([\w-]+)" open', page.text))

    assert unfolded(staff.get(f"{NEW}?preset=baselines")) == set()
    assert unfolded(create(staff, "league", name="")) == set()
    assert unfolded(create(staff, "league", warning="x")) == {"game"}
    assert unfolded(create(staff, "league", also="never")) == {"schedule"}


def test_the_summary_follows_the_form_without_saving_it(staff):
    changes = {"preview": "1", "name": "", "weekdays": [1], "release": "weekly"}
    summary = create(staff, "graded-league", **changes).context["summary"]
    for part in ("Tuesday at 23:59", "12 runs", "Mondays at 09:00", "100 marks", "best 3 runs"):
        assert part in summary
    once = create(staff, "baselines", preview="1", submissions_close_at=LATER).context["summary"]
    assert "Friday 20 November, 18:00" in once
    assert nothing_exists()


@pytest.mark.parametrize(
    ("choice", "stored"),
    [
        ({"release": "now", "freeze": "on"}, (None, None, None)),
        ({"release": "manual"}, (HIDDEN, None, None)),
        ({"release": "time"}, (HIDDEN, utc("2026-11-20 18:00"), None)),
        ({"release": "weekly"}, (HIDDEN, None, 2)),
        (
            {"release": "weekly", "freeze": "on", "release_all_at": "2026-12-01T10:00"},
            (utc("2026-11-02 10:00"), utc("2026-12-01 10:00"), 2),
        ),
    ],
)
def test_only_the_chosen_release_applies_and_it_survives_an_edit(staff, choice, stored):
    left_over = {"public_at": LATER, "publish_weekday": 2, "frozen_at": "2026-11-02T10:00"}
    create(staff, "league", **left_over, **choice, publish_time="07:30", length=80)
    before = Series.objects.values().get()
    page = staff.get(f"/series/{before['id']}/settings/")
    assert staff.post(f"/series/{before['id']}/edit/", form_with(page, "name")).status_code == 302
    series = Series.objects.get()
    assert (series.shown_until, series.public_at, series.publish_weekday) == stored
    assert series.publish_time == (time(7, 30) if stored[2] else None)
    assert Series.objects.values().get() | {"revision": 0} == before | {"revision": 0}


def test_saving_the_settings_of_a_draft_changes_nothing(staff):
    options = {"submissions_close_at": LATER, "starts_itself": "", "mazes": "7", "counts": ""}
    create(staff, "baselines", **options, move="2.5", field="baselines", baselines=[])
    assert nothing_exists()  # no baseline is selected
    create(staff, "baselines", **options, move="2.5")
    before = Tournament.objects.values().get()
    url = f"/tournaments/{before['slug']}/"
    page = staff.get(f"{url}settings/")
    assert HtmlChecker(page.text).faults == []
    assert staff.post(f"{url}edit/", form_with(page, "name")).status_code == 302
    assert Tournament.objects.values().get() == before


def switch(staff, page, preset, **changes):
    button = {"preview": f"from:{page.context['chosen']}"}
    return staff.post(f"{NEW}?preset={preset}", form_with(page, "name") | changes | button)


def test_an_untouched_form_becomes_the_chosen_preset(staff):
    page = staff.get(NEW)
    for key in ("league", "final", "practice", "final", "league", "baselines", "graded-league"):
        page = switch(staff, page, key)
        fresh, token = (
            staff.get(f"{NEW}?preset={key}"),
            {"csrfmiddlewaretoken": "", "form_origin": ""},
        )
        assert form_with(page, "name") | token == form_with(fresh, "name") | token
    assert nothing_exists()


def test_a_form_stays_graded_and_hidden_with_another_preset(staff):
    page = switch(staff, staff.get(f"{NEW}?preset=final"), "league", graded="on")
    form = form_with(page, "name")
    assert (form["graded"], form["release"], form["marks-best_runs"]) == (["on"], ["manual"], ["3"])


def test_choosing_a_preset_keeps_what_was_typed(staff):
    typed = {"name": "Autumn", "late_hours": "48", "length": "80", "marks-late_penalty": "7,5"}
    page = switch(staff, staff.get(f"{NEW}?preset=round-robin"), "league", **typed)
    page = switch(staff, page, "round-robin")
    page = switch(staff, page, "graded-league", **{"marks-part_0_marks": "33"})
    staff.post(f"{NEW}?preset=graded-league", form_with(page, "name"))
    run, grading = Tournament.objects.get(), Grading.objects.get()
    assert (run.series.name, run.late_hours, run.length, run.is_hidden) == ("Autumn", 48, 80, True)
    assert (grading.late_penalty, grading.best_runs) == (7.5, 3)
    assert grading.scheme.parts[0].most == 33


@pytest.mark.parametrize(
    ("release", "warns"),
    [
        ({"release": "now"}, True),
        ({"release": "manual"}, False),
        ({"release": "weekly", "publish_weekday": 4}, False),
        ({"release": "time", "public_at": LATER}, False),
    ],
)
def test_the_summary_warns_of_a_release_during_the_late_window(staff, release, warns):
    late = {"late_hours": "48", "marks-late_penalty": "10"}
    summary = create(staff, "graded-league", preview="1", **late, **release).context["summary"]
    assert "48 hours late" in summary
    assert "10%" in summary
    assert (EARLY_RELEASE in summary) == warns


def test_a_final_has_no_late_window_and_offers_no_marks_for_baselines(staff):
    marks = staff.get(f"{NEW}?preset=final").context["marks"]
    assert "baselines" not in marks.offered_templates
    assert Measure.BASELINES not in marks.offered_measures
    create(staff, "final", late_hours="24", submissions_close_at=LATER)
    assert Tournament.objects.get().late_hours is None


def test_a_copy_has_the_late_window_and_only_a_stored_freeze_is_offered(staff):
    frozen = {"release": "manual", "freeze": "on", "frozen_at": LATER}
    create(staff, "practice", late_hours="24", submissions_close_at=LATER, **frozen)
    original = Tournament.objects.get()
    assert 'name="freeze"' in staff.get(f"{original.get_absolute_url()}settings/").text
    copy = staff.get(f"{NEW}?like={original.slug}")
    assert form_with(copy, "name")["late_hours"] == ["24"]
    assert 'name="freeze"' not in copy.text + staff.get(NEW).text


def test_urls_without_a_page_of_their_own_redirect(staff):
    create(staff, "league")
    run = Tournament.objects.get()
    series, tournament = run.series.get_absolute_url(), run.get_absolute_url()
    for old, new in {
        f"{series}edit/": f"{series}settings/",
        f"{tournament}edit/": f"{tournament}settings/",
        f"{tournament}extensions/": f"{tournament}teams/",
        f"{series}season/{run.night}/": f"{series}season/",
        "/instructor/extensions/": "/instructor/?show=extended",
    }.items():
        assert staff.get(old)["Location"] == new


def fields_of(page):
    form = lxml.html.fromstring(page.text).xpath("//main//form")[0]
    return {one.name for one in form.inputs if one.get("type") != "hidden"}


@pytest.mark.parametrize("interface", ["multicore", "boinc"])
def test_a_new_league_has_at_most_25_fields(staff, settings, interface):
    settings.PYMW_INTERFACE = interface
    assert len(fields_of(staff.get(f"{NEW}?preset=league"))) <= 25


def test_the_game_has_fields_on_request_and_wherever_it_differs(staff):
    assert "length" not in fields_of(staff.get(NEW))
    page = create(staff, "practice", name="Cup", preview="game")
    assert {"rules", "length", "move", "layouts", "mazes"} <= fields_of(page)
    assert nothing_exists()
    staff.post(NEW, form_with(page, "name") | {"length": 80})
    assert Tournament.objects.get(name="Cup").length == 80
    assert "length" in fields_of(staff.get("/tournaments/cup/settings/"))


def test_a_copy_shows_and_keeps_its_rare_settings(staff):
    create(staff, "practice", name="Cup", counts="", win_points=2, field="baselines")
    page = staff.get(f"{NEW}?like=cup")
    assert fields_of(page) - fields_of(staff.get(NEW)) >= {"counts", "win_points", "field"}
    staff.post(f"{NEW}?like=cup", form_with(page, "name"))
    stored = Tournament.objects.values_list("counts", "win_points", "baselines")
    assert list(stored) == [(False, 2, [])] * 2


def test_a_final_offers_no_late_penalty_and_no_marks_for_points(staff):
    create(staff, "final", graded="on")
    for url in (f"{NEW}?preset=final", f"/gradings/{Grading.objects.get().pk}/edit/"):
        page = staff.get(url)
        assert not [name for name in fields_of(page) if "late" in name]
        assert not re.search(r'value="(template|add):points"', page.text)


def test_only_a_column_that_hides_its_rules_offers_to_show_them(staff):
    create(staff, "round-robin")
    url = f"/gradings/{Grading.objects.get().pk}/edit/"
    for is_shown in (True, False):
        Grading.objects.update(is_shown_to_students=is_shown)
        page = staff.get(url)
        assert ("is_shown_to_students" in fields_of(page)) != is_shown
        assert staff.post(url, form_with(page, "seen")).status_code == 302
        assert Grading.objects.get().is_shown_to_students == is_shown
