"""Playing the same match with this checkout and with an earlier release, at the same time."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def checkout(commit: str, folder: Path) -> Path:
    folder.mkdir()
    command = ["git", "archive", commit, "pacman_engine", "pymw_bridge"]
    archive = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "x"], cwd=folder, input=archive, check=True)
    return folder


def environment(folder: Path) -> dict[str, str]:
    return {"IMAGES_DIR": str(folder / "images"), "PACMAN_CONFIG_DIR": str(folder)}


def cpu_seconds(
    trees: Sequence[Path], folder: Path, team: str, length: int, *options: str
) -> tuple[float, ...]:
    """Play the same match in each tree, and return the CPU seconds of each command."""
    with ThreadPoolExecutor() as pool:
        played = pool.map(lambda tree: _play(tree, folder, team, length, options), trees)
    seconds, moves = zip(*played, strict=True)
    if len(set(moves)) != 1:
        raise AssertionError(f"{team} plays differently in the two versions.")
    return seconds


def _play(
    tree: Path, folder: Path, team: str, length: int, options: Sequence[str]
) -> tuple[float, str]:
    source = ROOT / "benchmarks" / "students" / f"{team}.py"
    team = str(source) if source.exists() else team
    command = [sys.executable, "-m", "pacman_engine", "play", "--red", team, "--blue", team]
    command += ["--seed", "5eed", "--length", str(length), "--json", "-", *options]
    variables = environment(folder)
    with subprocess.Popen(
        command, cwd=tree, env=variables, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as process:
        assert process.stdout is not None
        result = json.load(process.stdout)
        usage = os.wait4(process.pid, 0)[2]
    return usage.ru_utime + usage.ru_stime, result["actions_md5"]
