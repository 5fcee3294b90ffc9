"""Fixtures for the tests of pruning."""

from tests.tournament.classroom.retention.conftest import play_run, practice, run

__all__ = ["play_run", "practice", "run"]
