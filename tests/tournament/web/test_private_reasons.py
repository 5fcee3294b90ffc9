"""Tests for who reads the staff's reasons and the members' names, in a course that is open."""

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from tests.tournament.factories import make_tournament
from tests.tournament.simulated_term import notifications_of
from tests.tournament.url_samples import fetch
from tests.tournament.web.api.clients import API, token_for
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Job
from tournament.pipeline import entry_controls
from tournament.pipeline.planning import extensions

REASON = "Plagiarism hearing"


@pytest.fixture
def readers(job, bobs_team, bob, eve, vic, ada, client_of):
    """Return a function that names those who find a text on any page about `job`."""
    for agent in Agent.objects.all():
        Check.objects.create(agent=agent, state="done")
    run, match = job.tournament.get_absolute_url(), job.matches.first()
    paths = [run, job.get_absolute_url(), match.get_absolute_url(), bobs_team.get_absolute_url()]
    paths += [f"{run}{table}.csv" for table in ("standings", "jobs", "matches")]
    paths += [f"{run}teams/", "/my-team/", "/my-team/results/", "/", "/calendar.ics"]
    paths += [f"{API}{run}standings", f"{API}/matches/{match.pk}", f"{API}/teams/{bobs_team.slug}"]
    paths += [f"{API}/courses/first/deadlines"]
    paths += [f"/teams/{bobs_team.slug}/matches/{query}" for query in ("", "?result=uncounted")]
    clients = {"visitor": Client()}
    for user in (bob, eve, vic, ada):
        clients[user.username] = client = client_of(user)
        client.defaults["HTTP_AUTHORIZATION"] = f"Bearer {token_for(user)}"

    def find(text):
        return {
            name
            for name, client in clients.items()
            if any(text in fetch(client, path)[1] for path in paths)
        }

    return find


def test_a_sanctions_reason_is_for_the_team_and_the_staff(job, bobs_team, ada, readers):
    entry = job.entry_of(bobs_team.pk)
    entry_controls.remove_entry(entry=entry, state="disqualified", reason=REASON, actor=ada)
    assert readers(REASON) == {"bob", "ada"}


def test_an_annulments_reason_is_for_both_teams_and_the_staff(job, readers):
    Job.objects.filter(pk=job.pk).update(annulled=REASON)
    assert readers(REASON) == {"bob", "eve", "ada"}


def test_a_rulings_reason_is_for_both_teams_and_the_staff(job, readers):
    job.matches.update(ruling="draw", reason=REASON)
    assert readers(REASON) == {"bob", "eve", "ada"}


def test_the_reason_for_extra_time_is_for_the_staff(bobs_team, bob, ada, readers, client_of):
    closes = timezone.now() + timedelta(days=1)
    draft = make_tournament("Later cup", submissions_close_at=closes, all_ready=True)
    until = closes + timedelta(days=1)
    extensions.extend(tournament=draft, team=bobs_team, until=until, reason=REASON, actor=ada)
    assert readers(REASON) <= {"ada"}
    assert REASON in client_of(ada).get(f"{draft.get_absolute_url()}teams/").text
    (notification,) = notifications_of(bob)
    assert REASON not in notification


def test_members_names_are_for_the_class(bob, readers):
    bob.shown_name = "Bobbington"
    bob.save()
    assert readers("Bobbington") == {"bob", "eve", "vic", "ada"}
    Enrolment.objects.filter(user__username__in=("bob", "eve")).update(on_roster=True)
    assert readers("Bobbington") == {"bob", "eve", "ada"}


def test_search_engines_index_only_the_guide(job, bobs_team):
    run = job.tournament.get_absolute_url()
    for path in ("/", run, f"{run}standings.csv", bobs_team.get_absolute_url()):
        assert fetch(Client(), path)[0]["X-Robots-Tag"] == "noindex"
    assert "X-Robots-Tag" not in Client().get("/guide/")
