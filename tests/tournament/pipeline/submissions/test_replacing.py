"""Tests for submissions' notes and for the warning about a teammate's newer submission."""

from __future__ import annotations

import pytest

from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    upload_agent,
    upload_form,
)
from tournament.domain.agents.models import MAX_NOTE, Agent
from tournament.pipeline.submissions import activation
from tournament.web.agents.forms import blank_upload_form

pytestmark = pytest.mark.django_db
CHANGED = SOURCE + b"# changed\n"


@pytest.fixture
def team(make_team, bob, eve):
    """A team whose v1 is Bob's and whose v2 is Eve's."""
    team = make_team("Owls", bob, eve)
    ready_agent(team, bob), ready_agent(team, eve)
    return team


@pytest.fixture
def submit(client_of, bob):
    def submit(data=CHANGED, **fields):
        form, headers = upload_form(data, **fields), {"Accept": "application/json"}
        return client_of(bob).post("/my-team/upload/", form, headers=headers)

    return submit


@pytest.mark.parametrize("based_on", [0, 1])
def test_a_teammates_newer_submission_is_replaced_only_after_confirmation(team, submit, based_on):
    answer = submit(based_on=based_on).json()
    assert (answer["newer"]["version"], team.agents.count()) == (2, 2)
    assert "eve" in answer["error"]
    assert submit(based_on=based_on, replace=2).status_code == 201


def test_a_confirmation_does_not_cover_a_submission_that_arrived_later(team, submit, eve):
    ready_agent(team, eve)
    assert submit(based_on=1, replace=2).json()["newer"]["version"] == 3


@pytest.mark.parametrize("fields", [{"based_on": 2}, {"based_on": 1, "data": SOURCE}, {}])
def test_there_is_no_warning_for_known_or_identical_code_or_without_a_base(team, submit, fields):
    assert submit(**fields).status_code == 201


def test_there_is_no_warning_about_ones_own_submission(team, submit, bob):
    ready_agent(team, bob)
    assert submit(based_on=1).status_code == 201


def test_a_rejected_submission_neither_causes_nor_hides_a_warning(team, submit, eve):
    complete_check(upload_agent(team, eve), {**READY, "verdict": "rejected"})
    assert submit(based_on=1).json()["newer"]["version"] == 2
    assert submit(based_on=2).status_code == 201


def test_a_teammates_submission_that_was_made_active_again_causes_a_warning(team, submit, bob, eve):
    ready_agent(team, bob)
    activation.choose(agent=team.agents.get(version=2), user=eve)
    assert submit(based_on=1).json()["newer"]["version"] == 2


def test_the_warning_works_without_javascript_and_shows_the_note_as_text(team, client_of, bob):
    team.agents.update(note="<b>faster</b>")
    page = client_of(bob).post("/my-team/upload/", upload_form(CHANGED, based_on=1, note="mine"))
    assert page.status_code == 422
    for expected in ('name="replace" id="id_replace" value="2"', 'value="mine"', "&lt;b&gt;faster"):
        assert expected in page.text
    assert "data-upload-conflict hidden" not in page.text


def test_the_form_records_the_newest_version_of_the_users_own_team(team, make_team, bob, ada):
    assert blank_upload_form(bob, team).initial == {"consent": True, "based_on": 2}
    assert blank_upload_form(bob, make_team("New")).initial == {"consent": True, "based_on": 0}
    assert blank_upload_form(ada, team).initial == {"consent": False, "based_on": 2}


def test_my_team_sends_the_newest_version_with_an_upload(team, client_of, bob):
    assert 'name="based_on" value="2"' in client_of(bob).get("/my-team/").text


def test_a_note_is_stored_on_one_line_and_a_long_one_is_rejected(bobs_team, submit):
    assert submit(note="x" * (MAX_NOTE + 1)).status_code == 422
    assert submit(note=" Avoids\n ghosts 👻 ").status_code == 201
    assert Agent.objects.get().note == "Avoids ghosts 👻"
