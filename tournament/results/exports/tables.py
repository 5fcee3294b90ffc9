"""Export of a tournament's standings, bracket, jobs, matches and people as CSV, JSON or Excel."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from typing import Any, BinaryIO

from django.db.models import F, QuerySet

from tournament.core.exact_numbers import to_plain
from tournament.core.files.downloads import build_temp_file
from tournament.domain.courses.models import AnyCourse
from tournament.domain.permissions import PRIVATE_REASON
from tournament.domain.tournaments.bracket import Pairing
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.settings_table import SCORING
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.exports import people
from tournament.results.exports.xlsx import CONTENT_TYPE as WORKBOOK
from tournament.results.exports.xlsx import write_workbook
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.points import Tally
from tournament.results.standings.scoring import BY_PAIRINGS, Scoring
from tournament.results.standings.selectors import StandingsLine, standings

Row = dict[str, Any]
BATCH_SIZE = 500  # Jobs per query.

# Spreadsheets evaluate a cell that starts with one of these characters as a formula.
FORMULA_STARTS = ("=", "+", "-", "@", "\t", "\r")


def tally_columns(tally: Tally, scoring: Scoring = BY_PAIRINGS) -> Row:
    return {
        "points": to_plain(scoring.points(tally)),
        "jobs": tally.jobs,
        "won": tally.won,
        "drawn": tally.drawn,
        "lost": tally.lost,
        "void": tally.void,
        "matches_won": tally.matches_won,
        "matches_lost": tally.matches_lost,
        "score_difference": tally.score,
    }


def standings_rows(tournament: Tournament) -> list[Row]:
    return [standings_row(line) for line in standings(tournament)]


def standings_row(line: StandingsLine) -> Row:
    row: Row = {
        "rank": line.rank or None,
        "team": line.entry.team.name,
        "version": line.entry.agent.version,
        "state": line.entry.state,
        **tally_columns(line.tally, line.scoring),
        "faults": line.faults,
        "baseline": line.entry.team.is_baseline,
    }
    if not line.scoring.counts_pairings:
        row |= {"matches": line.record.played, "matches_drawn": line.record.drawn}
    return row


def bracket_rows(tournament: Tournament) -> list[Row]:
    knockout = Knockout.of(tournament)
    return [bracket_row(knockout, pairing) for pairing in knockout.bracket.pairings]


def bracket_row(knockout: Knockout, pairing: Pairing) -> Row:
    """Return a knockout pairing's export row, with None for an undecided team or a bye."""
    row: Row = {"round": pairing.round, "position": pairing.position + 1, "stage": pairing.stage}
    for side, seed in zip(("upper", "lower"), pairing.teams, strict=True):
        entry = knockout.entry(seed)
        row[side], row[f"{side}_seed"] = entry and entry.team.name, seed or None
        row[f"{side}_wins"] = pairing.wins.get(seed or 0)
    winner = knockout.entry(pairing.winner)
    job, tie_break_job, *_ = [*(played.job for played in pairing.played), None, None]
    return row | {
        "winner": winner and winner.team.name,
        "decided_by": pairing.decided_by and str(pairing.decided_by),
        "job": job,
        "tie_break_job": tie_break_job,
    }


def jobs_rows(tournament: Tournament, *, for_staff: bool = False) -> Iterator[Row]:
    """Yield an export row for each visible job. Reasons and replaced versions are `for_staff`."""
    entries = _entries(tournament)
    jobs = Job.objects.filter(visible_jobs_of(tournament)).defer("spec", "former", "hosts")
    jobs = jobs.annotate(
        first_version=F("first_replaced__agent__version"),
        second_version=F("second_replaced__agent__version"),
    )
    for job in chain.from_iterable(_batches(jobs)):
        first, second = entries[job.first_id], entries[job.second_id]
        yield {
            "job": job.pk,
            "key": job.key,
            "round": job.round,
            "first": first.team.name,
            "second": second.team.name,
            "state": job.state,
            "outcome": job.outcome,
            "first_wins": job.first_wins,
            "second_wins": job.second_wins,
            "score": job.score,
            "counts": first.is_active and second.is_active and not job.annulled,
            "seconds": None if job.seconds is None else round(job.seconds, 3),
            "reason": _reason(job.annulled, for_staff) or job.reason,
            "one_sided": job.one_sided,
            "first_replaced": vars(job)["first_version"] if for_staff else None,
            "second_replaced": vars(job)["second_version"] if for_staff else None,
            "counts_for_first": job.counts_for_first,
            "counts_for_second": job.counts_for_second,
        }


def matches_rows(tournament: Tournament, *, for_staff: bool = False) -> Iterator[Row]:
    entries = _entries(tournament)
    done = Job.objects.filter(visible_jobs_of(tournament), state=JobState.DONE).only(
        "first", "second"
    )
    for jobs in _batches(done):
        sides = {job.pk: (entries[job.first_id], entries[job.second_id]) for job in jobs}
        faults = _faults(sides)
        matches = Match.objects.filter(job__in=sides).order_by("job_id", "number")
        for match in matches:
            red, blue = match.by_side(*sides[match.job_id]).values()
            yield {
                "job": match.job_id,
                "number": match.number,
                "red": red.team.name,
                "blue": blue.team.name,
                "layout": match.layout_name,
                "winner": match.winner,
                "score": match.score,
                "end": match.end,
                "moves": match.moves,
                "faults": "; ".join(faults.get(match.pk, ())),
                "digest": match.digest,
                "evidence_digest": match.evidence_digest,
                **_fuel(match),
                "replay": match.replay_sha256 or match.pruned_replay_digest,
                "ruling": match.ruling,
                "reason": _reason(match.reason, for_staff),
            }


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


def _fuel(match: Match) -> Row:
    """Return the export columns for each team's fuel, which are None if it was not counted."""
    fuel = match.fuel or {"red": {}, "blue": {}}
    return {
        f"{side}_fuel{suffix}": fuel[side].get(name)
        for side in ("red", "blue")
        for suffix, name in FUEL_COLUMNS.items()
    }


FUEL_COLUMNS = {"": "total", "_largest": "largest", "_largest_move": "largest_move"}
TABLES: dict[str, Callable[[Tournament], Iterable[Row]]] = {
    "standings": standings_rows,
    "bracket": bracket_rows,
    "jobs": jobs_rows,
    "matches": matches_rows,
    "people": people.tournament_rows,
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
        in_full = {"jobs": jobs_rows, "matches": matches_rows}.get(table) if for_staff else None
        rows = in_full(row, for_staff=True) if in_full else TABLES[table](row)
        if form == "json":
            file.writelines(chunk.encode() for chunk in as_json(row, table, rows))
        else:
            write_spreadsheet(file, table, rows, form)

    return build_temp_file(fill)


def write_course_people(form: str, course: AnyCourse) -> BinaryIO:
    return write_rows("teams", lambda: people.course_rows(course), form)


def write_rows(name: str, rows: Callable[[], Iterable[Row]], form: str) -> BinaryIO:
    return build_temp_file(lambda file: write_spreadsheet(file, name, rows(), form))


def write_spreadsheet(file: BinaryIO, name: str, rows: Iterable[Row], form: str) -> None:
    if form == "xlsx":
        write_workbook(file, name, rows)
    else:
        file.writelines(chunk.encode() for chunk in as_csv(rows))


def as_csv(rows: Iterable[Row]) -> Iterator[str]:
    """Yield the rows as CSV text with a header line, escaping cells that look like formulas."""
    # Without a byte-order mark, spreadsheets assume the locale's legacy encoding.
    yield "\ufeff"
    line = io.StringIO()
    writer = csv.writer(line, lineterminator="\r\n")
    for number, row in enumerate(rows):
        if not number:
            writer.writerow(_cells(row))
        writer.writerow(_cells(row.values()))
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
