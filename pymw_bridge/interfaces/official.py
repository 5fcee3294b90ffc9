"""Volunteers of an official BOINC project: tasks become jobs there, through its web requests."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from pymw_bridge.boinc.official.access import advice, client_of, enter
from pymw_bridge.boinc.official.collecting import Collector
from pymw_bridge.boinc.official.ledger import Ledger
from pymw_bridge.boinc.official.polling import Follower, Pace
from pymw_bridge.boinc.official.quorum import Examine, Opinions, Votes, examine
from pymw_bridge.boinc.official.replies import BrokenReply, Refused, ServerAway
from pymw_bridge.boinc.official.stalled import Stranded
from pymw_bridge.boinc.official.submit import Enlister
from pymw_bridge.boinc.tasks.bulk_submit import TermsOf, default_terms
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.interfaces.remote_base import SendingInterface
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["OfficialInterface"]

_HELPERS = 4  # requests at a time for outputs
_MOST_TROUBLE = 300.0  # seconds between attempts at what the project refuses
_STRANDED = 10  # polls for which a job that hosts have failed waits for other hosts, at least
_GATHER = 0.05  # seconds in which tasks that are submitted one by one come together, at most


class OfficialInterface(SendingInterface):
    """Sends tasks to a project that runs the official BOINC server, as jobs of one account.

    `project`: its address; `account_key`: the key of the account. Without them the environment says
    so: PYMW_OFFICIAL_PROJECT, PYMW_OFFICIAL_KEY. `app`: whose versions compute the tasks. `poll`:
    seconds between questions while something happens; when nothing does, they become rarer.

    `terms` says on which terms hosts compute tasks, many at a time, but for who they are: that only
    the project decides. `entries`: the "module:name" that the app's program holds.
    `function_image` gives the image for functions; None: it is kept for this user.
    `quorum`: so many hosts compute each task and must agree, as `examine` finds in their outputs;
    they belong to different people if the project has one_result_per_user_per_wu.
    `workers` is of no use here: hosts come and go.

    What travels, and what is refused, is the same as for `BoincInterface`. Keys hold for the
    account, so that a later master meets the jobs of an earlier one. While the project does not
    answer, tasks wait: see `FallbackInterface`.
    """

    durable = True
    _tasks: OpenTasks

    def __init__(
        self,
        workers: int = 1,
        *,
        project: str | None = None,
        account_key: str | None = None,
        app: str = "pymw",
        poll: float = 2.0,
        terms: TermsOf = default_terms,
        entries: Collection[str] = (),
        function_image: Callable[[], Image] | None = None,
        quorum: int = 1,
        examine: Examine = examine,
    ) -> None:
        self._votes = Votes(quorum)
        self._app = app
        self._client = client_of(project, account_key)
        enter(self._client, app)
        packer = Packer(entries, function_image)
        self._tasks = OpenTasks()
        self._ledger = Ledger()
        self._helpers = ThreadPoolExecutor(_HELPERS, thread_name_prefix="pymw-official")
        open_ones = self._ledger, self._tasks
        enlister = Enlister(
            self._client, app, packer, *open_ones, terms, self._helpers, self._votes
        )
        self._follower = Follower(self._client, *open_ones)
        opinions = Opinions(self._client, self._votes, examine)
        self._collector = Collector(self._client, *open_ones, opinions, self._helpers)
        self._pace = Pace(poll)
        parts = (
            self._collector.end_dropped,
            enlister.enlist,
            self._follow,
            Stranded(self._client, self._ledger, _STRANDED * poll).cancel,
            self._collector.collect,
            self._collector.retire,
        )
        self.gather = min(_GATHER, poll / 40)
        super().__init__("official", self._tasks, packer, parts, least=poll, most=_MOST_TROUBLE)

    def set_quorum(self, quorum: int, copies: int = 0) -> None:
        """From now on `copies` hosts compute each task, as many as must agree or more."""
        self._votes.change(quorum, max(quorum, copies))

    def stalled(self, task: Task, patience: float) -> str:
        """See `interfaces.base`; as of the last look at the task's job."""
        now = time.monotonic()
        trouble = self._trouble()
        if trouble is not None and now - trouble.since >= patience:
            return f"the project has been unavailable for {patience:g} seconds: {trouble.reason}"
        attempt = self._ledger.numbered(self._tasks.workunit_of(task))
        if attempt is None or attempt.state != "UNSENT":
            return ""
        if now - max(attempt.since, self._follower.last_begun) < patience:
            return ""
        return f"no host has picked up a task from the project for {patience:g} seconds"

    def copies(self, task: Task) -> list[str]:
        """In words of the server, how each copy of a task's job is; empty if there is none."""
        attempt = self._ledger.numbered(self._tasks.workunit_of(task))
        if attempt is None or attempt.batch is None:
            return []
        return self._client.copies(attempt.batch.id, attempt.name)

    def get_status(self) -> dict[str, Any]:
        """How many tasks are out, and what is in the way."""
        return {"project": self._client.url, **super().get_status()}

    def look(self) -> None:
        """Ask the project at once; from any thread."""
        self._pace.hurry()
        super().look()

    def _idle(self) -> float:
        return self._pace.rest

    def _stops_all(self, error: Exception) -> bool:
        return isinstance(error, ServerAway) and not isinstance(error, BrokenReply)

    def _explained(self, error: Exception) -> str:
        if isinstance(error, Refused):
            return advice(error, self._app)
        return str(error) if isinstance(error, BrokenReply) else super()._explained(error)

    def _follow(self) -> None:
        if not self._pace.rest:
            self._pace.look(self._follower.follow)

    def _finish(self) -> None:
        """See to all that was dropped, and all that was delivered."""
        while not self._all.reason and self._collector.end_dropped() | self._collector.retire():
            pass

    def _hang_up(self) -> None:
        self._helpers.shutdown(wait=False, cancel_futures=True)
        self._client.close()
