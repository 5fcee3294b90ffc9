"""Endpoints for standings and ratings."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Results"])
