"""The names and keys under which the browser stores a person's drafts.

`static/js/play/own-drafts.js` reads them. A key is sent only to its owner, so the next user of the
browser cannot decrypt the drafts.
"""

from __future__ import annotations

from typing import Any

from django.contrib.auth import SESSION_KEY
from django.http import HttpRequest
from django.utils.crypto import salted_hmac

from tournament.domain.permissions import course_access
from tournament.web.common.browser_data import inherited_visitor_ids, visitor_id


def draft_storage(request: HttpRequest) -> dict[str, Any]:
    """Describe the person's own store, and the stores and teams whose drafts move into it."""
    is_signed_in = request.user.is_authenticated
    # The session has the real account, even during "View as student".
    owner = f"user {request.session[SESSION_KEY]}" if is_signed_in else visitor_id(request)
    inherited = inherited_visitor_ids(request) if is_signed_in else []
    return {
        "isSignedIn": is_signed_in,
        "own": _store_of(owner),
        "inherited": [_store_of(one) for one in inherited],
        "teams": [one.team for one in course_access(request.user).values() if one.team],
    }


def _store_of(owner: str) -> dict[str, str]:
    """Return a store's name and key. Changing how they are derived would lose stored drafts."""
    name, key = (
        salted_hmac(f"draft {part}", owner, algorithm="sha256").hexdigest()
        for part in ("store", "key")
    )
    return {"name": name[:16], "key": key}
