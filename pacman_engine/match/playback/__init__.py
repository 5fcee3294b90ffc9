"""Converts replays into frame-by-frame documents, so that viewers need not implement the rules.

Start with `document.build_playback`, then `debug_log.build_debug_log` for a team's private data.
Frame n is the state after n moves. Match logs number the calls to an agent in the same way, so a
call logged with `move` = n belongs to frame n.
"""

from __future__ import annotations

from pacman_engine.match.playback.debug_log import DEBUG_LOG_FORMAT, DebugLog, build_debug_log
from pacman_engine.match.playback.document import PLAYBACK_FORMAT, Playback, as_json, build_playback

__all__ = [
    "DEBUG_LOG_FORMAT",
    "PLAYBACK_FORMAT",
    "DebugLog",
    "Playback",
    "as_json",
    "build_debug_log",
    "build_playback",
]
