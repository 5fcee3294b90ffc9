"""Tests for importing downloads: what is created, repeated imports, deadlines and privacy."""

from __future__ import annotations

import io
import json
import zipfile
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from django.utils.html import escape

from tests.tournament.factories import add_agent, make_tournament
from tests.tournament.queries import playing_agents
from tests.tournament.threads import run_concurrently
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.teams import membership
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check, CourseEvent, ImportedSubmitter, Team
from tournament.processes.periodic_tasks import run_due_actions

from .import_helpers import (
    PAGE,
    SAMPLES,
    Review,
    add_roster,
    canvas,
    code,
    folders,
    gradescope,
    members,
    moodle,
    versions,
)

pytestmark = [pytest.mark.django_db, pytest.mark.database]

EXPECTED = json.loads((SAMPLES / "expected.json").read_text(encoding="utf-8"))
AS_BOB = ("Robert Quill", "", "bob@uni.example")


def playing(tournament):
    """Return the names of the teams that would play once every check has passed."""
    Agent.objects.update(state="ready")
    return {agent.team.known_as for agent in playing_agents(tournament)}


def staged_files(settings):
    return [path for path in (settings.VAR / "imports").rglob("*") if path.is_file()]


@pytest.fixture
def closed(db):
    return make_tournament(submissions_close_at=timezone.now() - timedelta(days=1))


@pytest.mark.parametrize("sample", EXPECTED)
def test_each_sample_is_imported_once_into_a_course_without_a_roster(staff, settings, sample):
    expected, review = EXPECTED[sample], Review(staff, sample)
    skipped = review.page.context["staged"].download.skipped
    assert len(skipped) >= len(expected["skipped"])
    assert all(escape(one.reason) in review.page.text for one in skipped)
    assert (Team.objects.count(), store.names()) == (0, set())
    review.confirm()
    Review(staff, sample).confirm()
    assert list(versions().values()) == [1] * len(expected["teams"])
    assert Check.objects.filter(state="queued").count() == len(expected["teams"])
    assert store.names() == set(Agent.objects.values_list("sha256", flat=True))
    baselines = Team.objects.filter(is_baseline=True)
    assert baselines.count() == sum(team["baseline"] for team in expected["teams"])
    assert playing(make_tournament()) == set(versions())
    students = Team.objects.filter(is_baseline=False)
    assert playing(make_tournament("Other", baselines=[])) == {team.known_as for team in students}
    page = staff.get("/instructor/").text
    assert all(team.get_absolute_url() in page for team in students)
    assert staged_files(settings) == []


def test_imported_submissions_pass_their_check(
    staff, runtime_image, finish_work, django_capture_on_commit_callbacks, settings
):
    settings.WHOLE_MATCHES = False
    with django_capture_on_commit_callbacks(execute=True):
        Review(staff, "moodle-flat.zip").confirm()
    finish_work()
    assert [agent.state for agent in Agent.objects.all()] == ["ready", "ready"]


def test_a_second_import_adds_only_changes_even_after_renames(staff):
    Review(staff, folders({"owls": 1, "larks": 2})).confirm()
    team = Team.objects.get(slug="owls")
    for name in ("Hawks", "Eagles"):
        membership.rename(team=team, name=name)
    Review(staff, folders({"owls": 3, "larks": 2, "crows": 4})).confirm()
    assert versions() == {"Eagles": 2, "larks": 1, "crows": 1}


def test_a_team_without_members_can_be_retired(staff):
    Review(staff, folders({"owls": 1, "larks": 2})).confirm()
    staff.post("/teams/owls/retire/", {"retired": "1"})
    assert playing(make_tournament()) == {"larks"}


def test_a_double_click_and_a_second_upload_create_nothing_twice(staff, bob):
    first, second = (Review(staff, moodle("Nobody Known")) for _ in range(2))
    first.answer("new")
    second.page = staff.post(second.url, {second.plan.steps[0].id: "new"})
    first.confirm()
    assert first.submit().url == PAGE
    second.page = second.submit()
    assert second.page.status_code == 422
    second.confirm()
    assert versions() == {"Nobody Known": 1}


def test_simultaneous_confirmations_create_nothing_twice(database_file, course, ada, client_of):
    reviews = [Review(client_of(ada), folders({"owls": 1, "larks": 2})) for _ in range(2)]
    run_concurrently(*(review.submit for review in reviews))
    assert (versions(), CourseEvent.objects.count()) == ({"owls": 1, "larks": 1}, 1)


@pytest.mark.parametrize(("answer", "count"), [("keep", 1), ("replace", 2)])
def test_a_teams_own_upload_is_replaced_only_on_request(staff, bobs_team, answer, count):
    add_agent(bobs_team)
    Review(staff, moodle("Night Owls")).answer(answer).confirm()
    Review(staff, moodle("Night Owls")).confirm()
    assert versions() == {"Night Owls": count}


def test_an_older_download_is_asked_about(staff, bobs_team):
    Review(staff, gradescope(AS_BOB, mark="a", at="2026-10-05 10:00:00")).confirm()
    Review(staff, gradescope(AS_BOB, mark="b", at="2026-10-07 10:00:00")).confirm()
    for mark in "ac":
        assert Review(
            staff, gradescope(AS_BOB, mark=mark, at="2026-10-06 10:00:00")
        ).plan.unanswered


@pytest.mark.parametrize(
    ("answers", "teams"),
    [(["none"], set()), (["", "late"], {"early"}), (["", "count"], {"early", "slow"})],
)
def test_the_instructor_decides_what_counts_after_a_deadline(staff, closed, answers, teams):
    review = Review(staff, canvas("early", "slow_LATE"))
    review.answer(*(answer or str(closed.pk) for answer in answers)).confirm()
    assert playing(closed) == teams
    assert closed.events.exists() == bool(teams)


def test_500_submissions_need_few_queries(staff):
    numbers = range(100_000, 100_500)
    add_roster(staff, *(f"Given{n},Family{n},s{n}@uni.example,{n}," for n in numbers))
    with CaptureQueriesContext(connection) as queries:
        Review(staff, folders({n: n for n in numbers})).confirm()
    assert len(queries) < 150
    assert list(map(len, members().values())) == [1] * 500


def test_the_larger_upload_limit_is_only_for_instructors_on_this_page(
    staff, settings, bob, client_of, bobs_team
):
    settings.UPLOAD_MAX_BYTES, settings.IMPORT_MAX_BYTES = 1_000, 20_000
    data = folders({f"team{n}": n for n in range(20)})

    def is_too_large(client, path, data):
        response = client.post(path, {"file": SimpleUploadedFile("all.zip", data)})
        response.wsgi_request.FILES  # noqa: B018 - (parses the body)
        return getattr(response.wsgi_request, "upload_too_large", False)

    assert not is_too_large(staff, PAGE, data)
    assert is_too_large(staff, PAGE, data * 10)
    assert is_too_large(staff, "/teams/night-owls/upload/", data)
    assert is_too_large(client_of(bob), PAGE, data)
    assert is_too_large(Client(), PAGE, data)


def test_an_upload_needs_a_csrf_token(ada, settings):
    settings.UPLOAD_MAX_BYTES = 1_000
    client = Client(enforce_csrf_checks=True)
    client.force_login(ada)
    token = {"csrfmiddlewaretoken": str(client.get(PAGE).context["csrf_token"])}
    for fields, status in (({}, 403), (token, 302)):
        file = SimpleUploadedFile("all.zip", (SAMPLES / "canvas.zip").read_bytes())
        assert client.post(PAGE, {**fields, "file": file}).status_code == status


@pytest.mark.parametrize("name", ["all.zip", "." * 5, "ż" * 200 + ".zip"], ids=range(3))
def test_an_unreadable_download_leaves_nothing_behind(staff, settings, name):
    data = (SAMPLES / "canvas.zip").read_bytes()[:40]
    assert staff.post(PAGE, {"file": SimpleUploadedFile(name, data)}).status_code == 422
    assert staged_files(settings) == []


def test_unconfirmed_downloads_are_deleted(staff, settings, time_machine):
    discarded, forgotten = Review(staff, "canvas.zip"), Review(staff, "moodle.zip")
    staff.post(discarded.url, {"discard": "1"})
    run_due_actions()
    assert [staff.get(one.url).status_code for one in (discarded, forgotten)] == [302, 200]
    time_machine.move_to(timezone.now() + timedelta(hours=25))
    run_due_actions()
    assert staged_files(settings) == []


def test_an_archived_course_accepts_nothing(staff, course, bobs_team):
    review = Review(staff, moodle("Night Owls"))
    course.archived_at = timezone.now()
    course.save()
    review.submit()
    staff.post("/teams/night-owls/upload/", {"file": SimpleUploadedFile("a.py", code(1).encode())})
    assert not Agent.objects.exists()


def test_an_upload_for_a_team_is_logged_and_shown(staff, ada, bob, bobs_team, closed, client_of):
    url = "/teams/night-owls/upload/"
    assert all(url in staff.get(page).text for page in ("/instructor/", "/teams/night-owls/"))

    def upload(text, **fields):
        file = SimpleUploadedFile("myTeam.py", text.encode())
        return staff.post(url, {"file": file, **fields}).status_code

    assert upload(code(1)) == 422  # the question about the deadline is unanswered
    assert upload("print(1)", deadline="none") == 422
    assert [upload(code(1), deadline="none") for _ in range(2)] == [302, 422]
    assert playing(closed) == set()
    assert [upload(code(1), deadline=closed.pk) for _ in range(2)] == [302, 422]
    assert playing(closed) == {"Night Owls"}
    agent = bobs_team.agents.first()
    assert [event.actor for event in CourseEvent.objects.all()] == [ada, ada]
    assert agent.get_absolute_url() in staff.get("/instructor/activity/").text
    assert f"<bdi>{ada}</bdi>" in client_of(bob).get(agent.get_absolute_url()).text


def test_a_students_imported_data_is_exported_and_deleted(
    staff, bob, client_of, settings, django_capture_on_commit_callbacks
):
    Review(staff, gradescope(AS_BOB)).confirm()
    Review(staff, gradescope(AS_BOB, mark="unconfirmed"))
    export = zipfile.ZipFile(io.BytesIO(client_of(bob).get("/accounts/data.zip").getvalue()))
    assert len(export.namelist()) == 2
    with django_capture_on_commit_callbacks(execute=True):
        delete_person(user=bob)
    assert "Quill" not in Team.objects.get().name
    assert (ImportedSubmitter.objects.count(), staged_files(settings)) == (0, [])
    assert playing(make_tournament()) == set()


def test_an_instructor_is_not_treated_as_the_author(staff, ada):
    Review(staff, folders({"owls": 1, "larks": 2})).confirm()
    export = zipfile.ZipFile(io.BytesIO(staff.get("/accounts/data.zip").getvalue()))
    assert export.namelist() == ["data.json"]
    assert len(json.loads(export.read("data.json"))["course_actions"]) == 1
    delete_person(user=ada)
    assert set(versions()) == {"owls", "larks"}
