"""A simulated BOINC project: a store, the daemon, and hosts that take and report results."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from pymw_bridge.boinc.rows import Host, InputFile, Result, Workunit
from pymw_bridge.boinc.sqlite import SqliteStore
from pymw_bridge.boinc.states import Outcome, ServerState
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.boinc.validation.daemon import Daemon, Progress, Workload
from pymw_bridge.boinc.validation.output_check import DocumentJudge
from pymw_bridge.boinc.validation.transitioner import assimilated
from pymw_bridge.codec import ResultDocument
from tests.pymw_bridge.boinc.validation.factories import NOW, SETTINGS

SERVER = 0


class RunningProject:
    """An SQLite store and a daemon, with methods that act as the master and as hosts.

    `now` is the manual clock. Tests may replace `store` and `daemon` to simulate a restart.
    """

    def __init__(self, folder: Path, *, settings=SETTINGS, **options) -> None:
        self.folder = folder
        self.now = NOW
        self.settings = settings
        self.options = {"outputs": self.output, **options}
        self.judge = self.options.pop("judge", None) or DocumentJudge()
        self.store = SqliteStore(folder / "project.sqlite3")
        self.daemon = self.a_daemon(self.store)

    def a_daemon(self, store) -> Daemon:
        return Daemon(store, self.judge, self.settings, **self.options)

    def output(self, result: Result) -> Path:
        return self.folder / f"{result.name}.out"

    def step(self, seconds: float = 0.0) -> Progress:
        self.now += seconds
        return self.daemon.step(self.now)

    # Actions of the master.

    def submit(self, count: int = 1, **fields) -> list[Workunit]:
        fields = {"min_quorum": 2, "target_nresults": 2, "delay_bound": 600.0, **fields}
        first = sum(1 for _ in self.all_workunits()) + 1
        return self.store.add_workunits(
            [
                Workunit(0, f"app_{n}", f"key {n}", "app", self.now, self.now, **fields)
                for n in range(first, first + count)
            ]
        )

    def assimilate(self) -> list[str]:
        """Mark all finished workunits as assimilated, and return their names."""
        ready = self.store.to_assimilate(limit=1000)
        self.store.save_workunits([assimilated(workunit, now=self.now) for workunit in ready])
        return [workunit.name for workunit in ready]

    # Actions of hosts.

    def host(self, owner: int, *, valid: int = 0, trusted: bool = False) -> Host:
        host = self.store.add_host(Host(0, owner, 1, trusted=trusted, max_jobs_per_day=100))
        self.store.record_outcomes(host.id, valid=valid)
        return host

    def take(self, host: Host, *, limit: int = 1000) -> list[Result]:
        """Assign up to `limit` unsent results to the host and return them.

        Skip workunits of which the host's owner has already received a result.
        """
        taken = []
        for each in self.store.unsent(trusted=host.trusted, limit=1000):
            taken_by = self.store.recipients([each.workunit.id]).get(each.workunit.id, [])
            mine = host.owner in {taker.owner for taker in taken_by}
            if not mine and len(taken) < limit and (host.owner or each.result.for_trusted):
                taken.append(self.send(each.result, host, each.workunit.delay_bound))
        return taken

    def send(self, result: Result, host: Host, delay: float) -> Result:
        sent = replace(
            result,
            server_state=ServerState.IN_PROGRESS,
            host=host.id,
            owner=host.owner,
            sent=self.now,
            deadline=self.now + delay,
        )
        self.store.save_results([sent], was={result.id: (ServerState.UNSENT, Outcome.INIT)})
        return sent

    def report(self, result: Result, value=None, *, content: bytes | None = None) -> None:
        """Write the output and report success. `value` defaults to the workunit's name."""
        value = value or result.name.rpartition("_")[0]
        document = ResultDocument(ok=True, value=value)
        self.output(result).write_bytes(content or pack_output(document))
        self.end(result, Outcome.SUCCESS)

    def end(self, result: Result, outcome: Outcome) -> None:
        over = replace(
            result, server_state=ServerState.OVER, outcome=outcome, received=self.now, elapsed=1.0
        )
        was = {result.id: (result.server_state, result.outcome)}

        def write() -> None:
            self.store.wake([result.workunit], now=self.now)
            assert self.store.save_results([over], was=was)

        self.store.atomically(write)

    def compute(self, host: Host, value: Callable[[Result], object] = lambda result: None) -> int:
        taken = self.take(host)
        for result in taken:
            self.report(result, value(result))
        return len(taken)

    # Queries.

    def all_workunits(self) -> list[Workunit]:
        found, number = [], 1
        while (workunit := self.store.workunit(number)) is not None:
            found.append(workunit)
            number += 1
        return found

    def workunit(self, number: int = 1) -> Workunit:
        return self.store.workunit(number)

    def results(self, number: int = 1) -> list[Result]:
        return self.store.results_of([number]).get(number, [])

    def hosts(self) -> list[Host]:
        return sorted(self.store.hosts(range(1, 50)).values(), key=lambda host: host.id)


class FailingStore:
    """A store wrapper whose call number `fatal` raises `error` instead of reaching the store."""

    def __init__(self, store, fatal, error) -> None:
        self._store, self._fatal, self._error = store, fatal, error
        self.calls = 0

    def __getattr__(self, name):
        method = getattr(self._store, name)

        def call(*args, **kwargs):
            self.calls += 1
            if self.calls == self._fatal:
                raise self._error
            return method(*args, **kwargs)

        return call


__all__ = ["SERVER", "FailingStore", "InputFile", "RunningProject", "Workload"]
