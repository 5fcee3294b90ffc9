"""The messages between BOINC clients and a project, as dataclasses with parsers and serialisers.

This package does no I/O. Start with `request` and `reply`, which define the scheduler RPC.
"""

from __future__ import annotations

from pymw_bridge.boinc.protocol.reply import SchedulerReply
from pymw_bridge.boinc.protocol.reply_writer import write_reply
from pymw_bridge.boinc.protocol.request import SchedulerRequest, read_request
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError

__all__ = ["ProtocolError", "SchedulerReply", "SchedulerRequest", "read_request", "write_reply"]
