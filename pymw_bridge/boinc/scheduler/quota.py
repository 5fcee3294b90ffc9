"""How much a host may get: by its cores, its speed, its manners, and what its client asks for."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum

from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.rows import Host, Workunit
from pymw_bridge.boinc.settings import ProjectSettings

__all__ = ["Allowance", "Refusal", "day_of"]

MOST_CPUS = 256  # nobody is believed to have more
_FAILURES_IN_A_ROW = 3
_UNPROVEN = 16  # results at a time that anybody gets, whatever number of cores it claims
_EACH_PROVES = 4  # so many more for each valid result
_MOST_FASTER = 10  # than a workunit's estimate
_USABLE_MEMORY = 0.9  # of what is installed; the client itself keeps to its owner's limits
_DAY = 86_400


class Refusal(Enum):
    """Why a host gets no more, or not this one; the values are for its owner's log."""

    NOTHING_WAITS = "No jobs are available at the moment."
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
    """What a host may still get in one RPC; counts down as it is given.

    `running` are the workunits that it is computing already. The rules: every core gets a job; in
    advance it gets work for `horizon` seconds a core, so that a fast host never idles and none
    hoards; a host that keeps failing gets one job at a time, and one that nobody vouches for as
    many as its valid results have earned.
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
        self._cores = min(request.host.usable_ncpus, MOST_CPUS)
        self._most = _most_at_once(host, self._cores, settings)
        self._horizon = settings.horizon
        self._quota = _daily_quota(host, settings) * self._cores - _given_today(host, now)
        self._replies_left = settings.most_per_request
        self._wanted = (request.cpu_req_secs, request.cpu_req_instances)
        self._given = 0
        self._given_seconds = 0.0
        self._running = len(running)
        self._busy = sum(self.estimate(workunit) for workunit in running)

    def estimate(self, workunit: Workunit) -> float:
        """How many seconds a workunit takes this host: as others did, if that is known.

        They may have been much smaller ones, so the workunit's own estimate counts a little too.
        """
        estimate = workunit.seconds_estimate
        return max(1.0, self.host.elapsed or estimate, estimate / _MOST_FASTER)

    @property
    def satisfied(self) -> bool:
        """Whether the client has got what it asked for, or this reply is full."""
        seconds, instances = self._wanted
        enough = self._given_seconds >= seconds and self._given >= instances
        return self._replies_left <= 0 or enough

    @property
    def lasts(self) -> float:
        """For how many seconds the host now has work; 0 if it has none."""
        return self._busy / self._cores

    def limit(self) -> Refusal | None:
        """The limit that this host has reached, whatever the workunit."""
        if self._quota <= 0:
            return Refusal.QUOTA
        return Refusal.FULL if self._running >= self._most else None

    def refuses(self, workunit: Workunit) -> Refusal | None:
        """Why this host does not get this workunit now; None if it may."""
        limit = self.limit()
        if limit is not None:
            return limit
        if workunit.memory_bound > self.host.memory * _USABLE_MEMORY:
            return Refusal.MEMORY
        if workunit.disk_bound > self.host.disk_free:
            return Refusal.DISK
        seconds = self.estimate(workunit)
        # Only another job can tell that an idle host, once too slow, is faster now.
        expected = seconds if self._running else workunit.seconds_estimate
        if self._busy / self._cores + expected > workunit.delay_bound:
            return Refusal.TOO_SLOW
        return None if self._in_advance(seconds) else Refusal.FULL

    def _in_advance(self, seconds: float) -> bool:
        """Whether one more job of so many seconds is for an idle core or within the horizon."""
        if self._running < self._cores:
            return True
        one_ahead = self._running == self._cores and seconds <= self._horizon
        return one_ahead or self._busy + seconds <= self._horizon * self._cores

    def give(self, workunit: Workunit) -> None:
        """Count a workunit that the host gets."""
        self._quota -= 1
        self._running += 1
        self._busy += self.estimate(workunit)
        self.send(workunit)

    def send(self, workunit: Workunit) -> None:
        """Count a workunit as sent; `give` does, this alone is for what is only sent again."""
        self._replies_left -= 1
        self._given += 1
        self._given_seconds += self.estimate(workunit)


def day_of(now: float) -> int:
    """The day, since the epoch, that quotas are counted by."""
    return int(now // _DAY)


def _given_today(host: Host, now: float) -> int:
    return host.jobs_today if host.day == day_of(now) else 0


def _daily_quota(host: Host, settings: ProjectSettings) -> int:
    return min(host.max_jobs_per_day or settings.daily_quota, settings.daily_quota)


def _most_at_once(host: Host, cores: int, settings: ProjectSettings) -> int:
    failures = host.errors + host.missed + host.invalid
    if host.consecutive_valid or failures < _FAILURES_IN_A_ROW:
        known = host.trusted or settings.believe_all
        proven = max(_UNPROVEN, _EACH_PROVES * host.valid)
        most = cores * settings.most_per_cpu
        return most if known else min(most, proven)
    return 1 if failures > host.valid else cores
