"""Endpoints for reading tournaments and deadlines."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Tournaments"])
