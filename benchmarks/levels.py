"""Time from an upload to its level, while a tournament keeps every core busy.

    python -m benchmarks levels

60 teams each submit once, at random times within `LEVEL_SECONDS` (default: an hour), to a site
with default settings. Of every ten teams, four are student-like, five are sample teams, and one
thinks for 30 ms per move. The reference is a student-like team on the idle site.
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
MAX_FIRST_LEVEL_SECONDS = 120


def run() -> Iterator[dict[str, Any]]:
    with tempfile.TemporaryDirectory() as folder:
        site = Site(Path(folder), IMAGES_DIR=str(images_folder()))
        with site:
            found = json.loads(site.run("-m", "benchmarks.load.submitters", str(TEAMS), SECONDS))
    for stage, reached in found["busy"].items():
        waits = [*reached, *[math.inf] * (TEAMS - len(reached))]
        target = {"at_most": MAX_FIRST_LEVEL_SECONDS} if stage == "first level" else {}
        yield {"name": f"reference: {stage}, idle", "value": found["idle"][stage][0], "unit": "s"}
        yield {"name": f"{stage}, reached by", "value": len(reached), "unit": "teams"}
        for rank in (50, 80, 95):
            value = percentile(waits, rank / 100)
            yield {"name": f"{stage}, p{rank}", "value": value, "unit": "s", **target}
    yield {"name": "trial matches per submission", "value": found["matches"]}
    yield {
        "name": "reference: files of one submission",
        "value": found["bytes"] / 1000,
        "unit": "kB",
    }
    yield {"name": "pairings played meanwhile", "value": found["played"], "at_least": 1}
    yield {"name": "pairings left at the end", "value": found["left"], "at_least": 1}
