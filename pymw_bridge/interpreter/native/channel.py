"""The parent's end of the pipes to one jailed process.

No operation waits beyond its deadline. All pipes are non-blocking, and the process's output is read
continuously so that a full pipe cannot block either side.
"""

from __future__ import annotations

import math
import os
import select
from collections.abc import Callable
from time import monotonic
from typing import Any

from pymw_bridge.interpreter.native.frames import BadFrame, FrameBuffer, pack
from pymw_bridge.interpreter.native.stopwatch import Stopwatch
from pymw_bridge.interpreter.output_buffer import OutputBuffer

_CHUNK_SIZE = 65_536
_WATCH_INTERVAL = 0.01
_MIN_POLL_TIMEOUT = 0.001
_GONE = select.POLLHUP | select.POLLERR | select.POLLNVAL


class TooSlow(Exception):
    """The jailed process did not send a complete reply within its time limit."""


class Stalled(Exception):
    """A call to a jailed process took too much wall-clock time, without using up its time limit.

    This can happen because time spent waiting for a CPU may not count towards the time limit.
    `seconds` is the wall-clock time that was allowed.
    """

    def __init__(self, seconds: float) -> None:
        super().__init__(f"no reply within {seconds:.0f} seconds of wall-clock time")
        self.seconds = seconds


class Closed(Exception):
    """The jailed process has closed its end of a pipe."""


class Channel:
    """Sends requests to a jailed process, waits for its replies and collects its output.

    The channel owns the file descriptors that it is given.

    - `watch`: called about every 10 ms during a wait. Its exceptions propagate.
    - `stopwatch`: measures the time that counts towards a call's time limit.
    - `wall_cap`: takes a call's time limit, and returns the maximum wall-clock seconds for that
      call. This maximum applies regardless of the stopwatch.
    """

    def __init__(
        self,
        *,
        requests: int,
        replies: int,
        outputs: dict[int, OutputBuffer],
        reply_limit: int,
        watch: Callable[[], None],
        stopwatch: Stopwatch,
        wall_cap: Callable[[float], float] = lambda seconds: math.inf,
    ) -> None:
        self._requests = requests
        self._replies = replies
        self._outputs = outputs
        self._buffer = FrameBuffer(reply_limit)
        self._unsent = b""
        self._number = 0
        self._watch = watch
        self._stopwatch = stopwatch
        self._wall_cap = wall_cap
        self._watched = monotonic()
        self._poll = select.poll()
        for descriptor in (requests, replies, *outputs):
            os.set_blocking(descriptor, False)
        for descriptor in (replies, *outputs):
            self._poll.register(descriptor, select.POLLIN)

    def ask(self, document: object, seconds: float) -> tuple[Any, float]:
        """Send a request and return `(reply, seconds taken)`.

        Raises `TooSlow`, `Stalled`, `Closed` or `BadFrame`. `BadFrame` is also raised if the
        process sent unsolicited data or replied to a different request.
        """
        if len(self._buffer) or self._pending():
            raise BadFrame("something on the reply pipe that nobody asked for")
        self._number += 1
        self._stopwatch.start()
        self.send([self._number, document])
        reply = self.wait(seconds)
        taken = self._stopwatch.seconds()
        for descriptor in self._outputs:  # One read is enough to empty a pipe.
            self._read_output(descriptor)
        if not isinstance(reply, list) or len(reply) != 2 or reply[0] != self._number:
            raise BadFrame("what is no reply to the last request")
        return reply[1], taken

    def _pending(self) -> bool:
        return any(
            fd == self._replies and event & select.POLLIN for fd, event in self._poll.poll(0)
        )

    def wait(self, seconds: float) -> Any:
        """Wait for the next reply and return it.

        Raises `TooSlow` once more than `seconds` have been charged to the process.
        """
        cap = self._wall_cap(seconds)
        last = monotonic() + cap
        while (reply := self._buffer.pop()) is None:
            left = seconds - self._stopwatch.seconds()
            if left <= 0 and self._stopwatch.is_exact() and self._stopwatch.seconds() >= seconds:
                raise TooSlow
            if monotonic() > last:
                raise Stalled(cap)
            pause = min(max(left, _MIN_POLL_TIMEOUT), _WATCH_INTERVAL)
            for descriptor, event in self._poll.poll(math.ceil(pause * 1000)):
                self._handle_event(descriptor, event)
            self._watch_if_due()
        return reply

    def _watch_if_due(self) -> None:
        now = monotonic()
        if now - self._watched >= _WATCH_INTERVAL:
            self._watched = now
            self._watch()

    def send(self, document: object) -> None:
        """Start sending a frame, which `wait` completes. Raises `Closed` for a broken pipe."""
        self._unsent = pack(document)
        self._continue_sending()

    def _continue_sending(self) -> None:
        try:
            sent = os.write(self._requests, self._unsent)
        except BlockingIOError:
            sent = 0
        except BrokenPipeError as error:
            raise Closed from error
        self._unsent = self._unsent[sent:]
        if self._unsent:
            self._poll.register(self._requests, select.POLLOUT)
        else:
            self._unregister(self._requests)

    def _unregister(self, descriptor: int) -> None:
        try:
            self._poll.unregister(descriptor)
        except KeyError:
            return

    def _handle_event(self, descriptor: int, event: int) -> None:
        if descriptor == self._requests:
            self._continue_sending()
        elif descriptor == self._replies:
            self._read_reply()
        elif not self._read_output(descriptor) or (event & _GONE and not event & select.POLLIN):
            self._unregister(descriptor)

    def _read_reply(self) -> None:
        piece = os.read(self._replies, _CHUNK_SIZE)
        if not piece:
            raise Closed
        self._buffer.feed(piece)

    def _read_output(self, descriptor: int) -> bool:
        """Read the available output from one pipe into its buffer. Return False at end of file."""
        try:
            piece = os.read(descriptor, _CHUNK_SIZE)
        except BlockingIOError:
            return True
        self._outputs[descriptor].feed(piece)
        return bool(piece)

    def read_remaining_output(self) -> None:
        """Read all output that is left in the pipes. The process must have exited."""
        for descriptor in self._outputs:
            before = -1
            while (size := self._outputs[descriptor].size) != before:
                before = size
                self._read_output(descriptor)

    def close(self) -> None:
        """Read the remaining output of the exited process and close all file descriptors."""
        self.read_remaining_output()
        for descriptor in (self._requests, self._replies, *self._outputs):
            os.close(descriptor)
