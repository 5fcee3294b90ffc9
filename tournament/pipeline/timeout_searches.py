"""Finding the source lines of a finished tournament's timeouts, as low-priority background work.

One infinite loop can cost a team hundreds of matches, so only `MAX_SEARCHES` faults of each kind
are searched. The team's other faults of that kind get the most frequent line, marked as inferred.
Public and hidden matches are handled separately, so that a public log never refers to a hidden
match.

A worker searches one fault at a time, and then checks again for other work.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from typing import cast

from django.db import transaction
from django.db.models import QuerySet

from pacman_engine.check.background_call import BackgroundCall
from pacman_engine.match.evidence import library_of
from pacman_engine.match.log import LogDoc
from pacman_engine.match.replay import parse_replay
from pacman_engine.match.timeout_search import (
    MAX_CPU_SECONDS,
    SEARCHED_KINDS,
    TeamTimeouts,
    is_timeout,
)
from pacman_engine.runtime.pinned import RuntimeMissing, image_for
from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.teams.diagnosis.timeout_location import Location
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.upload.archive import read_archive
from pymw_bridge.interpreter.timers import wall_timer
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Trial
from tournament.domain.games.libraries import load_library
from tournament.domain.tournaments.models import Entry, Fault, TimeoutSearch, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.visibility import public_jobs
from tournament.pipeline.submissions.trials import NICE
from tournament.results.fault_groups import cause_of_row, group_by_cause, source_location
from tournament.results.notices.result_notifications import notify_ranks
from tournament.results.standings.aggregates import OWN_FAULTS

KIND = "timeouts"
MAX_SEARCHES = 3
MAX_BLOCKING_SECONDS = 120.0
"""Wall-clock seconds after which a search gives way to other work, and starts again later."""
_UNFINISHED = (work.WorkState.QUEUED, work.WorkState.RUNNING)


def queue(*, tournament: Tournament) -> None:
    """Queue a search for each team that may have timeouts whose source line is unknown.

    Call this in the transaction that finishes the tournament.
    """
    if tournament.backend != METERED_BACKEND:
        return
    waiting = TimeoutSearch.objects.filter(entry__tournament=tournament, state__in=_UNFINISHED)
    faults = Fault.objects.filter(
        OWN_FAULTS,
        entry__tournament=tournament,
        kind__in=SEARCHED_KINDS,
        place="",
        is_searched=False,
    ).exclude(entry__in=waiting.values("entry"))
    if entries := sorted(faults.order_by().values_list("entry", flat=True).distinct()):
        TimeoutSearch.objects.bulk_create(TimeoutSearch(entry_id=entry) for entry in entries)
        transaction.on_commit(lambda: work_queue.wake_next(KIND))


def startable_searches(waiting: QuerySet[TimeoutSearch]) -> QuerySet[TimeoutSearch]:
    """Return the `waiting` searches that may start now.

    No search starts while a tournament or another search is running, or other work is waiting.
    """
    return waiting.none() if _has_other_work() or _running() else waiting


def run_search(search: TimeoutSearch) -> None:
    """Find the source line of the team's next timeout, unless other work has priority."""
    if _has_other_work() or any(work.started_before(other, search) for other in _running()):
        work.postpone(search)
        return
    waited = wall_timer()

    def give_way() -> None:
        if waited() > MAX_BLOCKING_SECONDS and _has_other_work():
            raise work.Preempted

    try:
        _search_next(search, work.postpone, give_way)
    except work.Preempted:
        work.postpone(search)
    work_queue.wake_next(KIND)


def run_whole_search(search: TimeoutSearch) -> None:
    """Locate the team's timeouts without pausing, as the `run` command has no other work."""
    while not search.is_over:
        _search_next(search, work.renew_lease, lambda: None)


def _has_other_work() -> bool:
    return (
        Tournament.objects.filter(state=TournamentState.RUNNING).exists()
        or Trial.objects.filter(state__in=_UNFINISHED).exists()
        or any(work_queue.has_due_rows(kind) for kind in work_queue.kinds() if kind.name != KIND)
    )


def _running() -> list[TimeoutSearch]:
    running = TimeoutSearch.objects.filter(state=work.WorkState.RUNNING)
    return [search for search in running if not work.is_abandoned(search)]


def _search_next(
    search: TimeoutSearch, release: Callable[[TimeoutSearch], None], watch: Callable[[], None]
) -> None:
    """Locate one timeout and call `release(search)`, or finish the search if none is left."""
    groups = _possible_timeouts(search.entry)
    fault = next(filter(None, map(_next_fault, groups)), None)
    if fault is None:
        _finish(search, groups)
        return
    location = _locate(fault, watch)
    with transaction.atomic():
        _lock_tournament(search)
        Fault.objects.filter(pk=fault.pk).update(is_searched=True)
        if location:
            _store([fault], location)
        release(search)


def _finish(search: TimeoutSearch, groups: list[list[Fault]]) -> None:
    """Finish the search. A timeout with no known source line gets its group's most common one."""
    # `_is_timeout` may read hundreds of logs, so it must run before the tournament is locked.
    inferred = [
        ([fault for fault in group if not fault.location and _is_timeout(fault)], location)
        for group in groups
        if (location := _inferred_location(group))
    ]
    with transaction.atomic():
        tournament = _lock_tournament(search)
        for faults, location in inferred:
            _store(faults, location)
        work.finish(search)
        notify_ranks(tournament)  # The notification names the line of the most frequent error.


def _lock_tournament(search: TimeoutSearch) -> Tournament:
    return Tournament.objects.select_for_update().get(pk=search.entry.tournament_id)


def _possible_timeouts(entry: Entry) -> list[list[Fault]]:
    """Return the team's possible timeouts, grouped by kind and by whether the match is public.

    In each group, faults at earlier moves come first, because they are quicker to reproduce.
    """
    faults = Fault.objects.filter(OWN_FAULTS, entry=entry, kind__in=SEARCHED_KINDS).order_by(
        "move", "pk"
    )
    public = set(faults.filter(public_jobs("match__job__")).values_list("pk", flat=True))
    groups = defaultdict(list)
    with_jobs = faults.select_related("match__job")
    for fault in with_jobs.defer("match__job__spec", "match__job__former", "match__fuel"):
        if fault.location or not fault.place:
            groups[fault.kind, fault.pk in public].append(fault)
    return list(groups.values())


def _next_fault(group: list[Fault]) -> Fault | None:
    if sum(fault.is_searched for fault in group) >= MAX_SEARCHES:
        return None
    return next((one for one in group if not one.is_searched and _is_timeout(one)), None)


def _inferred_location(group: list[Fault]) -> Location | None:
    found = [one for one in group if one.location and not one.location.get("is_inferred")]
    if not found:
        return None
    location = cast("Location", group_by_cause(found, cause_of_row)[0][0].location)
    return {**location, "is_inferred": True}


def _store(faults: list[Fault], location: Location) -> None:
    rows = Fault.objects.filter(pk__in=[fault.pk for fault in faults])
    rows.update(location=plain_document(location), place=source_location(location))


def _is_timeout(fault: Fault) -> bool:
    """Return True if the fault is a timeout.

    During start-up and in `final`, a timeout has the same kind as a crash, so the log decides.
    """
    try:
        return fault.kind in (FaultKind.MOVE_TIME, FaultKind.WARNINGS) or is_timeout(_log(fault))
    except store.Missing:
        return False


def _log(fault: Fault) -> LogDoc:
    job = fault.match.job
    sha256 = job.logs_of(fault.entry_id)
    log: LogDoc = json.loads(store.get(sha256))[fault.match.number - 1]
    return log


def _locate(fault: Fault, watch: Callable[[], None]) -> Location | None:
    """Run the team's code in the sandbox, and return where it timed out, if that can be found."""
    side = Side(fault.side)
    try:
        replay, log = parse_replay(store.get(fault.match.replay_sha256)), _log(fault)
        archive = read_archive(store.path(fault.entry.agent.sha256))
        library = load_library(library_of(replay))
        runtime = replay["evidence"]["runtime"]
        image = image_for(runtime["backend"], runtime["engine_version"], runtime)
    except store.Missing, RuntimeMissing:
        return None
    options = replay["evidence"]["options"][list(Side).index(side)]
    team = TeamTimeouts(archive, image, options, library=library)
    call = BackgroundCall(partial(team.locate, replay, side, log), NICE)
    return call.result(MAX_CPU_SECONDS, watch)
