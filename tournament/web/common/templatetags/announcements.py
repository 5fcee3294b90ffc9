"""Template tags that show a course's announcements."""

from __future__ import annotations

import zlib
from typing import Any

from django import template
from django.utils.safestring import SafeString

from tournament.domain.permissions import CourseAccess
from tournament.web.common.markdown import render_untrusted

register = template.Library()

MAX_LATEST = 3


@register.filter
def announcement_html(text: str, top_level: int) -> SafeString:
    return render_untrusted(text, top_level=top_level, id_prefix=f"a{zlib.crc32(text.encode()):x}-")


@register.inclusion_tag("announcements/_latest.html")
def latest_announcements(access: CourseAccess) -> dict[str, Any]:
    """Render a card with the newest announcements, if the user is in the course."""
    return {"latest": list(access.course.announcements.all()[:MAX_LATEST]) if access.role else []}
