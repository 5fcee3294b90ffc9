"""Reference solutions: code from outside a tournament, which is compared but never run.

This module does not use the database.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Protocol

from .fingerprints import Files


class Solutions(Protocol):
    """The reference solutions from one source, such as a zip file. Each has a number."""

    @property
    def version(self) -> object:
        """A value that changes whenever the solutions' code does."""

    def names(self) -> dict[int, str]: ...

    def paths(self) -> dict[int, list[str]]:
        """Return where each solution is in the file or folder that it came from, if known."""

    def left_out(self) -> list[tuple[str, str]]:
        """Return (path, reason) for each file or folder that was skipped or truncated."""

    def code(self, numbers: Collection[int] | None = None) -> Iterator[tuple[int, Files]]:
        """Yield the solutions one at a time, so that they need not fit into memory together."""


@dataclass(frozen=True)
class References:
    """All reference solutions. The key "2-7" means solution 7 of `sources[2]`."""

    sources: Mapping[int, tuple[str, Solutions]]

    def __bool__(self) -> bool:
        return bool(self.sources)

    @property
    def version(self) -> list[object]:
        return [(number, one.version) for number, (_, one) in self.sources.items()]

    def names(self) -> dict[str, str]:
        return {
            f"{source}-{number}": f"{name} ({title})"
            for source, (title, solutions) in self.sources.items()
            for number, name in solutions.names().items()
        }

    def paths(self) -> dict[str, list[str]]:
        return {
            f"{source}-{number}": paths
            for source, (_, solutions) in self.sources.items()
            for number, paths in solutions.paths().items()
        }

    def left_out(self) -> list[tuple[str, str]]:
        return [
            (f"{path} ({title})", reason)
            for title, solutions in self.sources.values()
            for path, reason in solutions.left_out()
        ]

    def all_code(self) -> Iterator[tuple[str, Files]]:
        for source, (_, solutions) in self.sources.items():
            yield from ((f"{source}-{number}", files) for number, files in solutions.code())

    def code_of(self, key: str) -> Files:
        """Return one solution's files. `key` must be in `names`."""
        source, number = map(int, key.split("-"))
        return dict(self.sources[source][1].code([number]))[number]


NO_REFERENCES = References({})
