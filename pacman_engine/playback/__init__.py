"""A match as what is seen of it, move by move: for all who show it and need not know the rules.

`film_of` makes the film document of a replay, `notes_of` what one team may know beside it. Frame n
of a match is the position after n moves; the output of a call with ``move`` n was written by an
agent that looked at it.
"""

from __future__ import annotations

from pacman_engine.playback.debug_log import NOTES_FORMAT, Notes, notes_of
from pacman_engine.playback.document import FILM_FORMAT, Film, as_json, film_of

__all__ = ["FILM_FORMAT", "NOTES_FORMAT", "Film", "Notes", "as_json", "film_of", "notes_of"]
