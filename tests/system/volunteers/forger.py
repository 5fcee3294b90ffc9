"""A volunteer who cheats: the true worker plays, then the output is changed before it is uploaded.

The client is unmodified: it looks at the signature of a program when that is downloaded, and only
at its size when a task starts. So the program is replaced by a script of the same size.
"""

from __future__ import annotations

import shlex
import shutil
import sys
from pathlib import Path
from typing import Any

from pacman_engine.fuel import fuel_document
from pacman_engine.result_check import check_result, evidence_of
from pymw_bridge.boinc.documents import WorkunitDocument, pack_output, read_output
from pymw_bridge.codec import ResultDocument
from tests.live_site import ROOT

MOST_BYTES = 32_000_000


def corrupt(program: Path, honest: Path) -> None:
    """Put a cheat in the place of a client's program; `honest` is where that is kept."""
    size = program.stat().st_size
    shutil.copy(program, honest)
    cheat = f"PYTHONPATH={shlex.quote(str(ROOT))} exec {shlex.quote(sys.executable)}"
    script = f"#!/bin/sh\n{shlex.quote(str(honest))} && {cheat} -m {__name__}\nexit\n"
    with program.open("r+b") as file:
        file.write(script.encode())
        file.truncate(len(script))
        file.truncate(size)


def forge() -> None:
    """Says of the first match in the output of this slot that a team used one instruction less.

    All else is made to fit, so that the output itself does not show it.
    """
    task = WorkunitDocument.load(linked("task").read_bytes())
    spec, output = task.args[0], linked("result")
    result: Any = read_output(output, MOST_BYTES).value
    match, replay = result["matches"][0], result["matches"][0]["replay"]
    startup, (first, *others) = match["fuel"]["startup"], match["fuel"]["moves"]
    match["fuel"] = fuel_document(startup, [first - 1, *others], replay["starter"])
    replay["evidence"] = evidence_of(spec, spec["matches"][0], replay, match["fuel"])
    match["evidence_digest"] = replay["evidence"]["evidence_digest"]
    assert check_result(spec, result) == []
    output.write_bytes(pack_output(ResultDocument(ok=True, value=result)))


def linked(open_name: str) -> Path:
    """The file that a soft link of BOINC's leads to."""
    text = Path(open_name).read_text()
    return Path(text.removeprefix("<soft_link>").partition("<")[0])


if __name__ == "__main__":
    forge()
