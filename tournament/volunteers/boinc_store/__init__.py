"""The implementation of `pymw_bridge.boinc.store` on the site's database.

Start reading at `DjangoStore` in `store`. `database` adapts its SQL to Django's connection.
"""

from __future__ import annotations

from .store import DjangoStore

__all__ = ["DjangoStore"]
