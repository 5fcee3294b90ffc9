"""Endpoints for deadline extensions."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Extensions"])
