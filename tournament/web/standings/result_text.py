"""Phrases about a team's results that several pages use."""

from __future__ import annotations

from tournament.results.standings.scoring import Record


def record_text(record: Record) -> str:
    """Return text such as "3 won, 0 drawn, 1 lost", which wraps only after a comma."""
    counts = {"won": record.won, "drawn": record.drawn, "lost": record.lost}
    if record.void:
        counts["void"] = record.void
    return ", ".join(f"{count}\N{NO-BREAK SPACE}{word}" for word, count in counts.items())


def likely_ranks_text(best: int, worst: int) -> str:
    return f"likely {best}" if best == worst else f"likely {best}\N{EN DASH}{worst}"
