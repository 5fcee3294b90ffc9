"""Tests for the terminal's use of a course's rules, layouts and library."""

import json
import os
from pathlib import Path

import pytest

from pacman_engine.client import transport
from pacman_engine.client.course_settings import save_course_settings
from pacman_engine.client.errors import NetworkError
from pacman_engine.client.libraries import forget_libraries
from pacman_engine.client.login import config_folder, remove_login
from pacman_engine.teams.library import Library
from tests.pacman_engine.cli.cli_runner import run
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.api.test_local_play import TALKER, change_saved
from tournament.domain.courses.models import FIRST, Course
from tournament.pipeline.games import change_game

LIBRARY, NEWER = (Library({"plans.py": b"PLAN = %d\n" % number}) for number in (1, 2))
NONE = ("--sandbox", "none")
PLAY = ("play", "--red", "mine", "--blue", "greedy", *NONE, "--replay", "m.json")
VERIFY = ("verify", "m.json", "--replay-agents", "--red", "mine", *NONE)


@pytest.fixture
def login(log_in, bob, tmp_path, monkeypatch):
    """Log in to a course with its own game, and write a team that needs the library."""
    monkeypatch.chdir(tmp_path)
    change_game(FIRST, None, rules="legacy", length=12, limits={}, layouts=["RANDOM7", "glowworm"])
    change_game(FIRST, None, library=LIBRARY)
    Path("mine").mkdir()
    Path("mine/myTeam.py").write_text(f"from plans import PLAN\n{TALKER}")
    found = log_in(bob)
    save_course_settings(found.connect(), found.course)
    return found


def played(*arguments):
    assert run(*PLAY, *arguments) == 0
    replay = json.loads(Path("m.json").read_text())
    assert replay["faults"] == []
    return replay["rules"], replay["layout_name"], replay.get("evidence", {}).get("library")


def go_offline(monkeypatch):
    attempts = []

    def send(*arguments, timeout, **options):
        attempts.append(timeout)
        raise NetworkError("Offline.", "unreachable")

    monkeypatch.setattr(transport, "send", send)
    return attempts


def age_settings():
    for path in (config_folder() / "courses").iterdir():
        os.utime(path, (0, 0))


def test_play_uses_the_course_s_game_and_rarely_waits_offline(login, monkeypatch, capsys):
    assert played() == ("legacy", "RANDOM7", LIBRARY.sha256)
    copy = capsys.readouterr().err.partition("library in ")[2].splitlines()[0]
    assert Path(copy, "plans.py").read_bytes() == LIBRARY.files["plans.py"]
    Path(copy, "plans.py").write_text("raise SystemExit")
    attempts = go_offline(monkeypatch)
    age_settings()
    assert played("--rules", "Classic, sight=all")[0] == "classic,sight=all"
    assert played("--rng", "shared")[0] == "legacy"
    assert (attempts, os.listdir("mine")) == ([2.0], ["myTeam.py"])
    assert "Offline" not in capsys.readouterr().err
    next(config_folder().glob("libraries/*.zip")).write_bytes(NEWER.to_zip())
    assert run(*PLAY) == 2
    assert "Cannot download the course library" in capsys.readouterr().err


def test_a_changed_game_is_announced_once(login, capsys):
    change_game(FIRST, None, rules="full-sight", length=12, limits={}, layouts=["glowworm"])
    age_settings()
    assert played()[:2] == played()[:2] == ("full-sight", "glowworm")
    assert capsys.readouterr().err.count("has changed") == 1
    change_game(FIRST, None, library=NEWER)
    assert run("status") == 0
    printed = capsys.readouterr()
    assert "library has been replaced" in printed.err
    assert "Game:      full-sight rules, 12 moves" in printed.out
    copy = printed.out.partition("Library:")[2].splitlines()[0].strip()
    assert Path(copy, "plans.py").read_bytes() == NEWER.files["plans.py"]


def test_verify_and_debug_find_the_library_that_a_replay_names(login, capsys):
    played()
    change_game(FIRST, None, library=NEWER)
    for command in (VERIFY, ("debug", "m.json", "mine", *NONE)):
        forget_libraries()
        assert run(*command) == 0
    assert "repeated every move" in capsys.readouterr().out
    forget_libraries()
    remove_login()
    Path("zips").mkdir()
    Path("zips/new.zip").write_bytes(NEWER.to_zip())
    assert run(*VERIFY, "--archives", "zips") == run(*VERIFY, "--library", "zips/new.zip") == 2
    missing, wrong = capsys.readouterr().err.splitlines()
    assert ("Give it with --library" in missing, "is not the library" in wrong) == (True, True)
    Path("zips/old.zip").write_bytes(LIBRARY.to_zip())
    assert run(*VERIFY, "--archives", "zips") == 0


@pytest.mark.parametrize("change", [{"rules": "classic,fog=3"}, {"rules_version": "2"}])
def test_unknown_rules_are_never_replaced_by_others(login, change, capsys):
    change_saved(**change)
    for command in (PLAY, ("check", "mine", *NONE)):
        assert run(*command) == 2
        assert "pip install" in capsys.readouterr().err


def test_a_library_that_the_course_never_had_is_not_found(bob):
    change_game(FIRST, None, library=LIBRARY)
    url = f"{API}/courses/{Course.objects.get().slug}/libraries/{NEWER.sha256}"
    assert api_client(bob).get(url).status_code == 404


def test_random_mazes_come_from_the_course_s_generator(login, capsys):
    change_game(FIRST, None, maze_dialect="py2")
    age_settings()
    assert played("--layout", "RANDOM")[1].endswith("-py2")
    assert played("--layout", "RANDOM53")[1] == "RANDOM53"
    assert "RANDOM53-py2" in capsys.readouterr().err


def test_a_match_verifies_with_the_stored_zip_but_not_with_another_library(login):
    played()
    Path("lib/plans-1.dist-info").mkdir(parents=True)
    Path("lib/plans-1.dist-info/METADATA").write_text("Name: plans\n")
    Path("lib/plans.py").write_bytes(LIBRARY.files["plans.py"])
    assert run(*VERIFY, "--library", "lib") == 2
    Path("stored.zip").write_bytes(LIBRARY.to_zip())
    assert run(*VERIFY, "--library", "stored.zip") == 0
