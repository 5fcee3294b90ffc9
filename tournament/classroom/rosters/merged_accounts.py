"""Matching of roster lines to merged accounts, so that an import does not undo a merge."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from tournament.classroom.tables.identifiers import without_leading_zeros
from tournament.classroom.tables.person_index import ACCOUNT_EMAIL, PersonIndex, people_of
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import Enrolment

from .row_parser import Line, LineAction


def match_merged(
    lines: Sequence[Line], known: Mapping[Line, Enrolment], index: PersonIndex
) -> dict[Line, MergedAccount]:
    """Map roster lines to the merged accounts that they describe, ignoring lines in `known`.

    A line is marked as skipped instead if another line already describes the same person.
    """
    found, matched = {}, set(known.values())
    for line in lines:
        if line in known or line.action != LineAction.IMPORT:
            continue
        merge = _merge_of(line, index)
        if merge and merge.person in matched:
            line.action = LineAction.SKIP
            line.reason = f"was merged into {merge.person}, who is also on this list"
        elif merge:
            found[line] = merge
            matched.add(merge.person)
    return found


def _merge_of(line: Line, index: PersonIndex) -> MergedAccount | None:
    for field, value in line.keys:
        hits = index.find(field, value) or index.find(field, value, without_leading_zeros)
        if field == "email" and not hits:
            hits = index.find(ACCOUNT_EMAIL, value)
        if len(people_of(hits)) == 1 and hits[-1].merge:
            return hits[-1].merge
    return None


def without_old_details(changes: Mapping[str, str], merge: MergedAccount) -> dict[str, str]:
    """Return `changes` without those that would restore details of the merged duplicate account."""
    old = [*merge.identifiers, ("roster_team", merge.roster_team)]
    replaced = {(name, same_name_key(value)) for name, value in old if getattr(merge.person, name)}
    return {
        name: value
        for name, value in changes.items()
        if (name, same_name_key(value)) not in replaced
    }
