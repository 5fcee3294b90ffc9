"""Tests that run `manage.py run` as an instructor would, from submissions to a report."""

from __future__ import annotations

import json
import re
import shutil
import sys

import pytest

from pacman_engine.runtime import current_image, recipe
from pacman_engine.teams.earlier_teams import earlier_teams
from pacman_engine.teams.upload.archive import builtin_team
from pymw_bridge.interpreter.images import ImageStore
from pymw_bridge.interpreter.labels import with_label
from tests.live_site import ROOT
from tests.pymw_bridge.celery.brokers import Redis, running
from tests.subprocesses import Program
from tests.tournament.classroom.submission_downloads.downloads import agent, zipped_in
from tests.tournament.processes.run.command import SAMPLES, Workspace

CRASHES_IN_MATCHES = """
from captureAgents import CaptureAgent
def createTeam(first, second, isRed):
    return [Agent(first), Agent(second)]
class Agent(CaptureAgent):
    moves = 0
    def chooseAction(self, state):
        print("secret" + "-output")
        self.moves += 1
        return 1 / 0 if self.moves > 40 else "Stop"  # secret-source
"""


def all_text(folder):
    return b"".join(file.read_bytes() for file in folder.rglob("*") if file.is_file())


def test_a_dry_run_lists_the_submissions_and_writes_nothing(workspace):
    workspace.environment["VAR_DIR"] = str(workspace.path / "var")
    options = ("--dry-run", "--json", "--skip-late", "--exclude", "OkaforAda")
    found = json.loads(workspace.run(*options, submissions=SAMPLES / "canvas.zip").stdout)
    assert {team["name"] for team in found["teams"]} == {"ghostbusters7", "núñezinés"}
    assert len(found["skipped"]) == 3
    assert "ghostbusters7" in workspace.run("--dry-run", submissions=SAMPLES / "canvas.zip").stdout
    assert not any(workspace.path.iterdir())


def test_names_that_are_not_unicode_need_the_encoding_option(workspace, tmp_path):
    names, path = {"김민준", "이서연"}, tmp_path / "teams.zip"
    path.write_bytes(zipped_in("cp949", {f"{name}/myTeam.py": agent(name) for name in names}))
    refused = workspace.run("--dry-run", submissions=path, code=2).stderr
    assert "--encoding" in refused
    assert re.search("cp949[^;]*김민준", refused)
    found = workspace.run("--dry-run", "--json", "--encoding", "cp949", submissions=path).stdout
    assert {team["name"] for team in json.loads(found)["teams"]} == names


def test_the_report_names_its_image_and_a_run_says_when_it_mixes_two(three_teams, tmp_path):
    workspace, image = three_teams, current_image()
    assert "runtime image" not in workspace.run().stdout
    assert image.sha256 in (workspace.out / "index.html").read_text("utf-8")

    # An empty custom section changes the image's SHA-256 but not its program.
    upgraded = ImageStore(tmp_path / "upgraded")
    other = upgraded.add(with_label(image.read() + b"\0\2\1x", image.label), recipe().key)
    workspace.environment["IMAGES_DIR"] = str(upgraded.folder)
    workspace.add("Late", "greedy")
    printed = workspace.run().stdout
    report = (workspace.out / "index.html").read_text("utf-8")
    for one in (image, other):
        assert f"{one.sha256[:12]} (3 pairings)" in printed
        assert one.sha256 in report


def test_bad_submissions_are_listed_and_private_data_stays_out_of_the_report(three_teams):
    workspace = three_teams
    workspace.write("teams/<b>=Crash/myTeam.py", CRASHES_IN_MATCHES)
    workspace.write("teams/typo/myTeam.py", "def createTeam(:\n")
    workspace.write("teams/escape/myTeam.py", "def createTeam(*a): raise Exception('\\x1b[2J')")
    workspace.write("teams/no_show/notes.txt", "Sorry")
    # A site's settings must not affect the command.
    site = {
        "DATABASE_URL": "postgres://x",
        "SANDBOX": "process",
        "VAR_DIR": f"{workspace.path}/var",
    }
    workspace.environment |= site
    printed = workspace.run("--length", "200", "--gifs", "--team-names", "download").stdout

    assert workspace.teams() == {"Owls", "Foxes", "Żółwie", "<b>=Crash"}
    assert {one.name for one in workspace.path.iterdir()} == {"teams", "results", "results-private"}
    for text in (printed, (workspace.private / "skipped.txt").read_text("utf-8")):
        assert re.search(r"typo.*SyntaxError", text)
        assert re.search(r"no_show\S* \w+", text)
        assert "\x1b" not in text
    assert printed.index("final standings") < printed.index("GIFs")
    assert len(list(workspace.out.rglob("*.gif"))) == 6
    ((secret,),) = workspace.query("SELECT secret FROM tournaments_tournament")
    public, private = all_text(workspace.out), all_text(workspace.private / "teams")
    for text in (b"secret-output", b"secret-source", b"ZeroDivisionError", b"SyntaxError"):
        assert (text in public, text in private) == (False, True), text
    assert secret.encode() not in public + private
    assert b"<b>=Crash" not in (workspace.out / "index.html").read_bytes()


def test_a_rerun_plays_only_the_pairings_that_changed(three_teams, tmp_path, runtime_image):
    workspace = three_teams
    workspace.add("Moles", "homebound")
    workspace.run("--seed", "1", "--length", "300")
    first = workspace.digests()
    assert (workspace.played(), len(first)) == (6, 18)

    shutil.rmtree(workspace.out)
    workspace.run("--length", "300")
    assert (workspace.played(), workspace.digests()) == (6, first)
    assert workspace.query("SELECT count(*) FROM tournaments_tournament") == [(1,)]

    shutil.move(workspace.path / "teams/Foxes", workspace.path / "Foxes")
    workspace.run("--length", "300")
    assert (workspace.played(), workspace.teams()) == (6, {"Owls", "Moles", "Żółwie"})
    before = {row["team"]: row["rank"] for row in workspace.export("standings")}

    shutil.move(workspace.path / "Foxes", workspace.path / "teams/Foxes")
    workspace.add("Żółwie", "capsule_hunter")
    printed = workspace.run("--length", "300").stdout
    assert workspace.played() == 6 + 3
    after = {row["team"]: row["rank"] for row in workspace.export("standings")}
    assert after["Żółwie"] < before["Żółwie"]
    assert re.search(rf"Żółwie .* up {before['Żółwie'] - after['Żółwie']}\n", printed)
    assert re.search(r"Foxes .* new\n", printed)

    fresh = Workspace(tmp_path / "fresh", runtime_image.path.parent)
    shutil.copytree(workspace.path / "teams", fresh.path / "teams")
    fresh.run("--seed", "1", "--length", "300", "--workers", "1")
    assert fresh.digests() == workspace.digests()


def test_a_team_whose_new_code_fails_the_check_does_not_play_with_its_old_code(three_teams):
    three_teams.run()
    three_teams.add("Owls", extra="\nimport torch\ntorch.zeros(1)\n")
    assert "torch" in three_teams.run().stdout
    assert (three_teams.teams(), three_teams.played()) == ({"Foxes", "Żółwie"}, 3)


def test_a_rejection_names_the_teams_line_and_not_the_engines(workspace):
    source = "import util\n\ndef createTeam(*a):\n    util.manhattanDistance(None, None)\n"
    workspace.add("Owls")
    workspace.write("teams/otters/myTeam.py", source)
    assert re.search(r"otters.*myTeam\.py, line 4", workspace.run(code=2).stdout)


def test_check_reports_are_written_even_if_too_few_teams_pass(workspace):
    workspace.add("Owls")
    workspace.write("teams/typo/myTeam.py", "\n\ndef createTeam(*a):\n    return undefined\n")
    assert re.search(r"typo.*myTeam\.py, line 4", workspace.run(code=2).stdout)
    assert "typo" in (workspace.private / "skipped.txt").read_text("utf-8")
    assert len(list(workspace.private.glob("teams/*/index.html"))) == 2


def test_the_check_has_the_length_of_the_tournament(workspace):
    needs_long_match = "1 / (state.data.timeleft > 1000) and"
    code = CRASHES_IN_MATCHES.replace("1 / 0 if self.moves > 40 else", needs_long_match)
    workspace.write("teams/Owls/myTeam.py", code)
    assert "ZeroDivisionError" not in workspace.run("--check-only", "--length", "1200").stdout
    assert "ZeroDivisionError" in workspace.run("--check-only", "--length", "40").stdout


def test_check_only_plays_nothing_and_keeps_earlier_results(three_teams):
    assert "3 pairings" in three_teams.run("--check-only").stdout
    assert (three_teams.played(), three_teams.out.exists()) == (0, False)
    three_teams.run()
    before = all_text(three_teams.private / "teams")
    three_teams.run("--check-only")
    assert all_text(three_teams.private / "teams") == before


def test_teams_can_play_against_baselines_only(three_teams):
    assert "--baselines" in three_teams.run("--format", "baselines", code=2).stderr
    three_teams.add("../staff/easy", "wanderer")
    three_teams.add("../staff/hard", "pathfinder")
    three_teams.run("--format", "baselines", "--baselines", "staff", "--baselines", "greedy")
    assert {(job["first"], job["second"]) for job in three_teams.export("jobs")} == {
        (team, baseline)
        for team in ("Owls", "Foxes", "Żółwie")
        for baseline in ("easy", "hard", "greedy")
    }


def test_unusable_input_gives_one_message(workspace):
    assert "missing.zip" in workspace.run(submissions="missing.zip", code=2).stderr
    assert not any(workspace.path.iterdir())
    (workspace.path / "cut.zip").write_bytes((SAMPLES / "canvas.zip").read_bytes()[:1500])
    assert "cut.zip" in workspace.run(submissions="cut.zip", code=2).stderr
    workspace.add("Owls")
    workspace.write("teams/no_show/notes.txt", "Sorry")
    assert "no_show" in workspace.run(code=2).stdout
    assert "Owl" in workspace.run("--exclude", "Owl", code=2).stderr
    assert not workspace.out.exists()


def test_a_report_is_not_replaced_from_another_private_folder(three_teams):
    three_teams.run()
    before = all_text(three_teams.out)
    assert "--private" in three_teams.run("--private", "other", code=2).stderr
    assert all_text(three_teams.out) == before


@pytest.mark.stack
def test_a_lab_machine_checks_and_plays(three_teams, tmp_path):
    broker = Redis(tmp_path / "broker")
    worker = [sys.executable, "-u", str(ROOT / "manage.py"), "worker", "--play", "--processes", "1"]
    lab_settings = {"CELERY_BROKER_URL": broker.url, "VAR_DIR": str(tmp_path / "lab")}
    with running(broker), Program(worker, three_teams.environment | lab_settings) as lab:
        lab.await_line("broker: redis://")
        three_teams.run("--interface", "celery", "--broker", broker.url)
        for _ in range(3):
            lab.await_line("job:play_job computed in")
    assert three_teams.played() == 3


def test_a_knockout_is_seeded_from_the_run_before_it(three_teams):
    workspace, knockout = three_teams, ("--format", "knockout", "--top", "2")
    assert "first run a round robin" in workspace.run(*knockout, code=2).stderr
    workspace.run()
    ranks = {row["team"]: row["rank"] for row in workspace.export("standings")}
    workspace.run(*knockout)
    (final,) = workspace.export("bracket")
    assert [ranks[final[side]] for side in ("upper", "lower")] == sorted(ranks.values())[:2]
    assert final["winner"] == workspace.export("standings")[0]["team"]
    assert len(list((workspace.private / "teams").glob("*/source-v1.zip"))) == 3
    assert "Nothing has changed" in workspace.run(*knockout).stdout
    assert (workspace.out / "projector.html").exists()


@pytest.mark.parametrize("top", ["3", "4"])
def test_a_limit_that_leaves_no_team_out_needs_no_ranks(three_teams, top):
    knockout = "--format", "knockout", "--top", top, "--baselines", "baseline"
    three_teams.run(*knockout)
    assert three_teams.teams() == {"Owls", "Foxes", "Żółwie"}
    played = three_teams.played()
    three_teams.run(*knockout)
    assert three_teams.played() == played
    assert three_teams.query("SELECT count(*) FROM tournaments_tournament") == [(1,)]


def test_an_earlier_run_of_other_teams_gives_a_knockout_no_ranks(three_teams):
    three_teams.run("--exclude", "Foxes")
    three_teams.add("Moles", "homebound")
    knockout = "--format", "knockout", "--exclude", "Żółwie", "--top"
    assert "--top" in three_teams.run(*knockout, "2", code=2).stderr
    three_teams.run(*knockout, "3")
    assert three_teams.teams() == {"Owls", "Foxes", "Moles"}


def test_an_edited_built_in_baseline_plays_only_its_own_pairings_again(three_teams):
    workspace, saved = three_teams, three_teams.path / "greedy.zip"

    def played_with(archive):
        saved.write_bytes(archive.to_zip())
        workspace.run("--baselines", saved.name)
        return workspace.played()

    assert played_with(earlier_teams("greedy")[-1]) == 6
    workspace.run("--baselines", "greedy")
    assert workspace.played() == 6 + 3
    assert played_with(builtin_team("greedy")) == 6 + 3
