"""The cross-table, which shows each team's result against every other team.

The table is split into blocks to keep pages small. `cross_table` builds one block, and
`format_rows` prepares it for the template.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import dataclass, field
from functools import lru_cache

from django.db.models import Q
from django.template.loader import render_to_string
from django.urls import get_urlconf
from django.utils.safestring import SafeString, mark_safe

from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.replays.pairing_gif import pairing_gifs
from tournament.results.standings.aggregates import job_result
from tournament.results.standings.points import Tally, tally_of
from tournament.results.standings.selectors import StandingsLine
from tournament.web.common.templatetags.components import signed

BLOCK_SIZE = 16
CACHED_CELLS = 8192
"""Number of cells whose HTML and URL are kept. Few cells of a live table change between updates."""
Block = tuple[int, int, int]
"""A block's index, and the positions of its first and last team, counted from 1."""


@dataclass
class Cell:
    """The results of the row's team against the column's team, combined over all rounds."""

    jobs: list[Job] = field(default_factory=list)
    tally: Tally = field(default_factory=Tally)
    has_gif: bool = False

    @property
    def result(self) -> str:
        """The overall result: "win", "draw", "loss" or "void". Empty until a round has finished."""
        tally = self.tally
        if not tally.jobs:
            return ""
        if tally.jobs == tally.void:
            return "void"
        if tally.won == tally.lost:
            return "draw"
        return "win" if tally.won > tally.lost else "loss"

    @property
    def state(self) -> str:
        """The job state to show until the teams have a result, or "".

        It is the first of undecided, running, waiting and cancelled (or annulled) that any job has.
        """
        states = {JobState.CANCELLED if job.annulled else job.state for job in self.jobs}
        order = (JobState.UNDECIDED, JobState.RUNNING, JobState.WAITING, JobState.CANCELLED)
        return next((str(state) for state in order if state in states), "")

    @property
    def job(self) -> Job | None:
        """The job to link to: the latest finished one that is not annulled, or else the first."""
        done = [job for job in self.jobs if job.state == JobState.DONE and not job.annulled]
        return done[-1] if done else next(iter(self.jobs), None)


Cells = dict[tuple[int, int], Cell]
"""Cells keyed by the entry IDs of the row and the column."""


@dataclass(frozen=True)
class Row:
    line: StandingsLine
    cells: list[Cell | None]


@dataclass(frozen=True)
class CrossTable:
    """One page of the table that shows each team's result against every other team.

    A page has at most `BLOCK_SIZE` rows and columns. A cell is None where a team would meet itself.
    """

    columns: list[StandingsLine]
    rows: list[Row]


def cross_table(
    tournament: Tournament,
    lines: Sequence[StandingsLine],
    *,
    row_block: int = 0,
    column_block: int = 0,
) -> CrossTable:
    """Build one page of the cross-table from `lines`, the rows of the standings.

    `row_block` and `column_block` are indexes of blocks of `BLOCK_SIZE` teams.
    """
    rows, columns = axes(tournament, lines)
    rows = rows[row_block * BLOCK_SIZE : (row_block + 1) * BLOCK_SIZE]
    columns = columns[column_block * BLOCK_SIZE : (column_block + 1) * BLOCK_SIZE]
    jobs = _jobs(tournament, rows, columns)
    drawn = pairing_gifs().filter(match__job__in=[job.pk for job in jobs], sha256__gt="")
    cells = cells_of(jobs, set(drawn.values_list("match__job", flat=True)))
    return CrossTable(columns, [Row(line, row_cells(line, columns, cells)) for line in rows])


def axes(
    tournament: Tournament, lines: Sequence[StandingsLine]
) -> tuple[list[StandingsLine], list[StandingsLine]]:
    """Return the teams of the rows and of the columns, without removed teams.

    If teams play only against baselines, the rows are the teams and the columns are the baselines.
    """
    active = [line for line in lines if line.rank is not None]
    if tournament.system != System.BASELINES:
        return active, active
    return (
        [line for line in active if not line.entry.team.is_baseline],
        [line for line in active if line.entry.team.is_baseline],
    )


def cells_of(jobs: Iterable[Job], jobs_with_gif: Container[int]) -> Cells:
    """Return the cells of the teams that each job counts for. `jobs` must be in round order."""
    cells: Cells = {}
    for job in jobs:
        for pair in ((job.first_id, job.second_id), (job.second_id, job.first_id)):
            first = pair[0] == job.first_id
            if job.counts_for_first if first else job.counts_for_second:
                cell = cells.setdefault(pair, Cell())
                _add_job(cell, job, has_gif=job.pk in jobs_with_gif, first=first)
    return cells


def cell_of(job: Job, *, first: bool) -> Cell:
    """Return a cell for one job, seen by its first team if `first` is true, or else its second."""
    cell = Cell()
    _add_job(cell, job, has_gif=False, first=first)
    return cell


def row_cells(line: StandingsLine, columns: list[StandingsLine], cells: Cells) -> list[Cell | None]:
    own = line.entry.pk
    return [
        None if column.entry.pk == own else cells.get((own, column.entry.pk)) or Cell()
        for column in columns
    ]


def _jobs(
    tournament: Tournament, rows: list[StandingsLine], columns: list[StandingsLine]
) -> list[Job]:
    one, other = ([line.entry.pk for line in lines] for lines in (rows, columns))
    between = Q(first__in=one, second__in=other) | Q(first__in=other, second__in=one)
    wanted = Job.objects.filter(visible_jobs_of(tournament), between)
    return list(
        wanted.only(
            "pk",
            "state",
            "outcome",
            "score",
            "first_wins",
            "second_wins",
            "annulled_matches",
            "first_id",
            "second_id",
            "annulled",
            "round",
            "one_sided",
            "extra",
            "first_replaced",
            "second_replaced",
        ).order_by("round", "pk")
    )


def _add_job(cell: Cell, job: Job, *, has_gif: bool, first: bool) -> None:
    cell.jobs.append(job)
    if job.state == JobState.DONE and not job.annulled:
        cell.tally += tally_of(job_result(job), first=first)
        cell.has_gif = has_gif


def blocks(teams: int) -> list[Block]:
    return [
        (start // BLOCK_SIZE, start + 1, min(start + BLOCK_SIZE, teams))
        for start in range(0, teams, BLOCK_SIZE)
    ]


RESULT_LABELS = {"win": "won", "draw": "drew", "loss": "lost", "void": "void"}
OUTCOME_MARKS = {
    "win": "W",
    "draw": "D",
    "loss": "L",
    "waiting": "·",
    "running": "…",
    "undecided": "?",
    "void": "void",
    "cancelled": "\N{EN DASH}",
}
STATE_LABELS = {
    "waiting": "waiting to be played",
    "running": "in progress",
    "undecided": "needs a decision",
    "cancelled": "not counted",
}


@dataclass(frozen=True)
class FormattedCell:
    """A cross-table cell, formatted for the `components/crosstab_cells.html` template.

    `outcome` is a `Cell.result`, a `Cell.state`, or "self" on the diagonal. `score` gives the
    matches won and lost, and `decided` the score difference if it broke a tie. `label` is the
    result as a sentence, for screen readers. Only a static report sets `gif_url`, `still_url` and
    `gif_note`.
    """

    outcome: str
    score: str = ""
    decided: int = 0
    url: str = ""
    has_gif: bool = False
    label: str = ""
    gif_url: str = ""
    still_url: str = ""
    gif_note: str = ""

    @property
    def is_diagonal(self) -> bool:
        return self.outcome == "self"

    @property
    def mark(self) -> str:
        return OUTCOME_MARKS.get(self.outcome, "·")

    @property
    def link_label(self) -> str:
        """`label` after the cell's visible text, by which voice control finds the link."""
        shown = [self.mark, *([signed(self.decided)] if self.decided else []), self.score]
        return f"{' '.join(shown)}. {self.label}" if self.score else self.label


@dataclass(frozen=True)
class FormattedRow:
    line: StandingsLine
    cells: list[FormattedCell]
    url: str

    @property
    def cells_html(self) -> SafeString:
        return mark_safe("".join(map(_cell_html, self.cells)))  # noqa: S308 - from a template


@lru_cache(maxsize=CACHED_CELLS)
def _cell_html(cell: FormattedCell) -> str:
    return render_to_string("components/crosstab_cells.html", {"cells": [cell]}).strip()


def _job_url(job: Job) -> str:
    return _cached_job_url(job.pk, get_urlconf())


@lru_cache(maxsize=CACHED_CELLS)
def _cached_job_url(pk: int, urlconf: object) -> str:
    """Return a job's URL. `urlconf` is the active one, which decides the course prefix."""
    return Job(pk=pk).get_absolute_url()


def format_rows(table: CrossTable) -> list[FormattedRow]:
    return [
        FormattedRow(
            row.line, _format_row(row, table.columns), row.line.entry.team.get_absolute_url()
        )
        for row in table.rows
    ]


def _format_row(row: Row, columns: list[StandingsLine]) -> list[FormattedCell]:
    return [
        format_cell(cell, row.line.entry.team.name, column.entry.team.name, _job_url)
        for cell, column in zip(row.cells, columns, strict=True)
    ]


def format_cell(
    cell: Cell | None, own: str, other: str, job_url: Callable[[Job], str]
) -> FormattedCell:
    if cell is None:
        return FormattedCell("self")
    pair = f"{own} vs {other}"
    if cell.job is None:
        return FormattedCell("", label=f"{pair}: no pairing to show")
    url = job_url(cell.job)
    if not cell.result:
        return FormattedCell(cell.state, url=url, label=f"{pair}: {STATE_LABELS[cell.state]}")
    tally = cell.tally
    score = f"{tally.matches_won}\N{EN DASH}{tally.matches_lost}"
    label = (
        f"{pair}: {RESULT_LABELS[cell.result]}, matches {score}, score difference {tally.score:+}"
    )
    decided = _deciding_score(cell)
    if decided:
        label += ", which broke the tie"
    return FormattedCell(cell.result, score, decided, url, cell.has_gif, label)


def _deciding_score(cell: Cell) -> int:
    """Return the score difference if it broke a tie in the teams' only pairing, or else 0."""
    tally = cell.tally
    on_score = tally.jobs == 1 and tally.matches_won == tally.matches_lost
    return tally.score if on_score and cell.result in ("win", "loss") else 0
