"""Tests of the API's matches, replays and logs."""

import json

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from pacman_engine.cli.local.logs_file import LOGS_FORMAT
from pacman_engine.job.documents import MATCH_SCHEMAS, RESULT_FORMAT
from pacman_engine.match.log import TeamLog, stored_log
from pacman_engine.match.playback import as_json, build_debug_log
from pacman_engine.match.replay import parse_replay
from pacman_engine.match.schema import schema_errors
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.interface import TeamFault
from tests.pacman_engine.match.playback import scripted_replays
from tests.tournament.factories import make_played_tournament, make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import HOUR, play_jobs, play_to_completion
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.core.files import store
from tournament.domain.tournaments.models import HIDDEN, Job, Match, ReplacedSubmission
from tournament.pipeline import job_controls
from tournament.web.api.match_documents import MatchReplay


@pytest.fixture
def url(course):
    return f"{API}/courses/{course.slug}/matches"


def ids(client, url, **query):
    page = client.get(url, query).json()
    assert page["count"] == len(page["items"])
    return [item["id"] for item in page["items"]]


@pytest.mark.database
def test_the_list_has_the_matches_whose_pages_open_newest_first(
    clock, url, rivals, ada, bob, client_of
):
    started_tournament(rivals, name="Hidden", shown_until=HIDDEN)
    play_to_completion()
    clock.shift(HOUR)
    started_tournament([*rivals, *make_teams(1)], name="Frozen", shown_until=timezone.now() + HOUR)
    for _ in range(2):
        clock.shift(HOUR)
        play_jobs(1)
    clock.shift(HOUR)
    started_tournament(rivals, name="Public")
    play_to_completion()
    matches = list(Match.objects.order_by("-job__finished_at", "-job_id", "number"))
    student, staff, browser = api_client(bob), api_client(ada), client_of(bob)
    visible = [one for one in matches if browser.get(one.get_absolute_url()).status_code == 200]
    assert (len(visible), len(matches)) == (6, 15)
    assert ids(student, url) == ids(api_client(ada, "read"), url) == [one.pk for one in visible]
    assert [(one["id"], one["is_public"]) for one in staff.get(url).json()["items"]] == [
        (one.pk, one in visible) for one in matches
    ]
    for client, shown in ((student, visible), (staff, matches)):
        frozen = [one for one in shown if one.job.tournament.slug == "frozen"]
        own = [one.pk for one in frozen if rivals[0] in (one.red.team, one.blue.team)]
        assert ids(client, url, tournament="frozen") == [one.pk for one in frozen]
        assert ids(client, url, tournament="frozen", team="night-owls") == own
    assert ids(student, url, team="early-birds") == [
        one.pk for one in visible if rivals[1] in (one.red.team, one.blue.team)
    ]
    for path in ("", "/replay", "/logs/red", "/logs/blue"):
        response = student.get(f"{API}/matches/{matches[-1].pk}{path}")
        assert problem_of(response) == (403, "results-hidden")
    assert problem_of(student.get(url, {"tournament": "hidden"})) == (403, "results-hidden")


def test_pages_of_any_size_add_up_to_the_list_with_the_same_queries(url, anonymous):
    make_played_tournament(3)
    everything, counts = ids(anonymous, url), set()
    for limit in (1, 2, 4, 9):
        found, following = [], f"{url}?limit={limit}"
        while following:
            with CaptureQueriesContext(connection) as queries:
                page = anonymous.get(following).json()
            found, following = found + [item["id"] for item in page["items"]], page["next"]
            counts.add(len(queries))
            assert not any('"spec"' in query["sql"] for query in queries)
        assert found == everything
    assert (len(everything), len(counts)) == (9, 1)
    assert anonymous.get(url, {"offset": 10}).json()["items"] == []


def test_filters_find_nothing_outside_the_course_and_no_drafts(url, bob, robotics):
    make_tournament("Draft")
    make_tournament("Elsewhere", state="running", course=robotics, shown_until=HIDDEN)
    (team,) = make_teams(1)
    type(team).objects.update(course=robotics)
    client = api_client(bob)
    responses = [client.get(url, {"tournament": one}) for one in ("draft", "elsewhere", "missing")]
    assert {(one.status_code, one.text) for one in responses} == {(404, responses[0].text)}
    assert problem_of(client.get(url, {"team": team.slug}))[0] == 404
    assert problem_of(client.get(url, {"team": "a\0"}))[0] == 422


def test_a_match_has_its_sides_errors_and_ruling(job, bob):
    member = api_client(bob)
    first, second, _ = job.matches.all()
    job.matches.filter(pk=second.pk).update(ruling="annulled", reason="Broken layout")
    Job.objects.update(one_sided=True)
    played, annulled = (member.get(f"{API}/matches/{one.pk}").json() for one in (first, second))
    assert played["red"]["team"]["slug"] == annulled["blue"]["team"]["slug"] == job.first.team.slug
    assert (played["score"], played["winner"], played["ruling"]) == (4, "red", None)
    assert [(one["side"], one["kind"], one["move"]) for one in played["errors"]] == [
        ("red", "crash", 5)
    ]
    assert played["url"].endswith(first.get_absolute_url())
    assert (played["red"]["counts"], played["blue"]["counts"]) == (True, False)
    assert annulled["ruling"] == {"decision": "annulled", "reason": "Broken layout"}
    assert not annulled["blue"]["counts"]
    job_controls.annul_job(job=job, actor=None, reason="Unfair")
    played = member.get(f"{API}/matches/{first.pk}").json()
    assert (played["pairing"]["annulled"], played["red"]["counts"]) == ("Unfair", False)


@pytest.fixture
def match(job):
    """Return the job's second match, with a valid replay."""
    replay = store.put(json.dumps(scripted_replays.match({0: "EEE"})).encode())
    job.matches.update(replay_sha256=replay)
    return job.matches.get(number=2)


def store_logs(job, log):
    digest = store.put(json.dumps([log] * 3).encode())
    Job.objects.filter(pk=job.pk).update(first_logs=digest, second_logs=digest)


def test_the_replay_is_the_pages_download(match, anonymous):
    content = anonymous.get(f"{API}/matches/{match.pk}/replay").content
    assert content == anonymous.get(f"{match.get_absolute_url()}replay.json").content
    assert MatchReplay.model_validate_json(content).model_fields_set == set(json.loads(content))


def test_only_the_team_and_staff_read_a_log(match, bobs_team, ada, bob, vic, anonymous):
    store_logs(match.job, TeamLog().document())
    own = "red" if match.red.team == bobs_team else "blue"
    url = f"{API}/matches/{match.pk}"
    for client, sides, denied in (
        (api_client(ada), ["red", "blue"], None),
        (api_client(bob), [own], 403),
        (api_client(ada, "read"), [], 403),
        (api_client(vic), [], 403),
        (anonymous, [], 401),
    ):
        body = client.get(url).json()
        assert (body["readable_logs"], body["own_sides"]) == (sides, [own] * (sides == [own]))
        for side in ("red", "blue"):
            response = client.get(f"{url}/logs/{side}")
            assert response.status_code == (200 if side in sides else denied)
            assert list(response.json().get("logs", ())) == [side] * (side in sides)
    assert problem_of(api_client(ada).get(f"{url}/logs/green"))[0] == 422


def test_a_log_has_no_variables_because_released_command_lines_would_reject_it(match, ada):
    log = TeamLog()
    frame = {"file": "team.py", "line": 3, "function": "f", "code": "1 / n", "own": True}
    stored = {**frame, "variables": [{"name": "n", "value": "0"}]}
    log.fault(TeamFault(FaultKind.CRASH, "ZeroDivisionError", traceback=(stored,)), 1, 1)
    store_logs(match.job, stored_log(log.document(), by_call=True))
    body = api_client(ada).get(f"{API}/matches/{match.pk}/logs/blue").json()
    assert body["logs"]["blue"]["fault"]["traceback"] == [frame]


@pytest.mark.parametrize("by_call", [True, False])
def test_a_log_gives_the_viewer_what_the_page_does(match, ada, client_of, by_call):
    log = TeamLog()
    frame = {"file": "team.py", "line": 3, "function": "f", "code": "1 / 0", "own": True}
    log.fault(TeamFault(FaultKind.CRASH, "ZeroDivisionError", traceback=(frame,)), 1, 1)
    call = {"call": "act", "agent": 1, "move": 1, "stdout": "Hello", "stderr": "Careful"}
    call |= {"drawn": "cells ff0000 1.1\n", "truncated": False}
    document = log.document() | {"calls": [call], "stdout": "Hello", "stderr": "Careful"}
    store_logs(match.job, stored_log(document, by_call=by_call))
    body = api_client(ada).get(f"{API}/matches/{match.pk}/logs/blue").json()
    replay, sent = parse_replay(store.get(match.replay_sha256)), body["logs"]["blue"]
    assert (body["format"], body["digest"]) == (LOGS_FORMAT, replay["digest"])
    assert not list(schema_errors(sent, MATCH_SCHEMAS[RESULT_FORMAT]["logs"]["blue"]))
    page = client_of(ada).get(f"{match.get_absolute_url()}notes-blue.json").json()
    page["fault"].pop("more", None)
    assert json.loads(as_json(build_debug_log(replay, Side.BLUE, sent))) == page
    assert page["calls"][0]["stdout"] == "Hello"


def test_a_log_has_no_escape_sequences(match, ada):
    log = TeamLog().document() | {"stdout": "\x1b[2J\ud800"}
    store_logs(match.job, stored_log(log, by_call=False))
    body = api_client(ada).get(f"{API}/matches/{match.pk}/logs/red").json()
    assert body["logs"]["red"]["calls"][0]["stdout"].isprintable()


def test_a_pruned_match_keeps_only_its_result(match, ada):
    Job.objects.update(pruned_after_days=30)
    client, url = api_client(ada), f"{API}/matches/{match.pk}"
    body = client.get(url).json()
    assert (body["has_replay"], body["readable_logs"]) == (False, [])
    for path in ("replay", "logs/red"):
        assert problem_of(client.get(f"{url}/{path}")) == (410, "removed")


def test_a_match_names_the_image_of_the_submission_that_played(client, job):
    played, current = "a" * 64, "b" * 64
    entry, match = job.first, job.matches.first()
    job.first_replaced = ReplacedSubmission.objects.create(
        entry=entry, agent=entry.agent, image=played
    )
    job.save()
    job.tournament.entries.filter(pk=entry.pk).update(image=current)
    for path in (job.get_absolute_url(), f"{API}/matches/{match.pk}"):
        text = client.get(path).text
        assert (played in text, current in text) == (True, False), path
