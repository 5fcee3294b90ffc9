"""Conversion of a task into a workunit, with its eligible hosts, document and input files."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Iterator
from pathlib import Path

from pymw_bridge.boinc.rows import InputFile, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.task_documents import IMAGE_NAME, TASK_NAME
from pymw_bridge.boinc.tasks.payload import Hashes, Packer
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.boinc.transfer.tokens import private_name, public_name
from pymw_bridge.boinc.validation.trust import needs_replay
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task

__all__ = ["Stage", "Submitter", "Terms"]

Stage = Callable[[InputFile, "bytes | Path"], None]
"""A function that makes an input file available for download.

It may be called repeatedly for the same file.
"""

_MAX_PRIORITY = 1 << 30


class Submitter(Packer):
    """Builds workunits from tasks, and makes their input files available for download.

    A workunit belongs to the BOINC app `app_name`, unless the task's `Terms` name another app.
    """

    def __init__(
        self,
        settings: ProjectSettings,
        *,
        app_name: str,
        entries: Collection[str],
        stage: Stage,
        function_image: Callable[[], Image],
    ) -> None:
        super().__init__(entries, function_image)
        self._settings = settings
        self._app_name = app_name
        self._stage = stage

    def workunit(self, task: Task, terms: Terms, now: float) -> Workunit:
        """Build a new workunit for the task, and make its input files available for download.

        Raises OSError if a data file cannot be read.
        """
        app_name = terms.app_name or self._app_name
        name = f"{app_name}_{secrets.token_hex(8)}"
        needs_quorum = terms.reach is Reach.VOLUNTEERS and not self._settings.believe_all
        owners = self._settings.quorum if needs_quorum else 1
        return Workunit(
            id=0,
            name=name,
            key=task.key or "",
            app_name=app_name,
            created=now,
            transition_time=now,
            label=terms.label or task.name,
            batch=terms.batch,
            priority=_priority(task.priority) if terms.priority is None else terms.priority,
            reach=terms.reach,
            excluded=terms.excluded,
            needs_trusted=terms.needs_trusted or self._is_replayed(name),
            min_quorum=owners,
            target_nresults=owners,
            delay_bound=terms.delay_bound,
            seconds_estimate=terms.seconds_estimate,
            seconds_bound=task.timeout or terms.seconds_bound,
            memory_bound=terms.memory_bound,
            disk_bound=terms.disk_bound,
            max_output=self.output_limit(task, terms),
            files=tuple(self._files(task, terms, task.key or name)),
        )

    def _is_replayed(self, name: str) -> bool:
        return not self._settings.believe_all and needs_replay(name, self._settings)

    def _files(self, task: Task, terms: Terms, seed_text: str) -> Iterator[InputFile]:
        """Make the task's input files available for download and yield them, largest first.

        Clients download the files in this order, two at a time.
        """
        image = self.image(task, terms)
        if image:
            yield self._staged("image", IMAGE_NAME, image.path, sticky=True)
        document = self.document(task, terms, seed_text)
        yield self._staged("task", TASK_NAME, document.dump(), private=terms.private)
        for number, (path, _) in enumerate(task.call.files, start=1):
            yield self._staged("in", f"in_{number}", Path(path), private=terms.private)

    def _staged(
        self,
        kind: str,
        open_name: str,
        content: bytes | Path,
        *,
        private: bool = False,
        sticky: bool = False,
    ) -> InputFile:
        hashes = Hashes.of([content]) if isinstance(content, bytes) else self.hashed(content)
        sha256 = hashes.sha256
        secret = self._settings.secret
        name = private_name(secret, sha256) if private else public_name(kind, sha256)
        file = InputFile(name, open_name, sha256, hashes.md5, hashes.nbytes, private, sticky)
        self._stage(file, content)
        return file


def _priority(wanted: float) -> int:
    return int(min(_MAX_PRIORITY, max(-_MAX_PRIORITY, wanted)))
