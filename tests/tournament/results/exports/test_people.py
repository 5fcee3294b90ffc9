"""Tests for the instructor's exports of people and their teams."""

from __future__ import annotations

import codecs
import csv
import io
import re
from datetime import timedelta
from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction
from django.utils import timezone

from tests.site_fixtures import PASSWORD
from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tournament.classroom.teams import membership
from tournament.domain.agents.models import Invitation, Membership
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Participant
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.submissions.activation import choose

pytestmark = pytest.mark.django_db
TEAMS = "/instructor/teams.csv"


def table(answer):
    assert answer.status_code == 200
    content = answer.getvalue()
    assert content.startswith(codecs.BOM_UTF8)  # Excel garbles the names without a BOM
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"), newline="")))


@pytest.fixture
def owls(bob, vic, bobs_team):
    """Return a team of bob (the lead) and vic (who has a full name).

    The team has two submissions, and the older one is active.
    """
    Membership.objects.update(is_lead=True)
    Membership.objects.create(team=bobs_team, user=vic)
    vic.first_name, vic.last_name = "Zoë", "Müller"
    vic.save()
    first = ready_agent(bobs_team, bob)
    ready_agent(bobs_team, bob)
    choose(agent=first, user=bob)
    return bobs_team


def test_everybody_is_listed_with_their_team(owls, eve, client_of, ada):
    rows = table(client_of(ada).get(TEAMS))
    found = {row["user"]: row for row in rows}
    assert [row["user"] for row in rows] == ["bob", "vic", "ada", "eve"]
    vic = found["vic"]
    assert (vic["full_name"], vic["email"]) == ("Zoë Müller", "vic@uni.example")
    assert (vic["team"], vic["lead"], vic["version"]) == ("Night Owls", "False", "1")
    assert found["bob"]["lead"] == "True"
    assert found["bob"]["joined"].count("-") == 2
    assert (found["eve"]["team"], found["eve"]["version"]) == ("", "")


def test_a_tournament_export_lists_the_rank_of_each_person(owls, eves_team, eve, client_of, ada):
    ready_agent(eves_team, eve)
    cup = make_tournament(state=TournamentState.RUNNING)
    finish_job(enter_teams(cup, [owls, eves_team])[0])
    url = f"{cup.get_absolute_url()}people.csv"
    rows = table(client_of(ada).get(url))
    assert {row["user"] for row in rows} == {"bob", "vic", "eve"}
    assert {row["rank"] for row in rows} == {"1", "2"}
    assert url in client_of(ada).get(cup.get_absolute_url()).text


def test_results_stay_with_the_people_who_were_members_at_the_start(
    owls, eves_team, bob, vic, eve, make_user, client_of, ada
):
    ready_agent(eves_team, eve)
    cup = started_tournament([owls, eves_team])
    membership.leave(user=bob, course=FIRST)
    membership.leave(user=eve, course=FIRST)
    membership.join(team=eves_team, user=bob)
    membership.join(team=owls, user=make_user("new"))
    rows = table(client_of(ada).get(f"{cup.get_absolute_url()}people.csv"))
    found = {row["user"]: row["team"] for row in rows}
    assert found == {"bob": "Night Owls", "vic": "Night Owls", "eve": "Early Birds"}
    lines = client_of(ada).get(f"{cup.get_absolute_url()}teams/").context["lines"]
    assert {one.user.username: line.team.name for line in lines for one in line.people} == found
    for person, own in ((bob, owls), (eve, eves_team)):
        page = client_of(person).get(cup.get_absolute_url()).text
        assert re.findall(r'data-team="(\d+)" class="is-own"', page) == [str(own.pk)]


def test_the_migration_infers_the_participants_of_old_entries(
    owls, eves_team, bob, vic, eve, make_user
):
    ready_agent(eves_team, eve)
    cup = started_tournament([owls, eves_team])
    new = make_user("new")
    membership.leave(user=bob, course=FIRST)  # bob has uploaded a submission
    membership.leave(user=vic, course=FIRST)  # vic has only accepted an invitation
    invitation = {"state": "accepted", "expires_at": timezone.now()}
    at = cup.started_at - timedelta(minutes=1)
    Invitation.objects.create(team=owls, invitee=vic, answered_at=at, **invitation)
    Invitation.objects.create(team=owls, invitee=new, answered_at=timezone.now(), **invitation)
    membership.join(team=eves_team, user=bob)
    name = "tournament.domain.tournaments.migrations.0008_who_took_part"
    with transaction.atomic():
        import_module(name).note_participants(apps, None)
    found = Participant.objects.values_list("user__username", "entry__team__name")
    assert set(found) == {("bob", "Night Owls"), ("vic", "Night Owls"), ("eve", "Early Birds")}


def test_only_instructors_can_download_the_people_export(owls, client_of, bob, anonymous):
    cup = make_tournament(state=TournamentState.RUNNING)
    finish_job(enter_teams(cup, [owls, *make_teams(1)])[0])
    url = f"{cup.get_absolute_url()}people."
    for form in ("csv", "json"):
        assert client_of(bob).get(url + form).status_code == 403
        assert anonymous.get(url + form).status_code == 302
    assert "people.csv" not in client_of(bob).get(cup.get_absolute_url()).text


def test_the_export_is_linked_from_the_people_page(client_of, ada, owls):
    assert 'href="/instructor/teams.csv"' in client_of(ada).get("/instructor/people/").text


def test_users_can_set_their_name_at_sign_up_and_later(anonymous, client_of, ada):
    new = {"username": "zoe", "email": "zoe@uni.example", "password": PASSWORD}
    anonymous.post("/accounts/sign-up/", {**new, "first_name": " Zoë", "last_name": "van  Dijk "})
    names = {row["user"]: row["full_name"] for row in table(client_of(ada).get(TEAMS))}
    assert names == {"ada": "", "zoe": "Zoë van Dijk"}
    anonymous.post("/accounts/name/", {"first_name": "", "last_name": "Zoë"})
    assert "</span><br>Zoë</span>" in anonymous.get("/accounts/").text
    names = {row["user"]: row["full_name"] for row in table(client_of(ada).get(TEAMS))}
    assert names["zoe"] == "Zoë"


def test_names_that_look_like_formulas_are_escaped(owls, client_of, ada, vic):
    vic.first_name, vic.last_name = "=HYPERLINK(1)", ""
    vic.save()
    rows = table(client_of(ada).get(TEAMS))
    assert "'=HYPERLINK(1)" in {row["full_name"] for row in rows}


def test_the_query_count_does_not_grow_with_the_number_of_people(
    client_of, ada, make_user, django_assert_max_num_queries
):
    for number in range(20):
        make_user(f"student{number}")
    client = client_of(ada)
    with django_assert_max_num_queries(6):
        table(client.get(TEAMS))
