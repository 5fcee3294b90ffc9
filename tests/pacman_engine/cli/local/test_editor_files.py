"""Tests that a folder from `new` works in tests and scripts, and that a submission ignores this."""

from __future__ import annotations

import io
import json
import os
import re
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from pacman_engine.cli import main
from pacman_engine.cli.local.new import STYLES, starter
from pacman_engine.teams.upload.api_shims import shim_text
from pacman_engine.teams.upload.archive import read_files, read_upload
from pacman_engine.teams.upload.library_upload import find_library
from tests.timeouts import LONG_TIMEOUT

ROOT = Path(__file__).parents[4]
GUIDE = (ROOT / "docs" / "getting-started.md").read_text("utf-8")
(GUIDE_TEST,) = re.findall(r"```python\n(# test_myTeam.py.*?)```", GUIDE, flags=re.DOTALL)


@pytest.fixture
def folder(monkeypatch, tmp_path) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path / "mine"


def files_in(folder: Path) -> dict[str, bytes]:
    paths = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}


def python(folder: Path, *arguments: str, **variables: str) -> None:
    variables |= {"PYTHONPATH": str(ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    done = subprocess.run(
        [sys.executable, *arguments],
        cwd=folder,
        env={"PATH": os.environ["PATH"], "PACMAN_CONFIG_DIR": str(folder.parent), **variables},
        capture_output=True,
        text=True,
        timeout=LONG_TIMEOUT,
    )
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("style", STYLES)
def test_the_folder_is_the_same_submission_as_the_starter_alone(folder, style):
    assert main(["new", "mine", "--style", style]) == 0
    files = files_in(folder)
    assert len(files) == 6
    assert not any(str(path).encode() in b"".join(files.values()) for path in (ROOT, folder))
    zipped = io.BytesIO()
    with zipfile.ZipFile(zipped, "w") as archive:
        for name, data in files.items():
            on_windows = b"\xef\xbb\xbf" + data.replace(b"\n", b"\r\n")
            archive.writestr(f"mine/{name}", data if name == "myTeam.py" else on_windows)
    alone = read_upload(starter(style).encode(), "myTeam.py")
    for team in (read_files(folder), read_upload(zipped.getvalue(), "mine.zip")):
        assert (team.sha256, team.notes) == (alone.sha256, ())


def test_a_library_does_not_contain_shims(folder):
    folder.mkdir()
    (folder / "tools.py").write_text("LIMIT = 3\n")
    (folder / "util.py").write_text(shim_text("util"))
    assert [name.rpartition("/")[2] for name in find_library(folder).files] == ["tools.py"]


def test_a_shim_with_the_students_code_is_submitted_and_works_in_the_sandbox(folder, capsys):
    main(["new", "mine"])
    with (folder / "util.py").open("a") as file:
        file.write("def mine():\n    return Counter(a=41)['a'] + 1\n")
    with (folder / "myTeam.py").open("a") as file:
        file.write("import util\nassert util.mine() == 42 and util.Queue().isEmpty()\n")
    assert set(read_files(folder).files) == {"myTeam.py", "util.py"}
    arguments = ["--blue", "wanderer", "--length", "8", "--replay", "match.json"]
    assert main(["play", "--red", "mine", *arguments]) == 0
    assert json.loads(Path("match.json").read_text())["faults"] == []


def test_an_existing_team_gets_only_the_files_that_it_lacks(folder):
    own = {
        "myTeam.py": starter("classic") + "import os, layout as maps\n# import baselineTeam\n",
        "util.py": "def helper(): pass\n",
        "game/__init__.py": "",
        ".vscode/launch.json": "{}",
    }
    for name, text in own.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    before = read_files(folder).sha256
    assert main(["new", "mine"]) == 2
    assert not (folder / "capture.py").exists()
    assert main(["new", "mine", "--editor-files"]) == 0
    files = files_in(folder)
    assert set(files) - set(own) == {"capture.py", "captureAgents.py", "layout.py"}
    assert {name: files[name].decode() for name in own} == own
    assert read_files(folder).sha256 == before
    assert main(["new", "mine", "--editor-files"]) == 0


def test_a_folder_that_only_encloses_a_team_is_not_changed(folder, tmp_path):
    main(["new", "mine"])
    (tmp_path / "notes.py").write_text("")
    before = files_in(tmp_path)
    assert main(["new", ".", "--editor-files"]) == 2
    assert files_in(tmp_path) == before


@pytest.mark.parametrize("style", STYLES)
def test_the_team_can_be_imported_in_pytest_a_script_and_an_interactive_session(folder, style):
    main(["new", "mine", "--style", style])
    (folder / "test_myTeam.py").write_text(GUIDE_TEST)
    script = f"{GUIDE_TEST}\ntest_first_move()\nimport distanceCalculator, contest.layout\n"
    (folder / "script.py").write_text(script)
    python(folder, "-m", "pytest", "-q")
    python(folder, "script.py")
    python(folder, "-c", script)  # Like a notebook, this has only the working directory.


def test_the_command_of_the_debug_configuration_plays_a_team_that_hides_modules(folder):
    main(["new", "mine"])
    (launch,) = json.loads((folder / ".vscode/launch.json").read_text())["configurations"]
    arguments = ("-m", launch["module"], *launch["args"], "--length", "20")
    for name in ("queue", "random", "copy"):
        (folder / f"{name}.py").write_text("class Mine: pass\n")
    python(folder, *arguments)  # as in the configuration of release 0.16.0
    (folder / "types.py").write_text("class Mine: pass\n")
    python(folder, *arguments, **launch["env"])
    python(folder, "-P", *arguments, "--games", "2")
