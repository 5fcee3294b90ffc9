"""Endpoints for matches, replays and logs."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Results"])
