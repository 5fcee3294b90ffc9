"""Limits on the work that a host receives, based on its cores, speed, track record and request."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum

from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.rows import Host, Workunit
from pymw_bridge.boinc.settings import ProjectSettings

__all__ = ["Allowance", "Refusal", "day_of"]

MAX_CPUS = 256  # higher CPU counts are capped
_FAILURES_IN_A_ROW = 3
_NEW_HOST_LIMIT = (
    16  # concurrent results for a host with no track record, whatever core count it claims
)
_JOBS_PER_VALID_RESULT = 4  # concurrent results allowed per valid result
_MAX_SPEEDUP = 10  # relative to the workunit's estimate
_USABLE_MEMORY = 0.9  # fraction of installed memory; the client enforces its owner's limits
_DAY = 86_400


class Refusal(Enum):
    """The reason why a host gets no more work. The values are messages for the client's log."""

    QUEUE_EMPTY = "No jobs are available at the moment."
    NOT_FOR_YOU = (
        "The remaining jobs are for other computers. Each volunteer can contribute only one"
        " result per job."
    )
    PLATFORM = "The volunteer app is not available for your operating system or processor yet."
    FULL = "Your computer has enough work for now."
    QUOTA = "Daily quota reached. Your computer will receive more work tomorrow."
    MEMORY = "The available jobs need more memory than your computer has."
    DISK = "The available jobs need more disk space than BOINC is allowed to use on your computer."
    TOO_SLOW = "Your computer would not finish the available jobs before their deadlines."


class Allowance:
    """The amount of work that a host may still receive in one RPC.

    It decreases as work is assigned.

    `running` lists the workunits that the host is already computing. The rules are:

    - Every core gets a job.
    - The host may queue `horizon` seconds of work per core, so that fast hosts never idle and no
      host hoards work.
    - A host that keeps failing gets one job at a time.
    - An untrusted host's limit grows with its number of valid results.
    """

    def __init__(
        self,
        host: Host,
        request: SchedulerRequest,
        settings: ProjectSettings,
        *,
        running: Sequence[Workunit],
        now: float,
    ) -> None:
        self.host = host
        self._cores = min(request.host.usable_ncpus, MAX_CPUS)
        self._max_running = _concurrency_limit(host, self._cores, settings)
        self._horizon = settings.horizon
        self._quota = _daily_quota(host, settings) * self._cores - _given_today(host, now)
        self._replies_left = settings.most_per_request
        self._wanted = (request.cpu_req_secs, request.cpu_req_instances)
        self._given = 0
        self._given_seconds = 0.0
        self._running = len(running)
        self._busy = sum(self.estimate(workunit) for workunit in running)

    def estimate(self, workunit: Workunit) -> float:
        """Estimate this host's seconds for a workunit, using the host's average if it is known.

        Earlier workunits may have been much smaller, so the estimate is at least a tenth of the
        workunit's own estimate.
        """
        estimate = workunit.seconds_estimate
        return max(1.0, self.host.elapsed or estimate, estimate / _MAX_SPEEDUP)

    @property
    def satisfied(self) -> bool:
        """True if the client has received as much work as it requested, or the reply is full."""
        seconds, instances = self._wanted
        enough = self._given_seconds >= seconds and self._given >= instances
        return self._replies_left <= 0 or enough

    @property
    def queued_seconds(self) -> float:
        """The seconds of work per core that the host currently has."""
        return self._busy / self._cores

    def limit(self) -> Refusal | None:
        """Return the daily or concurrency limit that the host has reached, or None."""
        if self._quota <= 0:
            return Refusal.QUOTA
        return Refusal.FULL if self._running >= self._max_running else None

    def refusal_for(self, workunit: Workunit) -> Refusal | None:
        """Return the reason why the host cannot have this workunit now, or None if it can."""
        limit = self.limit()
        if limit is not None:
            return limit
        if workunit.memory_bound > self.host.memory * _USABLE_MEMORY:
            return Refusal.MEMORY
        if workunit.disk_bound > self.host.disk_free:
            return Refusal.DISK
        seconds = self.estimate(workunit)
        # For an idle host, use the workunit's estimate. Only a new job can show that a slow host
        # has become faster.
        expected = seconds if self._running else workunit.seconds_estimate
        if self._busy / self._cores + expected > workunit.delay_bound:
            return Refusal.TOO_SLOW
        return None if self._fits_horizon(seconds) else Refusal.FULL

    def _fits_horizon(self, seconds: float) -> bool:
        """Return True if the host has an idle core, or room to queue a job of `seconds`."""
        if self._running < self._cores:
            return True
        one_ahead = self._running == self._cores and seconds <= self._horizon
        return one_ahead or self._busy + seconds <= self._horizon * self._cores

    def deduct(self, workunit: Workunit) -> None:
        self._quota -= 1
        self._running += 1
        self._busy += self.estimate(workunit)
        self.send(workunit)

    def send(self, workunit: Workunit) -> None:
        """Count a workunit towards the size of the current reply, but not towards the host's quota.

        Call this directly only for a workunit that is being resent. Use `deduct` for new work.
        """
        self._replies_left -= 1
        self._given += 1
        self._given_seconds += self.estimate(workunit)


def day_of(now: float) -> int:
    """Return the whole days since the epoch, which identify the day for daily quotas."""
    return int(now // _DAY)


def _given_today(host: Host, now: float) -> int:
    return host.jobs_today if host.day == day_of(now) else 0


def _daily_quota(host: Host, settings: ProjectSettings) -> int:
    return min(host.max_jobs_per_day or settings.daily_quota, settings.daily_quota)


def _concurrency_limit(host: Host, cores: int, settings: ProjectSettings) -> int:
    failures = host.errors + host.missed + host.invalid
    if host.consecutive_valid or failures < _FAILURES_IN_A_ROW:
        trusted = host.trusted or settings.believe_all
        earned = max(_NEW_HOST_LIMIT, _JOBS_PER_VALID_RESULT * host.valid)
        limit = cores * settings.most_per_cpu
        return limit if trusted else min(limit, earned)
    return 1 if failures > host.valid else cores
