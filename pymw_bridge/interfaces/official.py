"""The `official` interface, which submits tasks to an official BOINC server over its web API."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from pymw_bridge.boinc.official.access import advice, check_access, create_client
from pymw_bridge.boinc.official.job_ledger import Ledger
from pymw_bridge.boinc.official.outcome_collector import Collector
from pymw_bridge.boinc.official.polling import Poller, PollInterval
from pymw_bridge.boinc.official.quorum import Examine, Quorum, QuorumSettings, examine
from pymw_bridge.boinc.official.replies import BrokenReply, RequestRejected, ServerAway
from pymw_bridge.boinc.official.stalled_jobs import StalledJobCanceller
from pymw_bridge.boinc.official.submit import BatchSubmitter
from pymw_bridge.boinc.tasks.bulk_submit import TermsOf, default_terms
from pymw_bridge.boinc.tasks.open_tasks import OpenTasks
from pymw_bridge.boinc.tasks.payload import Packer
from pymw_bridge.interfaces.remote_base import RemoteInterface
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["OfficialInterface"]

_REQUEST_THREADS = 4  # Maximum number of concurrent requests for outputs.
_MAX_RETRY_DELAY = 300.0  # Maximum seconds between retries of a request that the project rejects.
# Minimum number of polls for which a job that failed on some hosts waits for other hosts.
_MIN_STALLED_POLLS = 10
# Maximum seconds to wait so that separately submitted tasks form one batch.
_MAX_BATCH_DELAY = 0.05


class OfficialInterface(RemoteInterface):
    """Submits tasks as jobs of one account to a project that runs the official BOINC server.

    - `project`: the project's URL. The default is PYMW_OFFICIAL_PROJECT.
    - `account_key`: the account's key. The default is PYMW_OFFICIAL_KEY.
    - `app`: the name of the BOINC app that computes the tasks.
    - `poll`: the seconds between status requests. The interval grows while nothing changes.
    - `terms`: a function that returns the BOINC settings (`Terms`) for each task in a batch. The
      settings cannot choose hosts, because only the project does that.
    - `entries`: the functions that are built into the app, as "module:name".
    - `function_image`: returns the runtime image (WebAssembly build of Python) for functions that
      are not in `entries`. By default, the image comes from the current user's cache.
    - `quorum`: how many hosts compute each task and must agree. The hosts belong to different users
      if the project sets `one_result_per_user_per_wu`.
    - `examine`: the function that inspects the outputs to decide whether they agree.
    - `workers`: ignored, because the number of hosts varies.

    Tasks are sent or rejected by the same rules as in `BoincInterface`. A task's `key` (its unique
    name) applies to the whole account, so a later master can reattach to a job by submitting the
    same key. Tasks wait while the project is unreachable. Use `FallbackInterface` to run waiting
    tasks elsewhere.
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
        self._quorum_settings = QuorumSettings(quorum)
        self._app = app
        self._client = create_client(project, account_key)
        check_access(self._client, app)
        packer = Packer(entries, function_image)
        self._tasks = OpenTasks()
        self._ledger = Ledger()
        self._request_pool = ThreadPoolExecutor(
            _REQUEST_THREADS, thread_name_prefix="pymw-official"
        )
        tracking = self._ledger, self._tasks
        batch_submitter = BatchSubmitter(
            self._client, app, packer, *tracking, terms, self._request_pool, self._quorum_settings
        )
        self._poller = Poller(self._client, *tracking)
        quorum_check = Quorum(self._client, self._quorum_settings, examine)
        self._collector = Collector(self._client, *tracking, quorum_check, self._request_pool)
        self._poll_interval = PollInterval(poll)
        steps = (
            self._collector.end_dropped,
            batch_submitter.submit_new,
            self._follow,
            StalledJobCanceller(self._client, self._ledger, _MIN_STALLED_POLLS * poll).cancel,
            self._collector.collect,
            self._collector.retire,
        )
        self.batch_delay = min(_MAX_BATCH_DELAY, poll / 40)
        super().__init__(
            "official", self._tasks, packer, steps, min_delay=poll, max_delay=_MAX_RETRY_DELAY
        )

    def set_quorum(self, quorum: int, copies: int = 0) -> None:
        """Send each new task to `copies` hosts or more, of which `quorum` must agree."""
        self._quorum_settings.change(quorum, max(quorum, copies))

    def stalled(self, task: Task, patience: float) -> str:
        """Return why the task is stuck according to the latest poll, or "" if it is not."""
        now = time.monotonic()
        backoff = self._oldest_failure()
        if backoff is not None and now - backoff.since >= patience:
            return f"the project has been unavailable for {patience:g} seconds: {backoff.reason}"
        attempt = self._ledger.by_id(self._tasks.workunit_of(task))
        if attempt is None or attempt.state != "UNSENT":
            return ""
        if now - max(attempt.since, self._poller.last_started) < patience:
            return ""
        return f"no host has picked up a task from the project for {patience:g} seconds"

    def copies(self, task: Task) -> list[str]:
        """Return the server's status text for each copy of the task, or [] if unsubmitted."""
        attempt = self._ledger.by_id(self._tasks.workunit_of(task))
        if attempt is None or attempt.batch is None:
            return []
        return self._client.copies(attempt.batch.id, attempt.name)

    def get_status(self) -> dict[str, Any]:
        return {"project": self._client.url, **super().get_status()}

    def poll_now(self) -> None:
        """Make the background thread poll the BOINC project immediately. Thread-safe."""
        self._poll_interval.hurry()
        super().poll_now()

    def _idle_delay(self) -> float:
        return self._poll_interval.remaining

    def _blocks_all_steps(self, error: Exception) -> bool:
        return isinstance(error, ServerAway) and not isinstance(error, BrokenReply)

    def _describe_error(self, error: Exception) -> str:
        if isinstance(error, RequestRejected):
            return advice(error, self._app)
        return str(error) if isinstance(error, BrokenReply) else super()._describe_error(error)

    def _follow(self) -> None:
        if not self._poll_interval.remaining:
            self._poll_interval.poll_now(self._poller.poll)

    def _finish(self) -> None:
        """Cancel unwanted jobs and retire delivered batches before shutdown."""
        while (
            not self._global_backoff.reason
            and self._collector.end_dropped() | self._collector.retire()
        ):
            pass

    def _disconnect(self) -> None:
        self._request_pool.shutdown(wait=False, cancel_futures=True)
        self._client.close()
