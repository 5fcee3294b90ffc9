"""A ring buffer that keeps the last bytes of a process's output, even if the process is killed."""

from __future__ import annotations

from _thread import allocate_lock
from struct import Struct

TYPE_CHECKING = False
if TYPE_CHECKING:
    from mmap import mmap

_TOTAL = Struct("<Q")
HEADER_SIZE = _TOTAL.size


class RingBuffer:
    """A ring buffer of `capacity` bytes, stored at `offset` in `memory`.

    `memory` is either a plain bytearray or an mmap that a worker shares with its master, so that
    the output survives if the worker is killed. A header counts all bytes written, so the buffer
    occupies `HEADER_SIZE + capacity` bytes.
    """

    def __init__(self, memory: mmap | bytearray, offset: int, capacity: int) -> None:
        self._memory = memory
        self._header = offset
        self._base = offset + HEADER_SIZE
        self._capacity = capacity
        self._lock = allocate_lock()

    @property
    def total(self) -> int:
        """The number of bytes written since the last `clear`, including overwritten bytes."""
        count: int = _TOTAL.unpack_from(self._memory, self._header)[0]
        return count

    def clear(self) -> None:
        _TOTAL.pack_into(self._memory, self._header, 0)

    def write(self, data: bytes) -> None:
        """Append the data, overwriting the oldest bytes when the buffer is full."""
        with self._lock:
            total = self.total + max(0, len(data) - self._capacity)
            data = data[-self._capacity :]
            position = total % self._capacity
            first = data[: self._capacity - position]
            rest = data[len(first) :]
            self._memory[self._base + position : self._base + position + len(first)] = first
            self._memory[self._base : self._base + len(rest)] = rest
            _TOTAL.pack_into(self._memory, self._header, total + len(data))

    def text(self) -> str:
        """Return the contents as text, preceded by a note if earlier bytes were overwritten."""
        total = self.total
        if not total:
            return ""
        kept = bytes(self._memory[self._base : self._base + min(total, self._capacity)])
        cut = total - self._capacity
        if cut <= 0:
            return kept.decode("utf-8", "replace")
        position = total % self._capacity
        return f"[{cut} earlier bytes omitted]\n" + _decode_from_boundary(
            kept[position:] + kept[:position]
        )


def _decode_from_boundary(data: bytes) -> str:
    start = 0
    while start < 3 and start < len(data) and data[start] & 0xC0 == 0x80:
        start += 1
    return data[start:].decode("utf-8", "replace")
