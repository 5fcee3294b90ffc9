"""Time from an upload to its level, while a tournament keeps every core busy.

    python -m benchmarks levels

60 teams each submit once, at random times within `LEVEL_SECONDS` (default: an hour), to a site
with default settings. Of every ten teams, four are student-like, five are sample teams, and one
thinks for 30 ms per move. The references are a student-like team on the idle site, and the
tournament's CPU time without submissions. Trials may take one core from it.
"""

from __future__ import annotations

import json
import math
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from benchmarks.load.request_samples import percentile
from pacman_engine.runtime import images_folder
from tests.live_site import Site

TEAMS = 60
SECONDS = os.environ.get("LEVEL_SECONDS", "3600")
MAX_FIRST_LEVEL_SECONDS, PROMPT_SECONDS, MIN_PROMPT_TEAMS = 120, 300, 54


def run() -> Iterator[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as folder:
        site = Site(Path(folder), IMAGES_DIR=str(images_folder()))
        with site:
            arguments = (str(TEAMS), SECONDS, str(site.process("master")))
            found = json.loads(site.run("-m", "benchmarks.load.submitters", *arguments))
    for stage, reached in found["busy"].items():
        waits = [*reached, *[math.inf] * (TEAMS - len(reached))]
        target = {"at_most": MAX_FIRST_LEVEL_SECONDS} if stage == "first level" else {}
        yield {"name": f"reference: {stage}, idle", "value": found["idle"][stage][0], "unit": "s"}
        yield {"name": f"{stage}, reached by", "value": len(reached), "unit": "teams"}
        for rank in (50, 80, 95):
            value = percentile(waits, rank / 100)
            yield {"name": f"{stage}, p{rank}", "value": value, "unit": "s", **target}
    yield {
        "name": "final level within five minutes",
        "value": sum(wait <= PROMPT_SECONDS for wait in found["busy"]["final level"]),
        "unit": "teams",
        "at_least": MIN_PROMPT_TEAMS,
    }
    alone, shared = found["cores"]["alone"], found["cores"]["shared"]
    yield {"name": "reference: tournament alone", "value": alone, "unit": "cores"}
    yield {"name": "tournament", "value": shared, "unit": "cores", "at_least": 0.9 * (alone - 1)}
    yield {"name": "trial matches per submission", "value": found["matches"]}
    yield {
        "name": "reference: files of one submission",
        "value": found["bytes"] / 1000,
        "unit": "kB",
    }
    yield {"name": "pairings played meanwhile", "value": found["played"], "at_least": 1}
    yield {"name": "pairings left at the end", "value": found["left"], "at_least": 1}
