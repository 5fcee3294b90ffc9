"""The page that a user sees after signing in."""

from __future__ import annotations

from django.conf import settings
from django.http import HttpRequest

from tournament.domain.permissions import Resource, allowed
from tournament.web.common.current_course import default_access


def landing_url(request: HttpRequest) -> str:
    """Return the dashboard's URL for the staff of the user's own course, and otherwise *My team*.

    The course is looked up afresh, because the request may have cached one before the sign-in.
    """
    is_staff = allowed(request.user, Resource.STAFF, default_access(request).course)
    return "/instructor/" if is_staff else str(settings.LOGIN_REDIRECT_URL)
