"""The client for a platform's member list (NRPS) and gradebook (AGS)."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from decimal import Decimal
from typing import Any, cast

import jwt
from django.utils import timezone
from pylti1p3.assignments_grades import AssignmentsGradesService
from pylti1p3.exception import LtiServiceException
from pylti1p3.grade import Grade
from pylti1p3.lineitem import LineItem
from pylti1p3.registration import Registration
from pylti1p3.service_connector import ServiceConnector, TServiceConnectorResponse

from tournament.classroom.lti import keys, messages
from tournament.classroom.lti.errors import PlatformError, PlatformUnavailable
from tournament.classroom.lti.messages import CLOCK_TOLERANCE, Column, Member, Result
from tournament.classroom.lti.models import Connection, Platform, Product
from tournament.classroom.lti.platform_urls import site_url

from .transport import open_session, platform_errors

MEMBERS_SCOPE = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly"
GRADE_SCOPES = [
    f"https://purl.imsglobal.org/spec/lti-ags/scope/{name}"
    for name in ("lineitem", "lineitem.readonly", "result.readonly", "score")
]
MAX_PAGES = 1_000
_CANVAS_PAGE_SIZE = 100  # its default is 10, whereas Moodle sends everything on one page
_MEMBERS_TYPE = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json"
# Without this, Canvas records every score as another submission by the student.
_NO_SUBMISSION = {"https://canvas.instructure.com/lti/submission": {"new_submission": False}}
_LINK = re.compile(r"<([^>]*)>([^<]*)")


def key_set() -> dict[str, Any]:
    return {"keys": [Registration.get_jwk(keys.public_key())]}


def next_page(header: str) -> str | None:
    """Return the next page's URL from a Link header, however its `rel` is quoted."""
    for url, parameters in _LINK.findall(header):
        if re.search(r"\brel\s*=[^;,]*(?<![a-z])next(?![a-z])", parameters, re.IGNORECASE):
            return str(url).strip().replace("&amp;", "&")
    if "next" in _LINK.sub("", header).lower():
        raise ValueError("the link to the next page cannot be read")
    return None


@contextmanager
def open_clients(sections: Sequence[Connection], seconds: float) -> Iterator[list[Client]]:
    """Yield a client per section. Those of one platform share tokens and a `seconds` time limit."""
    with ExitStack() as stack:
        connectors = {}
        for platform in {one.platform for one in sections}:
            session = stack.enter_context(open_session(platform.name, platform.origins, seconds))
            connectors[platform] = _Connector(platform, session)
        yield [Client(one, connectors[one.platform]) for one in sections]


class Client:
    """The services of one section. Its methods raise PlatformError."""

    def __init__(self, connection: Connection, connector: _Connector) -> None:
        self.connection, self._name = connection, connection.platform.name
        self._connector = connector
        endpoint: Any = {
            "scope": [scope for scope in connection.grade_scopes if scope in GRADE_SCOPES],
            "lineitems": connection.columns_url,
        }
        self._grades = AssignmentsGradesService(self._connector, endpoint)

    def members(self) -> list[Member]:
        """Return the course's active members once each, although Moodle may list someone twice."""
        url = self.connection.members_url
        with platform_errors(self._name):
            pages = self._connector.get_paginated_data([MEMBERS_SCOPE], url, accept=_MEMBERS_TYPE)
            listed = [one for page in pages for one in cast(Any, page["body"])["members"]]
            found = map(messages.read_member, filter(messages.is_active, listed))
            return list({one.user_id: one for one in found}.values())

    @property
    def can_send_grades(self) -> bool:
        return self._grades.can_put_grade() and self._grades.can_read_grades()

    @property
    def can_create_columns(self) -> bool:
        return bool(self.connection.columns_url) and self._grades.can_create_lineitem()

    def columns(self) -> list[Column]:
        """Return the columns that belong to this site. A platform reveals no others."""
        if self.connection.columns_url and self._grades.can_read_lineitem():
            with platform_errors(self._name):
                return [messages.read_column(one) for one in self._grades.get_lineitems()]
        url = self.connection.link_column_url
        return [self.column(url)] if url else []

    def column(self, url: str) -> Column:
        if not self._grades.can_read_lineitem():
            return Column(url, "The link's own column", None)
        with platform_errors(self._name):
            item = self._grades.get_lineitem(url)
            fields = {"label": item.get_label(), "scoreMaximum": item.get_score_maximum()}
            return messages.read_column({"id": url, "tag": item.get_tag(), **fields})

    def create_column(self, label: str, maximum: Decimal, tag: str) -> str:
        """Return the URL of the column with this tag, after creating it if there is none."""
        wanted = LineItem().set_label(label).set_tag(tag).set_score_maximum(float(maximum))
        with platform_errors(self._name):
            created = self._grades.find_or_create_lineitem(wanted)
            return messages.read_column({"id": created.get_id()}).url

    def results(self, url: str) -> dict[str, Result]:
        with platform_errors(self._name):
            return dict(map(messages.read_result, self._grades.get_grades(LineItem({"id": url}))))

    def send(self, url: str, user_id: str, value: Decimal, maximum: Decimal, comment: str) -> None:
        """Send a grade and its comment, overwriting both on the platform.

        The status must be "FullyGraded", or the grade is erased. An empty comment erases feedback.
        """
        grade = Grade().set_user_id(user_id).set_comment(comment).set_extra_claims(_NO_SUBMISSION)
        grade.set_score_given(float(value)).set_score_maximum(float(maximum))
        grade.set_activity_progress("Completed").set_grading_progress("FullyGraded")
        grade.set_timestamp(timezone.now().isoformat(timespec="microseconds"))
        with platform_errors(self._name):
            self._grades.put_grade(grade, LineItem({"id": url}))


class _Connector(ServiceConnector):
    """Caches access tokens per instance, so that no two platforms share one."""

    def __init__(self, platform: Platform, session: Any) -> None:
        registration = Registration().set_issuer(platform.issuer).set_client_id(platform.client_id)
        registration.set_auth_token_url(platform.token_url).set_tool_public_key(keys.public_key())
        registration.set_auth_audience(platform.token_audience or platform.token_url)
        super().__init__(registration.set_tool_private_key("see encode_jwt"), session)
        self._name, self._product = platform.name, platform.product
        self._tokens: dict[str, str] = {}

    def _get_cached_access_token(self, scope_key: str) -> str | None:
        return self._tokens.get(scope_key)

    def _cache_access_token(self, scope_key: str, access_token: str, expires_in: float) -> None:
        self._tokens[scope_key] = access_token

    def encode_jwt(self, message: dict[str, Any], private_key: str, headers: dict[str, str]) -> str:
        times = {"iat": message["iat"] - CLOCK_TOLERANCE, "exp": message["exp"] + CLOCK_TOLERANCE}
        key = jwt.Key.load(cast(Any, keys.private_key()), "RS256")
        return jwt.encode(message | times, key, "RS256", headers)

    def get_access_token(self, scopes: Sequence[str]) -> str:
        try:
            return super().get_access_token(scopes)
        except LtiServiceException as error:
            if error.response.status_code not in (400, 401, 403, 404):
                raise PlatformUnavailable(f"{self._name} is not responding.") from None
            raise PlatformUnavailable(
                f"{self._name} did not accept this site's key. Its administrator should check that"
                f" the tool is active, and that {self._name} can fetch {site_url('keys')}."
            ) from None

    def make_service_request(self, *arguments: Any, **options: Any) -> TServiceConnectorResponse:
        page = super().make_service_request(*arguments, **options, case_insensitive_headers=True)
        page["next_page_url"] = next_page(page["headers"].get("Link", ""))
        return page

    def get_paginated_data(
        self, scopes: Sequence[str], url: str | None, *arguments: Any, **options: Any
    ) -> Any:
        if url and self._product == Product.CANVAS:
            url += f"{'&' if '?' in url else '?'}limit={_CANVAS_PAGE_SIZE}"
        return self._without_loops(super().get_paginated_data(scopes, url, *arguments, **options))

    def _without_loops(self, pages: Iterator[TServiceConnectorResponse]) -> Iterator[object]:
        seen: set[str | None] = set()
        for page in pages:
            if page["next_page_url"] in seen or len(seen) == MAX_PAGES:
                raise PlatformError(f"{self._name} sent a list that does not end.")
            seen.add(page["next_page_url"])
            yield page
