"""Finding out which jobs the project has already, and leaving nothing behind there."""

from __future__ import annotations

import time

from pymw_bridge.boinc.official.client import Client
from pymw_bridge.boinc.official.ledger import Batch, Ledger
from pymw_bridge.boinc.official.names import is_ours
from pymw_bridge.boinc.official.replies import BatchInfo, BatchState, ServerAway

__all__ = ["Stock"]

_LONGEST_SUBMISSION = 60.0
_DAY = 86_400.0
_UNCLAIMED = 7 * _DAY  # so long outcomes are kept for whoever comes for them


class Stock:
    """Looks at the batches that masters of this account have made."""

    def __init__(self, client: Client, ledger: Ledger) -> None:
        self._client = client
        self._ledger = ledger
        self._half_made: dict[str, float] = {}  # batches, and since when they are

    def take(self) -> None:
        """Enter all jobs that the ledger does not have.

        ServerAway while one of the batches is being made: its jobs are still to come.
        """
        for info in self._client.batches():
            if is_ours(info.name):
                changes = self._client.changes([info.name], 0)
                self._enter(info, changes.states, changes.server_time)

    def _enter(self, info: BatchInfo, states: dict[str, str], server_time: float) -> None:
        known = self._ledger.batch(info.name)
        if known is None and _is_left_over(info, states, server_time):
            self._client.discard_batch(info.id)
            return
        if info.state == BatchState.NEW and states:
            self._give_up_if_half_made(info)
            states = dict.fromkeys(states, "ERROR")
        self._ledger.learn(known or Batch(info.id, info.name), states)

    def _give_up_if_half_made(self, info: BatchInfo) -> None:
        """A submission that failed in the middle leaves jobs in a batch that has not begun."""
        since = self._half_made.setdefault(info.name, time.monotonic())
        if time.monotonic() - since < _LONGEST_SUBMISSION:
            raise ServerAway("the server is still processing jobs that were submitted earlier")
        self._client.abort_batch(info.id)


def _is_left_over(info: BatchInfo, states: dict[str, str], server_time: float) -> bool:
    """Whether nobody will come for a batch any more."""
    if info.state in (BatchState.COMPLETE, BatchState.ABORTED):
        return server_time - info.completed > _UNCLAIMED
    return not states and server_time - info.created > _DAY
