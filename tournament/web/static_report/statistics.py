"""The highlights, the statistics and each team's cards in a report, from the site's presenters."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from tournament.core.files import store
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Match, Tournament
from tournament.domain.tournaments.rulings import result_for
from tournament.results.statistics import team_maps
from tournament.results.statistics.counted_matches import layout_group, load_counted
from tournament.results.statistics.overview import Overview, TeamStatistics
from tournament.results.statistics.stored_summaries import Summaries, valid_rows
from tournament.results.statistics.summary import Summary, highlights_of, summarise
from tournament.web.static_report.contents import Contents
from tournament.web.static_report.match_files import MatchFiles, team_page
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.cards import Card
from tournament.web.statistics.coach import Coach
from tournament.web.statistics.highlight_cards import HighlightCard, Image, highlight_cards
from tournament.web.statistics.links import Link
from tournament.web.statistics.map_card import MapChart
from tournament.web.statistics.page import StatisticsPage
from tournament.web.statistics.team_statistics import TeamCards
from tournament.web.statistics.text import gaps

MAX_EXAMPLES = 4


@dataclass(frozen=True)
class ReportLinks:
    """The URLs of a report's files, from a page whose path to the report's folder is `root`."""

    contents: Contents
    files: MatchFiles
    root: str = ""

    def team(self, team: Team) -> str:
        return self.root + team_page(team)

    def pairing(self, job: int) -> str:
        url = self.files.pairing_url(self.contents.pairings[job])
        return url and self.root + url

    def watch(self, match: int, move: int) -> str:
        url = self.files.watch.get(match, "")
        return url and f"{self.root}{url}#move={move}"

    def match_list(self, team: TeamStatistics, **filters: str) -> str:
        return ""

    def examples(self, team: TeamStatistics, text: str, **filters: str) -> list[Link]:
        """Return links to the first few such matches that the team lost."""
        (key,), found = team.parts, []
        for pairing in self.contents.pairings_of[key]:
            job = pairing.job
            own, opponent = job.entry_of(team.team.pk), job.opponent_of(key)
            for match in pairing.matches if job.counts and job.counts_for(key) else ():
                url = self.watch(match.pk, 0)
                if url and self._is_example(match, own, filters):
                    found.append(Link(f"{own.team} vs {opponent.team}, match {match.number}", url))
        return found[:MAX_EXAMPLES]

    def _is_example(self, match: Match, own: Entry, filters: dict[str, str]) -> bool:
        result = result_for(match, own)
        faults = self.contents.pairings[match.job_id].faults[match.pk]
        is_forfeit = not match.ruling and any(one.side == result.side for one in faults)
        values = {
            "layout": layout_group(match.layout_name, self.contents.tournament.layouts),
            "colour": result.side,
            "result": "forfeited" if is_forfeit else result.ruled,
        }
        return (is_forfeit or result.ruled == "lost") and filters.items() <= values.items()


def _overview_of(tournament: Tournament) -> tuple[Overview, Summary]:
    """Add up a tournament whatever its size, because a report must be complete."""
    row = valid_rows([tournament]).get(tournament.pk)
    is_counted = row is not None and row.resume_after is None
    is_current = is_counted and tournament.has_ended
    summary = row.document if row and is_current else summarise(*load_counted([tournament]))
    counting = set() if is_counted else {tournament.pk}
    return Overview([tournament], Summaries({tournament.pk: summary}, 0, counting)), summary


def private_cards(contents: Contents) -> dict[int, list[Card]]:
    """Return the cards for each team's private page, by team ID. They link to no replay."""
    overview, links = _overview_of(contents.tournament)[0], ReportLinks(contents, MatchFiles())
    return {one.team.pk: Coach(overview, one, links).private_cards(None) for one in overview.teams}


class ReportStatistics:
    """Call this in the report's snapshot. It adds the GIFs of the highlights to `files`."""

    def __init__(self, contents: Contents, files: MatchFiles) -> None:
        tournament, self._files = contents.tournament, files
        self._tournament, self._links = tournament, ReportLinks(contents, files)
        self._team_links = ReportLinks(contents, files, "../")
        self._overview, summary = _overview_of(tournament)
        self._matches = team_maps.matches_by_entry(tournament)
        self._mapped = {one.team.pk: self._choose_maps(one) for one in self._overview.teams}
        chosen = (group[0] for groups in self._mapped.values() for group in groups)
        self._layouts = team_maps.load_layouts(chosen)
        found = highlights_of(summary) if tournament.visibility.is_final else []
        self.highlights: list[HighlightCard] = highlight_cards(
            tournament, found, self._links, self._image
        )

    def _image(self, match: Match) -> Image:
        gif = getattr(match, "gif", None)
        if not (gif and store.has(gif.sha256) and store.has(gif.still_sha256)):
            return Image()
        add = self._files.add_stored
        return Image(add("gifs", gif.sha256, "gif"), add("gifs", gif.still_sha256, "png"))

    def _choose_maps(self, team: TeamStatistics) -> list[list[team_maps.MappedMatch]]:
        by_group = defaultdict(list)
        for entry in team.parts:
            for match in self._matches.get(entry, ()):
                by_group[layout_group(match.layout, self._tournament.layouts)].append(match)
        names = Coach(self._overview, team, self._team_links).mapped_layouts
        return [team_maps.on_deadliest_layout(by_group[name]) for name in names if name in by_group]

    def page(self) -> StatisticsPage:
        return StatisticsPage(Audience(self._overview, self._links, self._overview.teams))

    def team_cards(self, team: Team) -> TeamCards | None:
        if (own := self._overview.of_team(team.pk)) is None:
            return None
        coach = Coach(self._overview, own, self._team_links)
        groups = (team_maps.draw_maps(group, self._layouts) for group in self._mapped[team.pk])
        shown, *folded = [*map(coach.pictures, groups)] or [[]]
        chart = MapChart(shown, folded=[picture for group in folded for picture in group])
        cards = coach.public_cards(chart)
        return TeamCards("", cards, gaps(self._overview))
