"""Tests for the access rules and the contents of tournament and pairing pages."""

from __future__ import annotations

import json
import re

import pytest
from django.urls import reverse

from tests.tournament.factories import add_gifs, make_played_tournament, make_tournament
from tournament.core.files import store
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import EntryState, JobState, TournamentState

pytestmark = pytest.mark.django_db

HOSTILE = "<script>alert(1)</script>"
PAGES = ["detail", "crosstable", "jobs", "numbers"]
INSTRUCTOR_PAGES = ["audit", "settings"]


def page_of(tournament, name):
    return reverse(f"tournaments:{name}", args=[tournament.slug])


# Access rules


@pytest.mark.parametrize("name", PAGES)
def test_everybody_may_read_a_tournament_that_has_started(name, tournament, anonymous):
    response = anonymous.get(page_of(tournament, name))
    assert response.status_code == 200
    assert tournament.name in response.content.decode()


@pytest.mark.parametrize("name", INSTRUCTOR_PAGES)
def test_audit_and_settings_are_for_instructors(name, tournament, anonymous, client_of, bob, ada):
    url = page_of(tournament, name)
    assert anonymous.get(url).status_code == 302
    assert client_of(bob).get(url).status_code == 403
    assert client_of(ada).get(url).status_code == 200


@pytest.mark.parametrize(
    "name", [*PAGES, *INSTRUCTOR_PAGES, "teams", "release", "live", "live_standings", "live_waits"]
)
def test_a_draft_exists_for_instructors_only(name, anonymous, client_of, bob, ada):
    url = page_of(make_tournament(), name)
    assert anonymous.get(url).status_code in (302, 404)
    assert client_of(bob).get(url).status_code in (403, 404)
    assert client_of(ada).get(url).status_code == 200


def action_urls(tournament, job):
    entry = tournament.entries.first()
    urls = [
        reverse("tournaments:control", args=[tournament.slug, action])
        for action in ("start", "start-now", "recall", "pause", "resume", "cancel")
    ]
    urls += [
        reverse(f"tournaments:{name}", args=[tournament.slug, entry.number])
        for name in ("take_out", "reinstate")
    ]
    urls += [
        reverse(f"tournaments:{name}", args=[job.pk]) for name in ("requeue", "drop", "count_again")
    ]
    return [*urls, reverse("tournaments:create"), page_of(tournament, "edit")]


def test_only_instructors_may_change_anything(tournament, job, anonymous, client_of, bob):
    before = list(Job.objects.values()), list(Tournament.objects.values())
    for url in action_urls(tournament, job):
        data = {"state": "withdrawn"}
        assert anonymous.post(url, data).status_code == 302, url
        assert "sign-in" in anonymous.post(url, data).url, url
        assert client_of(bob).post(url, data).status_code == 403, url
    assert (list(Job.objects.values()), list(Tournament.objects.values())) == before


def test_actions_reject_get_requests(tournament, job, client_of, ada):
    for url in action_urls(tournament, job)[:-2]:
        assert client_of(ada).get(url).status_code == 405, url


def test_logs_are_visible_only_to_their_team_and_instructors(
    job, anonymous, client_of, bob, eve, vic, ada
):
    url = job.get_absolute_url()
    seen = {
        name: [
            team.team.name
            for team in (job.first, job.second)
            if f"secret of {team.team.name}" in client.get(url).content.decode()
        ]
        for name, client in {
            "anonymous": anonymous,
            "vic": client_of(vic),
            "bob": client_of(bob),
            "eve": client_of(eve),
            "ada": client_of(ada),
        }.items()
    }
    assert seen["anonymous"] == seen["vic"] == []
    assert seen["bob"] == ["Night Owls"]
    assert seen["eve"] == ["Early Birds"]
    assert sorted(seen["ada"]) == ["Early Birds", "Night Owls"]


def test_only_the_log_of_the_representative_match_is_expanded(job, client_of, bob):
    page = client_of(bob).get(job.get_absolute_url()).content.decode()
    folds = re.findall(r'<details class="log match-log" id="\w+-match-(\d)"( open)?>', page)
    assert [int(number) for number, _ in folds] == [1, 2, 3]
    assert [int(number) for number, is_open in folds if is_open] == [job.representative]


def test_a_digest_can_be_copied_whole(job, anonymous):
    page = anonymous.get(job.get_absolute_url()).content.decode()
    digest = job.matches.get(number=1).digest
    assert f'id="digest-1" title="{digest}">{digest}</code>' in page
    assert 'data-copy="#digest-1"' in page


def test_control_characters_in_a_fault_are_neutralised(job, client_of, bob):
    frame = {"file": "a.py", "line": 1, "function": "f\u202e", "code": "x\x1b[2J", "own": True}
    fault = {"kind": "crash", "agent": 0, "move": 3, "message": "turned \u202e round"}
    fault |= {"traceback": [frame], "hint": ""}
    log = {"stdout": "", "stderr": "", "truncated": False, "fault": fault, "warnings": []}
    job.first_logs = job.second_logs = store.put(json.dumps([log] * 3).encode())
    job.save()
    html = client_of(bob).get(job.get_absolute_url()).content.decode()
    assert "turned \ufffd round" in html
    assert "\u202e" not in html
    assert "\x1b" not in html


def test_output_stored_per_call_is_shown_concatenated(job, client_of, bob):
    call = {"call": "act", "agent": 0, "move": 4, "stderr": "", "drawn": "", "truncated": False}
    calls = [{**call, "stdout": "I think, "}, {**call, "stdout": "therefore I move"}]
    log = {"calls": calls, "fault": None, "warnings": []}
    job.first_logs = job.second_logs = store.put(json.dumps([log] * 3).encode())
    job.save()
    html = client_of(bob).get(job.get_absolute_url()).content.decode()
    assert "<li>I think, therefore I move</li>" in html


def test_the_live_job_fragment_hides_the_opponents_logs(job, client_of, bob):
    html = client_of(bob).get(reverse("tournaments:live_job", args=[job.pk])).content.decode()
    assert "secret of Night Owls" in html
    assert "secret of Early Birds" not in html


def test_the_tournaments_secret_is_shown_only_after_the_end(tournament, client_of, ada):
    url = tournament.get_absolute_url()
    export = reverse("tournaments:export", args=[tournament.slug, "jobs", "json"])
    browser = client_of(ada)
    assert tournament.secret not in browser.get(url).content.decode()
    assert json.loads(browser.get(export).getvalue())["secret"] is None
    Tournament.objects.update(state=TournamentState.FINISHED)
    assert tournament.secret in browser.get(url).content.decode()
    assert json.loads(browser.get(export).getvalue())["secret"] == tournament.secret


# Page contents


def test_html_in_names_reasons_and_output_is_escaped(job, tournament, client_of, ada):
    team = job.first.team
    team.name = HOSTILE
    team.save()
    job.first.reason = HOSTILE
    job.first.state = EntryState.DISQUALIFIED
    job.first.save()
    Job.objects.filter(state=JobState.WAITING).update(reason=HOSTILE)
    browser = client_of(ada)
    urls = [page_of(tournament, name) for name in [*PAGES, *INSTRUCTOR_PAGES]]
    for url in [*urls, job.get_absolute_url(), reverse("standings:leaderboard")]:
        html = browser.get(url).content.decode()
        assert "<script>alert" not in html, url
    assert "&lt;script&gt;" in browser.get(job.get_absolute_url()).content.decode()


def test_a_running_tournaments_page_polls_and_a_finished_one_does_not(tournament, anonymous):
    url = tournament.get_absolute_url()
    assert anonymous.get(url).content.decode().count("data-live") >= 2
    live = reverse("tournaments:live", args=[tournament.slug])
    assert "0 of 18 matches" in anonymous.get(live).content.decode()
    Job.objects.update(state=JobState.CANCELLED)
    Tournament.objects.update(state=TournamentState.FINISHED)
    assert "data-live" not in anonymous.get(url).content.decode()


def test_jobs_can_be_filtered_by_state_and_invalid_filters_are_ignored(job, tournament, anonymous):
    url = page_of(tournament, "jobs")
    done = anonymous.get(url, {"state": "done"}).content.decode()
    assert done.count("<tr") == 2
    for invalid in ({"state": "x" * 500}, {"page": "-7"}, {"page": "abc"}, {"team": "<b>"}):
        assert anonymous.get(url, invalid).status_code == 200


@pytest.mark.parametrize("query", [{"rows": "99"}, {"rows": "-1"}, {"columns": "²"}, {"rows": ""}])
def test_the_cross_table_tolerates_invalid_block_numbers(tournament, anonymous, query):
    assert anonymous.get(page_of(tournament, "crosstable"), query).status_code == 200


def test_the_cross_table_links_to_jobs_and_gifs(job, tournament, anonymous):
    add_gifs(tournament)
    html = anonymous.get(page_of(tournament, "crosstable")).content.decode()
    assert html.count(f'href="{job.get_absolute_url()}"') == 2
    assert html.count("data-film") == 2


def test_an_undecided_job_shows_instructors_the_reason_and_actions(
    tournament, client_of, ada, anonymous
):
    job = tournament.jobs.first()
    Job.objects.filter(pk=job.pk).update(state=JobState.UNDECIDED, reason="no memory")
    html = client_of(ada).get(job.get_absolute_url()).content.decode()
    assert "no memory" in html
    annul = reverse("tournaments:drop", args=[job.pk])
    assert annul in html
    assert annul not in anonymous.get(job.get_absolute_url()).content.decode()
    assert (
        "1 pairing needs your decision"
        in client_of(ada).get(tournament.get_absolute_url()).content.decode()
    )


@pytest.mark.parametrize("url", ["/tournaments/none/", "/jobs/999/", "/jobs/999/live/"])
def test_unknown_tournaments_and_jobs_are_not_found(url, anonymous):
    assert anonymous.get(url).status_code == 404


@pytest.mark.parametrize("name", ["detail", "crosstable", "jobs", "numbers", "settings", "audit"])
def test_the_queries_of_a_page_do_not_grow_with_the_tournament(
    name, client_of, ada, django_assert_max_num_queries
):
    small, large = make_played_tournament(3, name="small"), make_played_tournament(25, name="large")
    add_gifs(large)
    browser = client_of(ada)
    counts = []
    for tournament in (small, large):
        with django_assert_max_num_queries(30) as queries:
            response = browser.get(page_of(tournament, name))
        counts.append(len(queries))
        assert len(response.content) < 150_000
    assert counts[0] >= counts[1] - 1
