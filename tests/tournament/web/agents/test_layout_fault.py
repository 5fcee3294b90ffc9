"""Tests for the pages of a submission whose upload check passed only on a layout without inner
walls.
"""

from __future__ import annotations

from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    upload_agent,
)

FAULT = {"kind": "crash", "move": 8, "message": "Positions not in grid", "traceback": []}


def test_the_report_and_the_team_page_show_the_layout_failure(bob, bobs_team, client_of):
    agent = complete_check(upload_agent(bobs_team, bob), {**READY, "layout_fault": FAULT})
    client = client_of(bob)
    report = client.get(agent.get_absolute_url()).text
    assert FAULT["message"] in report
    assert "forfeit" in report
    assert "every real layout" in client.get("/my-team/").text
