"""Output of a program, kept within limits however much it prints."""

from __future__ import annotations


class Captured:
    """The head and the tail of a stream, ``limit`` bytes each; what is between is counted only.

    ``size`` is the number of bytes that came in.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._head = bytearray()
        self._tail = bytearray()
        self._dropped = 0
        self.size = 0

    def feed(self, piece: bytes) -> None:
        """Add what was read."""
        self.size += len(piece)
        room = self._limit - len(self._head)
        self._head += piece[:room]
        self._tail += piece[max(room, 0) :]
        if len(self._tail) > 4 * self._limit:
            self._shorten()

    def _shorten(self) -> None:
        extra = max(len(self._tail) - self._limit, 0)
        del self._tail[:extra]
        self._dropped += extra

    @property
    def truncated(self) -> bool:
        """Whether something between head and tail is missing."""
        self._shorten()
        return self._dropped > 0

    def text(self, limit: int | None = None) -> str:
        """What is kept as text, with a smaller ``limit`` less of it; a line in the middle says how
        much is left out."""
        limit = self._limit if limit is None else min(limit, self._limit)
        self._shorten()
        if self.size <= 2 * limit:
            return (self._head + self._tail).decode("utf-8", "replace")
        last = self._tail if len(self._tail) >= limit else self._head + self._tail
        head, tail = self._head[:limit], last[len(last) - limit :]
        gap = f"\n… {self.size - 2 * limit} bytes left out …\n"
        return head.decode("utf-8", "replace") + gap + tail.decode("utf-8", "replace")


class CapturedInParts(Captured):
    """A stream that is kept as a whole and, within the same limits, in parts.

    ``part`` is what came in since `next_part`.
    """

    def __init__(self, limit: int) -> None:
        super().__init__(limit)
        self.part = Captured(limit)

    def feed(self, piece: bytes) -> None:
        """Add what was read."""
        super().feed(piece)
        self.part.feed(piece)

    def next_part(self) -> None:
        """What comes in from now on is another part."""
        if self.part.size:
            self.part = Captured(self._limit)


class Outputs:
    """All that a program says beside its replies: its standard output, its standard error, and
    notes, which are what it tells whoever runs it."""

    def __init__(self, limit: int, notes: int | None = None) -> None:
        self.stdout = CapturedInParts(limit)
        self.stderr = CapturedInParts(limit)
        self.notes = CapturedInParts(limit if notes is None else notes)
        self._streams = {1: self.stdout, 2: self.stderr, 3: self.notes}

    def keep(self, stream: int, data: bytes) -> None:
        """Add what was written to a stream by its number; there are no others."""
        if stream in self._streams:
            self._streams[stream].feed(data)
