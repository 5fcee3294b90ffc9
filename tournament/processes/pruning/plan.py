"""Deciding which stored files may be deleted. This module changes nothing.

A file is deleted only if all of these conditions hold:

1. It is marked as released (see `ReleasedFile`), so a wrong or empty database deletes nothing.
2. No row refers to it. All tables are read from one snapshot, so a reference that moves is seen.
3. Its last release is older than the grace period. A transaction that read the digest from a row
   just before the row was deleted, in order to copy it, has ended by then.
4. Nobody has stored it again since that release, because a row for it may be about to be committed.
   `store.delete` checks this once more, under a lock.

An *orphan* is a file that the database neither refers to nor has released since it was stored.
"""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Container, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple

from tournament.core.database.transactions import snapshot
from tournament.core.files import store
from tournament.domain.files.models import ReleasedFile
from tournament.domain.files.references import REFERENCES

ORPHANS = "orphans"
ORPHAN_AGE = timedelta(days=1)


class File(NamedTuple):
    """A file to delete. `name` is its digest, or the path of a temporary file.

    `size` is its space on disk. Saving it again after the Unix time `stored_by` prevents deletion.
    """

    name: str
    kind: str
    size: int
    stored_by: float


@dataclass
class Plan:
    """The files that no row needs. The files in `waiting` are still in their grace period.

    `releases` maps digests to the IDs of their `ReleasedFile` rows. `referenced` is the number of
    stored files that rows refer to. `referenced` and `orphans` are set only with `with_orphans`.
    So is `is_outdated`: files went on being stored after the newest one that the database knows.
    """

    due: list[File] = field(default_factory=list)
    waiting: list[File] = field(default_factory=list)
    orphans: list[File] = field(default_factory=list)
    referenced: int = 0
    is_outdated: bool = False
    releases: dict[str, list[int]] = field(default_factory=dict)


def make_plan(
    now: datetime, grace: timedelta, *, expiring: Mapping[str, int], with_orphans: bool
) -> Plan:
    """Find the files that no row needs, and split them by whether their `grace` period is over.

    `now` must be a time before this call. A dry run passes `expiring`, the number of references to
    each file that retention would clear.
    """
    plan = Plan()
    released: dict[str, tuple[str, datetime]] = {}
    references: Counter[str] = Counter()
    with snapshot():
        rows = ReleasedFile.objects.order_by("released_at", "pk")
        for pk, digest, kind, at in rows.values_list("pk", "sha256", "kind", "released_at"):
            plan.releases.setdefault(digest, []).append(pk)
            released[digest] = (kind, at)
        for reference in REFERENCES:
            for digest in reference.read():
                references[digest] += 1
                if digest in expiring:
                    released[digest] = (reference.kind, now)
    for digest, (kind, at) in released.items():
        is_needed = references[digest] > expiring.get(digest, 0)
        if not is_needed and (file := _stored_file(digest, kind, stored_by=at.timestamp())):
            (plan.due if at <= now - grace else plan.waiting).append(file)
    if with_orphans:
        _add_orphans(plan, references, stored_by=(now - ORPHAN_AGE).timestamp())
    return plan


def _add_orphans(plan: Plan, references: Container[str], *, stored_by: float) -> None:
    newest = 0.0
    for digest in store.names() - {file.name for file in (*plan.due, *plan.waiting)}:
        if digest in references:
            plan.referenced += 1
            newest = max(newest, _stored_at(digest))
        elif file := _stored_file(digest, ORPHANS, stored_by=stored_by):
            plan.orphans.append(file)
    known_until = newest + ORPHAN_AGE.total_seconds()
    plan.is_outdated = any(_stored_at(file.name) > known_until for file in plan.orphans)


def _stored_at(digest: str) -> float:
    with contextlib.suppress(FileNotFoundError, store.Missing):
        return max((path.stat().st_mtime for path in store.paths(digest)), default=0)
    return 0


def _stored_file(digest: str, kind: str, *, stored_by: float) -> File | None:
    """Return the file, or None if it is missing or was stored after the given time."""
    with contextlib.suppress(FileNotFoundError, store.Missing):
        forms = [path.stat() for path in store.paths(digest)]
        if forms and all(form.st_mtime <= stored_by for form in forms):
            return File(digest, kind, sum(form.st_blocks * 512 for form in forms), stored_by)
    return None
