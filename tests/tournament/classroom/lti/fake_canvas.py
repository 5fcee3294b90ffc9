"""The test platform with the behaviour that Canvas's source and documentation describe.

No Canvas was run. As in the hosted product, the issuer, the login and the institution each have
their own address.
"""

from __future__ import annotations

import uuid
from urllib.parse import urlencode, urlsplit

from lti1p3platform.exceptions import LtiServiceException

from tests.tournament.classroom.lti.fake_platform import (
    CLIENT_ID,
    TOOL,
    VOCABULARY,
    Entry,
    Platform,
    seconds_of,
)

_LEARNER, _INSTRUCTOR = (f"{VOCABULARY}membership#{one}" for one in ("Learner", "Instructor"))
_COURSE = r"/api/lti/courses/(?P<section>\d+)"
_DEFAULT_ENABLED = "https://canvas.instructure.com/lti/course_navigation/default_enabled"
_MAX_PAGE_SIZE = 50


class Canvas(Platform):
    name = "Canvas"
    listed_roles = {
        "student": [_LEARNER],
        "teacher": [_INSTRUCTOR],
        "tutor": [_INSTRUCTOR, f"{VOCABULARY}membership/Instructor#TeachingAssistant"],
        "observer": [f"{VOCABULARY}membership#Mentor"],
        "test student": [_LEARNER, "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"],
    }
    launch_roles = listed_roles | {
        "administrator": [f"{VOCABULARY}institution/person#Administrator"]
    }
    routes = {
        r"/courses/(?P<section>\d+)": "_course_page",
        r"/courses/(?P<section>\d+)/external_tools/7": "open_link",
        "/accounts/1/developer_keys": "_registration_page",
        "/api/lti/authorize_redirect": "_auth",
        "/api/lti/security/jwks": "_certs",
        "/login/oauth2/token": "_token",
        "/api/lti/security/openid-configuration": "_configuration",
        "/api/lti/registrations": "_register",
        f"{_COURSE}/names_and_roles": "_members",
        rf"{_COURSE}/line_items(/(?P<column>\d+)(/(?P<part>\w+))?)?": "_gradebook",
    }

    def init_platform_config(self, **options):
        super().init_platform_config(**options)
        self.issuer, self.login_url = self.add_address(), self.add_address()
        self.unpublished, self.concluded = set(), set()  # columns, and sections
        self.explains_conclusion = True  # a feature flag

    @staticmethod
    def new_user_id(number):
        return str(uuid.UUID(int=number))

    def endpoints(self):
        return {
            "auth_url": f"{self.login_url}/api/lti/authorize_redirect",
            "token_url": f"{self.login_url}/login/oauth2/token",
            "key_set_url": f"{self.login_url}/api/lti/security/jwks",
        }

    def configuration_url(self):
        return f"{self.issuer}/api/lti/security/openid-configuration"

    def registration_url(self):
        return f"{self.url}/api/lti/registrations"

    def registration_page(self, link):
        return f"{self.url}/accounts/1/developer_keys?{urlencode({'url': link})}"

    def link_url(self, section):
        return f"{self.url}/courses/{section}/external_tools/7?"

    def course_url(self, section):
        return f"{self.url}/courses/{section}"

    def members_url(self, section):
        return f"{self.url}/api/lti/courses/{section}/names_and_roles"

    def columns_url(self, section):
        return f"{self.url}/api/lti/courses/{section}/line_items"

    def column_url(self, column):
        return f"{self.columns_url(self.column_sections[column])}/{column}"

    @property
    def is_in_every_course_menu(self):
        links = self.tool[TOOL]["messages"]
        menus = (one for one in links if "course_navigation" in one["placements"])
        return any(one.get(_DEFAULT_ENABLED, True) for one in menus)

    # --- What teachers do ---

    def edit(self, column, user_id, score, feedback=None):
        """The tool's last comment stays in the result, and a teacher's comment is not in it."""
        old = self.entries.get((column, user_id))
        super().edit(column, user_id, score)
        comments = [*(old.comments if old else []), *filter(None, [feedback])]
        self.entries[column, user_id].comments = comments

    def excuse(self, column, user_id):
        self.edit(column, user_id, None)
        self.entries[column, user_id].is_excluded = True

    # --- Requests ---

    def _course_page(self, request, section):
        return 200, f'<a href="{self.link_url(section)}">Pacman Tournament</a>', {}

    def _configuration(self, request):
        status, configuration, headers = super()._configuration(request)
        return status, configuration | {"authorization_server": urlsplit(self.url).netloc}, headers

    def _register(self, request):
        """The deployment is made later, when the app is installed, and the tool is not told."""
        status, _, headers = super()._register(request)
        return status, {"client_id": CLIENT_ID, TOOL: {}}, headers

    def _gradebook(self, request, section, **names):
        if section not in self.concluded:
            return super()._gradebook(request, section, **names)
        if self.explains_conclusion:
            return self.error(422, "This course has concluded.")
        return 404, "", {}

    def error(self, status, message):
        return status, {"errors": {"type": "error", "message": message}}, {}

    def store_score(self, column, score):
        """Canvas keeps the tool's maximum, allows extra credit, and ends an excusal."""
        user_id, comment = score["userId"], score.get("comment", "")
        if column in self.unpublished:
            raise LtiServiceException("This assignment is still unpublished", 422)
        if not self.is_student(user_id, column):
            raise LtiServiceException("User not found in course or is not a student", 422)
        if self.is_too_old(column, score):
            raise LtiServiceException("Provided timestamp is before the last update", 400)
        old = self.entries.get((column, user_id))
        entry = Entry(score["scoreGiven"], comment, score["scoreMaximum"], seconds_of(score))
        entry.comments = [*(old.comments if old else []), comment]
        self.entries[column, user_id] = entry

    def result_of(self, entry):
        score = {} if entry.score is None else {"resultScore": entry.score}
        return score | {"resultMaximum": entry.maximum, "comment": entry.feedback}

    def page(self, request, items, *, is_members):
        given = request.query.get("per_page") or request.query.get("limit")
        size = min(int(given or (_MAX_PAGE_SIZE if is_members else 10)), _MAX_PAGE_SIZE)
        number = int(request.query.get("page", 1))

        def link(page, relation):
            query = urlencode({"page": page, "per_page": size})
            return f'<{self.url}{request.path}?{query}>; rel="{relation}"'

        following = [link(number + 1, "next")] if number * size < len(items) else []
        links = [link(number, "current"), *following, link(1, "first")]
        return items[(number - 1) * size : number * size], {"Link": ",".join(links)}
