"""Persistent storage of task results, so that a restarted program resumes where it stopped."""

from __future__ import annotations

import contextlib
import fcntl
import json
import logging
import os
import threading
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO, Protocol

from pymw_bridge.codec import Limits, dump_value, load_value
from pymw_bridge.errors import CodecError, JournalError

__all__ = ["Entry", "FileJournal", "Journal"]

_log = logging.getLogger(__name__)

_HEADER = b'{"format":"pymw-journal/1"}\n'
_HEADER_PREFIX = _HEADER.partition(b"1")[0]


@dataclass(frozen=True, slots=True)
class Entry:
    """The saved result and output of a finished task. Times are in seconds since the epoch."""

    key: str
    value: Any
    stdout: str = ""
    stderr: str = ""
    started: float | None = None
    finished: float | None = None


class Journal(Protocol):
    """Storage for the results of finished tasks. Methods may be called from any thread."""

    def find(self, key: str) -> Entry | None:
        """Return the saved result of the task with this key, or None if there is none."""

    def record(self, entries: Sequence[Entry]) -> None:
        """Store task results durably before returning.

        The latest result for a key takes precedence.
        """

    def close(self) -> None:
        """Release the journal's resources."""


class FileJournal:
    """A journal in an append-only file, with one line of JSON per finished task.

    Raises JournalError if another program is using the file or if the file is damaged. An
    incomplete last line, as left by a crash, is discarded instead.

    A result that `codec.dump_value` cannot encode is not saved. A warning is logged, and the task
    is computed again on the next run.
    """

    def __init__(self, path: str | os.PathLike[str], *, limits: Limits = Limits()) -> None:  # noqa: B008
        self.path = Path(path)
        self._limits = limits
        self._lock = threading.Lock()
        self._spans: dict[str, tuple[int, int]] = {}  # key -> (offset, length) of its line
        try:
            # closed by `close`
            self._file: BinaryIO = open(self.path, "a+b", buffering=0)  # noqa: SIM115
        except OSError as error:
            raise JournalError(f"the journal {self.path} cannot be opened: {error}") from error
        try:
            self._lock_file()
            self._read()
        except BaseException:
            self._file.close()
            raise

    def __enter__(self) -> FileJournal:
        return self

    def __exit__(self, *_exc: object) -> None:
        self.close()

    def __len__(self) -> int:
        return len(self._spans)

    def find(self, key: str) -> Entry | None:
        with self._lock:
            span = self._spans.get(key)
            if span is None:
                return None
            line = os.pread(self._file.fileno(), span[1], span[0])
        try:
            return Entry(**load_value(line, self._limits))
        except (CodecError, TypeError) as error:
            raise JournalError(f"{self.path}: the entry for {key} is damaged: {error}") from error

    def record(self, entries: Sequence[Entry]) -> None:
        """Append task results to the file with one write and one fsync."""
        lines = [(entry.key, line) for entry in entries if (line := self._encode(entry))]
        if not lines:
            return
        with self._lock:
            offset = self._file.seek(0, os.SEEK_END)
            try:
                self._append(b"".join(line for _, line in lines))
            except OSError:
                # A partial line would corrupt the journal once more lines follow it.
                self._file.truncate(offset)
                raise
            for key, line in lines:
                self._spans[key] = (offset, len(line))
                offset += len(line)

    def close(self) -> None:
        """Close the file, so that another program can use it. Idempotent."""
        with self._lock:
            self._file.close()

    def _append(self, data: bytes) -> None:
        view = memoryview(data)
        while view:
            view = view[self._file.write(view) :]
        os.fsync(self._file.fileno())

    def _encode(self, entry: Entry) -> bytes | None:
        content = {
            "key": entry.key,
            "value": entry.value,
            "stdout": entry.stdout,
            "stderr": entry.stderr,
            "started": entry.started,
            "finished": entry.finished,
        }
        try:
            return dump_value(content, self._limits).encode("ascii") + b"\n"
        except CodecError as error:
            _log.warning(
                "the result of task %s cannot be saved in the journal: %s", entry.key, error
            )
            return None

    def _lock_file(self) -> None:
        try:
            fcntl.flock(self._file.fileno(), fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            raise JournalError(
                f"the journal {self.path} is in use by another program; give each program its own"
                " journal file"
            ) from error

    def _read(self) -> None:
        self._file.seek(0)
        with contextlib.closing(open(self.path, "rb")) as reader:
            offset = self._read_header(reader)
            if not offset:
                self._write_header()
                return
            for number, line in enumerate(reader, start=2):
                if not line.endswith(b"\n"):
                    _log.warning("%s: discarded an incomplete last line", self.path)
                    self._file.truncate(offset)
                    break
                self._spans[self._key_of(line, number)] = (offset, len(line))
                offset += len(line)

    def _read_header(self, reader: BinaryIO) -> int:
        """Return the header's length in bytes, or 0 if the header is missing or incomplete."""
        header = reader.readline(len(_HEADER))
        if header == _HEADER:
            return len(header)
        if not _HEADER.startswith(header):
            if header.startswith(_HEADER_PREFIX):
                raise JournalError(
                    f"the journal {self.path} was written by another version of PyMW; resume it"
                    " with that version, or use a different file"
                )
            raise JournalError(f"{self.path} is not a journal; remove it or use a different file")
        return 0

    def _write_header(self) -> None:
        self._file.truncate(0)
        self._append(_HEADER)

    def _key_of(self, line: bytes, number: int) -> str:
        try:
            return _entry_key(json.loads(line))
        except (ValueError, KeyError, TypeError) as error:
            raise JournalError(
                f"{self.path}, line {number} is damaged; remove that line to compute its task"
                " again, or remove the file to start from scratch"
            ) from error


def _entry_key(content: dict[str, Any]) -> str:
    key = content["key"]
    if not isinstance(key, str):
        raise TypeError("the key must be a string")
    return key
