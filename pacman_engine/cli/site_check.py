"""The former name of `site.check`, which only `test_late_submissions.py` still imports."""

from pacman_engine.cli.site.check import result_lines

__all__ = ["result_lines"]
