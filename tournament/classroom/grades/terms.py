"""The terms of a run: the marks and the late penalty by which one tournament is graded.

A grading's fields hold its current terms. When they change, `Grading.earlier_terms` records the old
ones for the runs that have started, so a run that is not listed there has the current terms.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cached_property
from typing import Any

from tournament.classroom.marks.document import read_parts, write_parts
from tournament.classroom.marks.doubts import penalty_doubts, scheme_doubts
from tournament.classroom.marks.scheme import BY_BEATING, Part, Scheme
from tournament.classroom.marks.text import plain
from tournament.core.digests import repr_digest
from tournament.domain.tournaments.late_rate import LateRate

_RATE = ("late_penalty", "late_penalty_cap")
FIELDS = ("parts", "maximum", "confidence", *_RATE)
Document = dict[str, Any]
"""The `FIELDS` that are set, with decimals as text.

Migrations add `is_exact` (see `Scheme`), and `is_converted` to a part (see `Part`).
"""


@dataclass(frozen=True)
class Terms:
    scheme: Scheme
    late: LateRate

    @classmethod
    def read(cls, document: Document) -> Terms:
        maximum, daily, cap = (
            Decimal(str(document[name])) if name in document else None
            for name in ("maximum", "late_penalty", "late_penalty_cap")
        )
        parts = tuple(map(_read_part, document.get("parts", ())))
        scheme = Scheme(parts, maximum, document.get("confidence"), "is_exact" in document)
        return cls(scheme, LateRate(daily, cap) if daily else LateRate())

    @property
    def needs_ratings(self) -> bool:
        return self.scheme.confidence is not None and any(map(self.scheme.part, BY_BEATING))

    @property
    def doubts(self) -> list[str]:
        return scheme_doubts(self.scheme) + penalty_doubts(*self.late)

    @cached_property
    def marks_digest(self) -> str:
        """A digest of the scheme, which ignores the late penalty."""
        scheme = self.scheme
        values = plain(scheme.most), scheme.confidence, scheme.is_exact
        return repr_digest((write_parts(scheme.parts, int), values))[:8]


def _read_part(stored: Document) -> Part:
    """Read a part from the database. Unlike a course file or a request, it may be converted."""
    (part,) = read_parts([{key: one for key, one in stored.items() if key != "is_converted"}], int)
    return replace(part, is_converted="is_converted" in stored)


def document_of(fields: Mapping[str, Any]) -> Document:
    values = ((name, fields[name]) for name in FIELDS if fields[name])
    return {name: plain(one) if isinstance(one, Decimal) else one for name, one in values}


def with_runs_kept(
    earlier: list[Document] | None, old: Document, new: Document, started: Iterable[int]
) -> list[Document] | None:
    """Return `Grading.earlier_terms` after a change, so that `started` runs keep their terms.

    Terms that equal `new` are left out, so an undone change leaves no trace. If the scheme changes,
    runs whose scheme has the same parts as the new one also get its maximum. Otherwise equal
    results under equal parts would earn different marks.
    """
    remaining, found = set(started), []
    was, now = Terms.read(old).scheme, Terms.read(new).scheme
    has_new_marks = was.most != now.most or not was.has_parts_of(now)
    for group in [*(earlier or []), {"terms": old, "runs": sorted(remaining)}]:
        runs = [run for run in group["runs"] if run in remaining]
        remaining.difference_update(runs)
        terms = group["terms"]
        if has_new_marks and differs_in_maximum(Terms.read(terms).scheme, now):
            terms = {name: one for name, one in terms.items() if name != "maximum"}
            terms |= {name: one for name, one in new.items() if name == "maximum"}
        if runs and terms != new:
            found.append({"terms": terms, "runs": runs})
    return found or None


def with_rate(
    earlier: list[Document] | None, new: Document, run: int, rate: LateRate
) -> list[Document]:
    """Return `Grading.earlier_terms` in which one `run` has another late penalty."""
    groups = earlier or []
    terms = next((group["terms"] for group in groups if run in group["runs"]), new)
    terms = {name: one for name, one in terms.items() if name not in _RATE}
    terms |= {name: plain(one) for name, one in zip(_RATE, rate, strict=True) if one}
    rest = (group | {"runs": [one for one in group["runs"] if one != run]} for group in groups)
    return [*(group for group in rest if group["runs"]), {"terms": terms, "runs": [run]}]


def differs_in_maximum(one: Scheme, other: Scheme) -> bool:
    """Return True if the two schemes have the same parts but different maximums."""
    return one.most != other.most and one.has_parts_of(other)
