"""The cards on upsets and circles, and on how matches end."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from django.contrib.humanize.templatetags.humanize import ordinal
from django.utils.text import Truncator

from tournament.core.plurals import listed
from tournament.domain.tournaments.labels import end_label, fault_label
from tournament.domain.tournaments.models import Tournament
from tournament.web.statistics.audience import Audience
from tournament.web.statistics.cards import Bar, Card, segments
from tournament.web.statistics.text import DASH, matches, number_of, times

_MAX_TEAMS, _MAX_NAME = 8, 16


def standing(tournament: Tournament, rank: int) -> str:
    """Return a team's rank as "3rd", or its seed in a knockout."""
    return f"seed {rank}" if tournament.is_knockout else str(ordinal(rank))


@dataclass(frozen=True)
class Circles:
    """Groups of three teams, of which each beat the next. The first group is drawn."""

    groups: Sequence[Sequence[str]]

    template = "statistics/_circles.html"

    @property
    def drawn(self) -> list[str]:
        return [Truncator(name).chars(_MAX_NAME) for name in self.groups[0]]

    @property
    def sentences(self) -> list[str]:
        return [f"{a} beat {b}, which beat {c}, which beat {a}." for a, b, c in self.groups]


def upsets_card(audience: Audience) -> Card | None:
    overview = audience.overview
    found, tournament, teams = overview.surprises, overview.main, overview.team_of_entry
    if not found.decided:
        return None
    underdog = "lower seed" if tournament.is_knockout else "lower-ranked team"
    finding = (
        f"The {underdog} won {found.upsets:,} of {number_of(found.decided, 'decided pairing')}."
    )
    if found.circles:
        groups = f"{found.circles:,} groups" if found.circles > 1 else "One group"
        finding += f" {groups} of three teams beat each other in a circle."
    elif not tournament.is_knockout:
        finding += " No three teams beat each other in a circle."
    widest = max((one.gap for one in found.top_upsets), default=1)
    bars = [
        Bar(
            f"{teams[one.winner]} ({standing(tournament, one.winner_rank)}) beat"
            f" {teams[one.loser]} ({standing(tournament, one.loser_rank)})",
            f"{one.wins}{DASH}{one.losses}{' with a forfeit' * one.has_forfeit},"
            f" {number_of(one.gap, 'place')} apart",
            segments([(one.gap, "plain")], widest),
            audience.links.pairing(one.job),
        )
        for one in found.top_upsets
    ]
    notes = ["Wins by forfeit count."]
    notes += ["The list has the largest upsets."] * (found.upsets > len(bars))
    notes += [] if overview.is_single else [f"This card covers only {tournament}."]
    circles = [[teams[entry].name for entry in group] for group in found.top_circles]
    return Card(
        "upsets",
        "Upsets and circles",
        finding,
        [bars] if bars else [],
        chart=Circles(circles) if circles else None,
        note=" ".join(notes),
    )


def endings_card(audience: Audience) -> Card:
    overview, total = audience.overview, audience.overview.total
    ends = [
        Bar(
            "Decided by a ruling" if end == "ruling" else end_label(end).capitalize(),
            f"{number:,}",
            segments([(number, "bad" if end in ("fault", "void") else "plain")], total.matches),
        )
        for end, number in overview.ends.most_common()
    ]
    failing = sorted(
        (one for one in overview.teams if one.record.forfeited),
        key=lambda one: -one.record.forfeited,
    )
    teams = [
        Bar(
            f"{one.team} {listed([fault_label(kind) for kind, _ in one.faults.most_common()], 2)}",
            f"{one.record.forfeited:,} of {matches(one.record.matches)}",
            segments([(one.record.forfeited, "bad")], one.record.matches),
            audience.links.team(one.team),
        )
        for one in failing[:_MAX_TEAMS]
    ]
    finding = "No match was forfeited."
    if total.forfeited:
        kind, number = overview.faults.most_common(1)[0] if overview.faults else ("", 0)
        finding = f"Agents' errors ended {total.forfeited:,} of {matches(total.matches)}."
        finding += f" An agent {fault_label(kind)} {times(number)}." if number else ""
    more = len(failing) - _MAX_TEAMS
    note = f"The standings show the forfeits of {number_of(more, 'more team')}." if more > 0 else ""
    return Card(
        "endings", "How matches end", finding, [ends, teams] if teams else [ends], note=note
    )
