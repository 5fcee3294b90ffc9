"""The parts of a marking scheme as raw input text, so that adding or removing one loses no typing.

A part's inputs are named `part_NUMBER_KEY`, and those of its table `part_NUMBER_KEY_ROW`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from tournament.classroom.marks.scheme import (
    LAST,
    MAX_PARTS,
    MAX_ROWS,
    ONE,
    WITH_TABLE,
    Measure,
    Part,
    in_proportion,
)
from tournament.classroom.marks.text import plain

LINES, STEPS = "lines", "steps"
_HAVE_BRIEF_FORM = (Measure.POINTS, Measure.RANK, Measure.PARTICIPATION)
_KEYS = ("brief", "marks", "join", "against", "win", "draw", "win_rate", "extra_credit")
_CONDITION_KEYS = ("condition", "condition_rate")


@dataclass
class PartText:
    """The text in the inputs of one part of a marking scheme.

    A *brief* part awards marks in proportion to the result, and shows only the input for its marks.
    """

    measure: Measure
    values: dict[str, str] = field(default_factory=dict)
    rows: list[tuple[str, str]] = field(default_factory=list)

    @classmethod
    def of(cls, part: Part) -> PartText:
        values = {
            "marks": plain(part.most),
            "join": LINES if part.has_lines else STEPS,
            "against": str(part.baselines[0] if part.baselines else part.against),
            "win": plain(part.win),
            "draw": plain(part.draw),
            "win_rate": plain(part.win_rate),
            "extra_credit": "on" if part.is_extra_credit else "",
        }
        if condition := part.condition:
            values["condition"] = str(condition.baseline)
            values["condition_rate"] = plain(condition.win_rate)
        rows = [("last" if at == LAST else plain(at), plain(marks)) for at, marks in part.rows]
        is_plain = part == in_proportion(part.measure, part.most)
        values["brief"] = "1" if is_plain and part.measure in _HAVE_BRIEF_FORM else ""
        return cls(part.measure, values, rows if part.measure in WITH_TABLE else [])

    @property
    def is_brief(self) -> bool:
        return bool(self.values["brief"]) and self.measure in _HAVE_BRIEF_FORM

    def expanded(self) -> PartText:
        """Return a brief part in its full form, which has inputs for a table and options."""
        if not self.is_brief:
            return self
        whole, marks = PartText.of(in_proportion(self.measure, ONE)), self.values["marks"]
        rows = [(at, marks if worth == "1" else worth) for at, worth in whole.rows]
        return PartText(self.measure, whole.values | {"brief": "", "marks": marks}, rows)


def read_texts(data: Mapping[str, Any], prefix: str) -> list[PartText]:
    """Return the posted parts without their blank rows.

    Up to `MAX_PARTS + 1` parts and `MAX_ROWS + 1` rows are read, so validation can detect too many.
    """
    found = []
    for number in range(MAX_PARTS + 1):
        start = f"{prefix}part_{number}_"
        if (measure := data.get(f"{start}measure")) in tuple(Measure):
            keys = (*_KEYS, *_CONDITION_KEYS)
            rows = (
                (data.get(f"{start}at_{row}", ""), data.get(f"{start}marks_{row}", ""))
                for row in range(MAX_ROWS + 1)
            )
            values = {key: data.get(start + key, "") for key in keys}
            found.append(
                PartText(Measure(measure), values, [r for r in rows if "".join(r).strip()])
            )
    return found


def input_values(texts: Sequence[PartText]) -> Iterator[tuple[str, str]]:
    for number, text in enumerate(texts):
        values = {"measure": text.measure.value, **text.values}
        for row, (at, marks) in enumerate(text.rows):
            values |= {f"at_{row}": at, f"marks_{row}": marks}
        yield from ((f"part_{number}_{key}", value) for key, value in values.items())
