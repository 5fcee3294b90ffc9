"""Tests for sites with several courses, both concurrent and consecutive."""

from __future__ import annotations

import re

import pytest
from django.core.management import call_command

from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.factories import (
    add_gifs,
    enter_teams,
    finish_job,
    make_played_tournament,
    make_tournament,
    store_totals,
)
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    ready_agent,
    upload_form,
)
from tests.tournament.queries import matches_in_statistics, playing_agents
from tests.tournament.volunteers.boinc_client import BoincClient, publish_app, submit_workunits
from tests.tournament.volunteers.boinc_factories import (
    allow_students,
    make_host,
    make_volunteer,
    make_workunit,
)
from tests.tournament.web.layouts.sample_layout import make_layout
from tournament.classroom.courses.lifecycle import archive
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.enrolment import ARCHIVED, appoint
from tournament.domain.courses.models import FIRST, Course
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.selectors import standings
from tournament.volunteers.models import Result
from tournament.volunteers.services.people import admit, revoke_admission
from tournament.volunteers.states import ServerState

pytestmark = pytest.mark.database
ROBOTICS_URL = "/courses/robotics/"
SITE_URLS = re.compile(
    r"/(static|accounts|guide|runtime|get-started|new-course|view-as-student)/|/courses/$"
)


@pytest.fixture
def owner(course, ada, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


def test_a_site_with_one_course_has_no_course_prefix_in_its_urls(owner):
    make_tournament()  # ends the checklist, which shows the course link
    assert "/courses/" not in text_of(owner.get("/", follow=True))


def test_no_page_of_a_course_shows_or_links_to_another_course(
    bob, bobs_team, robotics, ida, client_of
):
    add_gifs(make_played_tournament())
    make_workunit(batch=make_tournament("Spring race", state="running").slug, label="Spring job")
    make_layout(), make_volunteer(bob), make_host(bob), ready_agent(bobs_team, bob)
    Agent.objects.update(published=True)
    client, paths = client_of(ida), [ROBOTICS_URL]
    for path in paths:
        response = client.get(path, follow=path == ROBOTICS_URL)
        page = response.getvalue().decode(errors="replace") if not path.endswith("xlsx") else ""
        list(response)
        assert response.status_code == 200, path
        assert not re.findall(r"Spring |Team 00|Night Owls|\bbob\b|Old yard", page), path
        links = {one for one in re.findall(r'href="(/[^"#?]*)', page) if not SITE_URLS.match(one)}
        assert all(link.startswith(ROBOTICS_URL) for link in links), (path, links)
        paths += links - set(paths)
    assert len(paths) > 20
    assert (matches_in_statistics(robotics), matches_in_statistics(FIRST)) == (0, 18)


def test_an_upload_goes_to_the_team_in_the_course_of_the_url(bob, bobs_team, robotics, client_of):
    ready_agent(bobs_team, bob)
    client = client_of(bob)
    client.post(f"{ROBOTICS_URL}my-team/found/", {"name": "Night Owls"})
    client.get("/courses/first/", headers={"Accept": "text/html"})  # in another tab
    client.post(f"{ROBOTICS_URL}my-team/upload/", upload_form())
    agent = complete_check(Agent.objects.get(team__course=robotics), READY)
    assert playing_agents(make_tournament(course=robotics)) == [agent]
    client.post(f"{ROBOTICS_URL}my-team/leave/")
    assert bob.teams.get() == bobs_team


def test_a_url_without_a_course_uses_the_visitors_course(course, robotics, ida, client_of, client):
    def course_shown_to(browser):
        return browser.get("/leaderboard/").context["here"].course

    assert (course_shown_to(client), course_shown_to(client_of(ida))) == (course, robotics)
    client.get(ROBOTICS_URL, headers={"Accept": "text/html"})
    assert course_shown_to(client) == robotics
    archive(course=robotics)
    assert (course_shown_to(client), course_shown_to(client_of(ida))) == (course, robotics)
    assert client.get("/courses/none/").status_code == 404
    assert client.get("/courses/robotics").url == ROBOTICS_URL
    assert client.get(f"{ROBOTICS_URL}leaderboard").url == f"{ROBOTICS_URL}leaderboard/"


def test_an_archived_course_is_read_only(owner, bob, bobs_team, client_of):
    agent, running = ready_agent(bobs_team, bob), make_tournament("Late", state="running")
    make_played_tournament()
    archive_request = ("/instructor/course/archive/", {"archived": "1"})
    assert "Late is still in progress" in text_of(owner.post(*archive_request, follow=True))
    owner.post(f"{running.get_absolute_url()}cancel/")
    owner.post(*archive_request)
    student = client_of(bob)
    for client, path in ((student, "/my-team/upload/"), (owner, "/tournaments/new/")):
        assert ARCHIVED.format("Pacman") in text_of(client.post(path, upload_form(), follow=True))
    assert student.get(f"/agents/{agent.pk}/source/").status_code == 200
    assert owner.get("/tournaments/spring-cup/audit/").status_code == 200
    owner.post(archive_request[0])
    student.post("/my-team/upload/", upload_form())
    assert bobs_team.agents.count() == 2


@pytest.fixture
def cup(owner, bob, eve, bobs_team, eves_team):
    """A finished tournament in which the baseline Boss beats Early Birds, and both beat
    Night Owls.
    """
    owner.post("/instructor/baselines/", {"name": "Boss", "shipped": "greedy"})
    complete_check(Agent.objects.get(), READY)
    ready_agent(bobs_team, bob), ready_agent(eves_team, eve)
    cup = make_tournament(state="finished")
    for job in enter_teams(cup, [agent.team for agent in playing_agents(cup)]):
        finish_job(job, "first" if job.first.number < job.second.number else "second")
    store_totals(cup)
    return cup


def test_a_baseline_plays_is_labelled_and_has_no_rank(cup, owner, bob, client_of):
    assert [(line.rank, line.tally.points) for line in standings(cup)] == [(0, 6), (1, 3), (2, 0)]
    assert [line.rank for line in leaderboard(course=FIRST)] == [0, 1, 2]
    student, boss = client_of(bob), Agent.objects.get(team__is_baseline=True)
    assert "2nd</strong> of 2" in text_of(student.get("/my-team/"))
    for path in ("/leaderboard/", cup.get_absolute_url()):
        assert text_of(student.get(path)).lower().count(">baseline<") == 1
    assert student.get(f"/agents/{boss.pk}/source/").status_code == 403
    owner.post("/instructor/baselines/", upload_form() | {"name": "boss"})
    assert [one.uploaded_by for one in boss.team.agents.all()] == [None, None]
    owner.post("/teams/boss/retire/", {"retired": "1"})
    assert len(playing_agents(cup)) == 2


@pytest.mark.parametrize(
    ("published", "best"), [("night-owls", "Night Owls"), ("night-owls early-birds", "Early Birds")]
)
def test_the_next_course_begins_with_the_best_published_agents(cup, owner, course, published, best):
    make_layout()
    Agent.objects.filter(team__slug__in=published.split()).update(published=True)
    archive(course=course)
    owner.post("/new-course/", {"name": "Next", "access": "open", "follows": course.pk, "best": 1})
    new = Course.objects.get(name="Next")
    found = new.teams.filter(is_baseline=True).values_list("name", "agents__published")
    assert dict(found) == {"Boss": False, f"{best} (Pacman)": True}
    assert (new.layouts.get().name, leaderboard(course=new)) == ("Old yard", [])
    duplicate = owner.post("/new-course/", {"name": "NEXT", "best": 0})
    assert "already exists" in duplicate.context["form"].errors["name"][0]


def test_publishing_a_tournament_keeps_its_baselines_private(cup, owner):
    owner.post(f"{cup.get_absolute_url()}publish/")
    assert Agent.objects.get(published=False).team.name == "Boss"


def test_a_baseline_from_a_deleted_user_is_renamed_and_unpublished(cup, owner, course):
    Agent.objects.filter(team__slug="night-owls").update(published=True)
    owner.post("/new-course/", {"name": "Next", "access": "open", "follows": course.pk, "best": 1})
    call_command("delete_person", "bob")
    assert not Agent.objects.filter(published=True).exists()
    assert not Team.objects.filter(slug__contains="owls").exists()


def test_users_can_enrol_in_a_course_without_a_team(course, robotics, make_user, client_of):
    client = client_of(sam := make_user("sam"))
    assert "Join Robotics" in text_of(client.get(f"{ROBOTICS_URL}my-team/"))
    client.post(f"{ROBOTICS_URL}my-team/enrol/")
    archive(course=course)
    assert sam.enrolments.get().course == make_user("next").enrolments.get().course == robotics


def test_the_operator_gives_an_archived_course_an_owner(course, bob):
    archive(course=course)
    call_command("make_instructor", "bob", course="first")
    assert bob.enrolments.get().role == "owner"


def test_only_an_instructor_of_a_course_can_create_its_successor(course, robotics, ida, client_of):
    response = client_of(ida).post(
        "/new-course/", {"name": "Mine", "follows": course.pk, "best": 3}
    )
    assert (response.status_code, Course.objects.count()) == (422, 2)


def test_hosts_compute_only_for_courses_that_admitted_their_owner(ada, vic, course, robotics, ida):
    def computing(user):
        results = Result.objects.filter(user=user, server_state=ServerState.IN_PROGRESS)
        return set(results.values_list("workunit__batch", flat=True))

    publish_app()
    allow_students()
    for one in (course, robotics):
        submit_workunits(batch=make_tournament(one.slug, course=one, state="running").slug)
    host = BoincClient.of(vic, admitted=False)
    admit(user=vic, actor=ida, course=robotics)
    host.ask()
    assert computing(vic) == {"robotics"}
    assert not BoincClient.of(ida, admitted=False).ask().results
    admit(user=vic, actor=ada, course=course)
    host.ask()
    assert computing(vic) == {"first", "robotics"}
    revoke_admission(user=vic, actor=ida, course=robotics)
    assert computing(vic) == {"first"}


def test_the_host_list_ignores_admissions_by_other_courses(vic, robotics, ida, owner):
    make_host(vic)
    admit(user=vic, actor=ida, course=robotics)
    (line,) = owner.get("/instructor/volunteers/hosts/").context["lines"]
    assert not line.admitted
