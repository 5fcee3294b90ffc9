"""Tests for the check reports and notes on a team's private page."""

import pytest
from django.template.loader import render_to_string

from tournament.domain.agents.models import Agent, Check
from tournament.domain.tournaments.models import Entry
from tournament.results.standings.points import Tally
from tournament.results.standings.selectors import StandingsLine
from tournament.web.static_report.private_page import CheckedSubmission, PrivatePage

ABSENT = "This team did not play in the tournament."


@pytest.mark.parametrize(
    ("state", "native_only", "note"),
    [
        ("failed", True, "The check could not be completed"),
        ("done", True, "This submission needs a module that is not available in the sandbox"),
        ("done", False, ""),
    ],
)
def test_a_failed_check_is_explained_before_a_missing_module(state, native_only, note):
    submission = CheckedSubmission(Agent(native_only=native_only), Check(state=state), "")
    assert submission.note.partition(".")[0] == note


@pytest.mark.parametrize(
    ("state", "report", "note"),
    [
        ("ready", {}, ""),
        ("rejected", {}, f"{ABSENT} The check report explains why."),
        ("rejected", {"fault": {"kind": "crash"}}, ABSENT),
    ],
)
def test_a_team_learns_why_it_did_not_play(state, report, note):
    submission = CheckedSubmission(Agent(state=state), Check(report=report), "")
    assert PrivatePage([submission], None).absence_note == note


@pytest.mark.parametrize(("state", "reason"), [("withdrawn", "Left"), ("active", "")])
def test_only_a_removed_team_is_given_a_reason(state, reason):
    line = StandingsLine(Entry(state=state, reason="Left"), Tally(), 0, None)
    assert PrivatePage([], line).removal_reason == reason


def test_a_check_report_shows_the_main_file_the_steps_and_the_output():
    report = {"main": "owls.py", "steps": [{"name": "load"}], "stderr": "Hoot"}
    submission = CheckedSubmission(Agent(version=2), Check(report=report), "")
    context = {"submission": submission, "names_version": True, "offline": True}
    card = render_to_string("static_report/_check_report.html", context)
    for part in ("Check report of v2", "owls.py", 'id="steps2"', 'id="stderr-2"', "Hoot"):
        assert part in card
