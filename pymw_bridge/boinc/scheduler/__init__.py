"""The BOINC scheduler, which identifies a calling client, stores its reports and assigns new work.

Start with `handler.handle`, which processes one scheduler RPC.
"""

from __future__ import annotations

from pymw_bridge.boinc.scheduler.handler import defer_reply, handle

__all__ = ["defer_reply", "handle"]
