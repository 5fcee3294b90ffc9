"""Store queries for results: the queue of unsent results, assignments and reports."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence

from pymw_bridge.boinc.rows import Assignment, InputFile, Recipient, Result
from pymw_bridge.boinc.states import LOST_OUTCOMES, Reach, ServerState, ValidateState
from pymw_bridge.boinc.store.tables import StoreMixin, columns, update_statement

__all__ = ["Results"]

_MUTABLE_COLUMNS = columns(Result, "id", "name", "workunit", "created", "priority", "reach")
_VALIDATOR_DEFAULTS = {
    "validate_state": ValidateState.INIT,
    "digest": "",
    "faults": False,
    "problem": "",
    "credit": 0.0,
}
"""The fields that the validator writes, with their initial values."""
_REPORTED = tuple(name for name in _MUTABLE_COLUMNS if name not in _VALIDATOR_DEFAULTS)
_SAVE, _SAVE_REPORT = (
    f"{update_statement(Result, names)} AND server_state = ? AND outcome = ?"
    for names in (_MUTABLE_COLUMNS, _REPORTED)
)
_RECIPIENTS = f"""
    SELECT workunit, owner, host, CASE
        WHEN server_state <> {ServerState.OVER:d}
        OR outcome NOT IN ({", ".join(f"{outcome:d}" for outcome in sorted(LOST_OUTCOMES))})
        THEN 0.0 WHEN received > 0 THEN received ELSE deadline END
    FROM Result WHERE host <> 0 AND workunit IN ()"""
# A partial index is used only if the query repeats its condition literally. The index is named
# explicitly, because a query planner might otherwise scan all the results that this host may not
# have.
_UNSENT = f"server_state = {ServerState.UNSENT:d}"
_OPEN_TO_ALL = f"{_UNSENT} AND reach = {Reach.VOLUNTEERS:d} AND for_trusted = 0"
_QUEUES = {True: ("result_queue", _UNSENT), False: ("result_open_queue", _OPEN_TO_ALL)}
_IN_ORDER = "ORDER BY priority DESC, created, id LIMIT ?"


class Results(StoreMixin):
    def assigned_to(self, host_id: int) -> list[Assignment]:
        """Return the host's results in progress, with their workunits and input files."""
        condition = (
            f"host = ? AND host <> 0 AND server_state = {ServerState.IN_PROGRESS:d} ORDER BY id"
        )
        found = self._with_workunits(self._tables.results.find(condition, [host_id]))
        files = self.input_files([each.workunit.id for each in found])
        for each in found:
            each.workunit.files = files.get(each.workunit.id, ())
        return found

    def results_named(self, names: Collection[str]) -> dict[str, Assignment]:
        """Return the named results with their workunits, keyed by name.

        Unknown names are omitted, and files are not loaded.
        """
        found = self._tables.results.find("name IN ()", among=names)
        # Some databases compare names case-insensitively.
        wanted = [result for result in found if result.name in names]
        return {each.result.name: each for each in self._with_workunits(wanted)}

    def unsent(
        self, *, trusted: bool, limit: int, after: tuple[int, float, int] | None = None
    ) -> list[Assignment]:
        """Return a page of unsent results with workunits, by priority and then oldest first.

        Unless `trusted` is set, results that are restricted to trusted hosts are omitted. `after`
        is the (priority, created, id) of the last result on the previous page. Inside a
        transaction, the rows are locked and already locked rows are skipped, if the database
        supports that. Input files are not loaded. The cost does not depend on the length of the
        queue.
        """
        index, waiting = _QUEUES[trusted]
        lock = self._db.for_update(skip=True) if self._db.in_transaction else ""
        found: list[Result] = []
        for begin, parameters in _index_ranges(after):
            if left := limit - len(found):
                condition = f"{waiting}{begin} {_IN_ORDER}{lock}"
                found += self._tables.results.find(condition, [*parameters, left], index=index)
        return self._with_workunits(found)

    def unsent_for_trusted(self, *, limit: int) -> list[Assignment]:
        """Return the unsent results that need a trusted host (`for_trusted`), with their workunits.

        The order is highest priority first and then oldest first. The rows are not locked, and
        input files are not loaded. The cost does not depend on the number of other unsent results.
        """
        waiting = f"{_UNSENT} AND for_trusted = 1 {_IN_ORDER}"
        found = self._tables.results.find(waiting, [limit], index="result_trusted_queue")
        return self._with_workunits(found)

    def recipients(self, workunits: Collection[int]) -> dict[int, list[Recipient]]:
        """Return one `Recipient` for every result that was ever sent, grouped by workunit ID."""
        found: defaultdict[int, list[Recipient]] = defaultdict(list)
        for workunit, owner, host, lost in self._db.rows(_RECIPIENTS, among=workunits):
            found[workunit].append(Recipient(owner or 0, host, lost))
        return dict(found)

    def input_files(self, workunits: Collection[int]) -> dict[int, tuple[InputFile, ...]]:
        found = self._tables.input_files.grouped("workunit", workunits)
        return {workunit: tuple(files) for workunit, files in found.items()}

    def save_results(
        self, results: Sequence[Result], *, was: Mapping[int, tuple[int, int]]
    ) -> set[int]:
        """Save the results whose state has not changed since they were read, and return their IDs.

        `was` maps each result's ID to the (server_state, outcome) that its row must still have.

        A client may report late on a result that was already over. Such an update does not
        overwrite the fields that the validator writes (`validate_state`, `digest`, `faults`,
        `problem` and `credit`). These fields are saved only if the update gives at least one of
        them a non-default value.
        """
        ordered = sorted(results, key=lambda result: result.id)

        def save() -> set[int]:
            return {result.id for result in ordered if self._save(result, was[result.id])}

        return self._db.ensure_transaction(save) if ordered else set()

    def add_results(self, results: Sequence[Result]) -> None:
        """Insert new results in bulk, skipping any whose name already exists."""
        table = self._tables.results
        insertion = table.insertion().replace("INSERT", "INSERT OR IGNORE")
        self._db.change_many(insertion, [table.values(result) for result in results])

    def results_of(self, workunits: Collection[int]) -> dict[int, list[Result]]:
        return self._tables.results.grouped("workunit", workunits)

    def _save(self, result: Result, was: tuple[int, int]) -> bool:
        late = _is_late_report(result, was)
        values = self._tables.results.values(result, _REPORTED if late else _MUTABLE_COLUMNS)
        statement = _SAVE_REPORT if late else _SAVE
        return bool(self._db.change(statement, [*values, result.id, *map(int, was)]))

    def _with_workunits(self, results: list[Result]) -> list[Assignment]:
        """Pair each result with its workunit, which is read separately so as not to lock it."""
        numbers = {result.workunit for result in results}
        found = self._tables.workunits.find("id IN ()", among=numbers)
        workunits = {workunit.id: workunit for workunit in found}
        return [Assignment(result, workunits[result.workunit]) for result in results]


def _index_ranges(after: tuple[int, float, int] | None) -> Iterator[tuple[str, list[float]]]:
    """Yield (SQL, parameters) for each range of the queue's index that lies after `after`."""
    if after is None:
        yield "", []
    else:
        priority, created, number = after
        yield " AND priority = ? AND created = ? AND id > ?", [priority, created, number]
        yield " AND priority = ? AND created > ?", [priority, created]
        yield " AND priority < ?", [priority]


def _is_late_report(result: Result, was: tuple[int, int]) -> bool:
    """Return True if the update comes from a report that arrived after the result ended.

    Such an update must not overwrite the fields that the validator writes. `was` is the result's
    (server_state, outcome) before the update.
    """
    if was[0] != ServerState.OVER or was == (result.server_state, result.outcome):
        return False
    return all(getattr(result, name) == first for name, first in _VALIDATOR_DEFAULTS.items())
