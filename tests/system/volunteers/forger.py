"""A cheating volunteer, who runs the real volunteer app and alters its output before the upload.

The BOINC client is unmodified. It checks a program's signature on download, but only its size when
a task starts. The program can therefore be replaced by a script of the same size.
"""

from __future__ import annotations

import shlex
import shutil
import sys
from pathlib import Path
from typing import Any

from pacman_engine.job.result_check import check_result, evidence_of
from pacman_engine.match.fuel import fuel_document
from pymw_bridge.boinc.task_documents import WorkunitDocument, pack_output, read_output
from pymw_bridge.codec import ResultDocument
from tests.live_site import ROOT

MAX_OUTPUT_BYTES = 32_000_000


def corrupt(program: Path, honest: Path) -> None:
    """Replace a client's `program` with a cheating script, and save the original as `honest`."""
    size = program.stat().st_size
    shutil.copy(program, honest)
    cheat = f"PYTHONPATH={shlex.quote(str(ROOT))} exec {shlex.quote(sys.executable)}"
    script = f"#!/bin/sh\n{shlex.quote(str(honest))} && {cheat} -m {__name__}\nexit\n"
    with program.open("r+b") as file:
        file.write(script.encode())
        file.truncate(len(script))
        file.truncate(size)


def forge() -> None:
    """Alter the output in the current BOINC slot folder to report one unit of fuel less for a move.

    The change affects the first match. Its evidence is recomputed, so the output remains
    self-consistent.
    """
    task = WorkunitDocument.load(resolve_soft_link("task").read_bytes())
    spec, output = task.args[0], resolve_soft_link("result")
    result: Any = read_output(output, MAX_OUTPUT_BYTES).value
    match, replay = result["matches"][0], result["matches"][0]["replay"]
    startup, (first, *others) = match["fuel"]["startup"], match["fuel"]["moves"]
    match["fuel"] = fuel_document(startup, [first - 1, *others], replay["starter"])
    replay["evidence"] = evidence_of(spec, spec["matches"][0], replay, match["fuel"])
    match["evidence_digest"] = replay["evidence"]["evidence_digest"]
    assert check_result(spec, result) == []
    output.write_bytes(pack_output(ResultDocument(ok=True, value=result)))


def resolve_soft_link(open_name: str) -> Path:
    """Return the path that a BOINC soft link file points to."""
    text = Path(open_name).read_text()
    return Path(text.removeprefix("<soft_link>").partition("<")[0])


if __name__ == "__main__":
    forge()
