"""Re-exports `pacman_engine.playback` under its released names, for backward compatibility."""

from pacman_engine.playback import (
    FILM_FORMAT,
    NOTES_FORMAT,
    Film,
    Notes,
    as_json,
    film_of,
    notes_of,
)

__all__ = ["FILM_FORMAT", "NOTES_FORMAT", "Film", "Notes", "as_json", "film_of", "notes_of"]
