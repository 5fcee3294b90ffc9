"""Tests for the list of submissions and the files that the Play page loads."""

from __future__ import annotations

import base64

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.factories import add_agent
from tests.tournament.pipeline.submissions.upload_factories import SOURCE, ready_agent, zipped
from tournament.pipeline.submissions import activation
from tournament.pipeline.submissions.uploads import upload

pytestmark = pytest.mark.django_db


def test_the_list_marks_the_submission_that_plays(bobs_team, bob, client_of):
    def active():
        listed = client_of(bob).get("/play/?data").json()["submissions"]
        return {one["version"]: one["isActive"] for one in listed}

    first, _ = ready_agent(bobs_team, bob), ready_agent(bobs_team, bob)
    add_agent(bobs_team, state="rejected")
    assert active() == {1: False, 2: True, 3: False}
    activation.choose(agent=first, user=bob)
    assert active() == {1: True, 2: False, 3: False}


def test_only_the_team_and_the_staff_get_notes_and_files(
    bobs_team, eves_team, bob, eve, ada, anonymous, client_of
):
    url = f"/agents/{ready_agent(bobs_team, bob).pk}/play/"
    bobs_team.agents.update(note="secret plan", published=True)
    for client in (anonymous, client_of(eve)):
        assert "secret plan" not in client.get("/play/").text
        assert client.get("/play/?data").json()["submissions"] == []
        assert client.get(f"{url}?data").status_code in (302, 403, 404)
    for client in (client_of(bob), client_of(ada)):
        assert "secret plan" in client.get(url).text
        assert "private" in client.get(f"{url}?data")["Cache-Control"]


def test_the_files_are_sent_unchanged_with_the_chosen_main_file(bobs_team, bob, client_of):
    files = {"myTeam.py": SOURCE, "other.py": SOURCE + b"open('w.bin')\n", "w.bin": b"\0\xff"}
    upload(team=bobs_team, user=bob, filename="t.zip", data=zipped(files), main="other.py")
    client = client_of(bob)
    (listed,) = client.get("/play/?data").json()["submissions"]
    sent = client.get(listed["source"]).json()
    assert sent["main"] == "other.py"
    assert {path: base64.b64decode(data) for path, data in sent["files"]} == files


def test_more_submissions_need_no_more_queries(bobs_team, bob, client_of):
    client, counts = client_of(bob), []
    client.get("/play/?data")
    for _ in range(2):
        ready_agent(bobs_team, bob)
        with CaptureQueriesContext(connection) as queries:
            client.get("/play/?data")
        counts.append(len(queries))
    assert counts[0] == counts[1]
