"""BOINC's transitioner, validator and file deleter, combined into one loop that the master runs.

Each step does a limited amount of work, however large the backlog is. Related changes are written
in one transaction, so the daemon can be killed at any point and resume afterwards.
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
from pymw_bridge.boinc.validation.quorum import QuorumContext
from pymw_bridge.boinc.validation.transitioner import Transition, is_viable, transition
from pymw_bridge.boinc.validation.trust import SERVER_OWNER, HostUpdate
from pymw_bridge.boinc.validation.validator import apply_findings

__all__ = ["Daemon", "Progress", "Workload"]

_log = logging.getLogger(__name__)

_RETRY_DELAY = 60.0  # seconds before a workunit is retried after an error

OnDistrust = Callable[[int, str, list[Workunit]], None]


@dataclass(frozen=True, slots=True)
class Workload:
    """Limits for one step of the daemon.

    `batch` is the number of workunits per transitioner transaction, and `batches` is the number of
    those transactions. `validations` and `deletions` are the numbers of workunits to validate and
    to delete files for.
    """

    batch: int = 100
    batches: int = 10
    validations: int = 32
    deletions: int = 100


@dataclass(frozen=True, slots=True)
class Progress:
    """The number of workunits that each phase processed. `more` is True if more work is ready."""

    expired: int = 0
    transitioned: int = 0
    validated: int = 0
    deleted: int = 0
    more: bool = False


class _ChangedMeanwhile(Exception):
    """A result changed after the daemon read it, so the daemon's decision is out of date."""


class Daemon:
    """Runs the transitioner, the validator and the file deleter for one project.

    Use one instance per project, from one thread. Web processes may use the store concurrently.

    - `outputs` returns the path of a result's output.
    - `admitted` takes owner IDs and returns those whose hosts may take part. By default, all may.
    - `delete` is called with every output and input file of a finished workunit, possibly more than
      once. It must tolerate missing files and keep input files that other workunits need. By
      default, only outputs are deleted.
    - `on_distrust(host, reason, workunits)` is called when a host is caught returning a false
      result. `workunits` lists the workunits that are unconfirmed once this host's results are
      ignored. It also includes any workunit whose accepted result has just been overturned.

    `on_distrust` runs inside the transaction that marks the host as distrusted. If that transaction
    is retried, the callback runs again. Its writes to the store's database still take effect only
    once, because the failed attempt is rolled back.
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
        """Run one bounded pass of the transitioner, the validator and the file deleter.

        If StoreUnavailable is raised, nothing is lost and the step can be retried.
        """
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
        """Transition due workunits in one transaction, or one by one if that fails."""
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
            self._run_isolated(workunit.id, now, partial(self._transition_one, workunit.id, now))
        return len(due)

    def _due(self, now: float) -> list[Workunit]:
        return self._store.due(now=now, limit=self._workload.batch)

    def _transition_one(self, number: int, now: float) -> None:
        workunit = self._store.lock_workunit(number)
        if workunit is not None:
            self._transition([workunit], now)

    def _transition(self, due: Sequence[Workunit], now: float) -> int:
        results = self._store.results_of([workunit.id for workunit in due])
        transitions = [
            transition(workunit, results.get(workunit.id, []), now=now, settings=self._settings)
            for workunit in due
        ]
        self._write(transitions)
        return len(due)

    def _write(self, transitions: Sequence[Transition]) -> None:
        """Save the computed changes to workunits, their results and their hosts.

        Raises `_ChangedMeanwhile` to abort the transaction if a result has changed since it was
        read.
        """
        changed = [result for change in transitions for result in change.changed]
        was = {number: state for change in transitions for number, state in change.was.items()}
        if changed and len(self._store.save_results(changed, was=was)) < len(changed):
            raise _ChangedMeanwhile
        self._store.save_workunits([change.workunit for change in transitions])
        new = [result for change in transitions for result in change.new]
        if new:
            self._store.add_results(new)
        self._update_hosts(update for change in transitions for update in change.host_updates)

    def _update_hosts(self, updates: Iterable[HostUpdate]) -> None:
        """Update the hosts' records in ascending ID order, to avoid deadlocks."""
        for update in sorted(updates, key=lambda update: update.host):
            fields = asdict(update)
            self._store.record_outcomes(fields.pop("host"), **fields)

    def _run_isolated(self, number: int, now: float, work: Callable[[], None]) -> None:
        """Run `work` in its own transaction, so that an error postpones only this workunit."""
        try:
            self._store.atomically(work)
        except StoreUnavailable:
            raise
        except _ChangedMeanwhile:
            _log.debug("workunit %s changed during processing; retrying on the next pass", number)
        except Exception:
            _log.exception("could not process workunit %s; retrying in a minute", number)
            self._store.atomically(lambda: self._postpone(number, now))

    def _postpone(self, number: int, now: float) -> None:
        workunit = self._store.lock_workunit(number)
        if workunit is not None:
            self._store.save_workunits([_postponed(workunit, now)])

    # Validation.

    def _validate_waiting(self, now: float) -> int:
        """Validate the workunits with new results, reading outputs outside any transaction."""
        waiting = self._store.to_validate(limit=self._workload.validations)
        results = self._store.results_of([workunit.id for workunit in waiting])
        findings = self._examiner.examine(waiting, results)
        for workunit in waiting:
            self._run_isolated(
                workunit.id, now, partial(self._apply_findings, workunit.id, now, findings)
            )
        return len(waiting)

    def _apply_findings(
        self, number: int, now: float, findings: Mapping[int, Finding | None]
    ) -> None:
        """Validate one workunit using the `findings` from its output files, and save the changes.

        Locking the workunit blocks concurrent reports from clients.
        """
        workunit = self._store.lock_workunit(number)
        if workunit is None:
            return
        results = self._store.results_of([number]).get(number, [])
        found = {key: finding for key, finding in findings.items() if finding is not None}
        context = self._quorum_context(results)
        change = apply_findings(workunit, results, found, context, now=now, settings=self._settings)
        if any(result.id in findings and result.id not in found for result in results):
            change = replace(change, workunit=_postponed(change.workunit, now))
        self._write([change])
        overturned = [workunit] if workunit.canonical not in (0, change.workunit.canonical) else []
        for host, reason in change.distrusted:
            self._distrust(host, reason, overturned)

    def _quorum_context(self, results: Sequence[Result]) -> QuorumContext:
        viable = [result for result in results if is_viable(result)]
        owners = {result.owner for result in viable}
        return QuorumContext(
            # Lock the hosts, so that none can be distrusted before this decision is visible to
            # other transactions.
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
            self._run_isolated(workunit.id, now, partial(self._record_deletion, workunit.id, state))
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

    def _record_deletion(self, number: int, state: FileDeleteState) -> None:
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


def _postponed(workunit: Workunit, now: float) -> Workunit:
    """Return a copy of the workunit that is not processed again for a minute."""
    return replace(workunit, need_validate=False, transition_time=now + _RETRY_DELAY)


def _delete_output(file: InputFile | Path) -> None:
    if isinstance(file, Path):
        discard(file)
