"""The released names of `pacman_engine.playback`, kept for programs that import them."""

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
