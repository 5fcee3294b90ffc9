"""Captures a task's output, whether written to the `sys` streams or to descriptors 1 and 2."""

from __future__ import annotations

import io
import os
import sys
from _thread import allocate_lock

from pymw_bridge.child.ring_buffer import RingBuffer

_CHUNK = 1 << 16
_DRAIN_LIMIT = 64  # In chunks. Endless output must not delay the end of a task.


class _RingBufferFile(io.RawIOBase):
    """Raw file under `sys.stdout` or `sys.stderr` that writes to a ring buffer.

    `fileno` returns the real descriptor, so that the stream can be passed to subprocesses.
    """

    def __init__(self, tail: RingBuffer, descriptor: int) -> None:
        self._tail = tail
        self._descriptor = descriptor

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self._descriptor

    def write(self, data: object, /) -> int:
        raw = bytes(memoryview(data))  # type: ignore[arg-type]
        self._tail.write(raw)
        return len(raw)


def text_stream(tail: RingBuffer, descriptor: int) -> io.TextIOWrapper:
    """Return an unbuffered UTF-8 text stream that writes to the ring buffer `tail`."""
    raw = _RingBufferFile(tail, descriptor)
    return io.TextIOWrapper(
        raw,  # type: ignore[arg-type]
        encoding="utf-8",
        errors="backslashreplace",
        newline="\n",
        write_through=True,
    )


class Capture:
    """Collects a worker's stdout and stderr in two ring buffers.

    Output arrives through the `sys` streams and through `pipes`. These are the non-blocking read
    ends of the pipes whose write ends are descriptors 1 and 2.
    """

    def __init__(self, out: RingBuffer, err: RingBuffer, pipes: tuple[int, int]) -> None:
        self._tails = (out, err)
        self._pipes = dict(zip(pipes, self._tails, strict=True))
        self._streams = (text_stream(out, 1), text_stream(err, 2))
        # Without it, a task could end while the watchdog has read output but not yet stored it.
        self._draining = allocate_lock()

    def begin(self) -> None:
        """Clear the buffers and restore the `sys` streams, which the last task may have changed."""
        for tail in self._tails:
            tail.clear()
        if self._streams[0].closed or self._streams[1].closed:
            self._streams = (text_stream(self._tails[0], 1), text_stream(self._tails[1], 2))
        sys.stdout, sys.stderr = self._streams

    def end(self) -> tuple[str, str]:
        """Flush pending output and return the task's `(stdout, stderr)`."""
        for stream in (sys.stdout, sys.stderr):
            _flush(stream)
        for pipe in self._pipes:
            self.drain(pipe)
        return self._tails[0].text(), self._tails[1].text()

    def drain(self, pipe: int) -> bool:
        """Copy the available data from a pipe to its ring buffer. Return False at end of file."""
        tail = self._pipes[pipe]
        with self._draining:
            for _ in range(_DRAIN_LIMIT):
                try:
                    data = os.read(pipe, _CHUNK)
                except BlockingIOError:
                    return True
                if not data:
                    return False
                tail.write(data)
        return True


def _flush(stream: object) -> None:
    """Flush a stream and ignore errors, because the task may have replaced or closed it."""
    try:
        stream.flush()  # type: ignore[attr-defined]
    except AttributeError, ValueError, OSError:
        return
