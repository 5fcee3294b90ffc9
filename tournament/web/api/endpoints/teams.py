"""Endpoints for teams."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Teams"])
