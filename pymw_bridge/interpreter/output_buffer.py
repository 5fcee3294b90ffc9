"""Buffers that capture a program's output in bounded memory, however much the program prints."""

from __future__ import annotations


class OutputBuffer:
    """Buffer that keeps the first and last `limit` bytes of a stream and only counts the rest.

    `size` is the total number of bytes received.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._head = bytearray()
        self._tail = bytearray()
        self._dropped = 0
        self.size = 0

    def feed(self, piece: bytes) -> None:
        self.size += len(piece)
        if space := self._limit - len(self._head):
            self._head += piece[:space]
            if self.size <= self._limit:
                return
        self._tail += piece[space:]
        if len(self._tail) > 4 * self._limit:
            self._shorten()

    def _shorten(self) -> None:
        extra = max(len(self._tail) - self._limit, 0)
        del self._tail[:extra]
        self._dropped += extra

    @property
    def truncated(self) -> bool:
        """True if the output was too long to keep whole, so bytes from its middle were dropped."""
        self._shorten()
        return self._dropped > 0

    def text(self, limit: int | None = None) -> str:
        """Return the head and tail as text, separated by a line that gives the bytes left out.

        Pass a smaller `limit` to get fewer bytes from each end.
        """
        limit = self._limit if limit is None else min(limit, self._limit)
        self._shorten()
        if self.size <= 2 * limit:
            return (self._head + self._tail).decode("utf-8", "replace")
        last = self._tail if len(self._tail) >= limit else self._head + self._tail
        head, tail = self._head[:limit], last[len(last) - limit :]
        gap = f"\n… {self.size - 2 * limit} bytes left out …\n"
        return head.decode("utf-8", "replace") + gap + tail.decode("utf-8", "replace")


class SegmentedOutputBuffer(OutputBuffer):
    """An `OutputBuffer` that also captures the current segment of the stream separately.

    `part` is a second buffer, with the same limit, for the bytes received since the last
    `next_part` call.
    """

    def __init__(self, limit: int) -> None:
        super().__init__(limit)
        self.part = OutputBuffer(limit)

    def feed(self, piece: bytes) -> None:
        super().feed(piece)
        self.part.feed(piece)

    def next_part(self) -> None:
        if self.part.size:
            self.part = OutputBuffer(self._limit)


class Outputs:
    """Buffers for a sandboxed program's three output streams: stdout, stderr and notes.

    The notes stream is a side channel from the program to the code that runs it.
    """

    def __init__(self, limit: int, notes: int | None = None) -> None:
        self.stdout = SegmentedOutputBuffer(limit)
        self.stderr = SegmentedOutputBuffer(limit)
        self.notes = SegmentedOutputBuffer(limit if notes is None else notes)
        self._streams = {1: self.stdout, 2: self.stderr, 3: self.notes}

    def keep(self, stream: int, data: bytes) -> None:
        """Append data to stream 1 (stdout), 2 (stderr) or 3 (notes). Ignore other numbers."""
        if stream in self._streams:
            self._streams[stream].feed(data)
