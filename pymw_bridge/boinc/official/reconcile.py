"""Discovery of existing jobs on an official BOINC server, and clean-up of abandoned batches."""

from __future__ import annotations

import time

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.job_ledger import Batch, Ledger
from pymw_bridge.boinc.official.job_names import is_pymw_batch
from pymw_bridge.boinc.official.replies import BatchInfo, BatchState, ServerAway

__all__ = ["Reconciler"]

_SUBMISSION_TIMEOUT = 60.0
_DAY = 86_400.0
_UNCLAIMED_RETENTION = 7 * _DAY  # how long unclaimed outcomes are kept


class Reconciler:
    """Updates the `Ledger` with the batches that PyMW masters created under this account."""

    def __init__(self, client: Client, ledger: Ledger) -> None:
        self._client = client
        self._ledger = ledger
        self._incomplete: dict[str, float] = {}  # batch name -> time first seen incomplete

    def reconcile(self) -> None:
        """Add the server's jobs that the `Ledger` lacks, and retire abandoned batches.

        Raises ServerAway while a batch is still being submitted, because its job list is
        incomplete.
        """
        for info in self._client.batches():
            if is_pymw_batch(info.name):
                changes = self._client.changes([info.name], 0)
                self._import_batch(info, changes.states, changes.server_time)

    def _import_batch(self, info: BatchInfo, states: dict[str, str], server_time: float) -> None:
        known = self._ledger.batch(info.name)
        if known is None and _is_abandoned(info, states, server_time):
            self._client.discard_batch(info.id)
            return
        if info.state == BatchState.NEW and states:
            self._abort_if_incomplete(info)
            states = dict.fromkeys(states, "ERROR")
        self._ledger.import_batch(known or Batch(info.id, info.name), states)

    def _abort_if_incomplete(self, info: BatchInfo) -> None:
        """Abort a batch whose submission failed part-way.

        Such a batch contains jobs, but the server never marked it as in progress. A submission that
        is still running looks the same, so this method raises ServerAway for the first
        `_SUBMISSION_TIMEOUT` seconds after it sees the batch.
        """
        since = self._incomplete.setdefault(info.name, time.monotonic())
        if time.monotonic() - since < _SUBMISSION_TIMEOUT:
            raise ServerAway("the server is still processing jobs that were submitted earlier")
        self._client.abort_batch(info.id)


def _is_abandoned(info: BatchInfo, states: dict[str, str], server_time: float) -> bool:
    """Return True if the batch ended more than a week ago, or is still empty after a day."""
    if info.state in (BatchState.COMPLETE, BatchState.ABORTED):
        return server_time - info.completed > _UNCLAIMED_RETENTION
    return not states and server_time - info.created > _DAY
