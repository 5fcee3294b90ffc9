"""The `inline` interface, re-exported for programs that use the legacy PyMW API."""

from __future__ import annotations

from pymw_bridge.interfaces.inline import InlineInterface

__all__ = ["InlineInterface"]
