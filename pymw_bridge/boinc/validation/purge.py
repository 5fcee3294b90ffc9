"""Forgetting what is done with: rows of workunits that ended long ago.

What hosts and their owners have earned stands in their own rows and stays. What goes is who
computed which workunit, and how: a liar's old results can then no longer be found.
"""

from __future__ import annotations

import logging
from collections.abc import Sequence

from pymw_bridge.boinc.rows import Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import AssimilateState, FileDeleteState, ServerState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.validation.transitioner import has_ended

__all__ = ["Purger", "may_go"]

_log = logging.getLogger(__name__)

_BATCH = 100  # workunits in a transaction
_EVERY = 3600.0


def may_go(workunit: Workunit, results: Sequence[Result], *, before: float) -> bool:
    """Whether nothing will ever be asked of a workunit again.

    Its outcome was handed over, its files are deleted, and all that its hosts could do about it
    was over `before` then. `results` are all that it has.
    """
    over = (
        has_ended(workunit)
        and not workunit.need_validate
        and workunit.assimilate_state == AssimilateState.DONE
        and workunit.file_delete_state == FileDeleteState.DONE
        and workunit.created < before
    )
    return over and all(_is_forgotten(result, before) for result in results)


def _is_forgotten(result: Result, before: float) -> bool:
    return (
        result.server_state == ServerState.OVER
        and result.file_delete_state == FileDeleteState.DONE
        and max(result.created, result.deadline, result.received) < before
    )


class Purger:
    """Removes, about once an hour, what may go since `purge_delay`; a small batch at a time.

    A batch is one transaction: killed anywhere, it leaves workunits whole or gone.
    """

    def __init__(self, store: Store, settings: ProjectSettings) -> None:
        self._store = store
        self._delay = settings.purge_delay
        self._next = 0.0
        self._seen = 0  # the last workunit that this round has looked at

    def step(self, now: float) -> bool:
        """Look at the next batch; whether this round has more. StoreUnavailable: try again."""
        if not self._delay or now < self._next:
            return False
        try:
            more = self._look(now - self._delay)
        except StoreUnavailable:
            raise
        except Exception:
            _log.exception("could not delete old workunits; retrying in an hour")
            more = False
        if not more:
            self._next, self._seen = now + _EVERY, 0
        return more

    def _look(self, before: float) -> bool:
        done = self._store.done_with(created_before=before, after=self._seen, limit=_BATCH)
        if done:
            self._store.atomically(lambda: self._remove(done, before))
            self._seen = done[-1]
        return len(done) == _BATCH

    def _remove(self, numbers: Sequence[int], before: float) -> None:
        """Remove those of these that may go; their locks keep late reports away meanwhile."""
        locked = [self._store.lock_workunit(number) for number in numbers]
        results = self._store.results_of(numbers)
        gone = [
            workunit.id
            for workunit in locked
            if workunit and may_go(workunit, results.get(workunit.id, []), before=before)
        ]
        self._store.remove_workunits(gone)
        _log.debug("deleted %s of %s old workunits", len(gone), len(numbers))
