"""Storing the figures of matches, and counting those of old matches from their replays."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from functools import partial

from django.db.models import F, QuerySet

from pacman_engine.match.analysis.measurement import Measured, Measurement, fuel_record, measure
from pacman_engine.match.replay import parse_replay, resimulate
from pacman_engine.state import State
from tournament.core.database.transactions import atomically
from tournament.core.files import store
from tournament.domain.tournaments.models import Match
from tournament.results.statistics.models import MatchFigures

BATCH_SIZE = 300
"""Old matches per step. A step takes a few seconds, so that checks need not wait for a worker."""


def store_figures(measured: Iterable[tuple[int, Measured]]) -> None:
    """Store the figures for each match ID. The caller must hold the locks on the matches."""
    rows = (MatchFigures(match_id=pk, counts=counts, maps=maps) for pk, (counts, maps) in measured)
    MatchFigures.objects.bulk_create(rows, ignore_conflicts=True)


def with_figures(matches: QuerySet[Match]) -> QuerySet[Match]:
    """Load the matches' counts in the same query, for `measurement_of`."""
    return matches.annotate(counts=F("figures__counts"))


def measurement_of(match: Match) -> Measurement | None:
    """Return the counts of a match from `with_figures`, or None if it has not been counted."""
    counts = vars(match)["counts"]
    return Measurement.of(counts) if counts else None


def count_next_batch(matches: QuerySet[Match], after: int = 0) -> int | None:
    """Count the next `matches` that have a replay but no figures, starting behind the ID `after`.

    Return the ID behind which to continue, or None if no match is left. A match whose replay is
    lost or cannot be simulated stays without figures.
    """
    lacking = matches.filter(figures=None, pk__gt=after).exclude(replay_sha256="")
    loaded = lacking.select_related("job").defer("job__spec", "job__former").order_by("pk")
    batch = list(loaded[:BATCH_SIZE])
    if measured := {match.pk: found for match in batch if (found := _measure_stored(match))}:
        atomically(partial(_store_if_present, measured))
    return batch[-1].pk if len(batch) == BATCH_SIZE else None


def count_all(matches: QuerySet[Match]) -> None:
    """Count all `matches` that have a replay but no figures."""
    after: int | None = 0
    while after is not None:
        after = count_next_batch(matches, after)


def _store_if_present(measured: Mapping[int, Measured]) -> None:
    """Store the figures of the matches that no re-run or deletion has removed in the meantime."""
    present = Match.objects.filter(pk__in=measured).select_for_update().order_by("pk")
    store_figures([(pk, measured[pk]) for pk in present.values_list("pk", flat=True)])


def _measure_stored(match: Match) -> Measured | None:
    states: list[State] = []
    try:
        replay = parse_replay(store.get(match.replay_sha256))
        resimulate(replay, states)
        files = match.by_side(match.job.first_logs, match.job.second_logs)
        logs = {
            side: json.loads(store.get(sha256))[match.number - 1]
            for side, sha256 in files.items()
            if not fuel_record(replay) and store.has(sha256)
        }
    except store.Missing, ValueError:
        return None
    return measure(replay, states, logs)
