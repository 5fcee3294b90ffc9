"""Endpoints for creating, starting and publishing tournaments."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Tournaments"])
