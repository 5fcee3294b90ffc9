"""Keeping an account's data from the next person who uses the same browser.

- A signed-in user's responses are not cached, so neither Back nor a URL shows them afterwards.
- A cookie tells open pages who is signed in (`static/js/account.js`).
- A visitor has an ID, under which the browser stores their drafts. The account that signs in next
  inherits the ID, and later visitors get a new one.
"""

from __future__ import annotations

import secrets
from datetime import timedelta

from django.conf import settings
from django.contrib.auth import SESSION_KEY
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.cache import patch_cache_control, patch_vary_headers
from django.utils.crypto import salted_hmac

ACCOUNT_COOKIE, SIGNED_OUT = "account", "none"
_VISITOR_COOKIE = "visitor"
_VISITOR_LIFETIME = timedelta(days=400)  # the longest that browsers allow
_INHERITED_LIFETIME = timedelta(days=180)
_MAX_INHERITED = 8


def account_tag(request: HttpRequest) -> str:
    """Return a name for the signed-in account that does not identify it, or "" for a visitor."""
    user = request.session.get(SESSION_KEY)
    return salted_hmac(ACCOUNT_COOKIE, user, algorithm="sha256").hexdigest()[:16] if user else ""


def visitor_id(request: HttpRequest) -> str:
    """Return the visitor's secret ID. The response stores it, or renews it."""
    known = _signed_cookie(request, _VISITOR_COOKIE)
    found: str = vars(request).setdefault("_visitor_id", known or secrets.token_hex(16))
    return found


def inherited_visitor_ids(request: HttpRequest) -> list[str]:
    """Return the IDs that the signed-in user had as a visitor in this browser, oldest first."""
    earlier = _signed_cookie(request, _inherited_cookie(request)).split(".")
    ids = dict.fromkeys(filter(None, [*earlier, _signed_cookie(request, _VISITOR_COOKIE)]))
    return list(ids)[-_MAX_INHERITED:]


def protect(request: HttpRequest, response: HttpResponseBase) -> None:
    """Set the response's cache headers and cookies."""
    if not request.session.accessed or "public" in response.get("Cache-Control", ""):
        return  # The response is the same for everyone.
    if response.status_code >= 500:
        return  # The session may be unreadable.
    tag, known_tag = account_tag(request), request.COOKIES.get(ACCOUNT_COOKIE, SIGNED_OUT)
    if tag:
        _restrict_caching(response)
        _inherit_visitor_id(request, response)
        if tag != known_tag:
            _set_account_cookie(response, tag)
    elif known_tag != SIGNED_OUT:
        if request.session.modified:  # by signing out, whereas an expired session is just absent
            _set_account_cookie(response, SIGNED_OUT)
        else:
            response.delete_cookie(ACCOUNT_COOKIE, samesite="Lax")
    if visitor := vars(request).get("_visitor_id"):
        _set_signed_cookie(response, _VISITOR_COOKIE, visitor, _VISITOR_LIFETIME)


def _restrict_caching(response: HttpResponseBase) -> None:
    """Forbid storing the response, unless its view arranged for reuse, as for a course's GIFs.

    Such a response is reused only with the same cookies, which signing out changes.
    """
    patch_vary_headers(response, ["Cookie"])
    if "ETag" in response or "immutable" in response.get("Cache-Control", ""):
        patch_cache_control(response, private=True)
    elif response.status_code != 304 and "no-store" not in response.get("Cache-Control", ""):
        response["Cache-Control"] = "private, no-store"


def _inherit_visitor_id(request: HttpRequest, response: HttpResponseBase) -> None:
    if _VISITOR_COOKIE in request.COOKIES:
        ids = ".".join(inherited_visitor_ids(request))
        _set_signed_cookie(response, _inherited_cookie(request), ids, _INHERITED_LIFETIME)
        response.delete_cookie(_VISITOR_COOKIE, samesite="Lax")


def _inherited_cookie(request: HttpRequest) -> str:
    return f"{_VISITOR_COOKIE}-{account_tag(request)}"


def _signed_cookie(request: HttpRequest, name: str) -> str:
    """Return a cookie's value, or "". Its name is signed too, so it works under no other name."""
    return request.get_signed_cookie(name, default="") or ""


def _set_signed_cookie(response: HttpResponseBase, name: str, value: str, age: timedelta) -> None:
    response.set_signed_cookie(
        name, value, max_age=age, secure=settings.HTTPS, httponly=True, samesite="Lax"
    )


def _set_account_cookie(response: HttpResponseBase, value: str) -> None:
    age = settings.SESSION_COOKIE_AGE
    response.set_cookie(ACCOUNT_COOKIE, value, age, secure=settings.HTTPS, samesite="Lax")
