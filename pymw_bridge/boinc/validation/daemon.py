"""The master's loop over a store: BOINC's transitioner, validator and file deleter in one.

Every step does a bounded amount of work, whatever waits. Whatever belongs together is written in
one transaction, so the daemon may be killed anywhere and goes on where it was.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path

from pymw_bridge.boinc.rows import InputFile, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import FileDeleteState
from pymw_bridge.boinc.store import Store, StoreUnavailable
from pymw_bridge.boinc.transfer.uploads import discard
from pymw_bridge.boinc.validation.output_check import Examiner, Finding, Judge
from pymw_bridge.boinc.validation.quorum import Electorate
from pymw_bridge.boinc.validation.transitioner import Transition, is_viable, transition
from pymw_bridge.boinc.validation.trust import SERVER_OWNER, Mark
from pymw_bridge.boinc.validation.updates import conclude

__all__ = ["Daemon", "Progress", "Workload"]

_log = logging.getLogger(__name__)

_LATER = 60.0  # seconds until a workunit that made trouble is looked at again

OnDistrust = Callable[[int, str, list[Workunit]], None]


@dataclass(frozen=True, slots=True)
class Workload:
    """How much one step does at most: workunits in a transaction, such transactions, results
    examined, workunits whose files are deleted."""

    batch: int = 100
    batches: int = 10
    validations: int = 32
    deletions: int = 100


@dataclass(frozen=True, slots=True)
class Progress:
    """What a step did, in workunits; `more`: it left something that can be done at once."""

    expired: int = 0
    transitioned: int = 0
    validated: int = 0
    deleted: int = 0
    more: bool = False


class _ChangedMeanwhile(Exception):
    """A result is no longer what a decision rests on."""


class Daemon:
    """See the module. One per project, used by one thread; web processes use the store meanwhile.

    `outputs` says where a result's output lies. `admitted` says which of some owners' hosts may
    take part (default: all). `delete` gets the output of every result and every input file of a
    workunit that is done with, some of them more than once; it must bear files that are gone, and
    keep input files that others need (default: outputs are deleted, input files are not).

    `on_distrust(host, reason, workunits)` is called when a host is caught lying, with the
    workunits that too few others confirm, or had another canonical result by it; inside the
    transaction that says so, which may be run again: what it writes to the same database is
    written exactly once.
    """

    def __init__(
        self,
        store: Store,
        judge: Judge,
        settings: ProjectSettings,
        *,
        outputs: Callable[[Result], Path],
        on_distrust: OnDistrust | None = None,
        admitted: Callable[[Collection[int]], Collection[int]] | None = None,
        delete: Callable[[InputFile | Path], None] | None = None,
        workload: Workload = Workload(),
    ) -> None:
        self._store = store
        self._examiner = Examiner(judge, outputs)
        self._settings = settings
        self._outputs = outputs
        self._on_distrust = on_distrust
        self._admitted = admitted
        self._delete = delete or _delete_output
        self._workload = workload

    def step(self, now: float) -> Progress:
        """Do what can be done now. StoreUnavailable: try again later, nothing is lost."""
        load = self._workload
        expired = self._store.wake_expired(now=now)
        transitioned = self._transition_due(now)
        validated = self._validate_waiting(now)
        deleted = self._delete_ended(now)
        more = (
            transitioned == load.batch * load.batches
            or validated == load.validations
            or deleted == load.deletions
        )
        return Progress(expired, transitioned, validated, deleted, more)

    # Transitions.

    def _transition_due(self, now: float) -> int:
        done = 0
        for _ in range(self._workload.batches):
            count = self._transition_batch(now)
            done += count
            if count < self._workload.batch:
                break
        return done

    def _transition_batch(self, now: float) -> int:
        """All of a batch in one transaction; if that fails, each in its own."""
        try:
            return self._store.atomically(lambda: self._transition(self._due(now), now))
        except StoreUnavailable:
            raise
        except _ChangedMeanwhile:
            pass
        except Exception:
            _log.exception("could not process the workunits as one batch; trying them one by one")
        due = self._store.atomically(lambda: self._due(now))
        for workunit in due:
            self._carefully(workunit.id, now, partial(self._transition_one, workunit.id, now))
        return len(due)

    def _due(self, now: float) -> list[Workunit]:
        return self._store.due(now=now, limit=self._workload.batch)

    def _transition_one(self, number: int, now: float) -> None:
        workunit = self._store.lock_workunit(number)
        if workunit is not None:
            self._transition([workunit], now)

    def _transition(self, due: Sequence[Workunit], now: float) -> int:
        results = self._store.results_of([workunit.id for workunit in due])
        moves = [
            transition(workunit, results.get(workunit.id, []), now=now, settings=self._settings)
            for workunit in due
        ]
        self._write(moves)
        return len(due)

    def _write(self, moves: Sequence[Transition]) -> None:
        """Write transitions, inside a transaction that ends if a result was sent meanwhile."""
        changed = [result for move in moves for result in move.changed]
        was = {number: state for move in moves for number, state in move.was.items()}
        if changed and len(self._store.save_results(changed, was=was)) < len(changed):
            raise _ChangedMeanwhile
        self._store.save_workunits([move.workunit for move in moves])
        new = [result for move in moves for result in move.new]
        if new:
            self._store.add_results(new)
        self._mark(mark for move in moves for mark in move.marks)

    def _mark(self, marks: Iterable[Mark]) -> None:
        """By ascending host, so that nobody waits for a lock in a circle."""
        for mark in sorted(marks, key=lambda mark: mark.host):
            fields = asdict(mark)
            self._store.judge_host(fields.pop("host"), **fields)

    def _carefully(self, number: int, now: float, work: Callable[[], None]) -> None:
        """Run a transaction on one workunit; if it fails, this workunit waits, and no other."""
        try:
            self._store.atomically(work)
        except StoreUnavailable:
            raise
        except _ChangedMeanwhile:
            _log.debug("workunit %s changed during processing; retrying on the next pass", number)
        except Exception:
            _log.exception("could not process workunit %s; retrying in a minute", number)
            self._store.atomically(lambda: self._put_off(number, now))

    def _put_off(self, number: int, now: float) -> None:
        workunit = self._store.lock_workunit(number)
        if workunit is not None:
            self._store.save_workunits([_later(workunit, now)])

    # Validation.

    def _validate_waiting(self, now: float) -> int:
        """Look at new results and decide. Outputs are read outside any transaction."""
        waiting = self._store.to_validate(limit=self._workload.validations)
        results = self._store.results_of([workunit.id for workunit in waiting])
        findings = self._examiner.examine(waiting, results)
        for workunit in waiting:
            self._carefully(workunit.id, now, partial(self._conclude, workunit.id, now, findings))
        return len(waiting)

    def _conclude(self, number: int, now: float, findings: Mapping[int, Finding | None]) -> None:
        """Write what the findings mean for a workunit. Its lock keeps reports away."""
        workunit = self._store.lock_workunit(number)
        if workunit is None:
            return
        results = self._store.results_of([number]).get(number, [])
        found = {key: finding for key, finding in findings.items() if finding is not None}
        voters = self._electorate(results)
        move = conclude(workunit, results, found, voters, now=now, settings=self._settings)
        if any(result.id in findings and result.id not in found for result in results):
            move = replace(move, workunit=_later(move.workunit, now))
        self._write([move])
        overturned = [workunit] if workunit.canonical not in (0, move.workunit.canonical) else []
        for host, reason in move.distrusted:
            self._distrust(host, reason, overturned)

    def _electorate(self, results: Sequence[Result]) -> Electorate:
        viable = [result for result in results if is_viable(result)]
        owners = {result.owner for result in viable}
        return Electorate(
            # Locked, so that nobody distrusts one of them before this decision can be found.
            hosts=self._store.hosts({result.host for result in viable}, lock=True),
            established=self._store.established(owners),
            admitted=self._admitted(owners) if self._admitted else None,
        )

    def _distrust(self, number: int, reason: str, overturned: list[Workunit]) -> None:
        host = self._store.host(number, lock=True)
        if host is None or host.distrusted:
            return
        if host.owner == SERVER_OWNER:
            _log.error(
                "one of this server's own results was rejected, which indicates a bug: %s", reason
            )
            return
        _log.warning("results from host %s are no longer accepted: %s", number, reason)
        self._store.distrust_host(number, reason=reason)
        if self._on_distrust is not None:
            unconfirmed = self._store.unconfirmed_without(number)
            self._on_distrust(number, reason, [*unconfirmed, *overturned])

    # Deletion.

    def _delete_ended(self, now: float) -> int:
        ended = self._store.to_delete(limit=self._workload.deletions)
        results = self._store.results_of([workunit.id for workunit in ended])
        for workunit in ended:
            attempts = results.get(workunit.id, [])
            state = self._delete_files(workunit, attempts)
            self._carefully(workunit.id, now, partial(self._deleted, workunit.id, state))
        return len(ended)

    def _delete_files(self, workunit: Workunit, results: Sequence[Result]) -> FileDeleteState:
        try:
            for result in results:
                self._delete(self._outputs(result))
            for file in workunit.files:
                self._delete(file)
        except Exception:
            _log.exception("could not delete the files of workunit %s", workunit.name)
            return FileDeleteState.ERROR
        return FileDeleteState.DONE

    def _deleted(self, number: int, state: FileDeleteState) -> None:
        workunit = self._store.lock_workunit(number)
        if workunit is None:
            return
        results = [
            replace(result, file_delete_state=state)
            for result in self._store.results_of([number]).get(number, [])
            if result.file_delete_state == FileDeleteState.READY
        ]
        was = {result.id: (int(result.server_state), int(result.outcome)) for result in results}
        self._store.save_results(results, was=was)
        self._store.save_workunits([replace(workunit, file_delete_state=state)])


def _later(workunit: Workunit, now: float) -> Workunit:
    """The workunit as one that made trouble: nothing looks at it for a minute."""
    return replace(workunit, need_validate=False, transition_time=now + _LATER)


def _delete_output(file: InputFile | Path) -> None:
    if isinstance(file, Path):
        discard(file)
