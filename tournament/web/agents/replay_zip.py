"""One zip file with the replays of a team's selected matches, and an index of these matches."""

from __future__ import annotations

from itertools import batched
from typing import BinaryIO, NamedTuple
from zipfile import ZIP_DEFLATED, ZipFile

from django.conf import settings

from tournament.core.files import store
from tournament.results.exports.rows import Columns, Rows, columns_of_part
from tournament.results.exports.tables import as_csv
from tournament.results.replays.labels import labelled_file, labels_of
from tournament.results.team_matches import MatchCounts, TeamMatches
from tournament.web.agents.match_rows import KEY, MatchRow, match_rows
from tournament.web.replays.file_names import replay_name

INDEX = "matches.csv"
MAX_REPLAYS = 2_000
MAX_MATCHES = 12_000
"""The limits of one file. All other downloads wait while it is built.

A match whose replay was pruned costs only its row in the index, so more of those are allowed.
"""
_BATCH_SIZE = 600


def size_problem(counts: MatchCounts) -> str:
    """Return a message if the selection is too large for one file, or else ""."""
    for number, limit, what in (
        (counts.replays, MAX_REPLAYS, "replays"),
        (counts.matches, MAX_MATCHES, "matches"),
    ):
        if number > limit:
            return (
                f"This filter selects {number:,} {what}, but one download can have at most"
                f" {limit:,}. Narrow the filter, for example to one tournament."
            )
    return ""


class _Listed(NamedTuple):
    """A row of the index. `replay` is "included", "pruned" or "missing"."""

    row: MatchRow
    replay: str
    file: str = ""


_MATCH_COLUMNS: Columns[MatchRow] = {
    "tournament": lambda row: row.job.tournament.name,
    "job": lambda row: row.job.pk,
    "number": lambda row: row.match.number,
    "finished_at": lambda row: (
        row.job.finished_at and row.job.finished_at.isoformat("T", "seconds")
    ),
    "opponent": lambda row: row.pairing.opponent.name,
    "submission": lambda row: row.version,
    "layout": lambda row: row.match.layout_name,
    "colour": lambda row: row.outcome.side,
    "result": lambda row: row.outcome.result,
    "score": lambda row: row.outcome.lead,
    "forfeited": lambda row: int(row.outcome.is_forfeit and not row.match.ruling),
    "ruling": lambda row: row.match.ruling,
    "not_counted": lambda row: row.uncounted_reason,
    "url": lambda row: settings.SITE_URL + row.match.get_absolute_url(),
}
_INDEX_COLUMNS: Columns[_Listed] = {
    **columns_of_part(_MATCH_COLUMNS, lambda one: one.row),
    "replay": lambda one: one.replay,
    "file": lambda one: one.file,
}


def write_replay_zip(file: BinaryIO, selection: TeamMatches) -> None:
    batches = batched(selection.newest_first().values_list(*KEY), _BATCH_SIZE, strict=False)
    with ZipFile(file, "w", ZIP_DEFLATED) as archive:
        added = (
            _add_replay(archive, row) for keys in batches for row in match_rows(selection, keys)
        )
        archive.writestr(INDEX, "".join(as_csv(Rows(_INDEX_COLUMNS, added))))


def _add_replay(archive: ZipFile, row: MatchRow) -> _Listed:
    """Add the match's replay if it still exists."""
    if row.job.pruned_after_days:
        return _Listed(row, "pruned")
    try:
        data = labelled_file(row.match.replay_sha256, labels_of(row.match))
    except store.Missing:
        return _Listed(row, "missing")
    name = replay_name(row.match)
    archive.writestr(name, data)
    return _Listed(row, "included", name)
