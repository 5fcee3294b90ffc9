"""What staff and students see in the season table."""

from datetime import timedelta

import lxml.html
import pytest

from tests.tournament.classroom.grades.publishing import override
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.simulated_term import DAY, HOUR, make_baselines, play_quickly, tick
from tests.tournament.web.page_weight import page_weight
from tests.tournament.web.season.league import DAYS, League, submit
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grade, Grading
from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Membership, Team
from tournament.pipeline import controls

OWLS, BIRDS, NONE = "Night Owls", "Early Birds", "\N{EN DASH}"


def test_a_new_league_has_a_column_for_every_future_run(league, anonymous):
    for table in (league.table(), league.table(anonymous)):
        assert table["Team"][:4] == ["29 Oct Next", "5 Nov", "12 Nov", "19 Nov"]
        assert table.keys() == {"Team", OWLS, BIRDS}
    assert 'id="pending"' not in league.staff.get(league.url).text


@pytest.mark.database
def test_staff_see_marks_crashes_and_the_grade_so_far(league, bobs_team):
    league.play(DAYS[0])
    league.release()
    league.play(DAYS[1], crashes=[bobs_team])
    table = league.table()
    assert table["Team"] == ["29 Oct", "5 Nov Hidden", "12 Nov Next", "19 Nov", "Grade so far"]
    assert table[OWLS] == ["100", "20 crashed", "·", "·", "100"]
    league.release("results")
    table = league.table()
    assert (table[OWLS][-1], table[BIRDS][-1]) == ("60", "60")
    assert "Goes down" in league.staff.get(league.url).text
    assert league.table(query="?column=ranks")[OWLS] == ["1st", "2nd crashed", "·", "·", "1.5"]


def test_a_student_sees_ranks_and_only_their_own_released_marks(league, client_of, eve):
    student = client_of(eve)
    league.play(DAYS[0])
    assert {row[0] for row in league.table(student).values()} == {"29 Oct Hidden", "hidden"}
    league.release("results")
    table = league.table(student, f"?column={league.grading.pk}")
    assert list(table) == ["Team", OWLS, BIRDS]
    assert (table[OWLS][0], table[BIRDS][0]) == ("1st", "2nd")
    league.release("grades")
    league.play(DAYS[1], upset=True)
    league.release("results")
    assert league.table(student)["Your marks"] == ["20", "", "", "", "20 grade so far"]
    league.release("grades")
    assert league.table(student)["Your marks"] == ["20", "100", "", "", "60 grade so far"]


def test_a_students_marks_change_only_with_a_release(league, client_of, eve, ada):
    run = league.play(DAYS[0])
    league.release()
    Grading.objects.update(parts=[{"measure": "participation", "marks": 7}])
    assert league.table()[BIRDS][0] == "7"
    assert league.table(client_of(eve))["Your marks"][0] == "20"
    Grade.objects.update(run_marks=None)  # as an earlier release stored it
    assert league.table(client_of(eve))["Your marks"] == ["", "", "", "", "20 grade so far"]
    controls.set_visibility(tournament=run, actor=ada, shown_until=run.started_at - DAY)
    assert "Your marks" not in league.table(client_of(eve))


def test_a_student_who_changes_team_keeps_their_own_marks(league, client_of, eve, bobs_team):
    league.play(DAYS[0])
    Membership.objects.filter(user=eve).update(team=bobs_team, is_lead=False)
    league.release()
    assert league.table(client_of(eve))["Your marks"][0] == "20"
    table = league.table()
    assert (table[OWLS][::4], table["eve"][::4]) == (["100", "100"], ["20", "20"])


def test_lateness_and_extra_time_are_private_to_the_team(league, client_of, bob, eve, eves_team):
    Grading.objects.update(late_penalty=10)
    league.give(DAYS[0], eves_team, hours=48, is_penalised="on")
    league.give(DAYS[2], eves_team)
    league.play(DAYS[0])
    assert league.table()[BIRDS][:3] == ["20 extra time", "·", "extra time"]
    submit(eves_team)
    league.play(DAYS[0], 3 * DAY)
    league.play(DAYS[0], 3 * DAY + HOUR)
    league.release()
    assert league.table()[BIRDS][0] == "10 late"
    assert league.table(client_of(eve))[BIRDS][:3] == ["2nd late", "·", "extra time"]
    assert league.table(client_of(bob))[BIRDS][:3] == ["2nd", "·", "·"]
    url = league.cell_url(DAYS[0], eves_team)
    assert "day late" in client_of(eve).get(url).text
    assert "day late" not in client_of(bob).get(url).text


def test_code_from_the_late_window_is_marked_late(clock, rivals, staff):
    league = League(clock, staff, late_hours=48, **{"marks-late_penalty": 10})
    league.play(DAYS[0])
    submit(rivals[0], late=True)
    assert [league.table()[name][0] for name in (OWLS, BIRDS)] == ["100 late, waiting", "20"]
    league.play(DAYS[0], 3 * DAY)
    assert [league.table()[name][0] for name in (OWLS, BIRDS)] == ["90 late", "20"]
    assert "Waive penalty" in staff.get(league.cell_url(DAYS[0], rivals[0])).text


def test_only_staff_see_which_teams_were_selected(league, rivals, client_of, bob, anonymous):
    Series.objects.update(teams=[team.pk for team in rivals])
    assert league.table().keys() == {"Team", OWLS, BIRDS}
    assert league.table(client_of(bob)).keys() == {"Team", OWLS}
    assert league.table(anonymous).keys() == {"Team"}


def test_an_override_is_part_of_the_grade(league, eve):
    league.play(DAYS[0])
    override(league.staff, league.grading, eve, 33)
    assert league.table()[BIRDS] == ["20", "·", "·", "·", "33 override"]


def test_outdated_grades_are_not_shown(league):
    league.play(DAYS[0])
    Grading.objects.update(best_runs=2)
    assert league.table()[OWLS][-1] == NONE
    assert 'id="pending"' in league.staff.get(league.url).text


def test_each_column_shows_marks_only_for_its_own_runs(league, course):
    Grading.objects.update(last_day=DAYS[0])
    second = course.gradings.create(
        name="Second half", series=league.series, first_day=DAYS[1], parts=parts_of(participation=5)
    )
    for day in DAYS[:2]:
        league.play(day)
    calculated.refresh(second)
    assert league.table()[OWLS][:2] == ["1st", "5"]
    page = league.staff.get(league.grading.get_absolute_url())
    assert league.table(query=page.url.removeprefix(league.url))[OWLS][:2] == ["100", "1st"]


def test_runs_that_are_playing_or_cancelled_have_no_results(league, clock, ada):
    clock.move_to(league.series.moment(DAYS[0]) + HOUR)
    tick()
    assert [row[0] for row in league.table().values()] == ["29 Oct Playing", "…", "…"]
    controls.cancel(tournament=league.series.nights.get(night=DAYS[0]), actor=ada)
    assert [row[0] for row in league.table().values()] == ["29 Oct Cancelled", "", ""]


def test_only_staff_search_by_student(league, client_of, bob):
    [baseline] = make_baselines(1)
    league.play(DAYS[0])
    league.release()
    assert baseline.name not in league.table()
    assert list(league.table(query="?q=eve")) == ["Team", BIRDS]
    assert list(league.table(client_of(bob), "?q=eve")) == ["Team"]
    assert list(league.table(client_of(bob), "?q=birds")) == ["Team", BIRDS]


def test_the_pages_that_the_table_replaces_lead_to_it(league):
    run = league.play(DAYS[0]).get_absolute_url()
    for url in (league.base, f"{league.base}grades/", f"{run}grades/"):
        assert 'id="season"' in league.staff.get(url, follow=True).text
    page = league.staff.get(run).text
    assert f"{run}grades/" not in page
    assert f"{run}teams/" not in page


@pytest.mark.parametrize("query", ["?from=x&page=x&sort=x&column=x", "?from=9999&page=99&q=%00"])
def test_unusable_parameters_give_an_ordinary_page(league, query):
    assert len(league.table(query=query)["Team"]) == 5


def test_a_large_season_is_split_into_light_pages(clock, rivals, staff, client_of, eve):
    make_baselines(1)
    make_teams(118, "A-team-with-a-long-name")
    Team.objects.filter(is_baseline=False).update(plays_without_members=True)
    days = [DAYS[0] + timedelta(days=number) for number in range(62)]
    daily = {"weekdays": [*range(7)], "first_day": days[0], "last_day": days[-1]}
    league = League(clock, staff, **daily, system="baselines")
    for day in days[:10]:
        league.play(day, play=play_quickly)
    league.release()
    seen, todo = {}, [f"?page={number}" for number in (1, 2, 3, 4)]
    while todo:
        text = staff.get(league.url + (query := todo.pop())).text
        assert page_weight(text) < 150_000
        seen[query] = league.table(query=query)
        todo += lxml.html.fromstring(text).xpath("//nav/a[text()='Later']/@href")
    cells = {
        (team, " ".join(day.split()[:2]))
        for table in seen.values()
        for team in table.keys() - {"Team"}
        for day in table["Team"][:-1]
    }
    assert len(cells) == 120 * 62
    assert BIRDS in league.table(client_of(eve), "?sort=name")
