"""Deletion of the database rows of workunits that ended long ago.

Credit and reputation are stored with the hosts and owners, and are kept. The record of which host
computed which workunit is lost, so a dishonest host's purged results can no longer be traced.
"""

from __future__ import annotations

import logging
from collections.abc import Sequence

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import AssimilateState, FileDeleteState, ServerState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.validation.transitioner import has_ended

__all__ = ["Purger", "can_purge"]

_log = logging.getLogger(__name__)

_BATCH_SIZE = 100  # workunits per transaction
_INTERVAL = 3600.0


def can_purge(workunit: Workunit, results: Sequence[Result], *, before: float) -> bool:
    """Return True if a workunit will never be needed again.

    The workunit must be assimilated, its files must be deleted, and all its results and their
    deadlines must be older than `before`. `results` must contain all of the workunit's results.
    """
    over = (
        has_ended(workunit)
        and not workunit.need_validate
        and workunit.assimilate_state == AssimilateState.DONE
        and workunit.file_delete_state == FileDeleteState.DONE
        and workunit.created < before
    )
    return over and all(_is_expired(result, before) for result in results)


def _is_expired(result: Result, before: float) -> bool:
    return (
        result.server_state == ServerState.OVER
        and result.file_delete_state == FileDeleteState.DONE
        and max(result.created, result.deadline, result.received) < before
    )


class Purger:
    """Deletes workunits that are older than `purge_delay`, about once an hour and in small batches.

    Each batch is one transaction, so a crash never leaves a workunit partly deleted.
    """

    def __init__(self, store: Store, settings: ProjectSettings) -> None:
        self._store = store
        self._delay = settings.purge_delay
        self._next = 0.0
        self._last_id = 0  # ID of the last workunit checked in this round

    def step(self, now: float) -> bool:
        """Delete the next batch of old workunits. Return True if the pass has more batches.

        If StoreUnavailable is raised, the call can be retried.
        """
        if not self._delay or now < self._next:
            return False
        try:
            more = self._purge_batch(now - self._delay)
        except StoreUnavailable:
            raise
        except Exception:
            _log.exception("could not delete old workunits; retrying in an hour")
            more = False
        if not more:
            self._next, self._last_id = now + _INTERVAL, 0
        return more

    def _purge_batch(self, before: float) -> bool:
        done = self._store.purge_candidates(
            created_before=before, after=self._last_id, limit=_BATCH_SIZE
        )
        if done:
            self._store.atomically(lambda: self._remove(done, before))
            self._last_id = done[-1]
        return len(done) == _BATCH_SIZE

    def _remove(self, numbers: Sequence[int], before: float) -> None:
        """Delete the workunits that can be purged. Locking them blocks late reports."""
        locked = [self._store.lock_workunit(number) for number in numbers]
        results = self._store.results_of(numbers)
        gone = [
            workunit.id
            for workunit in locked
            if workunit and can_purge(workunit, results.get(workunit.id, []), before=before)
        ]
        self._store.remove_workunits(gone)
        _log.debug("deleted %s of %s old workunits", len(gone), len(numbers))
