"""Tests for the options that choose the teams of a run and their main files."""

from __future__ import annotations

import pytest

from pacman_engine.cli.local.new import STYLES, starter
from tests.tournament.classroom.submission_downloads.downloads import agent, sha, write, zipped
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import parse_options
from tournament.processes.run.submissions import read_submissions

RANDOM = agent(head="def chooseAction(self, state):\n    return random.choice(actions)")
FINAL = agent("final")


@pytest.fixture
def read(tmp_path):
    def read(files, *options):
        teams = write(tmp_path / "teams", {"bats/myTeam.py": agent(), **files})
        return read_submissions(parse_options([str(teams), *options], "run"))

    return read


@pytest.mark.parametrize(
    "files",
    [
        {"owls/myTeam.py": RANDOM},
        {"owls/myTeam.py": f"# Our names\n{starter(STYLES[0])}".encode()},
        {"owls/myTeam.py": agent("ours"), "owls/baselineTeam.py": agent("sample")},
    ],
    ids=["random moves", "own starter", "copy of the sample"],
)
def test_an_unchanged_starter_gets_a_warning_that_names_the_alternative(read, files):
    download = read(files | {"owls/finalTeam.py": FINAL})
    (warning,) = download.warnings
    for text in (warning, output.team_lines(download.teams)[1]):
        assert all(word in text for word in ("owls", "myTeam.py", "finalTeam.py"))


@pytest.mark.parametrize(
    ("files", "choice"),
    [
        ({"owls/myTeam.py": RANDOM, "owls/final.py": FINAL}, "final.py"),
        ({"owls/a.py": RANDOM, "owls/b.py": agent(), "owls/final.py": FINAL}, "final.py"),
        ({"owls.zip": zipped({"x/myTeam.py": RANDOM, "x/new/final.py": FINAL})}, "new/final.py"),
        ({"owls/a.zip": zipped({"a.py": RANDOM}), "owls/b.zip": zipped({"b.py": FINAL})}, "b.zip"),
    ],
)
def test_the_main_file_can_be_chosen(read, files, choice):
    _, owls = read(files, "--main", f"Owls={choice}").teams
    assert owls.files[owls.main] == sha(FINAL)


@pytest.mark.parametrize("choice", ["owls=typo.py", "bats=typo.py", "larks=a.py", "a.py"])
def test_an_unknown_team_or_main_file_is_an_error(read, choice):
    with pytest.raises(RunError, match="--main"):
        read({"owls/a.py": RANDOM, "owls/b.py": FINAL}, "--main", choice)


def test_a_team_without_an_agent_can_be_excluded(read):
    download = read({"owls/notes.txt": b"Sorry"}, "--exclude", "Owls")
    assert (len(download.teams), len(download.skipped)) == (1, 1)


def test_a_saved_exclusion_outlasts_its_team_unless_it_looks_mistyped(read, tmp_path):
    config = tmp_path / "run.toml"
    config.write_text("exclude = ['Moles']")
    assert "Moles" in read({}, "--config", str(config)).warnings[0]
    with pytest.raises(RunError, match="Moles"):
        read({"mole/myTeam.py": FINAL}, "--config", str(config))
