"""The pages of the public report: standings, cross-table, statistics, teams and viewers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from pacman_engine.rules import Rules
from pacman_engine.rules.text import full_title
from tournament.domain.tournaments.models import Entry, Job, Match, Tournament, Winner
from tournament.domain.tournaments.rulings import result_for
from tournament.domain.tournaments.selectors import images_used
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.selectors import StandingsLine, tables
from tournament.web.projector.document import projector_document
from tournament.web.standings.bracket import bracket_context
from tournament.web.standings.cross_table import (
    BLOCK_SIZE,
    Cells,
    FormattedRow,
    axes,
    cells_of,
    format_cell,
    row_cells,
)
from tournament.web.standings.podium import tournament_podium
from tournament.web.standings.rating_plots import Axis
from tournament.web.standings.standings_rows import StandingsRow, report_row
from tournament.web.standings.standings_table import report_table
from tournament.web.static_report.contents import Contents, Pairing, load_ratings
from tournament.web.static_report.folder import Files, OutputFile
from tournament.web.static_report.match_files import VIEWER_PAGE, MatchFiles, PairingGif, team_page
from tournament.web.static_report.rendering import assets, render_page
from tournament.web.static_report.statistics import ReportStatistics
from tournament.web.static_report.team_results import PairingRow, match_result, team_context
from tournament.web.tournaments.ranking_rules import RankingRules
from tournament.web.tournaments.summary import summary
from tournament.web.tournaments.views.job import verdict_of

CELLS_PER_PAGE = 1024
PROJECTOR_PAGE = "projector.html"
_TABS = {
    "index.html": "Standings",
    "cross-table.html": "Cross-table",
    "statistics.html": "Statistics",
}


def exported_tables(tournament: Tournament) -> dict[str, str]:
    """Return the label of each table that the report offers for download."""
    bracket = {"bracket": "Bracket"} if tournament.is_knockout else {}
    return {"standings": "Standings", **bracket, "jobs": "Pairings", "matches": "Matches"}


class Pages:
    """Renderer of a report's pages. `previous_ranks` maps team IDs to earlier ranks."""

    def __init__(
        self, contents: Contents, links: MatchFiles, previous_ranks: Mapping[int, int] | None
    ) -> None:
        self.contents, self.links, self.previous_ranks = contents, links, previous_ranks
        self.statistics = ReportStatistics(contents, links)
        self.ratings = load_ratings(contents)
        self.team_pages = {line.entry.pk: team_page(line.entry.team) for line in contents.lines}
        tournament = contents.tournament
        self.knockout = Knockout.of(tournament) if tournament.is_knockout else None
        self.has_projector = tournament.visibility.is_final
        self.shared = {
            "projector_url": PROJECTOR_PAGE if self.has_projector else "",
            "tournament": contents.tournament,
            "lead": summary(contents.tournament),
            "assets": {role: path for role, (path, _) in assets().items()},
        }

    def files(self) -> Files:
        """Return all pages. The front page is last, so that it appears when its links work."""
        return {
            VIEWER_PAGE: self._render("match.html", {}),
            **{self.team_pages[line.entry.pk]: self._team(line) for line in self.contents.lines},
            **self._cross_table(),
            "statistics.html": self._render(
                "statistics.html", {"statistics": self.statistics.page()}
            ),
            **({PROJECTOR_PAGE: self._projector()} if self.has_projector else {}),
            "index.html": self._standings(),
        }

    def _render(self, template: str, context: dict[str, Any]) -> OutputFile:
        tabs = [
            {"url": url, "word": word, "current": url == template} for url, word in _TABS.items()
        ]
        return render_page(template, {**self.shared, "tabs": tabs, **context})

    def _projector(self) -> OutputFile:
        show = projector_document(
            self.contents.tournament,
            lambda match: self.links.script.get(match.pk, ""),
            self.knockout,
        )
        return self._render("projector/page.html", {"show": show, "tournament_url": "index.html"})

    def _standings(self) -> OutputFile:
        tournament = self.contents.tournament
        axis = Axis.without_outliers(list(self.ratings.values()))
        found = tables(tournament)
        podium = tournament_podium(tournament, found, team_page)
        highlights = self.statistics.highlights
        featured = None if highlights else top_pairing(self.contents, self.links)
        images = images_used(tournament).most_common()
        context = {
            "tables": [
                report_table(title, [self._standings_row(line, axis) for line in lines])
                for title, lines in found.items()
                if lines
            ],
            "axis": axis,
            "has_overview": bool(podium or featured),
            "podium": podium,
            "featured": featured,
            "highlights": highlights,
            "bracket": self.knockout and bracket_context(self.knockout, self._job_url),
            "downloads": exported_tables(tournament).items(),
            "ranking_rules": RankingRules(tournament),
            "has_ratings": bool(self.ratings),
            "has_movement": bool(self.previous_ranks),
            "rules": full_title(Rules.named(tournament.rules)),
            "images": images,
            "has_several_images": len(images) > 1,
        }
        return self._render("index.html", context)

    def _standings_row(self, line: StandingsLine, axis: Axis) -> StandingsRow:
        url, rating = self.team_pages[line.entry.pk], self.ratings.get(line.entry.pk)
        return report_row(line, url, rating, axis, self.previous_ranks)

    def _team(self, line: StandingsLine) -> OutputFile:
        context = team_context(self.contents, line, self._add_links)
        context |= {"root": "../", "rating": self.ratings.get(line.entry.pk)}
        context["team_cards"] = self.statistics.team_cards(line.entry.team)
        return self._render("team.html", context)

    def _add_links(self, row: PairingRow, pairing: Pairing, opponent: Entry) -> None:
        row["opponent_url"] = self.team_pages[opponent.pk]
        row["url"] = self.links.pairing_url(pairing)
        row["gif"], row["still"], row["gif_note"] = self.links.gif.get(pairing.job.pk, PairingGif())
        for cell, match in zip(row["matches"], pairing.matches, strict=True):
            cell["url"] = self.links.watch.get(match.pk, "")
            cell["replay"] = self.links.replay.get(match.pk, "")

    def _cross_table(self) -> Files:
        """Return the cross-table, split by rows.

        If there are several pages, each has only the columns that its teams played against. The
        size of a sparse table, as in the Swiss format, then grows with the number of pairings.
        """
        rows, columns = axes(self.contents.tournament, self.contents.lines)
        size = max(BLOCK_SIZE, CELLS_PER_PAGE // max(1, len(columns)))
        parts = [rows[start : start + size] for start in range(0, len(rows), size)] or [[]]
        paths = [f"cross-table{f'-{n + 1}' if n else ''}.html" for n in range(len(parts))]
        labels = [
            f"{n * size + 1}\N{EN DASH}{n * size + len(part)}" for n, part in enumerate(parts)
        ]
        cells = cells_of((one.job for one in self.contents.pairings.values()), self.links.gif)
        files = {}
        for path, part in zip(paths, parts, strict=True):
            shown = columns if len(parts) == 1 else self._opponents(part, columns)
            context = {
                "columns": shown,
                "rows": [self._cross_table_row(line, shown, cells) for line in part],
                "parts": list(zip(paths, labels, strict=True)),
                "path": path,
                "has_replays": bool(self.links.watch),
                "has_gifs": bool(self.links.gif),
            }
            files[path] = self._render("cross-table.html", context)
        return files

    def _opponents(
        self, rows: list[StandingsLine], columns: list[StandingsLine]
    ) -> list[StandingsLine]:
        jobs = (one.job for line in rows for one in self.contents.pairings_of[line.entry.pk])
        met = {entry for job in jobs for entry in (job.first_id, job.second_id)}
        return [line for line in columns if line.entry.pk in met]

    def _cross_table_row(
        self, line: StandingsLine, columns: list[StandingsLine], cells: Cells
    ) -> FormattedRow:
        formatted = []
        for cell, column in zip(row_cells(line, columns, cells), columns, strict=True):
            shown = format_cell(cell, line.entry.team.name, column.entry.team.name, self._job_url)
            if shown.has_gif and cell and cell.job:
                gif, still, note = self.links.gif[cell.job.pk]
                shown = replace(shown, gif_url=gif, still_url=still, gif_note=note)
            formatted.append(shown)
        return FormattedRow(line, formatted, self.team_pages[line.entry.pk])

    def _job_url(self, job: Job) -> str:
        return self.links.pairing_url(self.contents.pairings[job.pk])


@dataclass(frozen=True)
class TopMatch:
    """A match of the `top_pairing`. `url` is empty if the report lacks its replay."""

    match: Match
    url: str

    @property
    def result(self) -> str:
        match = self.match
        if match.ruling:
            return match.ruling_words()
        entry = match.red if match.winner == Winner.RED else match.blue
        result = match_result(match, result_for(match, entry))
        return result if match.winner == Winner.DRAW else f"{entry.team.name} {result.lower()}"


@dataclass(frozen=True)
class TopPairing:
    verdict: str
    url: str
    gif: PairingGif
    matches: list[TopMatch]

    @property
    def caption(self) -> str:
        return f"{self.verdict} {self.gif.note}".rstrip()


def top_pairing(contents: Contents, links: MatchFiles) -> TopPairing | None:
    """Return the winner's pairing with the best-ranked opponent for which there is a replay."""
    best = next((line.entry for line in contents.lines if line.rank), None)
    for pairing in contents.pairings_of[best.pk] if best else ():
        job, url = pairing.job, links.pairing_url(pairing)
        if url and job.counts:
            gif = links.gif.get(job.pk, PairingGif())
            matches = [TopMatch(one, links.watch.get(one.pk, "")) for one in pairing.matches]
            return TopPairing(verdict_of(job), url, gif, matches)
    return None
