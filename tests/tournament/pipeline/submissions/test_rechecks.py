"""Tests of checks and trials under a course's game, and of the checks after it has changed."""

from __future__ import annotations

import json

import pytest

import pacman_engine.check
from pacman_engine.layout import load_layout
from pacman_engine.match.evidence import library_of
from pacman_engine.teams.library import Library
from pacman_engine.trials.plan import builtin_ladder, game_document, new_trial
from tests.pacman_engine.trials.trial_results import finished_trial
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.real_tournament import run_master
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    ready_agent,
    store_trial,
    upload_agent,
)
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tournament.classroom.practice import opponents
from tournament.classroom.practice.models import PracticeMatch
from tournament.classroom.practice.services import practise
from tournament.core import lab_workers
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.agents.selectors import playing_agent
from tournament.domain.games.models import Recheck
from tournament.pipeline.games import change_game
from tournament.pipeline.submissions import checks, rechecks
from tournament.pipeline.submissions.uploads import upload_once
from tournament.results.agent_status import failing_ids
from tournament.results.notices.models import Notice

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]
LIBRARY = Library({"plans.py": b"DEPTH = 1\n"})
FAULT = {"kind": "crash", "message": "No module named <plans>", "traceback": [], "move": None}
REJECTED = {**READY, "verdict": "rejected", "fault": FAULT}


@pytest.fixture
def needs_library(monkeypatch):
    """Make every submission pass exactly if the course has a library."""

    def check_agent(archive, *, library, **options):
        return READY if library else REJECTED

    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)


def startable():
    return list(rechecks.startable_rechecks(Recheck.objects.filter(state="queued")))


def run_rechecks():
    while waiting := startable():
        work_queue.run(rechecks.KIND, waiting[0].pk)


@pytest.mark.database
@pytest.mark.usefixtures("needs_library")
def test_a_submission_that_breaks_stays_active_and_is_repaired_by_going_back(
    course, ada, bob, bobs_team, eve, eves_team, client_of
):
    change_game(course, ada, library=LIBRARY)
    agent, _ = ready_agent(bobs_team, bob), ready_agent(eves_team, eve)
    draft, staff, student = make_tournament(), client_of(ada), client_of(bob)

    assert change_game(course, ada, library=None).rechecks == 2
    assert "0 of 2 submissions checked" in staff.get("/instructor/game/checks/").text
    assert "yet to check 2 submissions" in staff.get(draft.get_absolute_url()).text
    run_rechecks()

    assert playing_agent(bobs_team) == agent
    assert failing_ids([agent]) == {agent.pk}
    page = staff.get("/instructor/game/").text
    assert "Now fails" in page
    assert "No module named &lt;plans&gt;" in page
    assert "No module named &lt;plans&gt;" in staff.get(draft.get_absolute_url()).text
    assert "v1 fails its check since" in student.get("/my-team/").text
    assert "v1 fails its check since" in staff.get(agent.get_absolute_url()).text

    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    assert "2 of 2 submissions pass" in staff.get("/instructor/game/checks/").text
    assert "fails its check" not in student.get("/my-team/").text


@pytest.mark.database
@pytest.mark.usefixtures("needs_library")
def test_a_rejected_submission_that_now_passes_is_accepted_with_its_own_time(
    course, ada, bob, bobs_team, django_capture_on_commit_callbacks, monkeypatch
):
    monkeypatch.setattr(work_queue, "wake", lambda *_: None)
    older, newest = (complete_check(upload_agent(bobs_team, bob), REJECTED) for _ in range(2))
    change_game(course, ada, library=LIBRARY, announces=False)
    with django_capture_on_commit_callbacks(execute=True):
        run_rechecks()
    active = playing_agent(bobs_team)
    assert (active, active.uploaded_at) == (newest, newest.uploaded_at)
    assert active.check_row.report["fault"] is None
    assert Agent.objects.get(pk=older.pk).state == "rejected"
    assert Notice.objects.filter(user=bob).count() == 1


def test_rechecks_wait_for_new_checks_and_a_later_change_replaces_them(course, ada, bob, bobs_team):
    ready_agent(bobs_team, bob)
    assert change_game(course, ada, length=600).rechecks == 0
    change_game(course, ada, rules="full-sight")
    fresh = upload_agent(bobs_team, bob)
    assert startable() == []
    complete_check(fresh, READY)
    running = work.claim(Recheck, startable()[0].pk)
    change_game(course, ada, rules="legacy")
    with pytest.raises(work.LeaseLost):
        work.finish(running)
    assert [one.agent for one in startable()] == [fresh]


def test_a_check_starts_again_if_the_game_changes_while_it_runs(
    course, ada, bob, bobs_team, monkeypatch
):
    played = []

    def check_agent(archive, *, rules, **options):
        played.append(rules)
        change_game(course, ada, rules="full-sight")
        return READY

    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)
    monkeypatch.setattr(work_queue, "wake", lambda *_: None)
    check = upload_agent(bobs_team, bob).check_row
    for state in ("checking", "ready"):
        work_queue.run(checks.KIND, check.pk)
        assert Agent.objects.get().state == state
    assert played == ["modern", "full-sight"]


@pytest.mark.usefixtures("needs_library")
def test_a_lab_machine_gets_the_game_and_the_server_steps_in_if_it_refuses(
    course, bob, bobs_team, monkeypatch
):
    sent = []

    def refuse(*arguments, files, watch):
        sent.append((arguments[-1]["rules"], files[-1][1]))
        raise lab_workers.LabUnavailable

    monkeypatch.setattr(lab_workers, "run_in_lab", refuse)
    change_game(course, None, rules="legacy", library=LIBRARY)
    work_queue.run(checks.KIND, upload_agent(bobs_team, bob).check_row.pk)
    assert sent == [("legacy", f"{LIBRARY.sha256}.zip")]
    assert Agent.objects.get().state == "ready"


def test_accepted_code_can_be_submitted_again_for_a_level_in_the_new_game(course, bob, bobs_team):
    ready_agent(bobs_team, bob)
    again = {"team": bobs_team, "user": bob, "filename": "myTeam.py", "data": SOURCE}
    assert not upload_once(**again)[1]
    change_game(course, None, length=600)
    assert upload_once(**again)[1]


@pytest.mark.parametrize(("steps", "is_new"), [(8, False), (7, True)])
def test_accepted_code_can_be_submitted_again_for_a_level_on_a_new_ladder(
    steps, is_new, bob, bobs_team
):
    trial = finished_trial("W", new_trial(ladder=builtin_ladder()[:steps]))
    store_trial(ready_agent(bobs_team, bob), trial)
    assert upload_once(team=bobs_team, user=bob, filename="myTeam.py", data=SOURCE)[1] == is_new


def test_a_team_that_needs_the_library_is_accepted_and_its_trial_keeps_the_game(
    course, ada, bob, bobs_team, settings
):
    settings.WHOLE_MATCHES = True
    change_game(course, ada, rules="full-sight", length=40, layouts=["glowworm"])
    code = b"import plans, capture\nassert capture.SIGHT_RANGE > 100 * plans.DEPTH\n" + SOURCE
    work_queue.run(checks.KIND, upload_agent(bobs_team, bob, code).check_row.pk)
    assert Agent.objects.get().state == "rejected"
    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    assert Agent.objects.get().state == "ready"

    change_game(course, ada, rules="modern", library=None)
    play_trials(lambda: Trial.objects.get().level)
    report = Trial.objects.get().report
    match = report["matches"][0]
    assert (match["fault"], match["moves"], match["board"]) == (None, 40, "glowworm")
    replay = json.loads(store.get(match["replay"]))
    assert replay["rules"] == game_document(report)["rules"] == "full-sight"
    assert library_of(replay) == LIBRARY.sha256
    run_rechecks()
    assert "plans" in Recheck.objects.get().fault["message"]


def test_practice_plays_the_game_that_the_course_had_when_it_was_requested(course, bob, bobs_team):
    change_game(course, None, rules="legacy", length=8, library=LIBRARY)
    code = b"import plans\nassert plans.DEPTH\n" + SOURCE
    agent = complete_check(upload_agent(bobs_team, bob, code), READY)
    practise(
        agent=agent,
        opponent=opponents.by_key(["baseline"])["baseline"],
        boards=[load_layout("glowworm")],
    )
    change_game(course, None, rules="modern", library=None)
    run_master(1)
    replay = json.loads(store.get(PracticeMatch.objects.first().replay_sha256))
    assert (replay["rules"], replay["end"], library_of(replay)) == (
        "legacy",
        "length",
        LIBRARY.sha256,
    )
