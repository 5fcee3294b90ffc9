"""Benchmark of reading a download of 500 submissions.

    python -m benchmarks downloads

Each submission has an agent, a copy of a framework as large as the Berkeley contest, and a PDF. One
in ten also has 4 MB of weights. The class is packed twice: as a Canvas download with a zip file per
student, and as a Gradescope export with loose files. The reference is Python's `zipfile` extracting
the same files, including those in the students' zip files. Each measurement runs in a new process.
"""

from __future__ import annotations

import io
import json
import random
import resource
import subprocess
import sys
import tempfile
import time
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pacman_engine.agents import team_path

SUBMISSIONS = 500
ROOT = Path(__file__).resolve().parent.parent


def run() -> Iterator[dict[str, Any]]:
    for name, write in (("Canvas", _write_canvas), ("Gradescope", _write_gradescope)):
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "download.zip")
            with zipfile.ZipFile(path, "w") as archive:
                write(archive)
            reference, read = _in_new_process("extract", path), _in_new_process("read", path)
            yield {"name": f"{name}: size", "value": path.stat().st_size / 1e6, "unit": "MB"}
            yield {"name": "… read", "value": read["seconds"], "unit": "s", "at_most": 60}
            yield {"name": "… peak memory", "value": read["memory"], "unit": "MB", "at_most": 500}
            yield {"name": "… extract with zipfile", "value": reference["seconds"], "unit": "s"}
            yield {"name": "… CPU of read", "value": read["cpu"], "unit": "s"}
            yield {"name": "… CPU of read / extract", "value": read["cpu"] / reference["cpu"]}


def _submissions() -> Iterator[tuple[int, dict[str, bytes]]]:
    rng = random.Random(1)
    code = b"".join(path.read_bytes() for path in sorted(ROOT.glob("pymw_bridge/boinc/**/*.py")))
    lines = code.splitlines(keepends=True)
    modules = ["capture", "game", "util", "layout", *(f"module{n}" for n in range(14))]
    framework = {
        f"{name}.py": b"".join(lines[n * 400 : (n + 1) * 400]) for n, name in enumerate(modules)
    }
    framework |= {f"layouts/maze{n}.lay": b"%  . %% .  %\n" * 40 for n in range(14)}
    framework["baselineTeam.py"] = agent = team_path("baseline").read_bytes()
    for number in range(SUBMISSIONS):
        files = {**framework, "myTeam.py": agent + b"# %d\n" % number}
        files["report.pdf"] = rng.randbytes(500_000)
        if number % 10 == 0:
            files["weights.bin"] = rng.randbytes(4_000_000)
        yield number, files


def _add(archive: zipfile.ZipFile, name: str, data: bytes) -> None:
    """Add a file, without spending time on compressing random data."""
    level = 0 if name.endswith((".pdf", ".bin", ".zip")) else 1
    archive.writestr(name, data, zipfile.ZIP_DEFLATED, level)


def _write_canvas(download: zipfile.ZipFile) -> None:
    for number, files in _submissions():
        buffer = io.BytesIO()
        with zipfile.ZipFile(buffer, "w") as archive:
            for name, data in files.items():
                _add(archive, f"contest/{name}", data)
        name = f"student{number}_{4000 + number}_{90000 + number}_contest.zip"
        _add(download, name, buffer.getvalue())


def _write_gradescope(download: zipfile.ZipFile) -> None:
    metadata = []
    for number, files in _submissions():
        for name, data in files.items():
            _add(download, f"assignment_1_export/submission_{number}/{name}", data)
        metadata.append(
            f"submission_{number}:\n  :submitters:\n  - :name: Student {number}\n"
            f"    :email: s{number}@uni.example\n  :results:\n    tests:\n"
            + "    - {name: a test, score: 1.0, output: passed}\n"
            * 50
        )
    _add(download, "assignment_1_export/submission_metadata.yml", "".join(metadata).encode())


def _in_new_process(action: str, path: Path) -> dict[str, float]:
    command = [sys.executable, "-m", "benchmarks.downloads", action, str(path)]
    return json.loads(subprocess.check_output(command, cwd=ROOT))


def _extract(path: Path, target: Path) -> None:
    with zipfile.ZipFile(path) as archive:
        archive.extractall(target)
    for inner in list(target.glob("*.zip")):
        _extract(inner, inner.with_suffix(""))


def _read(path: Path, target: Path) -> None:
    """Read the download, and write each team's canonical zip as the file store would."""
    from tournament.classroom.submission_downloads.reader import read_downloads

    files = (target / str(number) for number in range(SUBMISSIONS))
    download = read_downloads([path], save=lambda data: next(files).write_bytes(data))
    assert len(download.teams) == SUBMISSIONS, download.skipped[:1]


def _measure(action: str, path: Path) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as target:
        started, cpu = time.perf_counter(), time.process_time()
        {"extract": _extract, "read": _read}[action](path, Path(target))
        return {
            "seconds": time.perf_counter() - started,
            "cpu": time.process_time() - cpu,
            "memory": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1000,
        }


if __name__ == "__main__":
    print(json.dumps(_measure(sys.argv[1], Path(sys.argv[2]))))
