"""Authentication and permission checks, which run before every endpoint.

    @router.get("/tournaments/{slug:slug}", auth=BearerToken(Resource.STANDINGS), ...)

Afterwards `request.user` is the token's user, or anonymous, and `course_of(request)` is the course
of the object in the URL. The pages' helpers, such as `may` and `get_match`, then work unchanged.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from django.conf import settings
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest
from ninja.security import HttpBearer

from tournament.domain.accounts.models import AccessToken, TokenScope
from tournament.domain.accounts.tokens import ExpiredToken, InvalidToken, record_use, verify_token
from tournament.domain.courses.enrolment import ARCHIVED
from tournament.domain.permissions import (
    PERMISSIONS,
    STAFF,
    Resource,
    SignInNeeded,
    course_access,
    drop_staff_rights,
    require,
)
from tournament.web.common.course_prefix import activate_course
from tournament.web.common.current_course import course_id_of, resolved_access, set_current_access
from tournament.web.common.tournament_lookups import reject_hidden_result

from .middleware import ROOT
from .problems import Problem
from .rate_limit import count_anonymous_request, count_user_request

TOKENS_PATH = "/accounts/tokens/"
_OBJECTS = {
    "teams": ("teams", "team"),
    "submissions": ("agents", "submission"),
    "tournaments": ("tournaments", "tournament"),
    "matches": ("matches", "match"),
    "practice": ("practice", "practice"),
    "gradings": ("gradings", "grading"),
    "series": ("series", "series"),
    "people": ("people", "person"),
}
"""Maps an API URL's first path segment to that of the object's page, and to a noun for messages."""


@dataclass(frozen=True)
class Caller:
    """The sender of a request. `token` is None for an anonymous request.

    `lacks_staff_scope` is true if the user is on the course's staff, but the token is not a staff
    token.
    """

    token: AccessToken | None
    lacks_staff_scope: bool = False


def caller_of(request: HttpRequest) -> Caller:
    found: Caller = vars(request).get("auth", Caller(None))
    return found


class BearerToken(HttpBearer):
    """An endpoint's `auth`: the user must have access to `resource`, and the token needs `scope`.

    The default scope is `staff` for staff-only resources, and `read` for others. If a resource
    belongs to a team, as `Resource.LOGS` does, the endpoint must check that permission itself.
    """

    openapi_description = "A personal access token. Create one on your account page."

    def __init__(self, resource: Resource, scope: TokenScope | None = None) -> None:
        super().__init__()
        self.resource = resource
        self.scope = scope or (
            TokenScope.STAFF if PERMISSIONS[resource] <= STAFF else TokenScope.READ
        )

    def __call__(self, request: HttpRequest) -> Caller:
        caller = Caller(self._admit(request))
        _reject_hidden_result(request, caller.token)
        _enter_course(request)
        access = resolved_access(request)
        is_write = request.method not in ("GET", "HEAD")
        if caller.token and is_write and access and access.course.archived_at:
            raise Problem(403, "course-archived", ARCHIVED.format(access.course))
        require(request.user, self.resource, access.course if access else None)
        if caller.token is None:
            return caller
        if self.scope not in caller.token.scopes:
            raise _missing_scope(self.scope)
        if not caller.token.has_staff_rights:
            drop_staff_rights(request.user)
            if access:
                set_current_access(request, course_access(request.user)[access.course.pk])
                caller = replace(caller, lacks_staff_scope=access.role in STAFF)
        return caller

    def _admit(self, request: HttpRequest) -> AccessToken | None:
        """Return the request's token, if it has one, after applying the rate limit."""
        try:
            token = self._token_of(request)
        except Problem:
            count_anonymous_request(request)
            raise
        if token is None:
            count_anonymous_request(request)
        else:
            count_user_request(token.user)
            record_use(token)
        return token

    def _token_of(self, request: HttpRequest) -> AccessToken | None:
        header = request.headers.get("Authorization", "").strip()
        if not header:
            return None
        scheme, _, text = header.partition(" ")
        if scheme.lower() != "bearer":
            raise token_required()
        return self.authenticate(request, text.strip())

    def authenticate(self, request: HttpRequest, token: str) -> AccessToken:
        try:
            found = verify_token(token)
        except InvalidToken as error:
            code = "token-expired" if isinstance(error, ExpiredToken) else "token-invalid"
            detail = f"{error} Create a new token at {_tokens_url()}"
            challenge = {"WWW-Authenticate": 'Bearer error="invalid_token"'}
            raise Problem(401, code, detail, challenge) from None
        request.user = found.user
        return found


def _reject_hidden_result(request: HttpRequest, token: AccessToken | None) -> None:
    given = request.resolver_match.kwargs if request.resolver_match else {}
    if "id" not in given:
        return
    as_staff = token is not None and token.has_staff_rights
    try:
        reject_hidden_result(request, _first_segment(request), given["id"], as_staff=as_staff)
    except PermissionDenied:
        if not as_staff and any(one.role in STAFF for one in course_access(request.user).values()):
            raise _missing_scope(TokenScope.STAFF) from None
        raise


def _first_segment(request: HttpRequest) -> str:
    return request.path_info.removeprefix(ROOT).partition("/")[0]


def _enter_course(request: HttpRequest) -> None:
    """Make the course in the URL the request's course, if the user may see that course.

    A URL without arguments has no course, so its endpoint must leave out private courses itself.
    """
    given = request.resolver_match.kwargs if request.resolver_match else {}
    if not given:
        return
    segment = _first_segment(request)
    accesses = course_access(request.user)
    if segment == "courses":
        noun = "course"
        access = next(
            (one for one in accesses.values() if one.course.slug == given["course"]), None
        )
    else:
        page_segment, noun = _OBJECTS[segment]
        key = {"pk": given["id"]} if "id" in given else {"slug": given["slug"]}
        access = accesses.get(course_id_of(page_segment, key) or 0)
    if access is None or access.course.deleted_at:
        raise Http404(f"There is no such {noun}.")
    if not access.is_visible:
        if not request.user.is_authenticated:
            raise SignInNeeded
        raise Problem(403, "private-course", "This course is private, and you are not enrolled.")
    set_current_access(request, access)
    activate_course(request)


def token_required() -> Problem:
    detail = (
        f"Send a token in the header 'Authorization: Bearer TOKEN'. Create one at {_tokens_url()}"
    )
    return Problem(401, "token-required", detail, {"WWW-Authenticate": "Bearer"})


def forbidden(request: HttpRequest) -> Problem:
    if caller_of(request).lacks_staff_scope:
        return _missing_scope(TokenScope.STAFF)
    if tournament := vars(request).get("withheld"):
        return Problem(403, "results-hidden", f"The results of {tournament} are not public yet.")
    if detail := vars(request).get("unknown_result"):
        return Problem(403, "results-hidden", detail)
    detail = vars(request).get("archived", "You do not have permission to do this.")
    return Problem(403, "forbidden", detail)


def _missing_scope(scope: TokenScope) -> Problem:
    detail = f"This needs a token with the scope '{scope}'. Create one at {_tokens_url()}"
    challenge = {"WWW-Authenticate": f'Bearer error="insufficient_scope", scope="{scope}"'}
    return Problem(403, "missing-scope", detail, challenge)


def _tokens_url() -> str:
    return f"{settings.SITE_URL}{TOKENS_PATH}"
