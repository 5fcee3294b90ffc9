"""Using the late window of a league in the browser and the API, and restoring an entry."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.page_forms import visit
from tests.tournament.pipeline.submissions.upload_factories import READY, SOURCE, complete_check
from tests.tournament.simulated_term import DAY, notifications_of
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.api import uploading
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.season.league import DAYS, League, submit
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.agents.models import Agent
from tournament.pipeline import controls
from tournament.pipeline.planning import accommodations

OWLS = "Night Owls"


@pytest.fixture
def league(clock, client_of, ada, rivals):
    league = League(clock, client_of(ada), late_hours=48, **{"marks-late_penalty": 10})
    league.run = league.play(DAYS[0])
    return league


def upload(student, **changes):
    form = form_with(student.get("/my-team/"), "based_on") | {"consent": "on"}
    file = SimpleUploadedFile("myTeam.py", SOURCE)
    response = student.post("/my-team/upload/", form | {"file": file} | changes)
    if response.status_code == 302:
        complete_check(Agent.objects.latest("pk"), READY)
    return response


def final_marks(league):
    """Late code loses its pairing."""
    league.play(DAYS[0], 3 * DAY, upset=True)
    return league.table()[OWLS][0]


def test_the_form_as_it_is_offered_keeps_the_result(league, bob, client_of):
    student = client_of(bob)
    page = student.get("/my-team/")
    assert (HtmlChecker(page.text).faults, "costs 10 marks" in page.text) == ([], True)
    report = student.get(upload(student)["Location"])
    assert f"Use v2 for {league.run}" in report.text
    assert "Use v2 for" not in league.staff.get(report.request["PATH_INFO"]).text
    assert final_marks(league) == "100"
    assert league.play(DAYS[1]).entries.get(team__name=OWLS).agent.version == 2


def test_accepted_code_can_still_be_chosen_after_a_rejected_upload(league, bob, client_of):
    student = client_of(bob)
    upload(student)
    upload(student, file=SimpleUploadedFile("myTeam.py", SOURCE + b"# v3"))
    Agent.objects.filter(version=3).update(state="rejected")
    visit(student, "/my-team/").press("Use v2")
    assert final_marks(league) == "30 late"


def test_the_box_chooses_the_window_and_staff_can_restore_the_entry(league, bob, rivals, client_of):
    upload(client_of(bob), late=league.run.slug)
    assert "chose v2" in notifications_of(bob)[-1]
    assert final_marks(league) == "30 late"
    cell = league.staff.get(league.cell_url(DAYS[0], rivals[0])).text
    assert all(fact in cell for fact in ("Restore v1", "v2 replaced v1", "1st", "100 of 100"))
    number = league.run.entries.get(team=rivals[0]).number
    url = f"{league.run.get_absolute_url()}entries/{number}/restore/"
    for version in ("", "x", "7"):
        assert league.staff.post(url, {"version": version}).status_code == 302
    asked = league.staff.post(url, {"version": "1"})
    assert league.staff.post(url, form_with(asked, "effect")).status_code == 302
    assert league.table()[OWLS][0] == "100"
    assert "v1" in notifications_of(bob)[-1]
    assert "30 of 100" in league.staff.get(league.cell_url(DAYS[0], rivals[0])).text


def test_only_instructors_see_whose_accommodation_replaced_an_entry(
    league, ada, bob, eve, rivals, client_of
):
    person = bob.enrolments.get()
    accommodations.grant(holder=person, hours=48, reason="Dyslexia", actor=ada)
    league.play(DAYS[1])
    submit(rivals[0])
    controls.set_visibility(tournament=league.play(DAYS[1], 3 * DAY, upset=True), actor=ada)
    facts = "Dyslexia", "For every deadline", "v2 replaced v1"
    for user, shown in ((ada, facts), (bob, facts[2:]), (eve, ())):
        page = client_of(user).get(league.cell_url(DAYS[1], rivals[0]))
        assert (page.status_code, tuple(one for one in facts if one in page.text)) == (200, shown)


def test_the_buttons_choose_and_undo_even_after_a_newer_upload(league, bob, rivals, client_of):
    student, chosen = client_of(bob), submit(rivals[0])
    student.post(f"/agents/{chosen.pk}/late/", {"use": league.run.slug})
    submit(rivals[0])
    page = student.get("/my-team/").text
    assert all(button in page for button in ("Keep v1 for", "Use v3 for"))
    student.post(f"/agents/{chosen.pk}/late/", {"keep": league.run.slug})
    assert final_marks(league) == "100"


def test_a_box_that_was_ticked_too_late_stores_nothing(league, bob, client_of):
    final_marks(league)
    refused = upload(client_of(bob), late=league.run.slug)
    assert (refused.status_code, "ended on" in refused.text) == (422, True)
    assert Agent.objects.filter(team__name=OWLS).count() == 1


def test_an_upload_through_the_api_is_harmless_and_says_how_to_choose(league, bob, ada, rivals):
    client, slug = api_client(bob), league.run.slug
    response = uploading.submit(client)
    agent, (offer,) = uploading.checked(response), response.json()["late_penalties"]
    assert (offer["needs_choice"], offer["days"], "--late" in offer["message"]) == (True, 1, True)
    assert response.json()["next_tournament"]["slug"] != slug

    def playing():
        window = client.get(uploading.course_path("deadlines")).json()["items"][0]
        assert "10 marks" in window["extension"]["penalty"]
        return window["submission"]["version"]

    url, versions = f"{API}/submissions/{agent.pk}/late-windows/{slug}", [playing()]
    for method in (client.put, client.put, client.delete, client.delete, client.put):
        assert method(url).status_code == 200
        versions.append(playing())
    assert versions == [1, 2, 2, 1, 1, 2]
    assert final_marks(league) == "30 late"
    assert client.delete(url).status_code == 409
    entry = f"{API}/tournaments/{slug}/entries/{rivals[0].slug}"
    assert api_client(ada).put(entry, {"version": 1}, "application/json").status_code == 204
    assert league.table()[OWLS][0] == "100"
