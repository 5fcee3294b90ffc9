"""The automatic check of an uploaded team. Start with `upload_check`, then read `report`."""

from pacman_engine.check.report import FORMAT, STEPS
from pacman_engine.check.upload_check import check_agent, check_in_turn

__all__ = ["FORMAT", "STEPS", "check_agent", "check_in_turn"]
