"""A task that does nothing, in a module that imports PyMW as a real PyMW program would."""

from pymw_bridge import Master

__all__ = ["Master", "null"]


def null() -> None:
    """Do nothing."""
