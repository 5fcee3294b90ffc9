"""Tests for a course's settings: visibility, team size, the team lock and the rules page."""

import pytest

from tests.tournament.page_forms import visit
from tests.tournament.simulated_term import HOUR, utc
from tournament.classroom.courses.lifecycle import archive, change_course
from tournament.classroom.rosters.import_plan import plan_import
from tournament.classroom.rosters.row_parser import read_lines
from tournament.classroom.submission_import.course_state import CourseState
from tournament.classroom.submission_import.destinations import Destination
from tournament.classroom.tables.column_detection import guess_meanings
from tournament.classroom.tables.import_questions import Questions
from tournament.classroom.tables.table_reader import read_text
from tournament.classroom.teams import assignment, invitations, join_links, membership
from tournament.core.errors import Refusal
from tournament.domain.courses.models import FIRST, Course
from tournament.web.common.markdown import MAX_LENGTH
from tournament.web.practice.forms import PracticeLimitsForm

URL, RULES_URL = "/instructor/course/", "/instructor/course/rules/"
FORM = {
    "name": "Pacman",
    "access": "open",
    "students_choose_teams": "on",
    "max_team_size": 5,
    **{name: Course._meta.get_field(name).default for name in PracticeLimitsForm.base_fields},
}
CHANGED = {
    "access": "members",
    "hides_names": "on",
    "max_team_size": 3,
    "teams_lock_at": "2026-11-01T12:00",
}
STORED = ("is_private", "hides_names", "max_team_size", "teams_lock_at")


@pytest.fixture
def staff(clock, client_of, ada):
    return client_of(ada)


def stored():
    return Course.objects.values_list(*STORED).get()


def test_settings_are_saved_and_each_change_is_logged(staff, course, ada):
    for _ in range(2):
        staff.post(URL, FORM | CHANGED | {"time_zone": "New York"})
    assert stored() == (True, True, 3, utc("2026-11-01 17:00"))
    assert [event.actor for event in course.events.all()] == [ada] * 5
    staff.post(URL, FORM)
    assert stored() == (False, False, 5, None)


def test_practice_limits_are_saved_with_the_other_settings(staff):
    staff.post(URL, FORM | {"practice_matches": 7})
    assert Course.objects.get().practice_matches == 7
    assert staff.post(URL, FORM | {"comparisons": -1}).context["form"].has_advanced_errors()


def test_a_copy_is_no_more_open_than_the_original(staff, course):
    staff.post(URL, FORM | CHANGED)
    change_course(course=course, rules="Be fair.")
    visit(staff, f"/new-course/?follows={course.pk}").press("Create", name="Next")
    copied = Course.objects.values_list(*STORED, "rules").get(name="Next")
    assert copied == (True, True, 3, None, "Be fair.")


@pytest.mark.database
def test_a_size_below_an_existing_team_saves_nothing(staff, course, make_team, make_user):
    for name, members in {"Trio": "abc", "Quartet": "defg", "Duo": "hi"}.items():
        make_team(name, *map(make_user, members))
    page = staff.post(URL, FORM | CHANGED | {"max_team_size": 2})
    (error,) = page.context["form"].errors["max_team_size"]
    assert [name in error for name in ("Trio", "Quartet", "Duo")] == [True, True, False]
    assert stored() == (False, False, 5, None)
    assert not course.events.exists()


@pytest.mark.parametrize("size", ["", "0", "51", "two"])
def test_an_invalid_team_size_is_rejected(staff, size):
    assert "max_team_size" in staff.post(URL, FORM | {"max_team_size": size}).context["form"].errors


def test_every_way_into_a_team_respects_the_size(course, bob, bobs_team, vic):
    invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
    join_links.reset(team=bobs_team)
    bobs_team.refresh_from_db()
    change_course(course=course, max_team_size=1)
    for attempt in (
        lambda: invitations.accept(invitation=invitation, user=vic),
        lambda: invitations.invite(team=bobs_team, by=bob, who="new@example.org"),
        lambda: join_links.join(slug=bobs_team.slug, token=bobs_team.join_token, user=vic),
        lambda: assignment.move(course=course, user=vic, to=bobs_team),
        lambda: assignment.assign_randomly(course=course, size=2),
    ):
        with pytest.raises(Refusal, match="1"):
            attempt()
    state = CourseState(Course.objects.get())
    assert not Destination(bobs_team, (vic.enrolments.get(),)).is_possible(state)


@pytest.mark.parametrize(("limit", "size", "sizes"), [(2, 2, [1, 2, 2, 2]), (7, 7, [7])])
def test_random_teams_respect_the_size(course, make_user, limit, size, sizes):
    for name in "abcdefg":
        make_user(name)
    change_course(course=course, max_team_size=limit)
    teams = assignment.assign_randomly(course=course, size=size)
    assert sorted(team.memberships.count() for team in teams) == sizes


@pytest.mark.parametrize(("limit", "teams"), [(5, []), (6, ["Owls"])])
def test_a_roster_import_respects_the_size(course, limit, teams):
    course.max_team_size = limit
    rows = "".join(f"{name}@example.org,Owls\n" for name in "abcdef")
    table = read_text(f"Email,Team\n{rows}")
    meanings = guess_meanings(table)
    plan = plan_import(course, read_lines(table, meanings), meanings, Questions())
    assert plan.new_teams == teams


def test_only_staff_change_teams_after_the_lock(clock, course, ada, bob, bobs_team, eve, vic):
    change_course(course=course, teams_lock_at=utc("2026-10-23 13:00"))
    invitations.accept(invitation=invitations.invite(team=bobs_team, by=bob, who="eve"), user=eve)
    invitation = invitations.invite(team=bobs_team, by=bob, who="vic")
    join_links.reset(team=bobs_team)
    bobs_team.refresh_from_db()
    member = bobs_team.memberships.get(user=eve)
    clock.shift(HOUR)
    for attempt in (
        lambda: membership.create_team(user=vic, name="Late", course=FIRST),
        lambda: invitations.accept(invitation=invitation, user=vic),
        lambda: join_links.join(slug=bobs_team.slug, token=bobs_team.join_token, user=vic),
        lambda: invitations.invite(team=bobs_team, by=bob, who="new@example.org"),
        lambda: membership.leave(user=eve, course=FIRST),
        lambda: membership.remove(member=member, by=bob),
    ):
        with pytest.raises(Refusal, match="23 October"):
            attempt()
    membership.remove(member=member, by=ada)
    assignment.move(course=course, user=vic, to=bobs_team)
    assert set(bobs_team.members.all()) == {bob, vic}


def test_students_see_the_lock_date_before_and_after(clock, course, client_of, bob, bobs_team, vic):
    change_course(course=course, teams_lock_at=utc("2026-10-23 13:00"))
    for is_open in (True, False):
        for user, path, action in ((bob, "members/", "leave"), (vic, "", "found")):
            page = client_of(user).get(f"/my-team/{path}").text
            assert "13:00" in page
            assert (f"/my-team/{action}/" in page) == is_open
        clock.shift(HOUR)


def rules_form(staff, text):
    return {"text": text, "replaces": staff.get(RULES_URL).context["form"]["replaces"].value()}


def test_rules_are_previewed_saved_linked_and_removed(staff, course, client_of, bob, bobs_team):
    student, form = client_of(bob), rules_form(staff, "**Be fair** <script>")
    shown = "<strong>Be fair</strong> &lt;script&gt;"
    assert shown in staff.post(RULES_URL, form | {"preview": "1"}).text
    assert shown not in student.get("/rules/").text
    staff.post(RULES_URL, form)
    assert shown in student.get("/rules/").text
    for path in ("/my-team/", "/tournaments/", "/guide/"):
        assert 'href="/rules/"' in student.get(path).text
    staff.post(RULES_URL, rules_form(staff, ""))
    assert shown not in student.get("/rules/").text
    assert course.events.count() == 2


def test_an_editor_is_warned_before_overwriting_newer_rules(staff):
    mine = rules_form(staff, "Mine")
    staff.post(RULES_URL, rules_form(staff, "Theirs"))
    form = staff.post(RULES_URL, mine).context["form"]
    assert (Course.objects.get().rules, form["text"].value()) == ("Theirs", "Mine")
    staff.post(RULES_URL, form.data)
    assert Course.objects.get().rules == "Mine"


def test_rules_are_not_saved_if_too_long_or_archived(staff, course):
    form = rules_form(staff, "Be fair.")
    assert staff.post(RULES_URL, form | {"text": "a" * (MAX_LENGTH + 1)}).status_code == 422
    archive(course=course)
    assert staff.post(RULES_URL, form).status_code == 403
    assert Course.objects.get().rules is None
