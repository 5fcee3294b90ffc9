"""Tests that the commands for students need no Unix-only features, so they work on Windows."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
# A script that imports third-party dependencies, removes everything Unix-only, and then runs the
# engine commands that it reads from stdin.
NON_UNIX_SCRIPT = """
import ctypes, os, pathlib, platform, select, shutil, signal, socket, subprocess, sys, tempfile
import PIL.Image, PIL.ImageDraw, platformdirs, wasmtime
modules = "fcntl grp posix pty pwd resource syslog termios tty".split()
names = {
    os: "O_DIRECTORY chown fchmod fchown fork getegid geteuid getgid getloadavg getpgid getpgrp "
    "getuid killpg mkfifo nice pidfd_open pread pwrite setsid statvfs sysconf uname",
    select: "epoll poll",
    signal: "SIGALRM SIGCHLD SIGCONT SIGHUP SIGKILL SIGSTOP SIGUSR1 alarm setitimer",
    socket: "AF_UNIX",
}
for module, gone in names.items():
    for name in gone.split():
        delattr(module, name)
sys.modules.update(dict.fromkeys(modules))  # importing them raises ModuleNotFoundError
from pacman_engine.cli import main
for line in sys.stdin.read().splitlines():
    print("$", line, flush=True)
    code = main(line.split())
    assert code == 0, code
"""


@pytest.mark.slow
def test_student_commands_work_without_unix_features(tmp_path, runtime_image):
    commands = [
        "new my_team",
        "check my_team",
        "play --red my_team --blue baseline --length 40 --gif match.gif --replay match.json",
        "verify match.json",
        "verify --replay-agents --red my_team match.json",
        "watch match.json",
        "play --red my_team --blue greedy --length 8 --sandbox none",
    ]
    done = subprocess.run(
        [sys.executable, "-c", NON_UNIX_SCRIPT],
        input="\n".join(commands),
        cwd=tmp_path,
        env={
            "PYTHONPATH": str(ROOT),
            "IMAGES_DIR": str(runtime_image.path.parent),
            "HOME": str(runtime_image.path.parents[2]),  # Compiled code is trusted under HOME.
        },
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert (tmp_path / "match.gif").read_bytes().startswith(b"GIF89a")


@pytest.mark.parametrize(("backend", "system"), [("native", "Linux"), ("process", "a Unix")])
def test_an_unavailable_backend_names_the_system_it_needs(backend, system, monkeypatch):
    from pacman_engine.teams.backends import BackendUnavailable, require_backend

    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setattr(os, "name", "nt")
    with pytest.raises(BackendUnavailable, match=f"{backend} backend needs {system}"):
        require_backend(backend)
