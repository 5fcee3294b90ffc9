"""What a project answers when a client calls: who it is, what it reports, what it gets."""

from __future__ import annotations

from pymw_bridge.boinc.scheduler.handler import handle, put_off

__all__ = ["handle", "put_off"]
