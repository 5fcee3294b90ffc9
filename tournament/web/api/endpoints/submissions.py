"""Endpoints for submissions and their checks."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Submissions"])
