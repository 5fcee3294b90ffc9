"""Tests for the background check of an upload and for its report."""

from __future__ import annotations

import io
import json
from collections.abc import Callable
from typing import Any

import pytest
from django.utils import timezone
from PIL import Image

import pacman_engine.check
from pacman_engine.trials.text import rerun_arguments
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    upload_agent,
)
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.layouts.sample_layout import make_layout
from tournament.core.background import work, work_queue
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import FIRST
from tournament.pipeline.games import change_game
from tournament.pipeline.submissions import checks
from tournament.pipeline.submissions.checks import KIND, apply_verdict, retry_check

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]
CRASHING = SOURCE.replace(b"return random", b"print('<b>bold</b>')\n        return 1 / 0 + random")


@pytest.fixture
def agent(bob: User, bobs_team: Any) -> Agent:
    return upload_agent(bobs_team, bob)


def patch_check(monkeypatch: pytest.MonkeyPatch, check_agent: Callable[..., Any]) -> None:
    """Replace the engine's `check_agent`, for tests that only concern the `Check` row's
    lifecycle.
    """
    monkeypatch.setattr(pacman_engine.check, "check_agent", check_agent)


def test_a_valid_agent_passes_all_steps_and_gets_a_gif(
    agent: Agent, client_of: Any, bob: User
) -> None:
    work_queue.run(KIND, agent.check_row.pk)
    agent = Agent.objects.get()
    report = agent.check_row.report
    assert (agent.state, agent.check_row.state) == ("ready", "done")
    assert [step["state"] for step in report["steps"]] == ["passed"] * 5
    assert "replay" not in report
    gif = client_of(bob).get(f"/agents/{agent.pk}/film.gif")
    assert gif["Content-Type"] == "image/gif"
    assert getattr(Image.open(io.BytesIO(gif.content)), "n_frames", 1) > 50
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert 'data-say="Ready"' in page
    assert "data-active" in page


def test_a_crashing_agent_is_rejected_with_the_line_of_its_own_file(
    bob: User, bobs_team: Any, client_of: Any
) -> None:
    agent = upload_agent(bobs_team, bob, CRASHING)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert agent.state == "rejected"
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert "ZeroDivisionError" in page
    assert "myTeam.py, line 10" in page
    assert "&lt;b&gt;bold&lt;/b&gt;" in page
    assert "<b>bold</b>" not in page


def test_the_page_shows_each_step_while_the_check_runs(
    agent: Agent, client_of: Any, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    pages: list[str] = []

    def check_agent(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        for state in ("running", "passed"):
            on_step({"verdict": None, "steps": [{"name": "load", "state": state, "seconds": 0.5}]})
            pages.append(client_of(bob).get(f"/agents/{agent.pk}/report/").text)
        return READY

    patch_check(monkeypatch, check_agent)
    work_queue.run(KIND, agent.check_row.pk)
    assert all(
        f"step-{state}" in page for state, page in zip(("running", "passed"), pages, strict=True)
    )
    assert all(f'data-live="/agents/{agent.pk}/report/"' in page for page in pages)


def test_the_team_page_updates_live_until_the_check_ends(
    agent: Agent, client_of: Any, bob: User
) -> None:
    client = client_of(bob)
    parts = {
        "/my-team/status/": "/my-team/",
        "/my-team/summary/": "/my-team/",
        "/my-team/versions/": "/my-team/submissions/",
    }
    assert all(f'data-live="{path}"' in client.get(page).text for path, page in parts.items())
    assert all("data-live" in client.get(path).text for path in parts)
    complete_check(agent, READY)
    assert all("data-live" not in client.get(path).text for path in (*parts, *parts.values()))


def test_a_check_whose_worker_was_killed_is_run_again_and_decided_once(
    agent: Agent, monkeypatch: pytest.MonkeyPatch
) -> None:
    runs: list[int] = []

    def check_agent(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        runs.append(1)
        return READY

    patch_check(monkeypatch, check_agent)
    killed = work.claim(Check, agent.check_row.pk)
    assert killed is not None
    Check.objects.update(lease_until=killed.started_at)
    assert [row.pk for row in work.abandoned_rows(Check)] == [killed.pk]
    for _ in range(3):
        work_queue.run(KIND, killed.pk)
    check = Check.objects.get()
    assert (runs, check.state, check.attempt) == ([1], "done", 2)
    assert Agent.objects.get().state == "ready"


def test_a_long_check_renews_its_lease(agent: Agent, monkeypatch: pytest.MonkeyPatch) -> None:
    left: list[Any] = []

    def slow_check(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        Check.objects.update(lease_until=timezone.now())
        on_step({"verdict": "undecided", "steps": []})
        left.extend(work.abandoned_rows(Check))
        return READY

    patch_check(monkeypatch, slow_check)
    work_queue.run(KIND, agent.check_row.pk)
    assert left == []
    assert Agent.objects.get().state == "ready"


def test_checks_use_the_layouts_of_the_game_and_not_of_tournaments(
    agent: Agent, monkeypatch: pytest.MonkeyPatch, settings: Any
) -> None:
    settings.WHOLE_MATCHES = True
    make_layout("Course board")
    change_game(
        FIRST, None, rules="modern", length=1200, limits={}, layouts=["harbour", "Course board"]
    )
    make_tournament("Now", state="running", layouts=["citadel"])
    make_tournament("Soon", state="draft", layouts=["meadow", "gone"])
    given: list[str] = []

    def check_agent(archive: Any, *, layouts: Any, **options: Any) -> dict[str, Any]:
        given.extend(layout.name for layout in layouts)
        return READY

    patch_check(monkeypatch, check_agent)
    work_queue.run(KIND, agent.check_row.pk)
    assert given == ["Course board", "harbour"]
    matches = {one["board"]: one for one in Agent.objects.get().trial.report["matches"]}
    assert sorted(matches) == given
    assert rerun_arguments(matches["Course board"], "mine")[5:7] == ["--layout", "Course board.lay"]


def test_a_worker_that_lost_its_lease_changes_nothing(
    agent: Agent, monkeypatch: pytest.MonkeyPatch
) -> None:
    rejected = {**READY, "verdict": "rejected"}

    def slow_check(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        Check.objects.update(lease_until=None)
        other = work.claim(Check, agent.check_row.pk)
        assert other is not None
        work.finish(other, report=READY)
        apply_verdict(agent=Agent.objects.get(), verdict="ready")
        on_step(rejected)
        return rejected

    patch_check(monkeypatch, slow_check)
    work_queue.run(KIND, agent.check_row.pk)
    assert Agent.objects.get().state == "ready"
    assert Check.objects.get().report == READY


def test_a_server_error_is_tried_three_times_and_can_then_be_retried(
    agent: Agent, client_of: Any, bob: User, ada: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    def break_down(archive: Any, **options: Any) -> dict[str, Any]:
        raise OSError("the disk is full")

    patch_check(monkeypatch, break_down)
    for _ in range(work.MAX_FAILURES):
        work_queue.run(KIND, agent.check_row.pk)
    assert Check.objects.get().state == "failed"
    assert Agent.objects.get().state == "checking"
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert "because of a server error" in page
    assert "the disk is full" not in page
    assert "the disk is full" in client_of(ada).get("/instructor/").text
    patch_check(monkeypatch, lambda *args, **kwargs: READY)
    client_of(bob).post(f"/agents/{agent.pk}/again/")
    work_queue.run(KIND, agent.check_row.pk)
    assert Agent.objects.get().state == "ready"


def test_a_finished_check_is_not_run_again(agent: Agent, client_of: Any, bob: User) -> None:
    complete_check(agent, READY)
    page = client_of(bob).post(f"/agents/{agent.pk}/again/", follow=True).text
    assert "only if it failed because of a server error" in page
    with pytest.raises(checks.Refusal):
        retry_check(agent=agent)


def test_the_verdict_of_a_check_cannot_be_changed(agent: Agent) -> None:
    complete_check(agent, READY)
    with pytest.raises(ValueError, match="cannot go from ready to rejected"):
        apply_verdict(agent=agent, verdict="rejected")


def test_a_gif_rendering_error_does_not_fail_the_check(
    agent: Agent, monkeypatch: pytest.MonkeyPatch
) -> None:
    patch_check(monkeypatch, lambda *args, **kwargs: {**READY, "replay": {"format": "broken"}})
    work_queue.run(KIND, agent.check_row.pk)
    check = Check.objects.get()
    assert (check.state, check.gif_sha256) == ("done", "")


def test_any_agent_output_can_be_stored_and_displayed_safely(
    agent: Agent, client_of: Any, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    hostile = "<script>alert(1)</script>\n{{ settings }}\n\x00\x1b[31m\ud800\u202e \U0001f47b'\""
    fault = {
        "kind": "crash",
        "agent": 1,
        "move": 3,
        "message": hostile,
        "hint": hostile,
        "traceback": [
            {"file": hostile, "line": 1, "function": hostile, "code": hostile, "own": own}
            for own in (True, False)
        ],
    }
    report = {
        "verdict": "rejected",
        "steps": [{"name": "load", "state": "failed", "seconds": 1.0, "detail": hostile}],
        "stdout": hostile,
        "stderr": hostile,
        "fault": fault,
        "warnings": [hostile],
    }
    patch_check(monkeypatch, lambda *args, **kwargs: report)
    work_queue.run(KIND, agent.check_row.pk)
    json.dumps(Check.objects.get().report, ensure_ascii=False).encode()
    for path in (f"/agents/{agent.pk}/", "/my-team/"):
        page = client_of(bob).get(path).text
        assert "<script>alert" not in page
        assert "\x00" not in page
        assert "\x1b" not in page.replace(hostile, "")


def test_upload_warnings_stay_in_the_report(
    bob: User, bobs_team: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    agent = upload_agent(bobs_team, bob, SOURCE + b"\ndef helper():\n    return 1\n")
    Check.objects.update(report={"warnings": ["a note"]})
    patch_check(monkeypatch, lambda *args, **kwargs: {**READY, "warnings": ["a slow move"]})
    work_queue.run(KIND, agent.check_row.pk)
    assert Check.objects.get().report["warnings"] == ["a note", "a slow move"]


# --- Timing and backends ---


def test_the_report_plots_the_time_of_every_move(agent: Agent, client_of: Any, bob: User) -> None:
    work_queue.run(KIND, agent.check_row.pk)
    page = client_of(bob).get(f"/agents/{agent.pk}/").text
    assert page.count('class="plot time-plot"') == 1
    assert "reference seconds" in page
    assert HtmlChecker(page).faults == []


def test_a_native_only_agent_is_rejected_if_the_site_is_sandbox_only(
    bob: User, bobs_team: Any, client_of: Any
) -> None:
    agent = upload_agent(bobs_team, bob, b"import scipy\nscipy.e\n" + SOURCE)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert (agent.state, agent.native_only) == ("rejected", True)
    text = "only in native tournaments, because the sandbox does not have scipy"
    assert text in client_of(bob).get(f"/agents/{agent.pk}/").text
    my_team = client_of(bob).get("/my-team/").text
    assert "this site does not offer" in my_team
    assert "Native only" in my_team


@pytest.mark.system
def test_a_trusted_server_checks_a_native_only_agent_natively(
    bob: User, bobs_team: Any, client_of: Any, settings: Any
) -> None:
    settings.NATIVE_TRUSTED = True
    agent = upload_agent(
        bobs_team, bob, b"import sqlite3, curses.ascii\nsqlite3, curses\n" + SOURCE
    )
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert (agent.state, agent.native_only) == ("ready", True)
    assert agent.check_row.report["plays_in"] == ["native"]
    for path in (f"/agents/{agent.pk}/", "/my-team/"):
        assert "can play only in native tournaments" in client_of(bob).get(path).text


@pytest.mark.system
def test_a_failed_native_check_does_not_claim_that_the_site_has_no_native_tournaments(
    bob: User, bobs_team: Any, client_of: Any, settings: Any
) -> None:
    settings.NATIVE_TRUSTED = True
    agent = upload_agent(bobs_team, bob, b"import curses.ascii\ncurses.typo\n" + SOURCE)
    work_queue.run(KIND, agent.check_row.pk)
    agent.refresh_from_db()
    assert (agent.state, agent.native_only) == ("rejected", True)
    assert "this site does not offer" not in client_of(bob).get("/my-team/").text


def test_a_slow_startup_is_shown_as_still_checking(
    agent: Agent, client_of: Any, bob: User, monkeypatch: pytest.MonkeyPatch
) -> None:
    pages: list[str] = []

    def check_agent(archive: Any, *, on_step: Any, **options: Any) -> dict[str, Any]:
        on_step({"verdict": "undecided", "steps": []})
        pages.append(client_of(bob).get(f"/agents/{agent.pk}/report/").text)
        return READY

    patch_check(monkeypatch, check_agent)
    work_queue.run(KIND, agent.check_row.pk)
    assert "Still checking." in pages[0]
    assert "Still checking." not in client_of(bob).get(f"/agents/{agent.pk}/").text
