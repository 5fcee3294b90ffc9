"""Re-exports `pacman_engine.worker_tasks`. Task names in broker queues contain this module path."""

from pacman_engine.worker_tasks import check, draw, play, practise, report_at

__all__ = ["check", "draw", "play", "practise", "report_at"]
