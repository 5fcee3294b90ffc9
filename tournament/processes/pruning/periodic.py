"""The schedule of pruning."""

from __future__ import annotations

import logging

from tournament.processes.periodic_command import PeriodicCommand

log = logging.getLogger(__name__)

FIRST_DELAY = 600.0  # seconds after the master has started
INTERVAL = 1800.0  # seconds between the end of one run and the start of the next


class PeriodicPruning(PeriodicCommand):
    """Runs `prune` at normal CPU priority, because it takes database locks that the site needs."""

    activity = "starting to prune"
    arguments = ("prune", "--periodic")

    def __init__(self) -> None:
        super().__init__(first_delay=FIRST_DELAY, interval=INTERVAL, retry_delay=INTERVAL)

    def report_failure(self, status: int) -> bool:
        log.error("Pruning failed (exit status %s) and will be retried", status)
        return True
