"""The stack, queue and priority queue classes of the students' `util` module."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from heapq import heapify, heappop, heappush
from typing import Any

from pacman_engine.agent_api.aliases import SnakeCaseAliases


class Stack(SnakeCaseAliases):
    """A last-in, first-out container. The `list` attribute holds the items, newest last."""

    def __init__(self) -> None:
        self.list: list[Any] = []

    def push(self, item: Any) -> None:
        """Push an item onto the stack."""
        self.list.append(item)

    def pop(self) -> Any:
        """Remove and return the newest item. Raises `IndexError` if the stack is empty."""
        return self.list.pop()

    def isEmpty(self) -> bool:
        """Return True if the stack is empty."""
        return not self.list


class Queue(SnakeCaseAliases):
    """A first-in, first-out container. The `list` attribute holds the items, newest first."""

    def __init__(self) -> None:
        self._items: Any = deque()

    def push(self, item: Any) -> None:
        """Add an item to the queue."""
        self._items.insert(0, item)

    def pop(self) -> Any:
        """Remove and return the oldest item. Raises `IndexError` if the queue is empty."""
        return self._items.pop() if self._items else self.list.pop()

    def isEmpty(self) -> bool:
        """Return True if the queue is empty."""
        return not self._items

    @property
    def list(self) -> Any:
        """The queued items, newest first. Changing this list changes the queue.

        The queue uses a faster deque until this property is first read.
        """
        if type(self._items) is deque:
            self._items = [*self._items]
        return self._items

    @list.setter
    def list(self, items: Any) -> None:
        self._items = items


class PriorityQueue(SnakeCaseAliases):
    """A queue that pops the item with the lowest priority first. Ties are first in, first out.

    `heap` contains `(priority, sequence number, item)` tuples, and `count` is the next sequence
    number.
    """

    def __init__(self) -> None:
        self.heap: list[tuple[Any, int, Any]] = []
        self.count = 0

    def push(self, item: Any, priority: Any) -> None:
        """Add an item with the given priority."""
        count = self.count
        heappush(self.heap, (priority, count, item))
        self.count = count + 1

    def pop(self) -> Any:
        """Remove and return the item with the lowest priority.

        Raises `IndexError` if there is none.
        """
        return heappop(self.heap)[2]

    def isEmpty(self) -> bool:
        """Return True if the queue is empty."""
        return not self.heap

    def update(self, item: Any, priority: Any) -> None:
        """Lower the priority of a queued item, or push the item if it is not in the queue.

        Nothing changes if the item is already queued with an equal or lower priority.
        """
        for index, (known, count, candidate) in enumerate(self.heap):
            if candidate == item:
                if known > priority:
                    del self.heap[index]  # Keep Berkeley's order: students iterate over `heap`.
                    self.heap.append((priority, count, item))
                    heapify(self.heap)
                return
        self.push(item, priority)


class PriorityQueueWithFunction(PriorityQueue):
    """A priority queue that calls `priorityFunction(item)` to get each item's priority."""

    def __init__(self, priorityFunction: Callable[[Any], Any]) -> None:
        super().__init__()
        self.priorityFunction = priorityFunction

    def push(self, item: Any, priority: Any = None) -> None:
        """Add an item with the priority `priorityFunction(item)`.

        The `priority` argument is ignored.
        """
        super().push(item, self.priorityFunction(item))
