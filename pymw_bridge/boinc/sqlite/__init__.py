"""SQLite storage for standalone BOINC projects and tests.

Start with `SqliteStore`. Most queries are inherited from the `boinc.store` package.
"""

from __future__ import annotations

from pymw_bridge.boinc.sqlite.store import SqliteStore

__all__ = ["SqliteStore"]
