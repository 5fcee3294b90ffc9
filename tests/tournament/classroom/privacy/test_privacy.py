"""Tests for display names, the personal data export and account deletion."""

from __future__ import annotations

import io
import json
import re
import zipfile

import pytest
from django.apps import apps
from django.core.management import CommandError, call_command

from tests.site_fixtures import PASSWORD
from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry, text_of
from tests.tournament.factories import enter_teams, finish_job, make_tournament, store_totals
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tests.tournament.volunteers.boinc_factories import make_host
from tournament.classroom.grades.models import Grade, Grading
from tournament.core.sentences import mention
from tournament.domain.accounts.models import Identity
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.results.standings.selectors import standings
from tournament.volunteers.services.hosts import trust
from tournament.volunteers.services.people import admit

pytestmark = pytest.mark.database


@pytest.fixture
def cup(ada, bob, eve, bobs_team, eves_team, client_of):
    """A finished tournament, with personal data about Bob in many different tables."""
    import_roster(client_of(ada), "Name,Email,Student ID\nRobert Quill,bob@uni.example,X-260077")
    Identity.objects.create(user=bob, provider="uni", uid="bob-1")
    admit(user=bob, actor=ada, course=FIRST)
    trust(host=make_host(bob, "bob-laptop", ip="192.0.2.7"), actor=ada)
    ready_agent(bobs_team, bob), ready_agent(eves_team, eve)
    bobs_team.agents.update(note="Tuned by Robert Quill")
    cup = make_tournament(state="finished")
    finish_job(*enter_teams(cup, [bobs_team, eves_team]))
    record(tournament=cup, action="field", sentence=mention(bobs_team) + " plays with v1.")
    store_totals(cup)
    return cup


def traces():
    """Return the personal details of Bob and his team that are found anywhere in the database."""
    ours = [model for model in apps.get_models() if model.__module__.startswith("tournament.")]
    rows = repr([list(model._default_manager.values_list()) for model in ours])
    return set(re.findall(r"[' ]bob\b|Robert Quill|X-260077|192\.0\.2\.7|[Nn]ight.[Oo]wls", rows))


def test_display_names_must_be_unique(client_of, bob, eve, bobs_team):
    def choose(user, name):
        return client_of(user).post("/accounts/name/", {"shown_name": name}).status_code

    for name in ("Ève", "نیک\u200cبخت", "Zoë 👩\u200d🔬"):
        assert choose(bob, name) == 302
        assert f"<bdi>{name}</bdi>" in text_of(client_of(eve).get("/teams/night-owls/"))
    names = ("BOB", "zoë 👩\u200d🔬", "Zoe 👩\u200d🔬", "Zoë 👨\u200d🔬", "")
    assert [choose(eve, name) for name in names] == [422, 422, 302, 302, 302]


def test_the_export_contains_only_the_users_own_data(cup, client_of, bob):
    archive = zipfile.ZipFile(io.BytesIO(client_of(bob).get("/accounts/data.zip").getvalue()))
    assert archive.namelist() == ["data.json", "uploads/night-owls-v1.zip"]
    text = archive.read("data.json").decode()
    data = json.loads(text)
    assert (data["courses"][0]["number"], data["hosts"][0]["ip"]) == ("X-260077", "192.0.2.7")
    assert data["tournaments"][0]["tournament"] == "Spring cup"
    assert data["uploads"][0]["note"] == "Tuned by Robert Quill"
    assert not re.search("eve@|Early|password|nonce", text)


def test_the_export_omits_grades_and_ranks_while_results_are_hidden(cup, client_of, bob):
    def exported():
        archive = zipfile.ZipFile(io.BytesIO(client_of(bob).get("/accounts/data.zip").getvalue()))
        data = json.loads(archive.read("data.json"))
        return len(data["grades"]), data["tournaments"][0]["rank"] is not None

    grading = Grading.objects.create(tournament=cup, name="Contest", published_at=cup.created_at)
    Grade.objects.create(
        grading=grading, person=roster_entry("bob"), value=9, most=10, reason="1st"
    )
    assert exported() == (1, True)
    Tournament.objects.update(shown_until=HIDDEN)
    assert exported() == (0, False)


def test_deleting_a_user_erases_their_details_but_keeps_their_matches(
    cup, client_of, bob, eve, ada
):
    before = [(line.entry.pk, line.tally) for line in standings(cup)]
    client, elsewhere = client_of(bob), client_of(bob)
    assert client.post("/accounts/delete/", {"proof": "bob"}).status_code == 422
    assert len(traces()) > 5
    page = text_of(client.post("/accounts/delete/", {"proof": PASSWORD}, follow=True))
    assert "kept under the name Former team" in page
    assert traces() == set()
    assert [(line.entry.pk, line.tally) for line in standings(cup)] == before
    assert "a deleted person" in text_of(client_of(eve).get(cup.get_absolute_url()))
    assert b",deleted-" in client_of(ada).get(f"{cup.get_absolute_url()}people.csv").getvalue()
    assert elsewhere.get("/my-team/").status_code == 302


def test_a_team_with_other_members_survives_the_deletion_of_its_lead(make_team, bob, eve):
    make_team("Owls", bob, eve)
    call_command("delete_person", "bob")
    assert (eve.teams.get().name, eve.memberships.get().is_lead) == ("Owls", True)


def test_an_owner_cannot_delete_a_student_who_is_in_another_course(
    course, ada, bob, robotics, client_of
):
    appoint(course=course, user=ada, role="owner")
    appoint(course=robotics, user=bob, role="student")
    import_roster(owner := client_of(ada), "bob@uni.example zoe@uni.example")
    for name, expected in (("bob", "also in another course"), ("zoe", "has been deleted")):
        assert expected in text_of(
            owner.post(f"/people/{roster_entry(name).pk}/delete/", follow=True)
        )
    with pytest.raises(CommandError, match="only owner of Pacman"):
        call_command("delete_person", "ada")
