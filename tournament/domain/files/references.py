"""Registry of the columns and JSON fields that refer to stored files.

`doctor`, `backup` and `prune` all rely on it. Models are named by their labels, because some belong
to higher layers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from django.apps import apps
from django.db.models import QuerySet

from .models import ReleasedFile

_BATCH_SIZE = 300


def _in_column(value: str) -> list[str]:
    return [value]


def _in_teams(teams: list[dict[str, Any]]) -> list[str]:
    return [team.get("sha256", "") for team in teams]


def _in_trial_matches(matches: list[dict[str, Any]]) -> Iterator[str]:
    for match in matches:
        yield match.get("replay", "")
        yield from (match.get("logs") or {}).values()


@dataclass(frozen=True)
class Reference:
    """A place in the database that names stored files. `kind` is the label for those files.

    `lookup` is a column or a key of a JSON column, and `digests` extracts the digests from its
    value. If `is_required` is false, a file that is not in the store does not count as missing.
    """

    kind: str
    model: str
    lookup: str
    digests: Callable[[Any], Iterable[str]] = _in_column
    is_required: bool = True

    def read(self, rows: QuerySet[Any] | None = None) -> Iterator[str]:
        """Yield the digests in `rows`, or in the whole table, once for each reference."""
        if rows is None:
            rows = apps.get_model(self.model)._base_manager.all()
        if not rows.query.is_sliced:
            rows = rows.order_by()
        for value in rows.values_list(self.lookup, flat=True).iterator():
            if value:
                yield from filter(None, self.digests(value))


REFERENCES = (
    Reference("submissions", "agents.Agent", "sha256"),
    Reference("submissions", "tournaments.Job", "spec__teams", _in_teams),
    Reference("course libraries", "games.CourseLibrary", "sha256"),
    Reference("reference solutions", "similarity.ReferenceSource", "sha256"),
    Reference("replays", "tournaments.Match", "replay_sha256"),
    Reference("agent logs", "tournaments.Job", "first_logs"),
    Reference("agent logs", "tournaments.Job", "second_logs"),
    Reference("match GIFs and stills", "replays.Gif", "sha256"),
    Reference("match GIFs and stills", "replays.Gif", "still_sha256"),
    Reference("check GIFs", "agents.Check", "gif_sha256"),
    Reference("trial replays and logs", "agents.Trial", "report__matches", _in_trial_matches),
    Reference("practice replays and logs", "practice.PracticeMatch", "replay_sha256"),
    Reference("practice replays and logs", "practice.PracticeMatch", "logs"),
    Reference("practice replays and logs", "practice.PracticeMatch", "partner_logs"),
    Reference("volunteer apps", "volunteers.AppFile", "sha256"),
    # A workunit's input files include its runtime image, which is kept outside the file store.
    Reference("volunteer tasks", "volunteers.WorkunitFile", "sha256", is_required=False),
)


def missing_files(stored: set[str]) -> dict[str, set[str]]:
    """Return the digests that rows need but that are not in `stored`, by kind."""
    missing: dict[str, set[str]] = {}
    for reference in REFERENCES:
        if reference.is_required and (lost := set(reference.read()) - stored):
            missing.setdefault(reference.kind, set()).update(lost)
    return missing


def files_of(rows: QuerySet[Any]) -> Iterator[tuple[str, str]]:
    """Yield the digest and the kind of file for each reference in `rows`."""
    for reference in REFERENCES:
        if reference.model == rows.model._meta.label:
            yield from ((digest, reference.kind) for digest in reference.read(rows))


def release(rows: QuerySet[Any]) -> None:
    """Allow pruning to delete the files of `rows` once no row refers to them.

    Call this just before you delete the rows or clear their digests, in the same transaction. It
    does not follow cascading deletions.
    """
    released = [ReleasedFile(sha256=one, kind=kind) for one, kind in dict(files_of(rows)).items()]
    ReleasedFile.objects.bulk_create(released, _BATCH_SIZE)
