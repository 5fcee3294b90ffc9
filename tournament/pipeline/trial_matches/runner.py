"""The part of the master's main loop that gives the free cores to trial matches.

A match that loses its core to a check or to a quicker trial is paused, so no work is lost. Waiting
matches are offered to lab machines, and taken back if a core on the server becomes free first.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import NamedTuple

from django.db import DatabaseError, InterfaceError, OperationalError

from pacman_engine.trials.plan import Document
from tournament.core.background import work
from tournament.domain.agents.models import Trial
from tournament.pipeline.submissions import trials

from .capacity import Capacity
from .computers import MAX_PAUSED, Attempt, Computers
from .open_trial import OpenTrial
from .order import Tier

GRACE_SECONDS = 5.0
"""The time for which a match keeps its core against other trials. Most matches end before that."""
LAB_OFFERS = 8
"""The number of matches that wait for a lab machine. Any number of them can be running there."""
IDLE_SECONDS = 300.0
"""The time without trials after which the processes end, to free their memory."""


class _Turn(NamedTuple):
    trial: OpenTrial
    match: Document

    @property
    def attempt(self) -> Attempt | None:
        return self.trial.attempts.get(self.match["seed"])

    def withdraw(self) -> None:
        if self.attempt:
            self.trial.withdraw(self.match["seed"])


class TrialRunner:
    """Schedules trial matches on the server's free cores and on lab machines.

    `wake` is called when a match ends. `has_practice()` is true while practice is being played.
    """

    activity = "scheduling trial matches"

    def __init__(
        self,
        workers: int,
        wake: Callable[[], None],
        has_practice: Callable[[], bool] = lambda: False,
    ) -> None:
        self._capacity = Capacity(workers, has_practice)
        self._computers = Computers(workers, wake)
        self._trials: dict[int, OpenTrial] = {}
        self._stepped_at = self._worked_at = time.monotonic()

    def step(self) -> bool:
        now = time.monotonic()
        for attempt in self._attempts():
            attempt.add_time(now - self._stepped_at)
        self._stepped_at = now
        self._for_each_trial(OpenTrial.collect)
        self._read_queue()
        if not self._trials:
            if now - self._worked_at > IDLE_SECONDS:
                self._computers.close()
            return False
        self._worked_at = now
        may_start = not work.is_backing_off(Trial)
        if may_start:
            try:
                self._assign()
            finally:  # A statement may have waited for long before a new match began.
                self._stepped_at = time.monotonic()
        self._for_each_trial(OpenTrial.keep_or_release)
        return may_start or bool(self._attempts())

    def close(self) -> None:
        """Stop all matches and release the trials' leases. If that fails, process exit does so."""
        self._for_each_trial(OpenTrial.withdraw_all)
        self._computers.close()
        with suppress(DatabaseError):
            self._for_each_trial(OpenTrial.keep_or_release)
        self._trials.clear()

    def _attempts(self) -> list[Attempt]:
        return [one for trial in self._trials.values() for one in trial.attempts.values()]

    def _read_queue(self) -> None:
        """Load new trials and drop ended ones. No trial is reread: only this process edits them."""
        found = trials.playable({pk for pk, trial in self._trials.items() if trial.is_claimed})
        for pk, trial in list(self._trials.items()):
            if pk not in found or trial.row.is_over:  # Staff can queue a failed trial again.
                with self._guarded(trial):
                    trial.withdraw_all()
                    trial.keep_or_release()
                self._trials.pop(pk, None)
        rows = Trial.objects.select_related("agent__check_row")
        for row in rows.in_bulk(found.keys() - self._trials.keys()).values():
            self._trials[row.pk] = OpenTrial(row)
        for pk, trial in self._trials.items():
            trial.is_replaced = found[pk]

    def _assign(self) -> None:
        playing = sum(not (one.is_in_lab or one.is_paused) for one in self._attempts())
        slots = self._capacity.slots(playing)
        uses_lab = slots.may_use_lab and self._computers.has_lab
        turns = []
        for turn in self._turns():
            attempt = turn.attempt
            if attempt and attempt.is_in_lab and not uses_lab:
                turn.withdraw()
            elif attempt and attempt.is_in_lab and not attempt.is_offer:
                continue
            turns.append(turn)
        chosen, others = turns[: slots.on_server], turns[slots.on_server :]
        started = [one for one in others if one.attempt and not one.attempt.is_in_lab]
        self._pause(started, min(MAX_PAUSED, slots.in_memory - len(chosen)))
        for turn in chosen:
            self._run_on_server(turn)
        if uses_lab:
            self._offer([one for one in others if not one.attempt or one.attempt.is_in_lab])

    def _turns(self) -> list[_Turn]:
        """Return the unfinished matches by priority. Within a `Tier`, started ones come first."""
        keyed = []
        for pk, trial in self._trials.items():
            usage = trial.usage()
            for number, match in enumerate(trial.waiting):
                attempt = trial.attempts.get(match["seed"])
                tier, seconds = usage.turn(is_next=number == 0)
                started = attempt if attempt and not attempt.is_in_lab else None
                has_grace = started and not started.is_paused and started.seconds < GRACE_SECONDS
                goes_on = started and tier is not Tier.FIRST_RESULT
                key = (not has_grace, tier, not goes_on, seconds, pk, number)
                keyed.append((key, _Turn(trial, match)))
        return [turn for _, turn in sorted(keyed, key=lambda pair: pair[0])]

    def _pause(self, turns: Sequence[_Turn], most: int) -> None:
        for place, turn in enumerate(turns):
            if place < most and turn.attempt:
                turn.attempt.set_paused(True)
            else:
                turn.withdraw()

    def _run_on_server(self, turn: _Turn) -> None:
        if turn.attempt and not turn.attempt.is_in_lab:
            turn.attempt.set_paused(False)
        else:
            turn.withdraw()
            self._start(turn, in_lab=False)

    def _offer(self, turns: Sequence[_Turn]) -> None:
        for place, turn in enumerate(one for one in turns if one.trial.suits_lab(one.match)):
            if place >= LAB_OFFERS:
                turn.withdraw()
            elif not turn.attempt:
                self._start(turn, in_lab=True)

    def _start(self, turn: _Turn, *, in_lab: bool) -> None:
        with self._guarded(turn.trial):
            turn.trial.start(turn.match, self._computers, in_lab=in_lab)

    def _for_each_trial(self, action: Callable[[OpenTrial], None]) -> None:
        for trial in list(self._trials.values()):
            with self._guarded(trial):
                action(trial)

    @contextmanager
    def _guarded(self, trial: OpenTrial) -> Iterator[None]:
        """Catch an error in the block and record it on `trial`. A database outage is re-raised."""
        try:
            yield
        except OperationalError, InterfaceError:
            raise
        except work.LeaseLost:
            trial.withdraw_all()
            trial.is_claimed = False
            self._trials.pop(trial.row.pk, None)
        except Exception as error:
            trial.record_error(error)
