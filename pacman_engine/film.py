"""Re-exports `pacman_engine.match.playback` under its released names."""

from pacman_engine.match.playback import DEBUG_LOG_FORMAT as NOTES_FORMAT
from pacman_engine.match.playback import PLAYBACK_FORMAT as FILM_FORMAT
from pacman_engine.match.playback import DebugLog as Notes
from pacman_engine.match.playback import Playback as Film
from pacman_engine.match.playback import as_json
from pacman_engine.match.playback import build_debug_log as notes_of
from pacman_engine.match.playback import build_playback as film_of

__all__ = ["FILM_FORMAT", "NOTES_FORMAT", "Film", "Notes", "as_json", "film_of", "notes_of"]
