"""Fixtures for the tests of pruning."""

from tests.tournament.classroom.retention.conftest import old_run, play_run, practice, run

__all__ = ["old_run", "play_run", "practice", "run"]
