"""Converts replays into frame-by-frame documents, so that viewers need not implement the rules.

Start with `document.build_playback`, then `debug_log.build_debug_log` for a team's private data.
Frame n is the state after n moves. An agent call whose `move` is n was made while the game was in
frame n.
"""

from __future__ import annotations

from pacman_engine.playback.debug_log import NOTES_FORMAT, Notes, notes_of
from pacman_engine.playback.document import FILM_FORMAT, Film, as_json, film_of

__all__ = ["FILM_FORMAT", "NOTES_FORMAT", "Film", "Notes", "as_json", "film_of", "notes_of"]
