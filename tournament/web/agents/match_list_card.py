"""Display data for the card that lists a team's selected matches."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.urls import reverse

from tournament.core.plurals import counted
from tournament.results.team_matches import Result, TeamMatches
from tournament.web.agents.match_rows import KEY, match_rows
from tournament.web.agents.replay_zip import size_problem
from tournament.web.statistics import text

PER_PAGE = 60  # a multiple of a pairing's three matches


class MatchListCard:
    """Template data for `agents/match_list.html`. `query` is the URL-encoded filter."""

    # No column can be sorted, because that would sort only one page.
    columns = "Opponent:-|Result:-|Score:-|Colour:-|Layout:-|Submission:-|Tournament:-|Replay:-"

    def __init__(self, selection: TeamMatches, query: str, page: str | None) -> None:
        self.selection, self.query, self.counts = selection, query, selection.counts()
        pages = Paginator(selection.newest_first().values_list(*KEY), PER_PAGE)
        vars(pages)["count"] = self.counts.matches  # saves a query
        self.page = pages.get_page(page)
        self.rows = match_rows(selection, list(self.page))
        self.size_problem = size_problem(self.counts) if self.counts.replays else ""

    @property
    def title(self) -> str:
        return text.matches(self.counts.matches)

    @property
    def record(self) -> str:
        """Text such as "5 won, 1 drawn, 3 lost", or "" if the filter has a result already."""
        if self.selection.result == Result.UNCOUNTED:
            return "Not counted in the standings"
        if self.selection.result:
            return ""
        matches, _, won, drawn, lost = self.counts
        void = matches - won - drawn - lost
        return f"{won:,} won, {drawn:,} drawn, {lost:,} lost" + (f", {void:,} void" if void else "")

    @property
    def download_url(self) -> str:
        """The URL of the selected replays, or "" if there are none or too many."""
        if self.size_problem or not self.counts.replays:
            return ""
        url = reverse("agents:team_replays", args=[self.selection.team.slug])
        return f"{url}?{self.query}" if self.query else url

    @property
    def download_note(self) -> str:
        """The reason why the download is not offered or lacks replays, or ""."""
        pruned = self.counts.matches - self.counts.replays
        if self.size_problem or not pruned:
            return self.size_problem
        return f"The site has removed {counted(pruned, 'old replay')} of these matches."
