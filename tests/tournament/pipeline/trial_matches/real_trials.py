"""Playing the queued trials in real processes, as the master does."""

from __future__ import annotations

import threading
from contextlib import closing

from tournament.pipeline.trial_matches.runner import TrialRunner


def play_trials(until=lambda: False, workers=1):
    woken = threading.Event()
    with closing(TrialRunner(workers, woken.set)) as runner:
        while runner.step() and not until():
            woken.wait(0.5)
            woken.clear()
