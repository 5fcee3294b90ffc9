"""Benchmark of the site's peak memory on the guide's server, if every team uses its whole limit.

    python -m benchmarks memory

The site has default settings and MySQL, and plays a tournament, trial matches and checks at once.
Memory is the sum of the processes' proportional set sizes, sampled for 150 seconds. The reference
is the same site on a server that is too large for its memory to limit it.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

SERVER_GIGABYTES, LARGE_GIGABYTES = 4, 64
AT_MOST = 3700
"""Megabytes, which leaves room for the kernel, the system and the proxy."""


def run() -> Iterator[dict[str, Any]]:
    bounded, reference = map(_peaks, (SERVER_GIGABYTES, LARGE_GIGABYTES))
    yield {"name": "MySQL", "value": bounded["mysql"], "unit": "MB"}
    total = sum(bounded.values())
    yield {"name": "site and MySQL, on 4 GB", "value": total, "unit": "MB", "at_most": AT_MOST}
    yield {"name": "site and MySQL, on 64 GB", "value": sum(reference.values()), "unit": "MB"}


def _peaks(gigabytes: int) -> dict[str, float]:
    command = [sys.executable, "-m", "benchmarks.soak.campaign.memory_use", str(gigabytes)]
    return json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
