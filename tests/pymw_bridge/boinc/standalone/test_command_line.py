"""Tests for the `python -m pymw_bridge.boinc` commands and their error messages."""

from __future__ import annotations

import re
import signal
import sys
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

import pytest

from pymw_bridge.boinc.__main__ import main
from pymw_bridge.boinc.signing import verify_file
from pymw_bridge.boinc.standalone.project import Project
from tests.live_site import free_port
from tests.pymw_bridge.boinc.fake_worker_folder import write_worker
from tests.pymw_bridge.boinc.standalone.http_client import LINUX
from tests.subprocesses import WAIT_TIMEOUT, Program

WINDOWS = "windows_x86_64"


@pytest.fixture
def folder(project):
    project.close()
    return project.folder


@pytest.fixture
def run(folder, capsys):
    """Provide `run(*args)`, which runs a command on the project: (exit code, stdout, stderr)."""

    def command(*words, where=folder):
        try:
            code = main([*map(str, words), "--dir", str(where)])
        except SystemExit as stop:
            code = stop.code
        printed = capsys.readouterr()
        return code, printed.out, printed.err

    return command


@pytest.fixture
def worker(tmp_path):
    path = tmp_path / "worker"
    path.write_bytes(b"#!/bin/sh\n")
    return path


def test_device_add_prints_the_attach_command(run, folder):
    code, output, _ = run("device", "add", "Zoë's laptop")
    url, key = re.search(r"boinccmd --project_attach (\S+) (\S+)", output).groups()
    project = Project.open(folder)
    device = project.store.device(key)
    project.close()
    assert (code, url) == (0, project.settings.master_url)
    assert (device.owner_name, device.admitted) == ("Zoë's laptop", True)
    assert device.created > 1e9


def test_devices_are_listed_and_revoked(run):
    run("device", "add", "ann")
    run("device", "add", "bob")
    assert run("device", "revoke", "1")[0] == 0
    _, listed, _ = run("device", "list")
    assert "bob" in listed
    assert "ann" not in listed


def test_a_worker_is_signed_and_published(run, folder, worker):
    options = ("--platform", LINUX, "--number", "102")
    code, output, _ = run("release", worker, *options)
    assert code == 0
    assert f"pymw 1.02 for {LINUX}" in output
    project = Project.open(folder)
    (version,) = project.store.app_versions([LINUX])
    (file,) = version.files
    project.close()
    stored = project.files / file.name
    assert stored.read_bytes() == worker.read_bytes()
    assert verify_file(project.settings.public_key, stored, file.signature)
    assert (version.number, file.main_program, file.nbytes) == (102, True, 10)


def test_a_worker_for_several_platforms_is_signed_and_published(run, folder, tmp_path):
    made = write_worker(tmp_path / "native", LINUX, WINDOWS)
    for number in ("1.00", "1.01"):
        code, output, _ = run("release", made.folder)
        assert code == 0
        assert output.count(f"pymw {number} for ") == 2
    project = Project.open(folder)
    version, _ = project.store.app_versions([WINDOWS])
    project.close()
    assert [(file.open_name, file.main_program) for file in version.files] == [
        ("", True),
        ("library", False),
    ]
    for file, original in zip(version.files, made.files[WINDOWS], strict=True):
        stored = project.files / file.name
        assert stored.suffix == Path(original.path).suffix
        assert stored.read_bytes() == (made.folder / original.path).read_bytes()
        assert verify_file(project.settings.public_key, stored, file.signature)


def test_a_worker_with_the_wrong_wasmtime_version_is_not_published(run, tmp_path):
    code, _, output = run("release", write_worker(tmp_path / "old", LINUX, wasmtime="1.0").folder)
    assert code == 2
    assert "wasmtime 1.0" in output


def test_status_lists_app_versions_and_counts(run, worker):
    run("device", "add", "ann")
    run("release", worker, "--platform", LINUX, "--number", "7")
    code, output, _ = run("status")
    assert code == 0
    assert "Tests & Co" in output
    assert re.search(r"^devices +1$", output, re.MULTILINE)
    assert re.search(r"^unsent +0$", output, re.MULTILINE)
    assert f"pymw 0.07 for {LINUX}" in output
    assert "last contact: never" in output


@pytest.mark.parametrize(
    ("words", "complaint"),
    [
        ([], "required"),
        (["dance"], "invalid choice"),
        (["device", "add", " "], "name"),
        (["device", "add", "<b>"], "name"),
        (["device", "revoke", "5"], "no device with the number 5"),
        (["device", "revoke", "x"], "not a whole number"),
        (["release", "nowhere", "--platform", LINUX, "--number", "1"], "nowhere"),
        (["release", ".", "--platform", LINUX, "--number", "1"], "Do not use --platform"),
        (["release", "."], "make worker"),
        (["release", "worker", "--platform", "My PC", "--number", "1"], "platform"),
        (["release", "worker", "--platform", LINUX, "--number", "0"], "not a whole number"),
        (["release", "worker", "--platform", LINUX, "--number", "1.02"], "not a whole number"),
        (["release", "worker", "--platform", LINUX, "--number", "1", "--app", "A b"], "app"),
        (["serve", "--port", "99999"], "not a whole number"),
        (["serve", "--name", "Another"], "project.json"),
        (["serve", "--url", "http://127.0.0.1/"], "project.json"),
        (["serve", "--host", "192.0.2.1"], "--host"),
    ],
)
def test_bad_input_exits_with_status_2_and_a_message(run, monkeypatch, worker, words, complaint):
    monkeypatch.chdir(worker.parent)
    code, _, output = run(*words) if words else (*[main_without_arguments()], "", "required")
    assert code == 2
    assert complaint in output
    assert "Traceback" not in output


def main_without_arguments():
    with pytest.raises(SystemExit) as stop:
        main([])
    return stop.value.code


def test_the_same_version_is_released_only_once(run, worker):
    words = ("release", worker, "--platform", LINUX, "--number", "1")
    assert run(*words)[0] == 0
    code, _, output = run(*words)
    assert code == 2
    assert "already exists" in output


@pytest.mark.parametrize("words", [["status"], ["device", "add", "ann"]])
def test_without_a_project_the_error_explains_how_to_create_one(run, tmp_path, words):
    code, _, output = run(*words, where=tmp_path / "empty")
    assert code == 2
    assert "pymw_bridge.boinc serve --dir" in output
    assert not (tmp_path / "empty").exists()


def test_a_new_project_needs_a_url_that_clients_accept(run, tmp_path):
    code, _, output = run("serve", "--host", "localhost", where=tmp_path / "new")
    assert code == 2
    assert "127.0.0.1 instead of localhost" in output


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_serve_creates_a_project_and_runs_until_a_signal(tmp_path, number):
    port = free_port()
    words = [sys.executable, "-m", "pymw_bridge.boinc", "serve", "--dir", str(tmp_path / "new")]
    with Program([*words, "--port", str(port), "--name", "Fresh"]) as program:
        program.await_line("Ctrl-C")
        opener = build_opener(ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{port}/", timeout=WAIT_TIMEOUT) as page:
            assert b"Fresh" in page.read()
        program.await_line(r"GET / 200")
        program.process.send_signal(number)
        assert program.await_end() == 0
        assert "Traceback" not in "\n".join(program.lines)
