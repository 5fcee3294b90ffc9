"""Simulations of Windows and macOS. `tests/system/students` runs Windows's own Python."""

from __future__ import annotations

import errno
import io
import json
import os
import re
import socket
import subprocess
import sys
import threading
import unicodedata
from pathlib import Path

import pytest

from pacman_engine.check.background_call import BackgroundCall
from pacman_engine.cli.local import view
from pacman_engine.cli.local.course_defaults import image_for_teams
from pacman_engine.cli.local.image_option import chosen_image
from pacman_engine.cli.local.new import starter
from pacman_engine.cli.parser import build_parser
from pacman_engine.runtime import Image, ImageError, expected, images
from pacman_engine.teams.backends import BackendUnavailable, require_backend
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.atomic_file import write_atomically
from pymw_bridge.interpreter import build, wasm
from pymw_bridge.interpreter.guest_thread import in_guest_thread
from pymw_bridge.interpreter.native import workdir
from tests.live_site import ROOT
from tests.pacman_engine.cli.cli_runner import run
from tournament import __version__

SHORT = ("--blue", "wanderer", "--length", "4")
# Runs the commands on stdin without what macOS lacks, after importing the compiled packages.
MACOS_SCRIPT = """
import os, select, sys
import PIL.Image, PIL.ImageDraw, platformdirs, urllib.request, wasmtime
for name in "O_PATH O_TMPFILE memfd_create pidfd_open sched_getaffinity waitid".split():
    vars(os).pop(name, None)
import pymw_bridge.linux
del pymw_bridge.linux._libc
del select.epoll
sys.platform = "darwin"

def hide_linux_files(event, arguments):
    if event in ("open", "os.listdir", "os.scandir"):
        if str(arguments[0]).startswith(("/proc", "/sys")):
            raise FileNotFoundError(arguments[0])

sys.addaudithook(hide_linux_files)
from pacman_engine.cli import main
for line in sys.stdin.read().splitlines():
    print("$", line, flush=True)
    code = main(line.split())
    assert code == 0, code
"""


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(text.encode())


def fail_with(error: Exception):
    def fail(*arguments, **options):
        raise error

    return fail


def test_student_commands_work_without_the_features_of_linux(tmp_path, runtime_image):
    commands = [
        "new my_team",
        "check my_team --quick",
        "play --red my_team --blue baseline --length 40 --gif match.gif --replay match.json",
        "verify --replay-agents --red my_team match.json",
        "debug match.json my_team",
        "watch match.json",
        "play --red my_team --blue greedy --length 8 --sandbox none --games 2",
    ]
    done = subprocess.run(
        [sys.executable, "-c", MACOS_SCRIPT],
        input="\n".join(commands),
        env=os.environ | {"PYTHONPATH": str(ROOT), "IMAGES_DIR": str(runtime_image.path.parent)},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert (tmp_path / "match.gif").read_bytes().startswith(b"GIF89a")


@pytest.mark.parametrize(("backend", "system"), [("native", "Linux"), ("process", "a Unix")])
def test_an_unavailable_backend_names_the_system_it_needs(backend, system, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", "win32")
        patch.setattr(os, "name", "nt")
        with pytest.raises(BackendUnavailable, match=f"{backend} backend needs {system}"):
            require_backend(backend)


def test_the_guests_stack_is_one_that_windows_and_macos_accept(monkeypatch):
    sizes, set_size = [], threading.stack_size
    monkeypatch.setattr(threading, "stack_size", lambda size: sizes.append(size) or set_size(size))
    in_guest_thread(lambda: None)
    assert wasm.WASM_STACK < max(sizes) < 2**28
    assert max(sizes) % 16_384 == 0  # the size of a page on Apple's processors


def test_the_version_names_the_release_and_python(capsys):
    assert run("--version") == 0
    printed = capsys.readouterr().out
    assert printed.startswith("engine 3")
    assert __version__ in printed
    assert sys.version.split()[0] in printed


def test_characters_that_the_code_page_lacks_do_not_end_a_command(monkeypatch):
    monkeypatch.setattr(sys, "stdout", io.TextIOWrapper(written := io.BytesIO(), "cp1252"))
    assert run("new", "Zoë→👻") == 0
    assert b"Zo\xeb" in written.getvalue()


def test_git_checks_out_the_same_bytes_on_windows(tmp_path):
    names = ("packaging/container/proxy/start.sh", "pacman_engine/agents/baseline.py")
    windows = ("-c", "core.autocrlf=true", "-c", "core.eol=crlf")
    # A new repository has the files as they are now, whether or not they have been staged.
    git = ("git", f"--git-dir={tmp_path / 'repository'}", f"--work-tree={ROOT}")
    checkout = (*windows, "checkout-index", f"--prefix={tmp_path}/", *names)
    for words in (("init", "-q"), ("add", ".gitattributes", *names), checkout):
        subprocess.run([*git, *words], cwd=ROOT, check=True)
    assert [name for name in names if b"\r" in (tmp_path / name).read_bytes()] == []


@pytest.mark.parametrize(("played", "given"), [("\n", "\r\n"), ("\r\n", "\n")])
def test_a_teammates_checkout_with_other_line_ends_verifies_a_match(played, given):
    code = starter("classic")
    write({"a/myTeam.py": code.replace("\n", played), "b/myTeam.py": code.replace("\n", given)})
    write({"c/myTeam.py": f"{code}# edited\n"})
    assert run("play", "--red", "a", *SHORT, "--replay", "m.json") == 0
    assert [run("verify", "m.json", "--replay-agents", "--red", one) for one in "bc"] == [0, 1]


def test_a_main_file_is_found_by_the_name_that_macos_completes():
    name = unicodedata.normalize("NFD", "équipe.py")
    write({f"mine/{name}": starter("classic"), "mine/myTeam.py": "def createTeam(): pass"})
    assert run("play", "--red", "mine", "--red-main", name, *SHORT, "--json", "r.json") == 0
    assert json.loads(Path("r.json").read_bytes())["faults"] == []


def test_a_team_finds_its_files_where_symbolic_links_are_not_allowed(monkeypatch):
    monkeypatch.setattr(os, "symlink", fail_with(OSError(errno.EINVAL, "A privilege is not held")))
    uses = "with open('data/w.txt') as a, open('project/w2.txt', 'a') as b: b.write(a.read())\n"
    write({"mine/agents/myTeam.py": uses + starter("classic")})
    write({"mine/data/w.txt": "1", "mine/w2.txt": "2"})
    before = sorted(Path("mine").rglob("*"))
    assert run("play", "--red", "mine", *SHORT, "--sandbox", "none", "--json", "r.json") == 0
    assert json.loads(Path("r.json").read_bytes())["faults"] == []
    assert (sorted(Path("mine").rglob("*")), Path("mine/w2.txt").read_text()) == (before, "21")


def test_a_file_that_stays_open_on_windows_is_left_as_it_was(monkeypatch, tmp_path):
    write({"held": "old"})
    pauses = []
    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setattr("time.sleep", pauses.append)
    monkeypatch.setattr(os, "replace", fail_with(PermissionError()))
    with pytest.raises(PermissionError):
        write_atomically(tmp_path / "held", b"new")
    assert 1 < sum(pauses) < 5
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"held": "old"}


def test_no_other_program_is_slowed_down_on_macos(monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(os, "setpriority", fail_with(AssertionError("a thread's ID is no PID")))
    assert BackgroundCall(lambda: 7, nice=5).result(60) == 7


def test_a_long_debugging_session_keeps_its_folder_without_proc(monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with subprocess.Popen(["true"]) as ended:
        pass
    folders = [tmp_path / f"pacman-team-{pid}-x" for pid in (os.getpid(), ended.pid)]
    for folder in folders:
        folder.mkdir()
        os.utime(folder, (0, 0))
    with monkeypatch.context() as patch:
        patch.setattr(Path, "exists", lambda path: False)
        workdir.sweep()
    assert [folder.exists() for folder in folders] == [True, False]


def test_the_viewer_does_not_wait_for_the_computers_name(monkeypatch):
    monkeypatch.setattr(socket, "getfqdn", fail_with(AssertionError("can be slow on macOS")))
    with view.create_server("") as server:
        assert server.server_address[1]


@pytest.fixture
def other_host(monkeypatch, tmp_path):
    """Act as an installed package on a computer whose build gives another image."""
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path / "images"))
    monkeypatch.setattr(images, "_is_checkout", lambda: False)
    monkeypatch.setattr(build, "_build", lambda *_: b"\0asm of another host")
    monkeypatch.setattr(wasm, "is_compiled", lambda image: True)


def chosen() -> Image:
    return chosen_image("wasm", None)


@pytest.mark.usefixtures("other_host")
def test_a_host_that_builds_another_image_says_so_once_and_prefers_the_sites(capsys, monkeypatch):
    monkeypatch.setattr(expected, "IMAGE", images.store().keep(b"\0asm of the site").sha256)
    (of_site := images.store().get(expected.IMAGE)).path.unlink()
    assert chosen() == chosen() != of_site
    assert len(re.findall(f"{expected.IMAGE[:12]}.*login", capsys.readouterr().err)) == 1
    images.store().keep(b"\0asm of the site")
    assert chosen() == of_site


@pytest.mark.usefixtures("other_host")
def test_a_host_that_cannot_build_is_pointed_to_the_sites_image(capsys, monkeypatch):
    monkeypatch.setattr(build, "_build", fail_with(ImageError("No builder.")))
    assert run("play", "--red", "baseline", *SHORT) == 2
    assert "login" in capsys.readouterr().err


@pytest.mark.usefixtures("other_host")
@pytest.mark.parametrize("code", [b"import math", b"import numpy"])
def test_a_computer_with_the_numpy_image_chooses_between_images_like_a_site(monkeypatch, code):
    with_numpy = images.store().keep(b"\0asm with numpy")
    monkeypatch.setattr("pacman_engine.numpy_image.find", lambda: with_numpy)
    team = TeamArchive({"myTeam.py": code}, "myTeam.py")
    assert (image_for_teams("wasm", None, None, [team], None) == with_numpy) == (b"numpy" in code)


def test_every_command_expands_the_home_folder_if_the_shell_did_not(monkeypatch, tmp_path):
    (home := tmp_path / "Zoë Müller").mkdir()
    monkeypatch.setenv("HOME", str(home))
    assert run("new", "~/mine") == 0
    files = ("--replay=~/m.json", "--json", "~/r.json")
    assert run("play", "--red", "~/mine", "--red-name", "~/text", *SHORT, *files) == 0
    assert run("verify", "~/m.json", "--replay-agents", "--red", "~/mine") == 0
    assert run("view", "~/m.json", "--output", "~/m.html") == 0
    assert run("submit", "~/mine", "--dry-run", "--json", "~/s.json") == 0
    assert {"mine", "r.json", "m.html", "s.json"} < {path.name for path in home.iterdir()}
    assert '"~/text"' in (home / "m.json").read_text("utf-8")


@pytest.mark.parametrize(
    ("system", "typed", "meant"),
    [
        ("win32", "week [1]/*.json", ["week [1]/a.json", "week [1]/bc.json"]),
        ("win32", "week [1]/?.json", ["week [1]/a.json"]),
        ("win32", 'week [1]"', ["week [1]"]),
        ("win32", "none/*.json", None),
        ("win32", "https://example.org/matches/7/?move=3", None),
        ("win32", "~root", None),
        ("linux", "week [1]/*.json", None),
        ("linux", 'week [1]"', None),
    ],
)
def test_paths_are_read_as_the_systems_shells_pass_them(monkeypatch, system, typed, meant):
    write({"week [1]/bc.json": "", "week [1]/a.json": "", "week 1/d.json": ""})
    parser = build_parser()
    monkeypatch.setattr(sys, "platform", system)
    assert parser.parse_args(["verify", typed]).replays == (meant or [typed])
