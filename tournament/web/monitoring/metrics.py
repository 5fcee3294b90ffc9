"""The site's Prometheus metrics. Each one is listed in docs/maintenance.md.

Numbers of rows are gauges, because they fall when a tournament is deleted.
"""

from __future__ import annotations

import logging
import threading
from collections.abc import Iterator, Mapping
from datetime import datetime
from itertools import accumulate

from django.conf import settings
from django.db import DatabaseError
from django.db.models import Count, Max
from prometheus_client.core import (
    CounterMetricFamily,
    GaugeMetricFamily,
    HistogramMetricFamily,
    Metric,
)
from prometheus_client.registry import Collector

from tournament import __version__
from tournament.classroom.practice.models import PracticeMatch
from tournament.classroom.queues import all_queues
from tournament.core.files import backup_status, disk
from tournament.core.times import age
from tournament.domain.tournaments import master_lease
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.volunteers.models import Host
from tournament.web.stalls.background import last_sweep
from tournament.web.volunteers.queries.public_stats import online_capacity

from . import readiness, request_times

log = logging.getLogger(__name__)

_QUEUE_STATES = ("waiting", "deferred", "running", "failed")
_BACKUP_DISK_TIMEOUT = 1.0
_backup_disk = threading.Lock()


class SiteCollector(Collector):
    """Collector of all metrics. It skips the database's metrics while the database is down."""

    def collect(self) -> Iterator[Metric]:
        checks = readiness.results()
        yield _gauge("build_info", "The site's version.", "version", {__version__: 1})
        yield _gauge(
            "check_ok",
            "1 if a readiness check passes and 0 if it fails.",
            "check",
            {k: one.is_ok for k, one in checks.items() if one.status != readiness.Status.UNKNOWN},
        )
        yield from _storage()
        yield from _requests()
        if checks["database"].is_ok:
            try:
                yield from database_metrics()
            except DatabaseError as error:
                log.warning("Could not read the metrics from the database: %s", error)


def database_metrics() -> list[Metric]:
    """Return the metrics that come from the database, using a fixed number of queries."""
    return [*_queues(), *_matches(), *_hosts(), _heartbeats(), _outages()]


def _queues() -> Iterator[Metric]:
    queues = all_queues()
    items = GaugeMetricFamily(
        "pacman_queue_items", "Items in a queue, by state.", labels=["queue", "state"]
    )
    for queue in queues:
        for state in _QUEUE_STATES:
            items.add_metric([queue.name, state], getattr(queue, state))
    yield items
    yield _gauge(
        "queue_oldest_age_seconds",
        "Time for which the oldest waiting item has been ready to start, or 0.",
        "queue",
        {one.name: max(0.0, age(one.since).total_seconds()) if one.since else 0 for one in queues},
    )


def _matches() -> Iterator[Metric]:
    by_state = dict(Tournament.objects.order_by().values_list("state").annotate(Count("pk")))
    yield _gauge(
        "tournaments",
        "Tournaments, by state.",
        "state",
        {state: by_state.get(state, 0) for state in TournamentState.values},
    )
    yield _gauge(
        "matches",
        "Played matches that are stored in the database.",
        "kind",
        {"tournament": Match.objects.count(), "practice": PracticeMatch.objects.count()},
    )
    finished = Job.objects.filter(state=JobState.DONE).aggregate(last=Max("finished_at"))["last"]
    yield GaugeMetricFamily(
        "pacman_last_job_timestamp_seconds",
        "Unix time at which a job last finished, or 0.",
        value=_timestamp(finished),
    )


def _hosts() -> Iterator[Metric]:
    online = online_capacity()
    known = Host.objects.filter(user__isnull=False, merged_into=0).count()
    yield _gauge(
        "volunteer_hosts",
        "Volunteers' hosts. An available host is online and may get work.",
        "state",
        {"available": online.hosts, "unavailable": max(0, known - online.hosts)},
    )
    yield GaugeMetricFamily(
        "pacman_volunteer_cores", "CPU cores of the available hosts.", value=online.cores
    )


def _heartbeats() -> Metric:
    return _gauge(
        "heartbeat_timestamp_seconds",
        "Unix time of a process's latest heartbeat, or 0.",
        "process",
        {"master": _timestamp(master_lease.last_renewal()), "worker": _timestamp(last_sweep())},
    )


def _outages() -> Metric:
    gauge = GaugeMetricFamily(
        "pacman_outage", "1 for each thing that is failing.", labels=["cause", "machine"]
    )
    found = master_lease.status().outages
    for labels in sorted({(one.kind, one.machine) for one in found}):
        gauge.add_metric(labels, 1)
    return gauge


def _storage() -> Iterator[Metric]:
    volumes = disk.volumes()
    if settings.BACKUP_DIR is not None:
        status = backup_status.read()
        volume, is_backup_missing = _probe_backup_disk(status)
        volumes += [volume] if volume else []
        yield GaugeMetricFamily(
            "pacman_backup_last_success_timestamp_seconds",
            "Unix time of the last nightly backup that lacks no files, or 0.",
            value=0 if is_backup_missing else status.good_at,
        )
        yield GaugeMetricFamily(
            "pacman_backup_next_size_bytes",
            "Estimate of the free space that the next nightly backup needs, with the reserve.",
            value=backup_status.space_needed(status.estimated_size),
        )
    yield from _disks(volumes)


def _probe_backup_disk(status: backup_status.Status) -> tuple[disk.Volume | None, bool]:
    """Return the backup volume, and whether the last good backup is known to be missing.

    One scrape at a time accesses the disk, so a network share that hangs occupies only one thread.
    """
    if not _backup_disk.acquire(timeout=_BACKUP_DISK_TIMEOUT):
        return None, False
    try:
        return disk.backup_volume(), not status.has_good_backup()
    finally:
        _backup_disk.release()


def _disks(volumes: list[disk.Volume]) -> Iterator[Metric]:
    free = {volume.name: volume.free_bytes for volume in volumes}
    size = {volume.name: volume.total_bytes for volume in volumes}
    inodes = {one.name: one.free_inodes for one in volumes if one.free_inodes is not None}
    yield _gauge("disk_free_bytes", "Space that the site can still use.", "volume", free)
    yield _gauge("disk_size_bytes", "Size of the file system.", "volume", size)
    yield _gauge("disk_free_inodes", "Files that the site can still create.", "volume", inodes)


def _requests() -> Iterator[Metric]:
    responses = CounterMetricFamily(
        "pacman_http_requests", "Answered HTTP requests.", labels=["route", "method", "status"]
    )
    by_route: dict[tuple[str, str], request_times.Times] = {}
    for (route, method, status), times in sorted(request_times.recorder().totals().items()):
        responses.add_metric([route, method, str(status)], sum(times.counts))
        by_route.setdefault((route, method), request_times.Times()).merge(times)
    durations = HistogramMetricFamily(
        "pacman_http_request_duration_seconds",
        "Time from the arrival of a request to the start of its response.",
        labels=["route", "method"],
    )
    bounds = [*map(str, request_times.BUCKETS[:-1]), "+Inf"]
    for labels, times in by_route.items():
        buckets = list(zip(bounds, accumulate(times.counts), strict=True))
        durations.add_metric(labels, buckets, times.seconds)
    yield responses
    yield durations


def _gauge(name: str, description: str, label: str, values: Mapping[str, float]) -> Metric:
    """Return the gauge `pacman_NAME`, with one sample for each value of its only label."""
    gauge = GaugeMetricFamily(f"pacman_{name}", description, labels=[label])
    for key, value in values.items():
        gauge.add_metric([key], value)
    return gauge


def _timestamp(moment: datetime | None) -> float:
    return moment.timestamp() if moment else 0.0
