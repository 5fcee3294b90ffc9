"""Modules that are imported lazily when a job is played, so the image must list them explicitly."""

LAZY_IMPORTS = (
    "pacman_engine.layouts.original_mazes",
    "pacman_engine.match.timeout_search",
    "pacman_engine.teams.diagnosis.hints",
    "pacman_engine.teams.diagnosis.python2",
    "pacman_engine.teams.runners.wasm",
)
