"""One zip file with the replays of a team's selected matches, and an index of these matches."""

from __future__ import annotations

from itertools import batched
from typing import Any, BinaryIO
from zipfile import ZIP_DEFLATED, ZipFile

from django.conf import settings

from tournament.core.files import store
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


def write_replay_zip(file: BinaryIO, selection: TeamMatches) -> None:
    index = []
    with ZipFile(file, "w", ZIP_DEFLATED) as archive:
        for keys in batched(selection.newest_first().values_list(*KEY), _BATCH_SIZE, strict=False):
            for row in match_rows(selection, keys):
                index.append(_describe(row) | _add_replay(archive, row))
        archive.writestr(INDEX, "".join(as_csv(index)))


def _add_replay(archive: ZipFile, row: MatchRow) -> dict[str, str]:
    """Add the match's replay if it still exists, and return the index's columns about it."""
    if row.job.pruned_after_days:
        return {"replay": "pruned", "file": ""}
    try:
        data = labelled_file(row.match.replay_sha256, labels_of(row.match))
    except store.Missing:
        return {"replay": "missing", "file": ""}
    name = replay_name(row.match)
    archive.writestr(name, data)
    return {"replay": "included", "file": name}


def _describe(row: MatchRow) -> dict[str, Any]:
    match, job, outcome = row.match, row.job, row.outcome
    return {
        "tournament": job.tournament.name,
        "job": job.pk,
        "number": match.number,
        "finished_at": job.finished_at and job.finished_at.isoformat(timespec="seconds"),
        "opponent": row.pairing.opponent.name,
        "submission": row.version,
        "layout": match.layout_name,
        "colour": outcome.side,
        "result": outcome.result,
        "score": outcome.lead,
        "forfeited": int(outcome.is_forfeit and not match.ruling),
        "ruling": match.ruling,
        "not_counted": row.uncounted_reason,
        "url": settings.SITE_URL + match.get_absolute_url(),
    }
