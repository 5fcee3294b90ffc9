"""The column headings of `components/table.html`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Column:
    """A table column. `kind` is "num", "text", "axis", or "-" if the column cannot be sorted."""

    name: str
    kind: str = "text"

    @property
    def is_numeric(self) -> bool:
        return self.kind == "num"

    @property
    def is_text(self) -> bool:
        return self.kind == "text"

    @property
    def has_axis(self) -> bool:
        return self.kind == "axis"


def as_columns(spec: str | Sequence[Column]) -> Sequence[Column]:
    """Parse a specification such as "Team|Points:num|Actions:-". Columns are returned unchanged."""
    if not isinstance(spec, str):
        return spec
    headings = (heading.partition(":") for heading in spec.split("|"))
    return [Column(name, kind or "text") for name, _, kind in headings]
