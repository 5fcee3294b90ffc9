"""Delivery of a local worker's result or error to its task."""

from __future__ import annotations

import logging
from dataclasses import dataclass
from typing import Any

from pymw_bridge.child.error_info import error_code
from pymw_bridge.child.wire import loads, read_body
from pymw_bridge.errors import WorkerDied
from pymw_bridge.task import Task

_log = logging.getLogger(__name__)


@dataclass(slots=True)
class AttemptOutcome:
    """The outcome of one attempt at a task.

    `reply` is the worker's reply, and `output` is `(stdout, stderr)`. If the worker died, `reply`
    is None and `death_reason` describes what happened.
    """

    task: Task
    reply: tuple[Any, ...] | None  # ("ok", body) | ("error", type, message, traceback, code)
    output: tuple[str, str]
    death_reason: str = ""

    def deliver(self) -> None:
        """Complete the task's attempt with this outcome.

        The result is unpickled, so the reply must come from one of the master's own local workers.
        """
        self.task.set_output(*self.output)
        if self.reply is None:
            self.task.task_finished(self.task.failure(self.death_reason, WorkerDied))
        elif self.reply[0] == "error":
            _, exc_type, message, traceback, code = self.reply
            self.task.task_finished(
                self.task.failure(message, exc_type=exc_type, traceback=traceback, code=code)
            )
        else:
            self._deliver_value(self.reply[1])

    def _deliver_value(self, body: bytes | str) -> None:
        try:
            value = loads(read_body(body))
        except Exception as error:
            _log.warning("the result of %s cannot be read", self.task.name, exc_info=True)
            text = f"the master cannot unpickle the result: {error}"
            kind = type(error).__qualname__
            self.task.task_finished(self.task.failure(text, exc_type=kind, code=error_code(error)))
            return
        self.task.task_finished(None, value)
