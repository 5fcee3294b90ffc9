"""The master's heartbeat, which renews its leases and tells the other processes what is failing."""

from __future__ import annotations

import logging
from collections.abc import Callable, Collection

from tournament.core.failures import blame, outages
from tournament.core.failures.causes import Kind
from tournament.core.plurals import counted
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.master_lease import Outage
from tournament.pipeline.dispatch import claims

log = logging.getLogger(__name__)

INTERVAL = 5.0
_EXPLAIN_WORKERS = (Kind.BROKER, Kind.DATABASE, Kind.DISK)


class MasterStopped(Exception):
    """The master process cannot continue. `str()` explains why and what to do."""


class Heartbeat:
    """Renews the leases of the master and its jobs, and publishes the current outages.

    `remote_trouble()` returns why jobs do not reach other machines, or "".
    """

    def __init__(self, owner: str, remote_trouble: Callable[[], str]) -> None:
        self._owner, self._remote_trouble = owner, remote_trouble
        self._earlier: set[str] = set()

    def send(self, in_flight: Collection[int]) -> None:
        if not master_lease.renew(self._owner, self._lasting_outages()):
            raise MasterStopped(
                "Another master process (manage.py master) has taken over, so this one is stopping."
            )
        claims.renew_leases(owner=self._owner, jobs=in_flight)
        # A claim or a release whose statement failed leaves a job that nobody is playing.
        for job in claims.owned_job_ids(owner=self._owner) - set(in_flight):
            claims.release(job=job, owner=self._owner)
        if lost := claims.recover(owner=self._owner):
            log.warning(
                "Requeued %s that an earlier `manage.py master` process did not finish",
                counted(lost, "job"),
            )

    def _lasting_outages(self) -> list[Outage]:
        """Return the outages to report. A new one may be brief, so it waits for one heartbeat."""
        found = [Outage(*cause) for cause in outages.current()]
        trouble = self._remote_trouble()
        if trouble and not any(one.kind in _EXPLAIN_WORKERS for one in found):
            found.append(Outage(Kind.WORKERS, f"Jobs do not reach other machines: {trouble}."))
        earlier, self._earlier = self._earlier, {one.kind for one in found}
        machines = sorted(blame.lab_machines.faulty_hosts().items())
        return [
            *(one for one in found if one.kind in earlier),
            *(Outage(Kind.LAB_MACHINE, reason, host) for host, reason in machines),
        ]
