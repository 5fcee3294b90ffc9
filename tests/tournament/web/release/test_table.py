"""Tests for the table of teams on the Release page: its lines, reasons and selection."""

from datetime import date
from functools import partial

import pytest
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import override, release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import DAY, play_jobs, play_quickly, play_to_completion, utc
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.classroom.teams import assignment
from tournament.domain.tournaments.models import HIDDEN, Extension, Tournament
from tournament.pipeline import job_controls
from tournament.web.release import table


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
@built_once
def league(course, rivals, vic):
    """Bob and vic win 100 in the first run, and eve 40. The grades are provisional."""
    assignment.move(course=course, user=vic, to=rivals[0])
    coming = {"also": ["2099-01-01"], "next_at": utc("2099-01-01 02:00")}
    series = Series.objects.create(course=course, name="League", at="02:00", **coming)
    play(series, 1)
    rules = {"parts": parts_of(participation=40, points=60), "best_runs": 3}
    return Grading.objects.create(course=course, series=series, name="League", **rules)


@pytest.fixture
def final(league, ada):
    """The league's grades, released as final ones."""
    Series.objects.update(also=[], next_at=None)
    Tournament.objects.filter(state="draft").update(state="cancelled")
    release(league, ada)
    return league


def play(series, day, *, upset=False):
    run = started_tournament([], name=f"Run {day}", series=series, night=date(2026, 10, day))
    play_to_completion(partial(play_jobs, upset=True) if upset else play_quickly)
    return run


def open_page(staff, grading):
    calculated.refresh(grading)
    return staff.get(f"/gradings/{grading.pk}/publish/")


def press(page, /, **changes):
    form = form_with(page, "what") | changes
    return page.client.post(page.wsgi_request.get_full_path(), form)


def lines_of(page):
    return {line.name: line for lines in page.context["table"].teams for line in lines}


def reason(line):
    return "; ".join(step.text for step in line.reasons)


def values(grading):
    return {str(one.person): one.value for one in grading.grades.all()}


def test_a_student_is_named_only_if_the_grade_differs(league, staff, rivals, ada, vic):
    owls, birds = (team.name for team in rivals)
    assert set(lines_of(open_page(staff, league))) == {owls, birds}
    release(league, ada)
    override(staff, league, vic, 90)
    page = open_page(staff, league)
    lines = lines_of(page)
    assert HtmlChecker(page.text).faults == []
    assert [(one.name, one.old, one.new) for one in lines.values()] == [
        (owls, "100.00", "100.00"),
        ("vic", "100.00", "90.00"),
        (birds, "40.00", "40.00"),
    ]
    assert (reason(lines[owls]), reason(lines["vic"])) == (
        "",
        "Override added; Comment: “Oral exam”",
    )


def test_a_student_who_changed_team_is_named_in_later_weeks_too(league, staff, rivals, ada, vic):
    assignment.move(course=league.course, user=vic, to=rivals[1])
    for day in (2, 3):
        release(league, ada)
        play(league.series, day)
        lines = lines_of(open_page(staff, league))
        assert set(lines) == {"vic", *(team.name for team in rivals)}
        assert lines[rivals[1].name].new == "40.00"
        assert lines["vic"].tag


def test_rises_and_falls_name_the_new_run(league, staff, ada):
    release(league, ada)
    play(league.series, 2, upset=True)
    lines = lines_of(open_page(staff, league)).values()
    assert [one.trend for one in lines] == ["down", "up"]
    assert all("2 Oct" in reason(one) for one in lines)


def test_grades_that_an_earlier_release_stored_are_explained_too(league, staff, ada):
    release(league, ada)
    play(league.series, 2, upset=True)
    calculated.refresh(league)
    for rows in (league.grades, league.calculated):
        rows.update(basis="")
    lines = lines_of(staff.get(f"/gradings/{league.pk}/publish/")).values()
    assert [reason(one) for one in lines] == ["2 Oct new, 40", "2 Oct new, 100"]


def test_a_kept_grade_has_both_values_and_can_be_lowered_in_its_line(final, staff, rivals):
    job = Tournament.objects.get(name="Run 1").jobs.get(
        first__team__in=rivals, second__team__in=rivals
    )
    job_controls.annul_job(job=job, actor=None, reason="Wrong layout")
    page = open_page(staff, final)
    kept = lines_of(page)[rivals[0].name]
    assert (kept.new, kept.trend, kept.lower.label) == ("100.00", "kept", "Lower to 40.00")
    assert "1 Oct 100 → 40 (1 pairing annulled)" in reason(kept)
    press(page, lower=kept.lower.value)
    assert values(final) == {"bob": 40, "vic": 40, "eve": 40}


def test_a_final_grade_that_rises_is_not_blamed_on_an_override(final, staff, rivals):
    Grading.objects.update(parts=parts_of(participation=50, points=50))
    line = lines_of(open_page(staff, final))[rivals[1].name]
    assert (line.trend, reason(line)) == ("up", "1 Oct 40 → 50 (regraded with other marks)")


def test_paging_keeps_the_selection(final, staff, monkeypatch):
    monkeypatch.setattr(table, "PER_PAGE", 1)
    final.grades.update(value=101)
    first = staff.get(f"{final.get_absolute_url()}publish/?choose")
    (birds,) = lines_of(first).values()
    second = press(first, page=2, lower=birds.lower.value)
    (owls,) = lines_of(second).values()
    assert (second.status_code, owls.box.state, owls.lower.state) == (200, "checked", "")
    back = press(second, page=1, only=birds.box.value)  # unticks the second page's team
    assert lines_of(back)[birds.name].lower.state == "checked"
    assert lines_of(press(back, page=2))[owls.name].box.state == ""
    assert set(values(final).values()) == {101}
    assert press(press(back, page=2)).status_code == 302
    assert values(final) == {"bob": 101, "vic": 101, "eve": 40}


def test_paging_says_so_if_the_grades_to_lower_have_changed(final, staff, monkeypatch):
    monkeypatch.setattr(table, "PER_PAGE", 1)
    final.grades.update(value=101)
    first = open_page(staff, final)
    Grading.objects.update(parts=parts_of(participation=10, points=90))
    calculated.refresh(Grading.objects.get())
    page = press(first, page=2, lower="all")
    assert "have changed" in page.context["warnings"][0]
    assert (page.context["table"].page.number, form_with(page, "what")["lower"]) == (1, [""])


def test_ticking_no_team_releases_nothing(league, staff):
    page = press(open_page(staff, league), select="none")
    assert (press(page).status_code, values(league)) == (422, {})
    press(press(page, select="all"))
    assert len(values(league)) == 3


def test_the_late_window_is_named_once_and_holds_back_only_its_users(league, staff, rivals):
    run, end = Tournament.objects.get(name="Run 1"), timezone.now() + DAY
    Tournament.objects.update(late_until=end, shown_until=HIDDEN)
    Extension.objects.create(tournament=run, team=rivals[1], until=end, window_until=end)
    page = open_page(staff, league)
    assert (page.text.count("late window"), "extra time" in page.text) == (1, False)
    press(page, confirm=f"late-code-{run.pk}")
    assert set(values(league)) == {"bob", "vic"}


def test_the_count_follows_the_boxes_and_releases_nothing(league, staff, rivals):
    page = open_page(staff, league)
    assert page.context["table"].summary.startswith("3 of 3 ")
    summary = press(page, only=f"team-{rivals[1].pk}", preview="1").context["table"].summary
    assert (summary.startswith("1 of 3 "), "2 left" in summary, values(league)) == (True, True, {})


def test_the_count_has_the_grades_that_are_ticked_to_be_lowered(final, staff):
    Grading.objects.update(parts=parts_of(participation=10, points=90))
    page = open_page(staff, final)
    assert page.context["table"].summary.startswith("0 of 3 ")
    assert press(page, lower="all", preview="1").context["table"].summary.startswith("1 of 3 ")
