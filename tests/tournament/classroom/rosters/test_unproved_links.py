"""Tests for the links that an older release made by an address that nobody had proved."""

from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.pipeline.submissions.upload_factories import ready_agent
from tournament.classroom.accounts import change_email
from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.grades.models import Grading
from tournament.classroom.rosters.unproved_links import confirm, unlink, unproved_links
from tournament.classroom.sso.claims import Claims
from tournament.classroom.sso.services import sign_in
from tournament.classroom.unproved_resets import confirm_by_password_reset
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.enrolment import appoint, lock
from tournament.domain.courses.models import FIRST

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
def upgraded(ada, client_of, make_user):
    """Zoe was linked by an import, Yan by his link and Uma by single sign-on. Tom is a tutor."""
    appoint(course=FIRST, user=ada, role="owner")
    make_user("zoe")
    import_roster(client_of(ada))
    claim_roster_entry(entry=roster_entry("yan"), user=make_user("yan"))
    sign_in(Claims("https://uni.example", "u", ["uma@uni.example"]))
    appoint(course=FIRST, user=make_user("tom"), role="assistant")
    assert not unproved_links(FIRST)
    User.objects.update(email_is_proved=False)
    migration = import_module("tournament.domain.courses.migrations.0013_proved_addresses")
    with transaction.atomic():
        lock(FIRST)
        migration.fill(apps, None)


def listed():
    return {one.user.username: one for one in unproved_links(FIRST)}


def test_the_upgrade_lists_only_links_without_a_proof_and_undoes_none(upgraded):
    assert listed().keys() == {"zoe", "tom"}
    assert roster_entry("zoe").user.username == "zoe"
    proved = User.objects.filter(email_is_proved=True).values_list("email", flat=True)
    assert set(proved) == {"yan@uni.example", "uma@uni.example"}


def test_only_a_proof_of_the_same_address_settles_a_link(upgraded):
    zoe, tom = listed()["zoe"].user, listed()["tom"].user
    change_email(user=tom, email="own@uni.example")
    for one in (zoe, tom):
        confirm_by_password_reset(one)
    assert listed().keys() == {"tom"}


def test_confirming_keeps_the_link(upgraded, ada):
    zoe = listed()["zoe"]
    with pytest.raises(Refusal):
        confirm(person=zoe, by=zoe.user)
    confirm(person=zoe, by=ada)
    assert (listed().keys(), roster_entry("zoe").user) == ({"tom"}, zoe.user)
    with pytest.raises(Refusal):
        unlink(person=zoe, by=ada)


def test_unlinking_returns_the_entry_to_a_placeholder(upgraded, ada, settings, client):
    settings.HAS_MAIL_SERVER = True
    before = listed()["zoe"]
    unlink(person=before, by=ada)
    entry = roster_entry("zoe")
    assert (entry.pk, entry.number, team_of(entry).name) == (before.pk, "0012345", "Foxes")
    assert entry.user.is_placeholder
    assert entry.mail
    assert not before.user.enrolments.exists()
    assert not before.user.memberships.exists()
    client.post(entry.link, {"username": "zg", "email": entry.email, "password": "plum-Tiger-48"})
    assert roster_entry("zoe").user.username == "zg"
    assert listed().keys() == {"tom"}


def test_the_entry_keeps_its_tournaments_and_grades(upgraded, ada):
    before = listed()["zoe"]
    players = [before, roster_entry("uma")]
    for one in players:
        ready_agent(team_of(one), one.user)
    cup = started_tournament([team_of(one) for one in players])
    grading = Grading.objects.create(tournament=cup, name="Cup", parts=parts_of(participation=18))
    before.overrides.create(grading=grading, kind="set", value=7, actor=ada)
    assert before.user.participations.exists()
    unlink(person=before, by=ada)
    entry = roster_entry("zoe")
    assert entry.user.participations.get().entry.tournament == cup
    assert entry.overrides.get().value == 7
    assert not before.user.participations.exists()


def test_unlinking_takes_a_staff_role(upgraded, ada):
    tom = listed()["tom"]
    unlink(person=tom, by=ada)
    tom.refresh_from_db()
    assert (tom.role, tom.has_left) == ("student", True)
