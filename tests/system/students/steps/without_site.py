"""A student's work before `login`. The first step builds the runtime image."""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from pacman_engine.runtime import expected
from pymw_bridge.interpreter.file_lock import try_lock
from tests.pacman_engine.cli.local.editor_debugger import launch

from .teams import RECURSION, TEXT_FILES, USES_TEXT_FILES, team
from .terminal import (
    ENGINE,
    IS_WINDOWS,
    engine,
    in_own_terminal,
    open_in_a_spreadsheet,
    paste,
    press_ctrl_c,
    result_of,
    run,
    save,
)

SHORT = ("--blue", "wanderer", "--length", 20, "--seed", 1)
NONE = ("--sandbox", "none")


@pytest.fixture(autouse=True)
def _in_work_folder(tmp_path, monkeypatch):
    (folder := tmp_path / "Zoë's work").mkdir()
    monkeypatch.chdir(folder)
    monkeypatch.setenv("PACMAN_CONFIG_DIR", str(tmp_path / "no login"))


def test_the_first_match_builds_the_recorded_image_or_says_that_it_did_not():
    first, second = (engine("play", "--red", "baseline", *SHORT) for _ in range(2))
    built = result_of("play", "--red", "baseline", *SHORT)["image"]
    assert built == expected.IMAGE or sys.platform == "darwin"
    assert (built[:12] in first) == (built != expected.IMAGE)
    assert "image" not in second  # It is neither built, compiled nor mentioned again.


def test_the_commands_that_new_prints_can_be_pasted():
    printed = engine("new", "my tëam")
    check, watch, gif = re.findall(r"^  (.* (?:check|play) .*)$", printed, re.MULTILINE)
    paste(f"{check} --quick")
    paste(f"{watch} --length 8")
    paste(f"{gif} --length 8")
    assert Path("match.gif").read_bytes().startswith(b"GIF89a")


def test_a_series_names_a_command_that_repeats_its_error():
    save("my tëam/myTeam.py", team("print('👻 → é'); 1 / 0"))
    series = result_of(
        "play", "--red", "my tëam", *SHORT, "--games", 4, "--red-opts", 'a="1 & 2",b'
    )
    assert series["complete"]
    paste(f"{series['first_forfeit']['command']} --replay again.json")
    again = json.loads(Path("again.json").read_bytes())
    assert again["evidence"]["options"][0] == {"a": '"1 & 2"', "b": 1}
    assert "ZeroDivisionError" in engine("debug", "again.json", "my tëam")


def test_two_versions_can_be_compared_in_a_folder_that_hides_standard_modules(monkeypatch):
    save("old/myTeam.py", team())
    save("new/myTeam.py", team("actions.reverse()"))
    for name in ("queue", "random", "copy", "types"):
        save(f"new/{name}.py", "class Mine:\n    pass\n")
    monkeypatch.chdir("new")
    arguments = (Path("..", "old"), ".", "--matches", 4, "--length", 20, "--cores", 2)
    assert result_of("compare", *arguments)["matches"] == 4


def test_a_replay_verifies_with_the_team_in_either_line_ends():
    path = save("mine/myTeam.py", team())
    engine("play", "--red", "mine", *SHORT, "--replay", "match.json")
    path.write_bytes(path.read_bytes().replace(b"\r\n", b"\n"))
    assert "verified" in engine("verify", "match.json", "--replay-agents", "--red", path.parent)


def test_the_home_folder_wildcards_and_completed_folders_work_in_the_shell(monkeypatch):
    (home := Path("home").absolute()).mkdir()
    monkeypatch.setenv("USERPROFILE" if IS_WINDOWS else "HOME", str(home))
    paste(f'"{ENGINE}" new {Path("~", "mine")}')
    (home / "mine").rename("my team")
    engine("play", "--red", "my team", *SHORT, *NONE, "--replay", home / "a.replay.json")
    paste(f'"{ENGINE}" verify {Path("~", "*.replay.json")}')
    paste(f'"{ENGINE}" submit --dry-run "my team{os.sep}"')


def test_endless_recursion_is_the_agents_error():
    save("mine/myTeam.py", team("descend(0)", RECURSION))
    assert "RecursionError" in engine("play", "--red", "mine", *SHORT)


@pytest.mark.parametrize("sandbox", ["wasm", "none"])
def test_files_are_found_by_the_paths_of_either_system(sandbox):
    reads = r"""
import helpers.moves
URL, OTHER = "https://example.org/w.txt", "C:\\no such folder\\w.txt"
assert open("data\\w.txt").read() == open("project/data/w.txt").read() == "1"
"""
    save("mine/agents/myTeam.py", team("helpers.moves.fail()", reads))
    save("mine/helpers/moves.py", "def fail():\n    raise KeyError(7)\n")
    save("mine/data/w.txt", "1")
    before = sorted(Path("mine").rglob("*"))
    main = ("--red-main", Path("agents", "myTeam.py"))
    printed = engine("play", "--red", "mine", *main, *SHORT, "--sandbox", sandbox)
    assert "KeyError: 7" in printed
    assert "helpers/moves.py" in printed
    assert sorted(Path("mine").rglob("*")) == before
    assert not Path("C:\\no such folder").exists()


@pytest.mark.parametrize("options", [(), NONE, (*NONE, "--games", 2, "--cores", 1)])
def test_text_files_are_read_and_written_as_on_the_site(options):
    save("mine/myTeam.py", team(top=USES_TEXT_FILES))
    for name, data in TEXT_FILES.items():
        Path("mine", name).write_bytes(data)
    result = result_of("play", "--red", "mine", *SHORT, *options)
    assert not result["first_forfeit" if "--games" in options else "faults"], result


def test_the_null_device_is_not_taken_for_a_terminal():
    with open(os.devnull, "r+") as null:
        late = subprocess.run([ENGINE, "submit", "--late"], stdin=null, capture_output=True)
        watch = [ENGINE, "play", "--red", "baseline", *map(str, SHORT), *NONE, "--watch"]
        tiny = os.environ | {"COLUMNS": "5", "LINES": "5"}
        watched = subprocess.run(watch, input=b"", stdout=null, stderr=subprocess.PIPE, env=tiny)
    assert b"no terminal" in late.stderr
    assert watched.returncode == 0, watched.stderr


def test_f5_stops_at_a_breakpoint_although_the_team_hides_standard_modules(monkeypatch):
    engine("new", "my tëam")
    monkeypatch.chdir("my tëam")
    for name in ("queue", "random", "copy", "types"):
        save(f"{name}.py", "class Mine:\n    pass\n")
    save("name.txt", "Zoë")
    source = team(top="from queue import Mine\nNAME = open('name.txt').read()")
    main, line = save("myTeam.py", source), len(source.splitlines())
    (configuration,) = json.loads(Path(".vscode/launch.json").read_bytes())["configurations"]
    configuration["args"] += ["--length", "4"]
    with launch(configuration, {main: line}) as editor:
        assert editor.next_stop() == (main, line)
        assert editor.evaluate("len(NAME)") == "3"
        assert len([*iter(editor.next_stop, None)]) == 1
    assert "after 4 moves" in editor.output


def test_ctrl_c_ends_a_match_in_the_sandbox():
    save("mine/myTeam.py", team("while True: pass"))
    with in_own_terminal("play", "--red", "mine", "--blue", "wanderer", "--watch") as process:
        assert process.stdout.readline()
        assert "forfeit" not in press_ctrl_c(process)


def test_ctrl_c_ends_a_series_whose_match_would_never_end():
    with socket.create_server(("127.0.0.1", 0)) as server:
        wait = f"import socket; socket.create_connection({server.getsockname()}).recv(1)"
        save("mine/myTeam.py", team(wait))
        arguments = ("--red", "mine", *SHORT, *NONE, "--games", 2, "--cores", 1)
        with in_own_terminal("play", *arguments) as process, server.accept()[0]:
            press_ctrl_c(process)


def test_a_series_ends_quietly_while_other_matches_are_running():
    arguments = ("baseline", "greedy", "--matches", 4, "--length", 20, "--cores", 4)
    assert result_of("compare", *arguments)["matches"] == 4


def test_a_reader_may_close_the_output_early():
    with in_own_terminal("play", "--red", "baseline", "--blue", "wanderer", "--watch") as process:
        process.stdout.close()
        assert process.wait() == 0


def test_a_file_is_replaced_once_another_process_has_closed_it():
    """The reader closes the file during the writer's first pause. Only Windows needs one."""
    script = """
import pathlib, time
from pymw_bridge.atomic_file import write_atomically
time.sleep = lambda _: input("waiting\\n")
write_atomically(pathlib.Path("held"), b"new")
"""
    path, pipes = save("held", "old"), {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with path.open() as held, subprocess.Popen([sys.executable, "-c", script], **pipes) as writer:
        assert bool(writer.stdout.readline()) == IS_WINDOWS
        held.close()
        writer.communicate(b"\n")
    assert path.read_bytes() == b"new"


def test_a_file_that_another_program_has_locked_is_named():
    save("mine/myTeam.py", team())
    with open_in_a_spreadsheet(save("mine/weights.csv", "1")):
        printed = engine("play", "--red", "mine", *SHORT, code=2 * IS_WINDOWS)
    assert bool(re.search("weights.csv.*another program", printed)) == IS_WINDOWS


def test_only_one_command_at_a_time_gets_the_lock_for_a_build():
    with open("lock", "a") as first, open("lock", "a") as second:
        assert (try_lock(first), try_lock(second)) == (True, False)
        first.close()
        assert try_lock(second)


def test_the_site_and_run_say_what_they_need():
    (line,) = run(ENGINE.with_name("pacman-tournament"), "run", "teams", code=2).splitlines()
    assert ("[site]" if sys.platform == "linux" else "Linux") in line
