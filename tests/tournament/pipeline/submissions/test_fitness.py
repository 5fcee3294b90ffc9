"""Tests that submissions are checked where they play, and of what a start then waits for."""

from __future__ import annotations

from datetime import timedelta
from unittest.mock import Mock

import pytest
from django.utils import timezone

import pacman_engine.check
from pacman_engine.teams.library import Library
from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.pipeline.planning.guarded_starts import explained
from tests.tournament.pipeline.submissions.test_rechecks import FAULT, LIBRARY, run_rechecks
from tests.tournament.pipeline.submissions.upload_factories import READY, SOURCE, upload_agent
from tournament.classroom.grades.models import Grading
from tournament.core import sandbox_backends
from tournament.core.background import work_queue
from tournament.domain.agents.models import Agent, Check
from tournament.domain.games.models import OF_COURSE, Recheck
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.selectors import offered_layouts
from tournament.domain.tournaments.conditions import (
    Conditions,
)
from tournament.domain.tournaments.entrants import NotPlayingReason, agents_of, entrants_of
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.pipeline.games import change_game
from tournament.pipeline.planning import extensions
from tournament.pipeline.planning.pinned_versions import pins_for
from tournament.pipeline.submissions import checks, fitness, rechecks
from tournament.pipeline.submissions.fitness import awaits_recheck, entrant_obstacles
from tournament.results.notices.models import Notice

pytestmark = [pytest.mark.django_db, pytest.mark.database, pytest.mark.usefixtures("runtime_image")]
OTHER_LIBRARY = Library({"plans.py": b"DEPTH = 2\n"})
CHANGES = [{"backend": "native"}, {"rules": "full-sight"}, {"limits": {"move": 2}}]


@pytest.fixture(autouse=True)
def engine(monkeypatch, settings):
    """Replace the check. The last line of the code is the condition under which it passes."""

    def check_agent(archive, *, backend, rules, limits, library, **options):
        is_usual = (backend, rules, limits.move) == ("wasm", "modern", 3)
        names = {"is_usual": is_usual, "library": library, "OLD": LIBRARY, "NEW": OTHER_LIBRARY}
        outcome = eval(archive.files[archive.main].splitlines()[-1].lstrip(b"# "), names)
        failure = {"verdict": "rejected", "fault": FAULT} if not outcome else {}
        warned = {"layout_fault": FAULT} if outcome == "open field" else {}
        return {**READY, "backend": backend, **failure, **warned}

    settings.SANDBOX, settings.NATIVE_TRUSTED, settings.WHOLE_MATCHES = "wasm", True, False
    monkeypatch.setattr(sandbox_backends, "_missing_for_native", str)
    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)
    monkeypatch.setattr(work_queue, "wake", lambda *_: None)


@pytest.fixture
def submit(bob, bobs_team):
    def submit(passes_if):
        agent = upload_agent(bobs_team, bob, SOURCE + f"# {passes_if}\n".encode())
        work_queue.run(checks.KIND, agent.check_row.pk)
        return Agent.objects.get(pk=agent.pk)

    return submit


def guard(tournament):
    return explained(entrant_obstacles(tournament, entrants_of(tournament)))


def obstacles(tournament):
    return [one.key.partition("-")[0] for one in guard(tournament)]


def grade(tournament):
    Grading.objects.create(course=tournament.course, name="Final", tournament=tournament)


def started_with(agent, **fields):
    layouts = [offered_layouts(course=agent.team.course_id)[0].name]
    fields |= vars(pins_for("wasm"))
    run = make_tournament("Week", state="running", layouts=layouts, backend="wasm", **fields)
    Entry.objects.create(tournament=run, team=agent.team, agent=agent, number=1)
    return run


def test_nothing_waits_while_nothing_has_changed(submit, django_assert_max_num_queries):
    submit("True")
    entrants = entrants_of(draft := make_tournament())
    with django_assert_max_num_queries(4):
        assert entrant_obstacles(draft, entrants) == []
    assert not Recheck.objects.exists()


@pytest.mark.parametrize("repair", ["undo", "resubmit"])
def test_a_start_waits_until_a_team_that_staff_broke_can_play(
    repair, course, ada, bob, bobs_team, submit, django_capture_on_commit_callbacks
):
    change_game(course, ada, library=LIBRARY)
    draft, _ = make_tournament(), submit("library == OLD")
    change_game(course, ada, library=OTHER_LIBRARY)
    assert obstacles(draft) == ["pending"]
    with django_capture_on_commit_callbacks(execute=True):
        run_rechecks()
    assert obstacles(draft) == ["failing"]
    cause = guard(draft)[0].cause
    assert (cause.count(bobs_team.name), f"'s library. {bobs_team.name}: " in cause) == (2, True)
    assert FAULT["message"] in cause
    assert Notice.objects.filter(user=bob, key__startswith="failed-recheck").count() == 1
    submit("True") if repair == "resubmit" else change_game(course, ada, library=LIBRARY)
    assert obstacles(draft) == []


def test_a_team_that_was_already_broken_is_no_obstacle(course, ada, submit):
    submit("not library and 'open field'")
    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    assert obstacles(make_tournament()) == []


def test_a_start_waits_for_a_rejected_submission_that_a_change_may_repair(course, ada, submit):
    draft, agent = make_tournament(), submit("library")
    change_game(course, ada, library=LIBRARY)
    assert obstacles(draft) == ["pending"]
    run_rechecks()
    assert (obstacles(draft), agents_of(entrants_of(draft))) == ([], [agent])


@pytest.mark.parametrize("own", CHANGES)
@pytest.mark.parametrize(("passes_if", "expected"), [("True", []), ("is_usual", ["failing"])])
def test_earlier_code_is_checked_with_a_drafts_own_settings(own, passes_if, expected, submit):
    submit(passes_if)
    draft = make_tournament(**own)
    assert obstacles(draft) == obstacles(draft) == ["pending"]
    run_rechecks()
    assert obstacles(draft) == expected
    for obstacle in guard(draft):
        named = [
            name for name in ("backend", "rules", "limits", "library") if name in obstacle.cause
        ]
        assert (named, "NATIVE_PACKAGES" in obstacle.remedy) == (list(own), "backend" in own)
        assert "extra time" in obstacle.remedy
    assert obstacles(make_tournament("Usual")) == []


def test_a_draft_that_keeps_the_old_rules_ignores_failures_under_the_new_ones(course, ada, submit):
    submit("is_usual")
    change_game(course, ada, rules="full-sight")
    run_rechecks()
    assert obstacles(make_tournament(rules="modern")) == []


@pytest.mark.parametrize("own", CHANGES)
def test_an_upload_that_fails_where_it_would_play_is_reported_and_does_not_enter(
    own, submit, bob, client_of
):
    draft = make_tournament(submissions_close_at=timezone.now() + timedelta(days=1), **own)
    usual = make_tournament("Usual")
    works, fails = submit("True"), submit("is_usual")
    (entrant,) = entrants_of(draft)
    assert (entrant.agent.pk, entrant.reason) == (works.pk, NotPlayingReason.FAILS_HERE)
    assert agents_of(entrants_of(usual)) == [fails]
    assert obstacles(draft) == []
    assert draft.name in fails.check_row.report["warnings"][0]
    assert f"settings of {draft.name}" in client_of(bob).get("/my-team/").text


def test_students_do_not_learn_the_name_of_an_unannounced_draft(submit, bob, client_of):
    draft = make_tournament(backend="native")
    assert draft.name not in client_of(bob).get(submit("is_usual").get_absolute_url()).text


@pytest.mark.parametrize(("is_graded", "expected"), [(True, ["unchecked"]), (False, [])])
def test_only_a_graded_start_waits_after_a_server_error(is_graded, expected, submit, bobs_team):
    draft = make_tournament(backend="native")
    assert submit("is_usual or 1 / 0").state == "ready"
    if is_graded:
        grade(draft)
    obstacles(draft)
    run_rechecks()
    assert obstacles(draft) == expected
    assert all(bobs_team.name in one.cause for one in guard(draft))


def test_staff_confirm_a_failure_once_for_ungraded_tournaments(course, ada, submit):
    agent = submit("not library")
    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    started_with(agent, library=LIBRARY.sha256)
    draft = make_tournament()
    assert obstacles(draft) == []
    grade(draft)
    assert obstacles(draft) == ["failing"]


@pytest.mark.parametrize(("passes_if", "version"), [("library", 2), ("library == NEW", 1)])
def test_code_for_extra_time_is_checked_with_the_library_of_the_started_tournament(
    passes_if, version, course, ada, bobs_team, submit
):
    change_game(course, ada, library=LIBRARY)
    run = started_with(submit("True"), library=LIBRARY.sha256)
    change_game(course, ada, library=OTHER_LIBRARY)
    submit(passes_if)
    extensions.extend(tournament=run, team=bobs_team, reason="Ill", actor=ada)
    assert run.entries.get().agent.version == 1
    run_rechecks()
    assert extensions.settle(run.extensions.get())
    assert run.entries.get().agent.version == version


def test_an_upload_in_the_late_window_is_checked_with_the_old_library(course, ada, submit):
    change_game(course, ada, library=LIBRARY)
    run = started_with(submit("True"), library=LIBRARY.sha256)
    now, day = timezone.now(), timedelta(days=1)
    Tournament.objects.update(submissions_close_at=now - day, late_until=now + day)
    change_game(course, ada, library=OTHER_LIBRARY)
    assert run.name in submit("library == NEW").check_row.report["warnings"][0]


@pytest.mark.parametrize("breaks", [True, False])
def test_a_waiting_start_follows_the_game_only_to_repair_a_team(submit, course, ada, breaks):
    change_game(course, ada, library=LIBRARY)
    submit("library == OLD and is_usual")
    if breaks:
        change_game(course, ada, library=OTHER_LIBRARY, rules="classic")
        run_rechecks()
    game = {name: getattr(game_of(course), name) for name in ("library", "rules")}
    run = make_tournament(state="starting", started_at=None, **game)
    assert obstacles(run) == ["failing"] * breaks
    later = {"library": LIBRARY, "rules": "modern"} if breaks else {"library": OTHER_LIBRARY}
    change = change_game(course, ada, **later)
    run_rechecks()
    run.refresh_from_db()
    assert (run.library, run.rules, obstacles(run)) == (LIBRARY.sha256, "modern", [])
    assert change.running == [run.name] * (not breaks)


def test_working_code_from_extra_time_ends_the_wait_at_once(submit, course, ada, bobs_team, clock):
    change_game(course, ada, library=LIBRARY)
    submit("library == OLD")
    change_game(course, ada, library=OTHER_LIBRARY)
    run_rechecks()
    closed = dict.fromkeys(("submissions_close_at", "start_asked_at"), timezone.now())
    run = make_tournament(state="starting", started_at=None, library=OTHER_LIBRARY.sha256, **closed)
    clock.shift(timedelta(hours=1))
    submit("True")
    assert obstacles(run) == ["failing"]
    extensions.extend(tournament=run, team=bobs_team, hours=5, reason="Library", actor=ada)
    assert obstacles(run) == []


@pytest.mark.parametrize(("layouts", "waits"), [(["meadow"], 1), (["keyhole", "meadow"], 0)])
def test_a_start_waits_for_a_team_that_other_layouts_broke(
    submit, course, ada, monkeypatch, layouts, waits
):
    change_game(course, ada, layouts=["keyhole"])
    submit("True")
    fell_back = {**READY, "board": "keyhole", "failures": [{"board": "meadow", "hint": None}]}
    monkeypatch.setattr(pacman_engine.check, "check_agent", lambda *_, **__: dict(fell_back))
    assert change_game(course, ada, layouts=layouts).rechecks == waits
    run_rechecks()
    assert obstacles(make_tournament(layouts=layouts)) == ["failing"] * waits
    assert obstacles(make_tournament("Own", layouts=["keyhole"])) == []


def test_a_confirmation_covers_only_the_conditions_that_it_named(submit):
    submit("is_usual")
    drafts = [make_tournament(f"Cup {n}", **own) for n, own in enumerate([*CHANGES, CHANGES[0]])]
    assert all("1 submission " in guard(draft)[0].cause for draft in drafts)
    run_rechecks()
    keys = [guard(draft)[0].key for draft in drafts]
    assert (len(set(keys)), keys[0]) == (3, keys[3])


def test_queued_checks_wake_a_worker(submit, monkeypatch, django_capture_on_commit_callbacks):
    submit("True")
    woken = []
    monkeypatch.setattr(work_queue, "wake_next", woken.append)
    with django_capture_on_commit_callbacks(execute=True):
        obstacles(make_tournament(backend="native"))
    assert woken == [rechecks.KIND]


def test_only_the_rejected_submissions_of_invited_teams_are_awaited(course, ada, submit):
    submit("library")
    change_game(course, ada, library=LIBRARY)
    assert "1 submission " in guard(make_tournament())[0].cause
    assert obstacles(make_tournament("Selected", all_ready=False)) == []


@pytest.mark.parametrize("differs", ["library", "limits", "time"])
def test_a_failure_is_confirmed_only_by_a_later_start_under_the_same_conditions(
    course, ada, submit, differs
):
    agent = submit("not library")
    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    other = {
        "library": {"library": ""},
        "limits": {"limits": {"move": 2}},
        "time": {"started_at": Recheck.objects.get().finished_at},
    }
    started_with(agent, **{"library": LIBRARY.sha256} | other[differs])
    assert obstacles(make_tournament()) == ["failing"]


def test_code_that_has_entered_needs_no_further_check(submit, eves_team):
    first, again, other = submit("is_usual"), submit("is_usual"), submit("is_usual  # v3")
    run = started_with(first, rules="full-sight")
    assert [awaits_recheck(run, one) for one in (again, other)] == [False, True]
    run_rechecks()
    assert awaits_recheck(run, other)
    run.entries.update(team=eves_team)
    assert awaits_recheck(run, again)


def test_code_that_entered_after_a_start_was_not_confirmed_by_it(course, ada, submit):
    agent, (other,) = submit("not library"), make_teams(1)
    change_game(course, ada, library=LIBRARY)
    run_rechecks()
    run = started_with(agent, library=LIBRARY.sha256)
    run.entries.update(secret="ab")
    Entry.objects.create(tournament=run, team=other, agent=other.agents.get(), number=2)
    assert obstacles(make_tournament()) == ["failing"]


def test_a_failure_is_quoted_as_one_sentence(submit):
    submit("is_usual")
    obstacles(draft := make_tournament(rules="classic"))
    run_rechecks()
    Recheck.objects.update(fault=FAULT | {"message": "It broke."})
    assert guard(draft)[0].cause.endswith("It broke.")


def test_only_the_entrants_checks_under_this_tournaments_conditions_count(course, ada, submit):
    older, agent = submit("True"), submit("True  # v2")
    failed = {"state": "done", "fault": FAULT}
    change_game(course, ada, layouts=["keyhole"])
    Recheck.objects.all().delete()
    Recheck.objects.create(agent=older, **failed)
    Recheck.objects.create(agent=agent, setup="other", **failed)
    assert obstacles(make_tournament(layouts=["keyhole"])) == []
    assert obstacles(make_tournament("Own", rules="classic")) == ["pending"]


def test_a_missing_check_with_the_courses_game_is_queued_as_one_of_the_course(course, ada, submit):
    agent = submit("True")
    change_game(course, ada, library=LIBRARY)
    Recheck.objects.all().delete()
    assert obstacles(make_tournament()) == ["pending"]
    assert Recheck.objects.get(**OF_COURSE).agent == agent


@pytest.mark.parametrize(("report", "expected"), [({"backend": "wasm"}, ["pending"]), ({}, [])])
def test_a_report_that_lacks_its_conditions_is_doubted_only_for_what_it_has(
    submit, report, expected
):
    Check.objects.filter(agent=submit("True")).update(report=report)
    assert obstacles(make_tournament(rules="classic")) == expected


def test_nothing_is_queued_for_a_missing_backend(submit, monkeypatch):
    submit("True")
    monkeypatch.setattr(sandbox_backends, "_missing_for_native", lambda: "It lacks a program.")
    assert (obstacles(make_tournament(backend="native")), Recheck.objects.count()) == ([], 0)


def test_queueing_survives_a_second_process_and_a_broken_queue(
    submit, monkeypatch, django_capture_on_commit_callbacks
):
    agent, draft = submit("True"), make_tournament(rules="classic")

    def queue_it_first(backend):
        Recheck.under(Conditions.of_tournament(draft, ""), agent.pk).save()
        return sandbox_backends.backend_status(backend)

    monkeypatch.setattr(fitness, "backend_status", queue_it_first)
    monkeypatch.setattr(work_queue, "wake_next", Mock(side_effect=OSError))
    with django_capture_on_commit_callbacks(execute=True):
        assert obstacles(draft) == ["pending"]
    assert Recheck.objects.count() == 1
