"""The `Store` class, which combines the queries for hosts, app versions, workunits and results."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable
from typing import TypeVar

from pymw_bridge.boinc.rows import Device
from pymw_bridge.boinc.states import AssimilateState, ServerState
from pymw_bridge.boinc.store.app_versions import AppVersions
from pymw_bridge.boinc.store.hosts import Hosts
from pymw_bridge.boinc.store.workunits import Workunits

__all__ = ["Store"]

T = TypeVar("T")


class Store(Hosts, AppVersions, Workunits):
    """Access to all persistent data of a BOINC project. Any method may raise `StoreUnavailable`.

    The package docstring describes the locking rules.
    """

    def atomically(self, work: Callable[[], T]) -> T:
        """Run `work` in one transaction and return its result.

        If the database aborts the transaction because of a lock conflict, `work` is retried a few
        times. `work` must therefore re-read any data that its decisions depend on.
        """
        return self._db.atomically(work)

    @abstractmethod
    def device(self, key: str) -> Device | None:
        """Return the device with this account key, or None if the key is unknown or revoked."""

    def counts(self) -> dict[str, int]:
        """Count hosts, results by server state, and workunits to validate or assimilate."""
        by_state = "SELECT server_state, count(*) FROM Result GROUP BY server_state"
        states: dict[int, int] = dict(self._db.rows(by_state))
        return {
            "hosts": self._count("Host WHERE owner <> 0 AND merged_into = 0"),
            "unsent": states.get(ServerState.UNSENT, 0),
            "in_progress": states.get(ServerState.IN_PROGRESS, 0),
            "over": states.get(ServerState.OVER, 0),
            "waiting_validation": self._count("Workunit WHERE need_validate = 1"),
            "waiting_assimilation": self._count(
                f"Workunit WHERE assimilate_state = {AssimilateState.READY:d}"
            ),
        }

    def _count(self, which: str) -> int:
        ((number,),) = self._db.rows(f"SELECT count(*) FROM {which}")
        return int(number)
