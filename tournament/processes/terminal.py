"""The progress bars and the final text of the `demo` and `run` commands."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from dataclasses import replace

from pacman_engine.cli.progress import Progress
from pacman_engine.cli.tables import format_table
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.progress import progress
from tournament.results.standings.columns import TEAM, Display, displayed_columns
from tournament.results.standings.scoring import Scoring
from tournament.results.standings.selectors import StandingsLine, standings

Reading = tuple[float, str]
"""The arguments of a progress bar: the fraction done, from 0 to 1, and a note."""


def progress_bar(label: str) -> Progress:
    # A command's `self.stdout` would end every redraw with a newline.
    return Progress(f"{label:<8}", 0, bar=True, log=sys.stdout)


def count_progress(done: int, total: int, unit: str = "") -> Reading:
    return (done / total if total else 1.0), f"{done} of {total} {unit}".rstrip()


def tournament_progress(
    tournament: Tournament, *, in_matches: bool = False, reused: int = 0, with_estimate: bool = True
) -> Reading:
    """Return a progress bar's fraction and text. The fraction is 1 only once the tournament ends.

    The text counts matches if `in_matches`, or else pairings. `reused` is the number of pairings
    that were copied from earlier tournaments, which do not count.
    """
    tournament.refresh_from_db()
    found = progress(tournament)
    done, total = found.done - reused, found.total - reused
    share = (found.share * found.total - reused) / total if total else 0.0
    count = found.label if in_matches else f"{done} of {total}"
    note = f"{count}  {found.eta}".rstrip() if with_estimate else count
    return (1.0 if tournament.has_ended else min(max(0.0, share), 0.999)), note


def format_played_matches(tournament: Tournament) -> str:
    played = Match.objects.filter(job__tournament=tournament).count()
    if tournament.finished_at is None or tournament.started_at is None:
        return f"Played {played} matches."
    seconds = max(0.1, (tournament.finished_at - tournament.started_at).total_seconds())
    return f"Played {played} matches in {seconds:.0f} s ({60 * played / seconds:.0f} per minute)."


def format_played_pairings(played: int, reused: int, seconds: float) -> str:
    duration = f" in {seconds:.0f} s" if played else ""
    earlier = f" and reused {reused} from earlier runs" if reused else ""
    return f"Played {counted(played, 'pairing')}{duration}{earlier}."


def format_standings(
    tournament: Tournament, previous_ranks: Mapping[int, int] | None = None
) -> str:
    """Return the final standings as a table with a title.

    `previous_ranks` maps team IDs to their ranks in an earlier tournament. If it is given, an extra
    column shows how each rank has changed.
    """
    lines, scoring = standings(tournament), Scoring.of(tournament)
    columns = displayed_columns(is_brief=True)
    columns[TEAM.name] = replace(columns[TEAM.name], value=_team_name)
    rows = [
        [one.heading_for(scoring).lower() for one in columns.values()],
        *([_cell(one, line) for one in columns.values()] for line in lines),
    ]
    if previous_ranks is not None:
        changes = ["change", *(_change(line, previous_ranks) for line in lines)]
        rows = [[*row, change] for row, change in zip(rows, changes, strict=True)]
    table = format_table(rows, [list(columns).index(TEAM.name)])
    return "\n".join([f"{tournament.name}, final standings", *table])


def _team_name(line: StandingsLine) -> str:
    team = line.entry.team
    return f"{team.name} (baseline)" if team.is_baseline else team.name_for_staff


def _cell(column: Display[StandingsLine], line: StandingsLine) -> str:
    return format(column.value(line), "+" if column.is_signed else "")


def _change(line: StandingsLine, previous_ranks: Mapping[int, int]) -> str:
    if not line.rank:
        return ""
    if line.entry.team_id not in previous_ranks:
        return "new"
    gained = previous_ranks[line.entry.team_id] - line.rank
    return f"{'up' if gained > 0 else 'down'} {abs(gained)}" if gained else ""
