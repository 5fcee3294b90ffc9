"""Submitting code through the API: refusals, incomplete requests and deadlines."""

from datetime import datetime, timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test.client import BOUNDARY, MULTIPART_CONTENT, encode_multipart
from django.utils import timezone

from tests.tournament.factories import enter_teams, make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    SOURCE,
    ready_agent,
    upload_form,
    zipped,
)
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.uploading import OTHER_SOURCE, checked, course_path, submit
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Membership
from tournament.domain.tournaments.models import Extension

HOUR = timedelta(hours=1)


@pytest.fixture
def api(bob, bobs_team):
    return api_client(bob, "read", "submit")


def test_an_upload_is_stored_as_in_the_browser(api, bob, eve, eves_team, client_of):
    response = submit(api, note="  faster \n search ")
    client_of(eve).post("/my-team/upload/", upload_form())

    assert response.status_code == 201
    body = response.json()
    assert (body["version"], body["status"], body["is_active"]) == (1, "checking", False)
    assert (body["note"], body["submitted_by"]) == ("faster search", str(bob))
    assert body["sha256"] == eves_team.agents.get().sha256
    assert api.get(f"{API}/submissions/{body['id']}").json() == body
    assert api.get(f"{API}/submissions/{body['id']}/source").content == store.get(body["sha256"])


def test_an_upload_needs_a_team_and_the_submit_scope(bob, bobs_team, eve):
    assert problem_of(submit(api_client(eve))) == (409, "no-team")
    assert problem_of(submit(api_client(bob, "read"))) == (403, "missing-scope")
    assert not Agent.objects.exists()


def test_an_upload_waits_for_the_previous_check(api):
    submit(api)
    response = submit(api, OTHER_SOURCE)
    assert problem_of(response) == (409, "check-running")
    assert int(response["Retry-After"]) > 0


def test_the_quota_is_shared_with_the_page_and_ends_as_announced(
    clock, api, bob, bobs_team, settings
):
    settings.UPLOADS_PER_HOUR = 1
    ready_agent(bobs_team, bob)
    clock.shift(timedelta(minutes=20))

    response = submit(api, OTHER_SOURCE)
    assert problem_of(response) == (429, "quota-reached")
    clock.shift(int(response["Retry-After"]) - 2)
    assert submit(api, OTHER_SOURCE).status_code == 429
    clock.shift(2)
    assert submit(api, OTHER_SOURCE).status_code == 201


def test_the_size_limit_is_exact(api, settings):
    settings.UPLOAD_MAX_BYTES = 1000
    assert problem_of(submit(api, SOURCE.ljust(1001, b"#"))) == (413, "too-large")
    assert submit(api, SOURCE.ljust(1000, b"#")).status_code == 201


def test_an_ambiguous_main_file_is_answered_with_the_choices(api):
    archive = zipped({"one.py": SOURCE, "two.py": OTHER_SOURCE})
    response = submit(api, archive, "team.zip")
    assert problem_of(response) == (422, "invalid-archive")
    assert response.json()["choices"] == ["one.py", "two.py"]
    assert submit(api, archive, "team.zip", main="two.py").status_code == 201


def test_a_teammates_newer_submission_is_not_replaced_unseen(api, eve, bobs_team):
    Membership.objects.create(team=bobs_team, user=eve)
    ready_agent(bobs_team, eve)
    response = submit(api, OTHER_SOURCE, based_on=0)
    assert problem_of(response) == (409, "newer-submission")
    assert submit(api, OTHER_SOURCE, based_on=response.json()["newer_version"]).status_code == 201


def test_invalid_input_stores_nothing(api):
    for fields in (
        {"note": "x" * 101},
        {"note": "a\0b"},
        {"based_on": "-1"},
        {"based_on": "9" * 5000},
        {"mian": "myTeam.py"},
        {"key": "k" * 256},
        {"file": "not a file"},
    ):
        assert problem_of(submit(api, **fields)) == (422, "invalid"), fields
    assert problem_of(submit(api, b"")) == (422, "invalid-archive")
    path = course_path("submissions")
    assert problem_of(api.post(path, {}, content_type="application/json"))[0] == 415
    assert problem_of(api.generic("POST", path, b"x", "multipart/form-data"))[0] == 400
    assert not Agent.objects.exists()


def test_a_truncated_body_stores_nothing(api):
    body = encode_multipart(BOUNDARY, {"file": SimpleUploadedFile("a.py", SOURCE), "note": "Done"})
    path = course_path("submissions")
    for end in (10, body.index(b"return random"), body.index(b"note"), body.index(b"Done") + 2, -4):
        response = api.generic("POST", path, body[:end], MULTIPART_CONTENT)
        assert problem_of(response) == (400, "incomplete-upload"), end
    assert not Agent.objects.exists()
    assert api.generic("POST", path, body, MULTIPART_CONTENT).status_code == 201


def test_a_late_upload_is_stored_and_names_the_tournaments(clock, api, bob, bobs_team):
    now = timezone.now()
    make_tournament("Long ago", state="finished", submissions_close_at=now - 100 * HOUR)
    missed = make_tournament("Missed", submissions_close_at=now - HOUR)
    make_tournament("Later", submissions_close_at=now + 2 * HOUR)
    make_tournament("Next", submissions_close_at=now + HOUR)

    body = submit(api).json()

    (late,) = body["missed_deadlines"]
    assert late["tournament"]["slug"] == "missed"
    assert datetime.fromisoformat(late["deadline"]) == missed.submissions_close_at
    assert body["next_tournament"]["slug"] == "next"


@pytest.mark.parametrize("state", ["draft", "running"])
def test_an_extension_makes_an_upload_on_time(clock, api, bob, bobs_team, state):
    now = timezone.now()
    clock.shift(-2 * HOUR)
    ready_agent(bobs_team, bob)
    clock.shift(HOUR)
    cup = make_tournament("Cup", state=state, submissions_close_at=now - HOUR)
    if state == "running":
        enter_teams(cup, [bobs_team])
    Extension.objects.create(tournament=cup, team=bobs_team, until=now + HOUR)
    clock.shift(HOUR)

    response = submit(api, OTHER_SOURCE)
    assert response.json()["missed_deadlines"] == []
    assert datetime.fromisoformat(response.json()["next_tournament"]["deadline"]) == now + HOUR

    checked(response)
    clock.shift(2 * HOUR)
    body = submit(api).json()
    assert [datetime.fromisoformat(one["deadline"]) for one in body["missed_deadlines"]] == [
        now + HOUR
    ]
    assert body["next_tournament"] is None
