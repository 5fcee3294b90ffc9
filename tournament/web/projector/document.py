"""The JSON from which the projector view builds its slides. It contains all results."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from typing import Any

from tournament.domain.tournaments.bracket import DRAW_RULE, DecidedBy, Pairing
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Match, Tournament, Winner
from tournament.domain.tournaments.rulings import ruled_winner
from tournament.results.standings.knockout import Knockout
from tournament.results.standings.selectors import StandingsLine, tables
from tournament.web.common.emblems import emblem
from tournament.web.standings.bracket import decision_note, plural_stage
from tournament.web.standings.podium import tournament_podium

Document = dict[str, Any]
PlaybackSource = Callable[[Match], str]
"""Returns the URL from which the page loads a match, or "" if the replay is gone."""


def projector_document(
    tournament: Tournament, source_of: PlaybackSource, knockout: Knockout | None
) -> Document:
    """Return the slides' data. Teams are entry numbers. `knockout` is for knockouts only."""
    found = tables(tournament)
    lines = {line.entry.team_id: line for part in found.values() for line in part}
    podium = tournament_podium(tournament, found, url_of=lambda team: "")
    document: Document = {
        "name": tournament.name,
        "teams": {line.entry.number: _team(line.entry) for line in lines.values()},
        "podium": [
            {"rank": step.rank, "team": lines[step.team.pk].entry.number}
            for step in (podium.steps if podium else ())
        ],
        "unnamedWinners": podium.unnamed if podium else 0,
    }
    if knockout:
        return document | {"rule": DRAW_RULE, "pairings": _pairings(knockout, source_of)}
    ranked = sorted((one for one in lines.values() if one.rank), key=lambda one: one.rank or 0)
    return document | {"standings": [_standings_row(tournament, line) for line in ranked]}


def _team(entry: Entry) -> Document:
    return {
        "name": entry.team.name,
        "emblem": emblem(entry.team)._asdict(),
        "removal": "" if entry.is_active else entry.state,
    }


def _standings_row(tournament: Tournament, line: StandingsLine) -> Document:
    """Return a standings row. The groups format shows no points, as they may contradict ranks."""
    points = "" if tournament.system == System.GROUPS else line.points_phrase
    return {"rank": line.rank, "team": line.entry.number, "figure": points}


def _pairings(knockout: Knockout, source_of: PlaybackSource) -> list[Document]:
    seeds = {entry.pk: seed for seed, entry in knockout.entries.items()}
    matches = defaultdict(list)
    for match in Match.objects.filter(job__tournament=knockout.tournament).order_by("number"):
        job = match.job = knockout.jobs[match.job_id]
        job.first, job.second = (
            knockout.entries[seeds[key]] for key in (job.first_id, job.second_id)
        )
        if not job.annulled:
            matches[job.pk].append(_match(match, source_of(match)))
    pairings = knockout.bracket.pairings
    indexes = {(one.round, one.position): index for index, one in enumerate(pairings)}
    return [
        {
            "round": one.round,
            "position": one.position,
            "stage": one.stage,
            "heading": plural_stage(one.stage),
            "isThirdPlace": one.is_third_place,
            "teams": one.teams,
            "feeders": [indexes[key] for key in _feeders(one)],
            "winner": one.winner,
            "wins": one.wins,
            "note": decision_note(one),
            "walkover": bool(one.winner) and one.decided_by == DecidedBy.WALKOVER,
            "jobs": [matches[played.job] for played in one.played],
        }
        for one in pairings
    ]


def _feeders(pairing: Pairing) -> list[tuple[int, int]]:
    """Return the round and position of the pairings from which the two teams come."""
    upper = 0 if pairing.is_third_place else 2 * pairing.position
    return [(pairing.round - 1, upper + side) for side in (0, 1) if pairing.round > 1]


def _match(match: Match, source: str) -> Document:
    sides: dict[str, int] = {Winner.RED: match.red.number, Winner.BLUE: match.blue.number}
    return {
        "number": match.number,
        **sides,
        "winner": sides.get(ruled_winner(match.winner, match.end, match.ruling)),
        "ruling": f"{match.ruling_words()}." if match.ruling else "",
        "source": source,
    }
