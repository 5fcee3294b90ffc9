"""Tests that submission imports and volunteer computing treat merged accounts as one person."""

from types import SimpleNamespace

import pytest
from django.db import transaction

from tests.tournament.classroom.people.test_merging import merge
from tests.tournament.classroom.submission_import.import_helpers import (
    Review,
    add_roster,
    gradescope,
    members,
)
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.volunteers.boinc_factories import make_host, make_sent_result, make_workunit
from tournament.classroom.teams.membership import join
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Enrolment
from tournament.volunteers.jobs.workunit_terms import terms_of
from tournament.volunteers.states import ServerState


@pytest.mark.parametrize(("number", "email"), [("", "old@uni.example"), ("77", "")])
def test_an_import_matches_the_roster_details_of_a_duplicate(staff, number, email):
    add_roster(staff, "Ama,Okafor,ama@uni.example,31,", "Ama,Okafor,old@uni.example,0077,")
    kept, duplicate = (Enrolment.objects.get(number=one) for one in ("31", "0077"))
    merge(staff, kept, duplicate, "kept")
    Review(staff, gradescope(("Ama Okafor", number, email))).confirm()
    assert list(members().values()) == [{"ama"}]


def test_an_import_matches_the_account_of_a_duplicate(staff, rivals, bob, vic):
    User.objects.filter(pk=vic.pk).update(email="second@uni.example")
    merge(staff, bob, vic)
    before = rivals[0].agents.count()
    Review(staff, gradescope(("Bob", "", "second@uni.example"))).answer("replace").confirm()
    assert rivals[0].agents.count() == before + 1


def test_the_hosts_of_a_duplicate_get_none_of_the_teams_jobs(staff, rivals, bob, vic):
    job = started_tournament(rivals, computed_by="volunteers").jobs.get()
    workunit = make_workunit(job, label=job.key)
    result = make_sent_result(workunit, make_host(vic))
    merge(staff, bob, vic)
    for row in (workunit, result):
        row.refresh_from_db()
    assert (vic.pk in workunit.excluded, result.server_state) == (True, ServerState.OVER)
    (terms,) = terms_of([SimpleNamespace(call=SimpleNamespace(args=[job.spec]))])
    assert vic.pk in terms.excluded


def test_joining_a_team_excludes_the_hosts_of_the_duplicate(staff, bob, vic):
    teams = make_teams(2)
    job = started_tournament(teams, computed_by="volunteers").jobs.get()
    workunit = make_workunit(job, label=job.key)
    merge(staff, bob, vic)
    with transaction.atomic():
        join(team=teams[0], user=bob)
    workunit.refresh_from_db()
    assert set(workunit.excluded) == {bob.pk, vic.pk}
