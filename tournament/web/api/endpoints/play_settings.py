"""The endpoint for the settings with which local matches equal the site's."""

from __future__ import annotations

from ninja import Router

router = Router(tags=["Courses"])
