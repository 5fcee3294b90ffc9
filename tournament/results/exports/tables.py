"""Export of a tournament's standings, bracket, jobs, matches and people as CSV, JSON or Excel."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import chain
from typing import Any, BinaryIO, NamedTuple

from django.db.models import F, QuerySet

from pacman_engine.match.analysis.figures import FIGURES
from pacman_engine.match.analysis.measurement import Measurement
from pacman_engine.teams.faults import Side
from tournament.core.files.downloads import build_temp_file
from tournament.domain.courses.models import AnyCourse
from tournament.domain.permissions import PRIVATE_REASON
from tournament.domain.tournaments.bracket import Pairing
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.rulings import counts_for
from tournament.domain.tournaments.settings_table import SCORING
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.exports import people
from tournament.results.exports.rows import Columns, Row, Rows
from tournament.results.exports.xlsx import CONTENT_TYPE as WORKBOOK
from tournament.results.exports.xlsx import write_workbook
from tournament.results.standings.columns import STANDINGS
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.scoring import Scoring
from tournament.results.standings.selectors import StandingsLine, standings
from tournament.results.statistics.match_figures import measurement_of, with_figures

BATCH_SIZE = 500  # Jobs per query.

# Spreadsheets evaluate a cell that starts with one of these characters as a formula.
FORMULA_STARTS = ("=", "+", "-", "@", "\t", "\r")


def standings_rows(tournament: Tournament) -> Rows[StandingsLine]:
    scoring = Scoring.of(tournament)
    columns = {one.name: one.value for one in STANDINGS if one.applies_to(scoring)}
    return Rows(columns, standings(tournament))


def bracket_rows(tournament: Tournament) -> Rows[Pairing]:
    knockout = Knockout.of(tournament)
    return Rows(bracket_columns(knockout), knockout.bracket.pairings)


def bracket_columns(knockout: Knockout) -> Columns[Pairing]:
    """Return the columns of a knockout's pairings, with None for an undecided team or a bye."""

    def team(seed: int | None) -> str | None:
        entry = knockout.entry(seed)
        return entry.team.name if entry else None

    def side(name: str, index: int) -> Columns[Pairing]:
        return {
            name: lambda one: team(one.teams[index]),
            f"{name}_seed": lambda one: one.teams[index] or None,
            f"{name}_wins": lambda one: one.wins.get(one.teams[index] or 0),
        }

    return {
        "round": lambda one: one.round,
        "position": lambda one: one.position + 1,
        "stage": lambda one: one.stage,
        **side("upper", 0),
        **side("lower", 1),
        "winner": lambda one: team(one.winner),
        "decided_by": lambda one: one.decided_by and str(one.decided_by),
        "job": lambda one: one.played[0].job if one.played else None,
        "tie_break_job": lambda one: one.played[1].job if len(one.played) > 1 else None,
    }


def jobs_rows(tournament: Tournament, *, for_staff: bool = False) -> Rows[Job]:
    """Return a row for each visible job. Reasons and replaced versions are `for_staff`."""
    entries = _entries(tournament)
    columns: Columns[Job] = {
        "job": lambda job: job.pk,
        "key": lambda job: job.key,
        "round": lambda job: job.round,
        "first": lambda job: entries[job.first_id].team.name,
        "second": lambda job: entries[job.second_id].team.name,
        "state": lambda job: job.state,
        "outcome": lambda job: job.outcome,
        "first_wins": lambda job: job.first_wins,
        "second_wins": lambda job: job.second_wins,
        "score": lambda job: job.score,
        "counts": lambda job: (
            entries[job.first_id].is_active
            and entries[job.second_id].is_active
            and not job.annulled
        ),
        "seconds": lambda job: None if job.seconds is None else round(job.seconds, 3),
        "reason": lambda job: _reason(job.annulled, for_staff) or job.reason,
        "one_sided": lambda job: job.one_sided,
        "first_replaced": lambda job: vars(job)["first_version"] if for_staff else None,
        "second_replaced": lambda job: vars(job)["second_version"] if for_staff else None,
        "counts_for_first": lambda job: job.counts_for_first,
        "counts_for_second": lambda job: job.counts_for_second,
    }
    jobs = Job.objects.filter(visible_jobs_of(tournament)).defer("spec", "former", "hosts")
    jobs = jobs.annotate(
        first_version=F("first_replaced__agent__version"),
        second_version=F("second_replaced__agent__version"),
    )
    return Rows(columns, chain.from_iterable(_batches(jobs)))


class ExportedMatch(NamedTuple):
    """A match with the related data that its row needs, loaded a batch of jobs at a time."""

    match: Match
    red: Entry
    blue: Entry
    faults: list[str]
    measurement: Measurement | None


def matches_rows(tournament: Tournament, *, for_staff: bool = False) -> Rows[ExportedMatch]:
    columns: Columns[ExportedMatch] = {
        "job": lambda one: one.match.job_id,
        "number": lambda one: one.match.number,
        "red": lambda one: one.red.team.name,
        "blue": lambda one: one.blue.team.name,
        "layout": lambda one: one.match.layout_name,
        "winner": lambda one: one.match.winner,
        "score": lambda one: one.match.score,
        "end": lambda one: one.match.end,
        "moves": lambda one: one.match.moves,
        "faults": lambda one: "; ".join(one.faults),
        "digest": lambda one: one.match.digest,
        "evidence_digest": lambda one: one.match.evidence_digest,
        **{
            f"{side}_fuel{suffix}": partial(_fuel, side, key)
            for side in ("red", "blue")
            for suffix, key in _FUEL_KEYS_BY_SUFFIX.items()
        },
        "replay": lambda one: one.match.replay_sha256 or one.match.pruned_replay_digest,
        "ruling": lambda one: one.match.ruling,
        "reason": lambda one: _reason(one.match.reason, for_staff),
        "counts_for_red": lambda one: counts_for(one.match, one.red),
        "counts_for_blue": lambda one: counts_for(one.match, one.blue),
        "first_move": lambda one: one.measurement and Side.of(one.measurement.starter).value,
        **{f"{side}_{key}": partial(_figure, side, key) for side in Side for key in FIGURES},
    }
    return Rows(columns, _exported_matches(tournament))


def _exported_matches(tournament: Tournament) -> Iterator[ExportedMatch]:
    entries = _entries(tournament)
    done = Job.objects.filter(visible_jobs_of(tournament), state=JobState.DONE)
    for batch in _batches(done.defer("spec", "former", "hosts")):
        jobs = {job.pk: job for job in batch}
        for job in batch:
            job.first, job.second = entries[job.first_id], entries[job.second_id]
        faults = _faults(jobs)
        for match in with_figures(Match.objects.filter(job__in=jobs)).order_by("job_id", "number"):
            match.job = jobs[match.job_id]
            own = faults.get(match.pk, []), measurement_of(match)
            yield ExportedMatch(match, match.red, match.blue, *own)


def _figure(side: Side, key: str, one: ExportedMatch) -> int | None:
    return one.measurement.figure(side, key) if one.measurement else None


def _reason(text: str, for_staff: bool) -> str:
    return text and (text if for_staff else PRIVATE_REASON)


def _entries(tournament: Tournament) -> dict[int, Entry]:
    return {entry.pk: entry for entry in tournament.entries.select_related("team")}


def _faults(jobs: Iterable[int]) -> dict[int, list[str]]:
    found: dict[int, list[str]] = {}
    for fault in Fault.objects.filter(match__job__in=jobs).order_by("match", "move", "pk"):
        found.setdefault(fault.match_id, []).append(f"{fault.side} {fault.kind} at {fault.move}")
    return found


def _batches(jobs: QuerySet[Job]) -> Iterator[list[Job]]:
    """Yield the jobs in batches, ordered by primary key.

    Batching limits memory use, because a database driver may load a query's entire result.
    """
    last, is_full = 0, True
    while is_full:
        batch = list(jobs.filter(pk__gt=last).order_by("pk")[:BATCH_SIZE])
        is_full = len(batch) == BATCH_SIZE
        last = batch[-1].pk if batch else last
        yield batch


def _fuel(side: str, key: str, one: ExportedMatch) -> int | None:
    """Return one of a team's fuel counts, or None if fuel was not counted."""
    return one.match.fuel[side].get(key) if one.match.fuel else None


_FUEL_KEYS_BY_SUFFIX = {"": "total", "_largest": "largest", "_largest_move": "largest_move"}
TABLES: dict[str, Callable[[Tournament], Rows[Any]]] = {
    "standings": standings_rows,
    "bracket": bracket_rows,
    "jobs": jobs_rows,
    "matches": matches_rows,
    "people": people.tournament_rows,
}
_TABLES_FOR_STAFF: dict[str, Callable[[Tournament], Rows[Any]]] = {
    **TABLES,
    "jobs": partial(jobs_rows, for_staff=True),
    "matches": partial(matches_rows, for_staff=True),
}
STAFF_ONLY_TABLES = frozenset({"people"})


CONTENT_TYPES = {"csv": "text/csv; charset=utf-8", "json": "application/json", "xlsx": WORKBOOK}
"""The MIME type of each export format."""


def write(tournament: Tournament, table: str, form: str, *, for_staff: bool = False) -> BinaryIO:
    """Export one of the `TABLES` of a tournament to a temporary file in the format `form`.

    The data comes from one database snapshot. The returned file is positioned at its start and is
    deleted when closed.
    """

    def fill(file: BinaryIO) -> None:
        row = Tournament.objects.get(pk=tournament.pk)
        row = row.in_full() if tournament.shows_all else row
        rows = (_TABLES_FOR_STAFF if for_staff else TABLES)[table](row)
        if form == "json":
            file.writelines(chunk.encode() for chunk in as_json(row, table, rows))
        else:
            write_spreadsheet(file, table, rows, form)

    return build_temp_file(fill)


def write_course_people(form: str, course: AnyCourse) -> BinaryIO:
    return write_rows("teams", lambda: people.course_rows(course), form)


def write_rows(name: str, rows: Callable[[], Rows[Any]], form: str) -> BinaryIO:
    return build_temp_file(lambda file: write_spreadsheet(file, name, rows(), form))


def write_spreadsheet(file: BinaryIO, name: str, rows: Rows[Any], form: str) -> None:
    if form == "xlsx":
        write_workbook(file, name, rows)
    else:
        file.writelines(chunk.encode() for chunk in as_csv(rows))


def as_csv(rows: Rows[Any]) -> Iterator[str]:
    """Yield the rows as CSV text with a header line, escaping cells that look like formulas."""
    # Without a byte-order mark, spreadsheets assume the locale's legacy encoding.
    yield "\ufeff"
    line = io.StringIO()
    writer = csv.writer(line, lineterminator="\r\n")
    for values in chain([rows.header], (row.values() for row in rows)):
        writer.writerow(_cells(values))
        yield line.getvalue()
        line.seek(0)
        line.truncate()


def as_json(tournament: Tournament, table: str, rows: Iterable[Row]) -> Iterator[str]:
    """Yield the chunks of one JSON object that contains the tournament's settings and the rows.

    The secrets from which match seeds are derived are included only once the tournament has ended
    and no results are hidden. An incremental tournament's secret is never included.
    """
    is_open = tournament.has_ended and not (tournament.cutoff or tournament.incremental)
    late = tournament.entries.exclude(secret="").values_list(
        "team__name", "secret", "replaced__agent__version", "replaced__secret"
    )
    secrets = list(late) if is_open else []
    replaced = [(team, version, secret) for team, _, version, secret in secrets if version]
    document = {
        "tournament": tournament.slug,
        "name": tournament.name,
        "state": tournament.state,
        "rules": tournament.rules,
        **({"library": tournament.library} if tournament.library else {}),
        "length": tournament.length,
        "rounds": tournament.rounds,
        "layouts": tournament.layouts,
        "limits": tournament.limits,
        "backend": tournament.backend,
        "image": tournament.image,
        "wasmtime": tournament.wasmtime,
        "engine_version": tournament.engine_version,
        "rules_version": tournament.rules_version,
        "secret": tournament.secret if is_open else None,
        "late_secrets": {team: secret for team, secret, *_ in secrets} if is_open else None,
        "replaced_secrets": replaced if is_open else None,
        "system": tournament.system,
        "frozen_at": tournament.cutoff and tournament.cutoff.isoformat(),
        **{name: getattr(tournament, name) for name in SCORING},
    }
    yield f'{json.dumps(document)[:-1]}, "{table}": ['
    for number, row in enumerate(rows):
        yield f"{', ' if number else ''}{json.dumps(row)}"
    yield "]}"


def _cells(values: Iterable[Any]) -> list[Any]:
    return [escape_formula(value) if isinstance(value, str) else value for value in values]


def escape_formula(text: str) -> str:
    """Prefix `text` with an apostrophe if a spreadsheet would evaluate it as a formula."""
    return f"'{text}" if text.startswith(FORMULA_STARTS) else text
