"""Tests for where staff land, and for the checklist of a course without a tournament."""

from functools import partial

import pytest

from tests.tournament.factories import make_tournament
from tests.tournament.page_forms import save_course_settings
from tournament.classroom.courses.access import Access
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import Course

pytestmark = pytest.mark.django_db
DASHBOARD, LADDER = "/instructor/", "/instructor/baselines/ladder/"
NAME_AND_ACCESS = "/instructor/course/access/"


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def steps(client):
    return client.get(DASHBOARD).context.get("steps")


@pytest.mark.parametrize(
    ("name", "target", "landing"),
    [("ada", "", DASHBOARD), ("ada", "/my-team/", "/my-team/"), ("bob", "", "/my-team/")],
)
def test_staff_land_on_the_dashboard(client, ada, bob, name, target, landing):
    user = {"ada": ada, "bob": bob}[name]
    user.set_password("a long phrase")
    user.save()
    form = {"username": name, "password": "a long phrase", "next": target}
    assert client.post("/accounts/sign-in/", form).url == landing


def test_the_sign_up_page_does_not_send_staff_to_my_team(client):
    assert "next=/my-team/" not in client.get("/accounts/sign-up/").text


def test_the_front_page_is_the_dashboard_unless_staff_view_it_as_a_student(staff):
    assert staff.get("/").url == DASHBOARD
    staff.post("/view-as-student/")
    assert staff.get("/").status_code == 200
    assert staff.get("/accounts/sign-in/").url == "/my-team/"


def test_every_step_works_with_its_defaults(staff, make_user):
    form = staff.get(DASHBOARD).context["form"]
    assert steps(staff).next_step == "name"
    staff.post(NAME_AND_ACCESS, {field.name: field.value() for field in form})
    assert steps(staff).next_step == "students"
    make_user("sam")
    assert steps(staff).next_step == "baselines"
    assert staff.post(LADDER).url == DASHBOARD
    assert steps(staff).next_step == "tournament"
    make_tournament()
    assert steps(staff) is None


def test_the_ladder_is_added_once_and_weakest_first(staff):
    staff.post(LADDER)
    Team.objects.update(retired=True)
    staff.post(LADDER)
    assert steps(staff).baselines == ["Wanderer", "Baseline", "Tactician"]
    assert Agent.objects.count() == 3


def test_no_baseline_is_added_if_a_student_team_has_one_of_the_names(staff, make_team, bob):
    make_team("Tactician", bob)
    (message,) = staff.post(LADDER, follow=True).context["messages"]
    assert "Tactician" in str(message)
    assert not Team.objects.filter(is_baseline=True).exists()


def test_a_sample_team_needs_no_name(staff):
    page = staff.post("/instructor/baselines/", {"shipped": "capsule_hunter"}, follow=True)
    assert [line.team.name for line in page.context["lines"]] == ["Capsule hunter"]
    assert staff.get("/instructor/baselines/").url == "/instructor/course/#baselines"
    assert staff.post("/instructor/baselines/", {"name": "Boss"}).status_code == 422


@pytest.mark.parametrize(
    ("access", "stored"),
    [
        (Access.OPEN, (True, False)),
        (Access.MEMBERS, (True, True)),
        (Access.ROSTER_PUBLIC, (False, False)),
        (Access.ROSTER, (False, True)),
    ],
)
def test_each_access_is_stored_and_shown_again(staff, access, stored):
    for save in (
        lambda **form: staff.post(NAME_AND_ACCESS, form),
        partial(save_course_settings, staff),
    ):
        Course.objects.update(anyone_joins=not stored[0], is_private=not stored[1])
        save(name="AI", access=access)
        assert Course.objects.values_list("anyone_joins", "is_private").get() == stored
    assert staff.get("/instructor/course/").context["form"]["access"].value() == access
    staff.post("/new-course/", {"name": "Next", "access": access, "best": 0})
    assert Course.objects.values_list("anyone_joins", "is_private").get(name="Next") == stored


@pytest.mark.parametrize("access", Access)
def test_forms_offer_two_kinds_of_access_and_the_courses_own(staff, access):
    def offered(url):
        field = staff.get(url).context["form"]["access"]
        return {one.data["value"] for one in field}, field.value()

    Course.objects.update(**access.course_fields())
    usual = {Access.OPEN, Access.ROSTER}
    assert offered("/instructor/course/") == ({*usual, access}, access)
    for url in ("/new-course/", "/new-course/?follows=1"):
        assert offered(url) == (usual, Access.ROSTER)


def test_a_draft_is_not_ready_before_there_are_teams_to_play(staff):
    staff.post(LADDER)
    url = make_tournament().get_absolute_url()
    for state in ("checking", "ready"):
        Agent.objects.update(state=state)
        page = staff.get(url).text
        assert "Ready to start" not in page
        assert "0 teams" not in page


@pytest.mark.parametrize(
    "form", [{"name": "AI"}, {"name": "AI", "access": "x"}, {"access": "roster"}]
)
def test_an_incomplete_first_step_saves_nothing(staff, form):
    staff.post(NAME_AND_ACCESS, form)
    assert steps(staff).next_step == "name"


@pytest.mark.parametrize(
    ("posted", "stored"),
    [
        ({"time_zone": "Asia/Calcutta"}, "Asia/Calcutta"),  # the name that Chrome reports
        ({"time_zone": "new york"}, "America/New_York"),
        ({"time_zone": "Nowhere"}, "Europe/Oslo"),
        ({}, "Europe/Oslo"),  # the form of an earlier release
    ],
)
def test_the_first_step_sets_the_time_zone(staff, posted, stored):
    Course.objects.update(time_zone="Europe/Oslo")
    staff.post(NAME_AND_ACCESS, {"name": "AI", "access": Access.OPEN, **posted})
    assert Course.objects.get().time_zone == stored


def test_a_course_that_has_a_name_is_still_asked_for_its_time_zone(staff):
    Course.objects.update(name="AI")
    assert steps(staff).next_step == "name"
    Course.objects.update(time_zone="Europe/Oslo")
    assert steps(staff).next_step == "students"
