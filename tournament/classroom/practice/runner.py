"""Running practice matches from the master process.

Practice uses a pool of local processes, so it never sends a team's code to another machine, even if
tournaments are computed elsewhere. The pool exists only while no tournament is running, so a new
tournament gets all cores immediately. Interrupted practice matches are restarted afterwards.
"""

from __future__ import annotations

import json
import logging
import time
from collections import Counter, deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from django.db import transaction
from django.utils import timezone

from pacman_engine.runtime.versions import METERED_BACKEND
from pacman_engine.trials.comparison import Result
from pymw_bridge import Master, get_interface
from tournament.core.background import work
from tournament.core.failures import blame, outages
from tournament.core.files import store
from tournament.domain.tournaments.transitions import move
from tournament.pipeline.dispatch.job_tasks import PymwTask, job_timeout

from . import opponents, selectors, services
from .models import Practice, PracticeMatch, PracticeState

log = logging.getLogger(__name__)

PRACTICE_TASK = "pacman_engine.errands:practise"
NICE = 15
MATCHES_PER_WORKER = 2
MAX_FAILURES = 3  # consecutive failures of one practice
_PLAYING = "playing practice matches"


def local_master(workers: int) -> Master:
    return Master(get_interface("multicore", workers=workers, nice=NICE), remember=0)


class PracticeRunner:
    """The part of the master's main loop that runs queued practice matches.

    `wake` is called when a match ends, and may be called from any thread.
    """

    activity = "scheduling practice matches"

    def __init__(
        self,
        workers: int,
        wake: Callable[[], None],
        create_master: Callable[[int], Any] = local_master,
    ) -> None:
        self._workers, self._wake, self._create_master = workers, wake, create_master
        self._pymw: Any = None
        # The submitted matches that are not yet stored, as (index, task) pairs by practice ID.
        self._pending: dict[int, deque[tuple[int, PymwTask]]] = {}
        self._failures: Counter[int] = Counter()
        self._backoff_until = 0.0

    def step(self) -> bool:
        for key in list(self._pending):
            self._collect(key)
        queue = selectors.queue()
        if not queue or selectors.running_tournaments().exists():
            self.close()
            return False
        for key in self._pending.keys() - {practice.pk for practice in queue}:
            self._drop(key)
        if time.monotonic() < self._backoff_until:
            return True
        free = MATCHES_PER_WORKER * self._workers - sum(map(len, self._pending.values()))
        for practice in queue:
            free -= self._submit_matches(practice, free)
        return True

    def is_playing(self) -> bool:
        return any(self._pending.values())

    def close(self) -> None:
        if self._pymw is not None:
            self._pymw.leave()
        self._pymw = None
        self._pending.clear()

    def _drop(self, key: int) -> None:
        for _, task in self._pending.pop(key):
            task.cancel()

    def _collect(self, key: int) -> None:
        """Store the finished matches of one practice request, strictly in their planned order.

        A comparison of two submissions can stop as soon as the stored results are conclusive.
        Storing matches as they finish would give short matches too much weight in that decision.
        """
        pending = self._pending[key]
        while pending and pending[0][1].done():
            index, task = pending[0]
            try:
                result = task.result()
            except Exception as error:
                with suppress(blame.StillRunning):
                    self._record_failure(key, error)
                    self._drop(key)
                return None
            if not record_match(key, index, result):
                return self._drop(key)
            pending.popleft()
            del self._failures[key]
            outages.clear(_PLAYING)

    def _record_failure(self, key: int, error: Exception) -> None:
        if cause := blame.site_cause(error):
            outages.report(_PLAYING, cause)
            self._backoff_until = time.monotonic() + work.BACKOFF.total_seconds()
            return
        log.warning("practice %s: could not play a match: %s", key, error)
        self._failures[key] += 1
        if self._failures[key] >= MAX_FAILURES:
            del self._failures[key]
            _fail(Practice(pk=key), "The server could not play a match.")

    def _submit_matches(self, practice: Practice, free: int) -> int:
        first = practice.played + len(self._pending.get(practice.pk, ()))
        indexes = range(first, min(practice.planned, first + free))
        try:
            for index in indexes:
                task = self._submit(practice, index)
                self._pending.setdefault(practice.pk, deque()).append((index, task))
        except store.Missing:
            _fail(practice, "A submission or the library is missing from the site's storage.")
        return len(indexes)

    def _submit(self, practice: Practice, index: int) -> PymwTask:
        agent, setup = practice.match_at(index)
        opponent = opponents.for_match(practice, setup)
        board, layout = practice.boards[setup.board]
        match = {"board": board, "layout": layout, "side": str(setup.side), "seed": setup.seed}
        match |= {**practice.conditions, "name": str(agent), "opponent": str(opponent)}
        files = {"team.zip": agent.sha256, "opponent.zip": opponent.archive_sha256()}
        paths = [(str(store.path(sha256)), name) for name, sha256 in files.items()]
        if library := practice.conditions.get("library"):
            paths.append((str(store.path(library)), f"{library}.zip"))
        self._pymw = self._pymw or self._create_master(self._workers)
        task: PymwTask = self._pymw.submit_task(
            PRACTICE_TASK,
            input_data=(match, [*files], practice.image),
            data_files=paths,
            timeout=job_timeout({**practice.conditions, "backend": METERED_BACKEND}, matches=1),
        )
        task.add_done_callback(lambda _: self._wake())
        return task


def _fail(practice: Practice, why: str) -> None:
    why = f"{why} This was not caused by your code."
    services.end(practice=practice, state=PracticeState.FAILED, why=why)


@transaction.atomic
def record_match(key: int, index: int, result: dict[str, Any]) -> bool:
    """Store a practice match's result, and mark its practice request as done if it is complete.

    Returns False, storing nothing, if the request has ended or another master stored the match.
    """
    practice = Practice.objects.select_for_update().filter(pk=key).first()
    if practice is None or not practice.is_open or practice.played != index:
        return False
    replay, own = result["replay"], practice.match_at(index)[1].side
    practice.played += 1
    practice.progressed_at = timezone.now()
    practice.save(update_fields=["played", "progressed_at"])
    PracticeMatch.objects.create(
        practice=practice,
        number=practice.played,
        **Result.of(replay, own)._asdict(),
        opponent_forfeited=Result.of(replay, own.other).forfeited,
        seconds=result["seconds"],
        replay_sha256=_store_json(replay),
        logs=_store_json([result["logs"][own]]),
        partner_logs=_store_json([result["logs"][own.other]]) if practice.partner_id else "",
    )
    matches = list(practice.matches.all())
    comparison = selectors.comparison_of(practice, matches)
    if comparison and comparison.is_over:
        move(practice, PracticeState.DONE, outcome=comparison.document()["headline"])
    elif practice.played == practice.planned:
        move(practice, PracticeState.DONE, outcome=selectors.tally_text(matches))
    return True


def _store_json(document: Any) -> str:
    return store.put(json.dumps(document).encode(), compress=True)
