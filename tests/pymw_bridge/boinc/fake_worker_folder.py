"""Fake build folders of the volunteer app, laid out like the output of `make worker`."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

from pymw_bridge.boinc.worker_build_folder import WorkerFile, WorkerFolder
from pymw_bridge.interpreter.constants import WASMTIME


def write_worker(folder: Path, *platforms: str, wasmtime: str = WASMTIME) -> WorkerFolder:
    """Write a volunteer app folder with a dummy executable and library for each platform."""
    files = {}
    for platform in platforms:
        names = {"": "pyboinc", "library": "_libwasmtime.so"}
        if platform.startswith("windows"):
            names = {"": "pyboinc.exe", "library": "_wasmtime.dll"}
        (folder / platform).mkdir(parents=True, exist_ok=True)
        for name in names.values():
            (folder / platform / name).write_text(f"{name} for {platform}")
        files[platform] = tuple(
            WorkerFile(f"{platform}/{name}", open_name, _sha256(folder / platform / name))
            for open_name, name in names.items()
        )
    worker = WorkerFolder(folder, wasmtime, files)
    worker.write()
    return worker


def _sha256(path: Path) -> str:
    return sha256(path.read_bytes()).hexdigest()
