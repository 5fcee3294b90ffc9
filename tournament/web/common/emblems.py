"""Team emblems, each composed of a colour, an outline and a maze motif.

Red circles and blue squares mark the sides of a match, so no emblem uses those colours or shapes.
"""

from __future__ import annotations

from typing import NamedTuple

from tournament.domain.agents.models import Team

# The three counts have no common factor. Teams with consecutive IDs therefore differ in all three
# parts, and an emblem repeats only after 7 * 8 * 13 = 728 teams.
COLOURS = 7
"""The number of `--emblem-N` colours in `tokens.css`."""
OUTLINES = (
    "M12 0l11 6v12l-11 6-11-6V6z",
    "M2 2h20v10q0 8-10 12Q2 20 2 12z",
    "M10 0h4l10 10v4L14 24h-4L0 14v-4z",
    "M2 23V11a10 10 0 0 1 20 0v12z",
    "M6 2h12l6 10-6 10H6L0 12z",
    "M2 1h20v23l-10-4-10 4z",
    "M12 0l12 9-4 14H4L0 9z",
    "M1 1h11q11 0 11 11v11H12Q1 23 1 12z",
)
MOTIFS = (
    "M8 16V8h8v8h-4v-4",
    "M8 8v8h8V8M12 10h0",
    "M8 8h8M8 16h8M8 12h0M12 12h0M16 12h0",
    "M7 15V9h5v6h5V9",
    "M8 12V8h4M16 12v4h-4M12 12h0",
    "M8 16V8h8v8M12 13v3",
    "M8 16v-4h4V8h4M16 16h0",
    "M12 8h0M8 12h0M16 12h0M12 16h0",
    "M16 8H8v8h8M12 12h0M16 12h0",
    "M8 8v8M16 8v8M12 12h0",
    "M8 8v8h8M12 8v4h4",
    "M8 8h8v8H8zM12 12h0",
    "M8 8h8M12 8v8M8 14h0M16 14h0",
)


class Emblem(NamedTuple):
    """A team's emblem. `colour` is a number, and the others are SVG paths in a 24-unit square."""

    colour: int
    outline: str
    motif: str


def emblem(team: Team) -> Emblem:
    """Return a team's emblem. It depends only on the team's ID, so a renamed team keeps it."""
    return Emblem(
        team.pk % COLOURS, OUTLINES[team.pk % len(OUTLINES)], MOTIFS[team.pk % len(MOTIFS)]
    )
