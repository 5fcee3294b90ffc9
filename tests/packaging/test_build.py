"""Tests for building the native worker as `make worker` does, for the current platform only."""

from __future__ import annotations

import importlib
import json
from pathlib import Path
from typing import Any

import pytest
import wasmtime

from pymw_bridge.boinc.worker_build_folder import MANIFEST_NAME, UnusableFolder, WorkerFolder
from pymw_bridge.interpreter.constants import WASMTIME

from .native_worker import LINUX, PACKAGING, native_worker


@pytest.fixture(scope="module")
def worker(tmp_path_factory: pytest.TempPathFactory) -> WorkerFolder:
    return native_worker(tmp_path_factory.mktemp("native"))


def test_the_build_is_reproducible(worker: WorkerFolder, tmp_path: Path) -> None:
    again = native_worker(tmp_path / "elsewhere")
    assert again.files == worker.files
    assert (tmp_path / "elsewhere" / MANIFEST_NAME).read_bytes() == (
        worker.folder / MANIFEST_NAME
    ).read_bytes()


def test_a_worker_consists_of_a_program_and_the_installed_wasmtime_library(
    worker: WorkerFolder,
) -> None:
    program, library = worker.files[LINUX]
    assert (program.open_name, library.open_name) == ("", "library")
    assert worker.wasmtime == WASMTIME
    (ours,) = Path(wasmtime.__file__).parent.glob("*/*wasmtime.so")
    assert (worker.folder / library.path).read_bytes() == ours.read_bytes()


def test_a_library_for_the_wrong_platform_is_rejected(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.syspath_prepend(PACKAGING)
    script = importlib.import_module("build_native")
    foreign = tmp_path / "_wasmtime.dll"
    foreign.write_bytes(b"MZ".ljust(64, b"\0") + b"PE\0\0\x64\x86")
    monkeypatch.setattr(script, "library", lambda *_: foreign)
    with pytest.raises(script.CannotBuild, match="wrong platform"):
        script.build(tmp_path / "worker", [LINUX])


def test_a_build_prints_progress_and_is_unusable_if_interrupted(tmp_path, monkeypatch, capsys):
    def interrupt(*_: Any) -> None:
        raise KeyboardInterrupt

    monkeypatch.syspath_prepend(PACKAGING)
    script = importlib.import_module("build_native")
    monkeypatch.setattr(script, "library", interrupt)
    monkeypatch.setattr("sys.argv", ["build_native.py", "--to", str(write_manifest(tmp_path, {}))])
    assert script.main() == 130
    assert f"Building for {LINUX} (1 of 6)" in capsys.readouterr().out
    with pytest.raises(UnusableFolder, match="interrupted, run it again"):
        WorkerFolder.read(tmp_path)


def write_manifest(folder: Path, files: Any) -> Path:
    text = json.dumps({"format": "pymw-worker/1", "wasmtime": WASMTIME, "files": files})
    (folder / MANIFEST_NAME).write_text(text)
    return folder


@pytest.mark.parametrize(
    "files",
    [
        {LINUX: []},
        {"My PC": [{"path": "program", "open_name": "", "sha256": ""}]},
        {LINUX: [{"path": "../key", "open_name": "", "sha256": ""}]},
        {LINUX: [{"path": "/etc/passwd", "open_name": "", "sha256": ""}]},
        {LINUX: [{"path": 1, "open_name": "", "sha256": ""}]},
        {LINUX: [{"path": "program", "open_name": "library", "sha256": ""}]},
        {LINUX: ["program"]},
        [],
    ],
)
def test_a_damaged_manifest_is_rejected(tmp_path: Path, files: Any) -> None:
    with pytest.raises(UnusableFolder, match="damaged"):
        WorkerFolder.read(write_manifest(tmp_path, files))


def test_a_folder_without_a_worker_is_rejected_with_a_hint(tmp_path: Path) -> None:
    with pytest.raises(UnusableFolder, match="make worker"):
        WorkerFolder.read(tmp_path)


def test_a_modified_file_is_named_in_the_error(tmp_path: Path) -> None:
    (tmp_path / "program").write_bytes(b"half")
    files = {LINUX: [{"path": "program", "open_name": "", "sha256": "0" * 64}]}
    with pytest.raises(UnusableFolder, match="program has changed"):
        WorkerFolder.read(write_manifest(tmp_path, files))
