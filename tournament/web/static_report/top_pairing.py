"""The pairing that a report's front page features."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.domain.tournaments.models import Match, Winner
from tournament.domain.tournaments.rulings import result_for
from tournament.web.static_report.contents import Contents
from tournament.web.static_report.match_files import MatchFiles
from tournament.web.static_report.team_results import match_result
from tournament.web.tournaments.views.job import verdict_of


@dataclass(frozen=True)
class TopMatch:
    """`url` is empty if the report lacks the match's replay."""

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
    gif_url: str
    still_url: str
    matches: list[TopMatch]


def top_pairing(contents: Contents, links: MatchFiles) -> TopPairing | None:
    """Return the best team's pairing against its best opponent that can be watched."""
    best = next((line.entry for line in contents.lines if line.rank), None)
    for pairing in contents.pairings_of[best.pk] if best else ():
        job, url = pairing.job, links.pairing_url(pairing)
        if url and job.counts:
            gif, still = links.gif.get(job.pk, ("", ""))
            matches = [TopMatch(one, links.watch.get(one.pk, "")) for one in pairing.matches]
            return TopPairing(verdict_of(job), url, gif, still, matches)
    return None
