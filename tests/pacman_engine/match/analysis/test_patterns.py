"""Tests for stalls, findings and warnings in scripted matches."""

from __future__ import annotations

import pytest

from pacman_engine.cli.local.report import print_summary
from pacman_engine.match.analysis import Pattern, analyse, finding_of
from pacman_engine.match.playback import build_playback
from pacman_engine.teams.faults import Fault, FaultKind, Side
from pacman_engine.trials.text import idle_warnings
from tests.pacman_engine.match.analysis.fact_check import FactCheck
from tests.pacman_engine.match.playback.scripted_replays import match

RAID = "EEEEEESWW"
PATROL = "EEEEWWWWNSEEEENNNWWWWSSS" * 5
"""A walk of agent 2 through more cells of its half than a stall can have."""


def stuck_turns(replay, agent):
    analysis = analyse(replay)
    assert analysis
    return next(row.totals.stuck for row in analysis.rows if row.agent == agent)


@pytest.mark.parametrize("walk", ["-" * 120, "EW" * 60, "ESWN" * 30, "EESSWWNN" * 15])
def test_any_small_loop_is_noticed_and_described_truly(walk):
    replay = match({0: walk, 2: PATROL})
    assert (stuck_turns(replay, 0), stuck_turns(replay, 2)) == (120, 0)
    assert len(list(idle_warnings(replay, Side.RED))) == 1
    finding = build_playback(replay)["analysis"]["findings"]["red"]
    assert (finding["code"], finding["move"]) == (Pattern.STUCK, 0)
    FactCheck(replay, Side.RED).assert_true(finding["text"])


def test_a_stall_begins_where_the_agent_arrives():
    figure = build_playback(match({0: "EEE" + "SN" * 60}))["analysis"]["rows"][0]["cells"][-1]
    assert figure == {"text": "97%", "moves": [12]}


def test_a_defender_that_guards_one_spot_is_not_stuck():
    replay = match({0: "EEEEEEEE" + "SWWNEE" * 20, 2: "EEEEN"})
    assert stuck_turns(replay, 2) == 0
    assert stuck_turns(replay, 0) > 100


def test_a_team_that_protects_its_lead_is_not_accused():
    replay = match({0: RAID + "-" * 120, 2: "EEEEN"})
    assert (stuck_turns(replay, 0), stuck_turns(replay, 2)) == (0, 0)
    assert finding_of(replay, Side.RED) is None
    assert list(idle_warnings(replay, Side.RED)) == []


def test_a_narrow_loss_without_a_pattern_has_no_sentence():
    assert finding_of(match({0: RAID, 3: "WWW"}), Side.BLUE) is None


def test_a_forfeit_has_figures_but_no_sentence():
    analysis = analyse(match({0: RAID + "-" * 60}, [Fault(Side.RED, 0, 276, FaultKind.CRASH)]))
    assert analysis
    assert (analysis.rows[0].totals.delivered, analysis.findings) == (2, {})


def test_a_running_match_and_one_under_other_rules_are_not_analysed():
    replay = match({0: RAID})
    assert build_playback({**replay, "length": 400})["analysis"] is None
    assert build_playback({**replay, "rules_version": "0"})["analysis"] is None


def test_the_terminal_prints_the_same_table_and_sentence(capsys):
    replay = match({0: RAID + "-" * 120})
    print_summary(replay)
    printed, document = (
        " ".join(capsys.readouterr().out.split()),
        build_playback(replay)["analysis"],
    )
    finding = document["findings"]["blue"]
    assert finding["tip"]
    assert f"{finding['text']} {finding['tip']}" in printed
    for row in document["rows"]:
        assert " ".join(cell["text"] for cell in row["cells"]) in printed
