"""What each agent did in a match, and the pattern that cost a side the most.

Everything is derived from the replay, so old matches have an analysis too, and it reveals nothing
that watching the match does not. Start with `summary`. `events` and `stalls` find the facts,
`patterns` weighs them, and `table` words the figures.
"""

from __future__ import annotations

from pacman_engine.match.analysis.findings import Finding, Pattern
from pacman_engine.match.analysis.summary import Analysis, analyse, loss_sentence

__all__ = ["Analysis", "Finding", "Pattern", "analyse", "loss_sentence"]
