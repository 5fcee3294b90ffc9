"""A knockout's bracket, arranged for `tournaments/_bracket.html`."""

from __future__ import annotations

from collections.abc import Callable
from itertools import groupby
from typing import Any, NamedTuple

from tournament.domain.tournaments.bracket import NOBODY, DecidedBy, Pairing
from tournament.domain.tournaments.models import Entry, Job
from tournament.results.standings.knockout import Knockout

MAX_TEAMS_WITH_EMBLEMS = 32
"""Larger brackets have narrow columns, and would exceed the limit on a page's size."""
_NOTES = {
    DecidedBy.TIE_BREAK: "After three further matches",
    DecidedBy.SEED: "Won as the higher seed",
    DecidedBy.WALKOVER: "Walkover",
}


class Slot(NamedTuple):
    """One team's line in a bracket card. `placeholder` is the text shown if there is no `entry`."""

    entry: Entry | None
    placeholder: str
    result: str
    wins: int | None


class Card(NamedTuple):
    slots: list[Slot]
    note: str
    url: str
    is_bye: bool


def bracket_context(
    knockout: Knockout, url_of: Callable[[Job], str] = Job.get_absolute_url
) -> dict[str, Any]:
    pairings = knockout.bracket.pairings
    rounds = groupby((one for one in pairings if not one.is_third_place), lambda one: one.stage)
    third = [_card(knockout, one, url_of) for one in pairings if one.is_third_place]
    return {
        "rounds": [
            (plural_stage(stage), [_card(knockout, one, url_of) for one in own])
            for stage, own in rounds
        ],
        "third_place": third,
        "has_emblems": len(knockout.entries) <= MAX_TEAMS_WITH_EMBLEMS,
        "removed": [entry for entry in knockout.entries.values() if not entry.is_active],
    }


def plural_stage(stage: str) -> str:
    return f"{stage}s" if stage.endswith("-final") else stage


def decision_note(pairing: Pairing) -> str:
    """Return a note such as "Won on total score", or "" if the winner simply won more matches."""
    if pairing.decided_by == DecidedBy.RESULT and len(set(pairing.wins.values())) == 1:
        return "Won on total score"
    return _NOTES.get(pairing.decided_by, "") if pairing.decided_by else ""


def _card(knockout: Knockout, pairing: Pairing, url_of: Callable[[Job], str]) -> Card:
    job = knockout.jobs[pairing.played[-1].job] if pairing.played else None
    url = url_of(job) if job and knockout.tournament.shows(job.finished_at) else ""
    is_bye = pairing.decided_by == DecidedBy.BYE
    empty = "Bye" if is_bye else "No team"
    slots = [
        Slot(
            knockout.entry(seed),
            empty if seed == NOBODY else "To be decided",
            "" if pairing.winner is None else "won" if seed == pairing.winner else "lost",
            pairing.wins.get(seed or NOBODY),
        )
        for seed in pairing.teams
    ]
    return Card(slots, decision_note(pairing), url, is_bye)
