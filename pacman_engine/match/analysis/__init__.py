"""What each agent did in a match, and the pattern of bad play that cost a side the most.

Everything is derived from the replay, so old matches have an analysis too, and it reveals nothing
that watching the match does not. Start with `summary`. `events`, `stalls` and `chases` find the
facts, `patterns` weighs them, and `tips` chooses the advice. `table` formats the statistics, and
`series` adds up several matches. `measurement` counts the `figures`, `maps` and `story` that a site
keeps of each match.
"""

from __future__ import annotations

from pacman_engine.match.analysis.findings import Finding, Pattern
from pacman_engine.match.analysis.summary import Analysis, analyse, finding_of

__all__ = ["Analysis", "Finding", "Pattern", "analyse", "finding_of"]
