"""Re-exports `pacman_engine.playback` under its released names, for backward compatibility."""

from pacman_engine.playback import FILM_FORMAT as FILM_FORMAT
from pacman_engine.playback import NOTES_FORMAT as NOTES_FORMAT
from pacman_engine.playback import Film as Film
from pacman_engine.playback import Notes as Notes
from pacman_engine.playback import as_json
from pacman_engine.playback import film_of as film_of
from pacman_engine.playback import notes_of as notes_of

__all__ = ["FILM_FORMAT", "NOTES_FORMAT", "Film", "Notes", "as_json", "film_of", "notes_of"]
