"""Tests that every volunteer page is valid HTML and uses a constant number of queries."""

from __future__ import annotations

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tests.tournament.volunteers.boinc_factories import (
    make_failed_result,
    make_host,
    make_returned_result,
    make_sent_result,
    make_volunteer,
    make_workunit,
    purge_workunits,
)
from tests.tournament.volunteers.busy_project import get_or_create_user
from tests.tournament.web.agents.html_checker import HtmlChecker
from tournament.domain.tournaments.states import TournamentState
from tournament.volunteers.events import record
from tournament.volunteers.states import ValidateState

pytestmark = pytest.mark.django_db
PAGES = ["start", "everybody", "hosts", "people", "all_hosts", "queue", "results", "log"]


@pytest.mark.parametrize("name", PAGES)
@pytest.mark.parametrize("who", ["ada", "bob", "vic", ""])
def test_every_page_is_well_formed(
    name, who, project_data, url_for, anonymous, client_of, ada, bob, vic
):
    people = {"ada": ada, "bob": bob, "vic": vic}
    response = (client_of(people[who]) if who else anonymous).get(url_for(name))
    if response.status_code == 200:
        assert HtmlChecker(response.content.decode()).faults == []
    else:
        assert who != "ada"


def test_the_pages_of_hosts_and_jobs_are_well_formed(
    project_data, client_of, ada, url_for, text_of
):
    hosts = [
        url_for("host", one.pk)
        for one in (project_data.lab, project_data.laptop, project_data.forger)
    ]
    jobs = [
        project_data.running,
        project_data.waiting,
        project_data.provisional,
        project_data.faulty,
        project_data.done,
        project_data.lost,
    ]
    for path in [
        *hosts,
        url_for("host", project_data.server.pk),
        *(j.get_absolute_url() for j in jobs),
    ]:
        assert HtmlChecker(text_of(client_of(ada), path)).faults == [], path


@pytest.mark.parametrize("path", ["/volunteer/", "/volunteer/hosts/", "/volunteer/everybody/"])
def test_the_pages_of_an_empty_project_are_well_formed(path, db, client_of, bob, text_of):
    assert HtmlChecker(text_of(client_of(bob), path)).faults == []


def add_more_rows(project_data):
    """Add more rows of every kind that the volunteer pages list."""
    tournament = make_tournament("Second cup", state=TournamentState.RUNNING)
    jobs = enter_teams(tournament, make_teams(5, prefix="Dayshift"))
    for number, job in enumerate(jobs):
        owner = get_or_create_user(f"helper{number}")
        make_volunteer(owner, credit=1.0 + number, shows_name=True)
        helper = make_host(owner, f"box-{number}", valid=number)
        mine = make_host(project_data.laptop.user, f"mine-{number}")
        make_sent_result(make_workunit(job), mine)
        workunit = make_workunit(job)
        make_returned_result(workunit, project_data.laptop, ValidateState.INCONCLUSIVE)
        make_failed_result(workunit, helper)
        record(action="trust", sentence="Trusted.", actor=project_data.ada.user, host=helper)


HOST_PAGES = ["host", "live_host"]
SEEN_BY = [("ada", name) for name in [*PAGES, *HOST_PAGES]]
SEEN_BY += [("bob", name) for name in ["start", "hosts", "live_hosts", *HOST_PAGES]]


def queries(client, path):
    with CaptureQueriesContext(connection) as captured:
        assert client.get(path).status_code == 200
    return [query["sql"] for query in captured]


@pytest.mark.parametrize(("who", "name"), SEEN_BY)
def test_the_query_count_does_not_grow_with_the_rows(
    who, name, project_data, url_for, client_of, ada, bob
):
    """The added hosts and keys belong to the student bob. The instructor ada can see all rows."""
    path = url_for(name, *([project_data.laptop.pk] if name in HOST_PAGES else []))
    client = client_of({"ada": ada, "bob": bob}[who])
    client.get(path)
    few = queries(client, path)
    add_more_rows(project_data)
    many = queries(client, path)
    assert len(many) == len(few) <= 20, many


@pytest.mark.parametrize("who", ["ada", "bob", ""])
@pytest.mark.parametrize("kept", [True, False])
def test_the_query_count_of_a_job_page_does_not_grow_with_the_hosts(
    kept, who, project_data, client_of, anonymous, ada, bob
):
    client = client_of({"ada": ada, "bob": bob}[who]) if who else anonymous
    job, path = project_data.done, project_data.done.get_absolute_url()
    job.hosts = [project_data.lab.pk]
    job.former = {"outcome": "draw", "wins": [1, 1], "score": 0, "evidence": []}
    job.former["hosts"] = [project_data.lab.pk]
    job.save()
    if not kept:
        purge_workunits(project_data.agreed)
    client.get(path)
    few = queries(client, path)
    for number in range(10):
        host = make_host(get_or_create_user(f"helper{number}"), f"box-{number}")
        make_volunteer(host.user, shows_name=True)
        job.hosts.append(host.pk)
        job.former["hosts"].append(host.pk)
        if kept:
            make_returned_result(project_data.agreed, host)
    job.save()
    assert len(queries(client, path)) == len(few) <= 20
