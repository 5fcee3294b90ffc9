"""Store queries for creating, locking, updating and deleting workunits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from pymw_bridge.boinc.rows import Workunit
from pymw_bridge.boinc.states import AssimilateState, FileDeleteState, ServerState
from pymw_bridge.boinc.store.results import Results
from pymw_bridge.boinc.store.tables import update_statement

__all__ = ["Workunits"]

_MUTABLE_COLUMNS = (
    *("needs_trusted", "min_quorum", "target_nresults", "delay_bound", "transition_time"),
    *("max_error_results", "max_total_results", "max_success_results"),
    *("need_validate", "canonical", "error_mask", "assimilate_state", "file_delete_state"),
)
_SAVE = update_statement(Workunit, _MUTABLE_COLUMNS)
_PURGE_CANDIDATES = f"""
    SELECT id FROM Workunit WHERE assimilate_state = {AssimilateState.DONE:d}
    AND file_delete_state = {FileDeleteState.DONE:d} AND created < ? AND id > ?
    ORDER BY id LIMIT ?"""
_EXPIRED = f"""
    SELECT DISTINCT workunit FROM Result
    WHERE server_state = {ServerState.IN_PROGRESS:d} AND deadline < ?"""


class Workunits(Results):
    _REMOVAL: tuple[str, ...] = (
        "DELETE FROM InputFile WHERE workunit IN ()",
        "DELETE FROM Result WHERE workunit IN ()",
        "DELETE FROM Workunit WHERE id IN ()",
    )

    def add_workunits(self, workunits: Sequence[Workunit]) -> list[Workunit]:
        """Insert workunits with their input files. Raises ValueError for a name or key in use."""
        table, files = self._tables.workunits, self._tables.input_files

        def add() -> list[Workunit]:
            self._check_keys_free(workunits)
            self._db.change_many(table.insertion(), [table.values(one) for one in workunits])
            named = "SELECT name, id FROM Workunit WHERE name IN ()"
            numbers: dict[str, int] = dict(
                self._db.rows(named, among=[one.name for one in workunits])
            )
            rows = [
                [numbers[one.name], self._db.place(index), *files.values(file)]
                for one in workunits
                for index, file in enumerate(one.files)
            ]
            self._db.change_many(files.insertion("workunit", "place"), rows)
            return [replace(one, id=numbers[one.name]) for one in workunits]

        try:
            return self._db.atomically(add)
        except self._db.integrity_error as error:
            raise ValueError(f"a workunit with this name already exists: {error}") from error

    def workunits_by_key(self, keys: Collection[str]) -> dict[str, Workunit]:
        """Return the newest workunit for each key, without input files."""
        wanted = {key for key in keys if key}
        found = self._tables.workunits.find("key IN () ORDER BY id", among=wanted)
        return {workunit.key: workunit for workunit in found if workunit.key in wanted}

    def workunit(self, workunit_id: int) -> Workunit | None:
        """Return the workunit with this ID, including its input files, or None."""
        return next(iter(self._with_files("id = ?", workunit_id)), None)

    def lock_workunit(self, workunit_id: int) -> Workunit | None:
        """Lock a workunit for the transaction and return it without input files, or None."""
        return self._tables.workunits.first("id = ?", [workunit_id], self._db.for_update())

    def wake(self, workunits: Iterable[int], *, now: float) -> None:
        """Make these workunits due for the transitioner immediately.

        If the master process has locked a workunit, this method waits for the lock, even if the
        workunit is already due. The master may have read the workunit's results before a client's
        new report was saved. Without the wait, the master could then mark the workunit as processed
        and miss the report.
        """
        # The condition is not in the WHERE clause, because unchanged rows must be locked too.
        at_once = "CASE WHEN transition_time > ? THEN ? ELSE transition_time END"
        update = f"UPDATE Workunit SET transition_time = {at_once} WHERE id IN ()"
        self._db.change(update, [now, now], among=list(workunits))

    def wake_expired(self, *, now: float) -> int:
        """Make the workunits with overdue results due, and return how many changed."""
        numbers = [number for (number,) in self._db.rows(_EXPIRED, [now])]
        wake = "UPDATE Workunit SET transition_time = ? WHERE transition_time > ? AND id IN ()"
        return self._db.change(wake, [now, now], among=numbers)

    def due(self, *, now: float, limit: int) -> list[Workunit]:
        """Lock and return the due workunits, oldest first and without input files."""
        due = "transition_time <= ? ORDER BY transition_time, id LIMIT ?"
        lock = self._db.for_update(skip=True)
        return self._tables.workunits.find(f"{due}{lock}", [now, limit])

    def to_validate(self, *, limit: int) -> list[Workunit]:
        """Return the workunits that need validation, with input files and without locks."""
        return self._with_files("need_validate = 1 ORDER BY id LIMIT ?", limit)

    def to_assimilate(self, *, limit: int) -> list[Workunit]:
        """Return the workunits that are ready for assimilation. Input files are not loaded."""
        ready = f"assimilate_state = {AssimilateState.READY:d} ORDER BY id LIMIT ?"
        return self._tables.workunits.find(ready, [limit])

    def to_delete(self, *, limit: int) -> list[Workunit]:
        ready = f"file_delete_state = {FileDeleteState.READY:d} ORDER BY id LIMIT ?"
        return self._with_files(ready, limit)

    def purge_candidates(self, *, created_before: float, after: int, limit: int) -> list[int]:
        """Return the ascending IDs of assimilated workunits whose files have been deleted.

        Only workunits with an ID above `after` that were created before `created_before` are
        included. The rows are not locked.
        """
        return [
            number for (number,) in self._db.rows(_PURGE_CANDIDATES, [created_before, after, limit])
        ]

    def remove_workunits(self, numbers: Collection[int]) -> None:
        """Delete the rows of workunits, their results and their input files.

        Unknown IDs are ignored.

        Hosts, owners and their credit are kept. IDs may be reused later, but names are never
        reused.
        """

        def remove() -> None:
            locked = f"SELECT id FROM Workunit WHERE id IN () ORDER BY id{self._db.for_update()}"
            self._db.rows(locked, among=numbers)  # lock the workunits before their dependent rows
            for statement in self._REMOVAL:
                self._db.change(statement, among=numbers)

        self._db.atomically(remove)

    def save_workunits(self, workunits: Sequence[Workunit]) -> None:
        """Save the mutable fields: `needs_trusted`, the quorum, limits, states and times."""
        values = self._tables.workunits.values
        ordered = sorted(workunits, key=lambda workunit: workunit.id)
        self._db.change_many(_SAVE, [[*values(one, _MUTABLE_COLUMNS), one.id] for one in ordered])

    def _check_keys_free(self, workunits: Iterable[Workunit]) -> None:
        """Raise ValueError if a key is duplicated or in use.

        A key becomes free again when its workunit ends in an error.
        """
        wanted = Counter(one.key for one in workunits if one.key)
        alive = self._db.rows(
            "SELECT key FROM Workunit WHERE error_mask = 0 AND key IN ()", among=wanted
        )
        taken = wanted.keys() & {key for (key,) in alive} | {
            key for key in wanted if wanted[key] > 1
        }
        if taken:
            raise ValueError(f"a workunit with this key already exists: {min(taken)}")

    def _with_files(self, condition: str, *parameters: object) -> list[Workunit]:
        workunits = self._tables.workunits.find(condition, parameters)
        files = self.input_files([workunit.id for workunit in workunits])
        for workunit in workunits:
            workunit.files = files.get(workunit.id, ())
        return workunits
