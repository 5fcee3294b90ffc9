"""Tests for the one form that creates a tournament, and that edits it on the Settings tab."""

import re
from datetime import time

import pytest

from tests.tournament.simulated_term import make_baselines, utc
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.models import HIDDEN, Tournament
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


def test_a_second_tournament_from_a_preset_gets_another_name(staff):
    create(staff, "practice")
    create(staff, "practice")
    assert Tournament.objects.values("name").distinct().count() == 2


def test_the_switches_override_the_preset(staff):
    create(staff, "graded-league", repeat="once", graded="", submissions_close_at=LATER)
    tournament = Tournament.objects.get()
    assert (tournament.series, tournament.starts_itself) == (None, True)
    assert not Grading.objects.exists()
    create(staff, "practice", name="League", repeat="weekly", graded="on")
    grading = Series.objects.get().gradings.get()
    assert (grading.confidence, list(grading.threshold_marks.values())) == (None, [50, 100])


@pytest.mark.parametrize(
    ("preset", "wrong", "message"),
    [
        ("graded-league", {"first_day": "2027-06-01"}, "before the first day"),
        ("graded-league", {"marks-best_runs": "40"}, "only 12 runs"),
        ("round-robin", {"marks-for_place": "many"}, "Rank"),
        ("round-robin", {"release": "time"}, "Enter the time"),
        ("round-robin", {"release": "weekly"}, "Only a repeating tournament"),
        ("round-robin", {"warning": "50"}, "cannot be higher"),
    ],
)
def test_an_error_creates_nothing_and_is_linked(staff, preset, wrong, message):
    page = create(staff, preset, **wrong)
    problems = page.text.partition('id="problems"')[2].partition("</div>")[0]
    assert message in problems
    assert page.status_code == 422
    assert nothing_exists()


def test_advanced_opens_only_for_an_error(staff):
    def unfolded(page):
        return set(re.findall(r'<details [^>]*id="([\w-]+)" open', page.text))

    assert unfolded(staff.get(f"{NEW}?preset=baselines")) == set()
    assert unfolded(create(staff, "league", name="")) == set()
    assert unfolded(create(staff, "league", warning="x")) == {"advanced", "time-limits"}
    assert unfolded(create(staff, "league", without="never")) == {"advanced", "schedule"}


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


def test_the_pages_of_earlier_releases_redirect(staff):
    create(staff, "league")
    run = Tournament.objects.get()
    series, tournament = run.series.get_absolute_url(), run.get_absolute_url()
    for old, new in {
        "/series/new/": f"{NEW}?preset=league",
        f"{series}edit/": f"{series}settings/",
        f"{tournament}edit/": f"{tournament}settings/",
        f"{tournament}extensions/": f"{tournament}teams/",
        "/instructor/extensions/": "/instructor/?show=extended",
    }.items():
        assert staff.get(old)["Location"] == new
