"""The season table and its cells show enough to check a grade by hand."""

import random
from decimal import ROUND_HALF_UP, Decimal

import lxml.html
import pytest

from tests.tournament.classroom.grades.publishing import override
from tests.tournament.simulated_term import DAY, HOUR
from tests.tournament.web.season.league import DAYS, League, submit
from tournament.classroom.grades import calculated
from tournament.classroom.teams import assignment
from tournament.domain.tournaments.models import Entry
from tournament.pipeline import entry_controls

CENT, MINUS = Decimal("0.01"), "\N{MINUS SIGN}"


def text(element):
    return " ".join(element.text_content().split())


def rows(client, url, part):
    return lxml.html.fromstring(client.get(url).text).xpath(f"//*[@id='{part}']//tbody/tr")


def counted(client, league):
    """Return each row's highlighted marks and its last cell."""
    return {
        text(row[0]): ([text(one) for one in row.find_class("counts-in")], text(row[-1]))
        for row in rows(client, league.url, "season")
    }


@pytest.mark.parametrize("seed", range(4))
def test_every_students_grade_is_the_average_of_a_rows_highlighted_marks(
    league, rivals, course, make_user, seed
):
    chance, students = random.Random(seed), [make_user(name) for name in ("ann", "ben", "cat")]
    for day in DAYS:
        for user in students:
            assignment.move(course=course, user=user, to=chance.choice([*rivals, None]))
        league.play(day, upset=chance.random() < 0.5)
        league.release()
        shown = counted(league.staff, league)
        for marks, grade in shown.values():
            numbers = [Decimal(one if one[0].isdigit() else 0) for one in marks]
            assert (sum(numbers) / len(numbers)).quantize(CENT, ROUND_HALF_UP) == Decimal(grade)
        for team in rivals:
            for grade in league.grading.grades.filter(person__user__in=team.members.all()):
                name = str(grade.person)
                assert Decimal(shown.get(name, shown[team.name])[1]) == grade.value
                assert name not in shown or shown[name][1] != shown[team.name][1]


def test_a_student_sees_which_of_their_released_marks_count(league, client_of, eve):
    for day, upset in zip(DAYS, (True, False, False, True), strict=True):
        league.play(day, upset=upset)
        league.release()
    own = counted(client_of(eve), league)["Your marks"]
    assert own == (["100.00", "20.00", "100.00"], "73.33 grade")
    assert counted(client_of(eve), league)["Night Owls"][0] == []


def test_a_hidden_run_does_not_count_yet(league):
    league.play(DAYS[0])
    league.release()
    league.play(DAYS[1], upset=True)
    assert counted(league.staff, league)["Early Birds"] == (["20"], "20")
    assert "Released." not in league.staff.get(league.url).text


def test_a_student_with_an_override_is_named_for_staff_only(
    league, course, bobs_team, make_user, anonymous
):
    assignment.move(course=course, user=(ann := make_user("ann")), to=bobs_team)
    league.play(DAYS[0])
    override(league.staff, league.grading, ann, 55)
    league.release()
    shown = counted(league.staff, league)
    assert (shown["Night Owls"][1], shown["ann"][1]) == ("100", "55 override")
    assert "ann" not in counted(anonymous, league)


def test_the_marks_of_a_table_have_the_same_decimals(clock, rivals, staff):
    league = League(clock, staff, late_hours=48, **{"marks-late_penalty": "2.5"})
    league.play(DAYS[0])
    submit(rivals[0], late=True)
    league.play(DAYS[0], 3 * DAY)
    league.play(DAYS[1])
    table = league.table()
    expected = [["97.50 late", "100.00"], ["20.00", "20.00"]]
    assert [table[one.name][:2] for one in rivals] == expected


def test_a_cell_has_one_row_for_each_opponent_with_the_scores(clock, rivals, staff):
    league = League(clock, staff, rounds=2)
    run = league.play(DAYS[0])
    for team in rivals:
        [row] = rows(staff, league.cell_url(DAYS[0], team), "pairings")
        shown = [text(one).split()[-1].replace(MINUS, "-") for one in row.find_class("match-mark")]
        matches = (one for job in run.jobs.all() for one in job.matches.all())
        own = [one.score if one.red.team == team else -one.score for one in matches]
        assert list(map(int, shown)) == own


def test_a_cell_lists_replaced_pairings_apart_and_says_why(clock, rivals, staff, client_of, eve):
    league, (owls, birds) = League(clock, staff, late_hours=48), rivals
    league.play(DAYS[0])
    submit(owls, late=True)
    league.play(DAYS[0], 3 * DAY + HOUR)
    league.release()
    for team, reason in ((owls, "v1, which v2 has replaced"), (birds, "added for Night Owls")):
        url = league.cell_url(DAYS[0], team)
        [counts], [other] = (rows(staff, url + one, "pairings") for one in ("", "?show=others"))
        assert "Not counted" not in text(counts)
        assert reason in text(other)
        assert "will be played" not in staff.get(url).text
    assert "v1" not in text(
        rows(client_of(eve), league.cell_url(DAYS[0], owls) + "?show=others", "pairings")[0]
    )


def test_a_pairing_against_a_removed_team_says_so(league, rivals, ada):
    league.play(DAYS[0])
    entry = Entry.objects.get(team=rivals[1])
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=ada)
    calculated.refresh(league.grading)
    [row] = rows(league.staff, league.cell_url(DAYS[0], rivals[0]), "pairings")
    assert "Early Birds was disqualified" in text(row)


def test_a_first_release_has_the_marks_and_no_warning_or_box(league, eves_team):
    league.play(DAYS[0])
    page = league.staff.get(f"{league.base}release/")
    assert "29 Oct 100" in page.text
    assert (page.context["warnings"], 'type="checkbox"' in page.text) == ([], False)
    league.give(DAYS[0], eves_team, hours=100)
    league.play(DAYS[0], 2 * HOUR)
    assert league.staff.get(f"{league.base}release/").text.count('type="checkbox"') == 2
    league.release()
    assert [str(one.person) for one in league.grading.grades.all()] == ["bob"]
