"""Endpoints for practice matches."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Practice"])
