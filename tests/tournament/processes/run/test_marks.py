"""Tests for the marks that `run` gives."""

import csv
from dataclasses import replace

import pytest

from tests.tournament.classroom.marks.real_schemes import EXAMPLES
from tests.tournament.classroom.submission_downloads.downloads import agent, write
from tests.tournament.processes.run.without_playing import run_without_playing
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Job
from tournament.processes.run import advice, steps
from tournament.processes.run.errors import RunError

PRIZE = '[[marks.parts]]\nmeasure = "rank"\nsteps = [[1, 2]]\n'
SHARE = '[[marks.parts]]\nmeasure = "matches"\nsteps = [[50, 1]]\n'
CANVAS = {
    "alt_101_1_myTeam.py": agent("a"),
    "eng_LATE_102_2_myTeam.py": agent("b"),
    "fry_103_3_myTeam.py": agent("c"),
    "gray_104_4_report.pdf": b"%PDF",
    "hale_105_5_myTeam.py": agent("d"),
}


@pytest.fixture
def run(course, tmp_path, monkeypatch, runtime_image):
    def run(config, teams, *arguments, **more):
        given = tmp_path, monkeypatch, config, teams, lambda *_: "W"
        return run_without_playing(*given, *arguments, **more)

    return run


def rows_of(path):
    with path.open(encoding="utf-8-sig") as file:
        return list(csv.DictReader(file))


@pytest.mark.parametrize(("rule", "absent"), [("", ""), ("marks.absent-get-zero = true", "0.00")])
def test_every_submitter_has_a_row(run, tmp_path, capsys, rule, absent):
    download = write(tmp_path / "submissions.zip", CANVAS)
    rows = rows_of(run(f"{rule}\n{PRIZE}", download, "--exclude", "hale", failing=["fry"]).marks)
    winner = Team.objects.filter(private_name__in=["alt", "eng"]).earliest("name")
    first, second = ("101", "102") if winner.private_name == "alt" else ("102", "101")
    marks = {first: "2.00", second: "0.00", "103": absent, "104": absent, "105": absent}
    assert (rows[0]["team"], rows[0]["public_name"]) == (winner.private_name, winner.name)
    assert {row["platform_id"]: row["marks"] for row in rows} == marks
    assert [row["name"] for row in rows if row["late"] == "True"] == ["eng"]
    assert all(row["explanation"] for row in rows)
    assert "3 teams without a match" in capsys.readouterr().out.partition("final standings")[0]


@pytest.mark.parametrize(
    ("config", "failing", "mentioned"),
    [
        (f"{SHARE}baseline = 'Boss'", [], "Boss"),
        (f"{SHARE}against = 'baselines'", [], "No baseline"),
        (f"baselines = ['greedy']\n{SHARE}baseline = 'greedy'", ["greedy"], "greedy"),
        (f"baselines = ['greedy']\nformat = 'knockout'\n{SHARE}baseline = 'greedy'", [], "greedy"),
        (f"baselines = ['greedy']\nformat = 'baselines'\n{SHARE}against = 'teams'", [], "only"),
        (f"baselines = ['greedy']\n{SHARE}against = 'teams'", ["Bats"], "one team"),
        (f"marks.maximum = 1\n{PRIZE}", [], "maximum"),
    ],
)
def test_marks_that_cannot_be_given_stop_the_run_before_any_match(run, config, failing, mentioned):
    with pytest.raises(RunError, match=mentioned):
        run(config, ["Owls", "Bats"], failing=failing)
    assert not Job.objects.exists()


def test_marks_need_chosen_rules_if_the_teams_seem_written_for_others(run, monkeypatch):
    monkeypatch.setattr(advice, "_crash_advice", lambda *_: "Use `--rules full-sight`.")
    with pytest.raises(RunError, match="--rules modern"):
        run(PRIZE, ["Owls", "Bats"])
    assert not Job.objects.exists()
    assert run(PRIZE, ["Owls", "Bats"], "--rules", "modern").marks.exists()


def test_marks_that_lack_a_team_through_no_fault_of_its_own_get_another_name(run, monkeypatch):
    check_teams = steps.check_teams
    with monkeypatch.context() as patch:
        patch.setattr(
            steps, "check_teams", lambda *given: replace(check_teams(*given), unchecked=1)
        )
        folder = run(PRIZE, ["Owls", "Bats"], code=steps.INCOMPLETE)
    assert (folder.marks.exists(), folder.incomplete_marks.exists()) == (False, True)
    run(PRIZE, ["Owls", "Bats"])
    assert (folder.marks.exists(), folder.incomplete_marks.exists()) == (True, False)


def test_other_marks_and_ranks_need_no_further_match(workspace):
    workspace.add("Owls", "greedy")
    workspace.add("=Bats", "wanderer")
    options = ("--config", str(EXAMPLES / "curve.toml"), "--rounds", "1")
    workspace.run(*options)
    rows = rows_of(workspace.private / "marks.csv")
    for row, line in zip(rows, workspace.export("standings"), strict=False):
        assert row["team"].lstrip("'") == line["team"]
        assert f"{line['points']} of 27 points" in row["explanation"]
    assert not list(workspace.out.rglob("marks*"))
    first = [
        (workspace.private / "marks.csv").read_bytes(),
        (workspace.out / "standings.csv").read_bytes(),
    ]
    workspace.write("prize.toml", f"{(EXAMPLES / 'curve.toml').read_text()}\n{PRIZE}")
    workspace.run("--config", "prize.toml", "--rounds", "1", "--ranked-by", "score")
    assert {row["out_of"] for row in rows_of(workspace.private / "marks.csv")} == {"17"}
    assert (len(rows), workspace.played()) == (2, 6)
    workspace.run("--config", "prize.toml", "--rounds", "1", "--ranked-by", "score")
    kept = sorted((workspace.private / "earlier").iterdir())
    assert [one.read_bytes() for one in kept] == first
