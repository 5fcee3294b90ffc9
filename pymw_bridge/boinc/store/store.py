"""The store as a whole."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable
from typing import TypeVar

from pymw_bridge.boinc.rows import Device
from pymw_bridge.boinc.states import AssimilateState, ServerState
from pymw_bridge.boinc.store.hosts import Hosts
from pymw_bridge.boinc.store.versions import AppVersions
from pymw_bridge.boinc.store.workunits import Workunits

__all__ = ["Store"]

T = TypeVar("T")


class Store(Hosts, AppVersions, Workunits):
    """See the package. Methods may raise `StoreUnavailable`."""

    def atomically(self, work: Callable[[], T]) -> T:
        """Run `work` in one transaction; all or nothing.

        Runs it again, a few times, when the database ended it because of a lock; `work` must
        therefore read afresh whatever it decides on.
        """
        return self._db.atomically(work)

    @abstractmethod
    def device(self, key: str) -> Device | None:
        """The device of an account key; None if there is none or it was revoked."""

    def counts(self) -> dict[str, int]:
        """By name: hosts, unsent, in_progress, over, waiting_validation, waiting_assimilation."""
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
