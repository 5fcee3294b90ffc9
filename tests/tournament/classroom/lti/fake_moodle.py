"""The test platform with the behaviour that was observed in Moodle 4.3 and 4.5."""

from __future__ import annotations

from urllib.parse import urlencode

from lti1p3platform.exceptions import LtiServiceException
from lti1p3platform.response import generate_next_link

from tests.tournament.classroom.lti.fake_platform import (
    ACTIVITY,
    CLIENT_ID,
    DEPLOYMENT_ID,
    FIRST,
    VOCABULARY,
    Entry,
    Platform,
    seconds_of,
)

__all__ = ["CLIENT_ID", "DEPLOYMENT_ID", "Moodle"]

_INSTRUCTOR, _SERVICES = f"{VOCABULARY}membership#Instructor", r"/mod/lti/services\.php"


class Moodle(Platform):
    name = "Moodle"
    launch_roles = {
        "student": [f"{VOCABULARY}membership#Learner"],
        "teacher": [_INSTRUCTOR],
        "tutor": [_INSTRUCTOR],
        "administrator": [_INSTRUCTOR, f"{VOCABULARY}system/person#Administrator"],
        "observer": [f"{VOCABULARY}membership#Mentor"],
    }
    listed_roles = {"student": ["Learner"], "teacher": ["Instructor"], "tutor": ["Learner"]}
    routes = {
        r"/mod/lti/view\.php": "_view",
        r"/mod/lti/auth\.php": "_auth",
        r"/mod/lti/certs\.php": "_certs",
        r"/mod/lti/token\.php": "_token",
        r"/mod/lti/startltiadvregistration\.php": "_registration_page",
        r"/mod/lti/openid-configuration\.php": "_configuration",
        r"/mod/lti/openid-registration\.php": "_register",
        rf"{_SERVICES}/CourseSection/(?P<section>\d+)/bindings/7/memberships": "_members",
        rf"{_SERVICES}/(?P<section>\d+)/lineitems(/(?P<column>\d+)/lineitem(/(?P<part>\w+))?)?": (
            "_gradebook"
        ),
    }

    def init_platform_config(self, **options):
        super().init_platform_config(**options)
        self.locked = set()  # columns, and pairs of a column and a user ID
        self.page_size, self.next_link = None, generate_next_link  # pages only on request
        self.is_in_maintenance, self.can_fetch_keys = False, True
        self._is_activity_graded, self._used_hints = True, set()

    new_user_id = staticmethod(str)

    def endpoints(self):
        names = {"auth_url": "auth", "token_url": "token", "key_set_url": "certs"}
        return {field: f"{self.url}/mod/lti/{name}.php" for field, name in names.items()}

    def configuration_url(self):
        return f"{self.url}/mod/lti/openid-configuration.php"

    def registration_url(self):
        return f"{self.url}/mod/lti/openid-registration.php"

    def registration_page(self, link):
        return f"{self.url}/mod/lti/startltiadvregistration.php?{urlencode({'url': link})}"

    def link_url(self, section):
        return f"{self.url}/mod/lti/view.php?l={self.activities[section]}{section}"

    def course_url(self, section):
        return f"{self.url}/course/view.php?id={section}"

    def members_url(self, section):
        return f"{self.url}/mod/lti/services.php/CourseSection/{section}/bindings/7/memberships"

    def columns_url(self, section):
        return f"{self.url}/mod/lti/services.php/{section}/lineitems?type_id=7"

    def column_url(self, column):
        return self.columns_url(self.column_sections[column]).replace("?", f"/{column}/lineitem?")

    # --- What teachers do ---

    def add_activity_column(self, *, is_graded=True):
        """Allow grades for the activity. With the grade type None, it accepts and drops them."""
        self._is_activity_graded = is_graded
        self.add_column({"label": "Pacman", "scoreMaximum": 100, "tag": ""}, FIRST, ACTIVITY)

    def move(self, user_id, sections):
        """Unenrolling drops a student's grades, and a new enrolment does not restore them."""
        super().move(user_id, sections)
        for column, user in list(self.entries):
            if user == user_id and self.column_sections[column] not in sections:
                del self.entries[column, user]

    def copy_course(self, section, copy):
        copies = super().copy_course(section, copy)
        self.locked |= {key for column, key in copies.items() if column in self.locked}

    def set_maximum(self, column, maximum, *, rescales):
        """Without rescaling, results keep their old maximum but count against the new one."""
        self.columns[column]["scoreMaximum"] = maximum
        for (at, _), entry in self.entries.items():
            if at == column and rescales:
                entry.score = round((entry.score or 0) * maximum / entry.maximum, 5)
                entry.maximum = maximum

    def save_single_view(self, column):
        for (at, _), entry in self.entries.items():
            if at == column:
                entry.feedback = entry.feedback.replace("\n", "")

    def save_grade_form(self, column, user_id):
        entry = self.entries[column, user_id]
        entry.feedback = f"<p>{entry.feedback}</p>"

    # --- Requests ---

    def details(self, person):
        login = {"ext_user_username": person.login} if self.shares_details else {}
        return super().details(person) | login | {"lis_person_sourcedid": person.number}

    def _view(self, request):
        if "frame" in request.query:
            source = "view.php?" + urlencode({name: request.query[name] for name in ("l", "user")})
            return 200, f'<iframe title="Tool" src="{source}" width="800" height="400">', {}
        return self.open_link(request, request.query["l"][-1])

    def _auth(self, request):
        if (hint := request.query["lti_message_hint"]) in self._used_hints:
            return 404, "Invalid request", {}
        self._used_hints.add(hint)
        return super()._auth(request)

    def _token(self, request):
        if self.is_in_maintenance:
            return 503, "This site is undergoing maintenance", {}
        return super()._token(request) if self.can_fetch_keys else (404, "", {})

    def _gradebook(self, request, **names):
        return super()._gradebook(request, **names) if "type_id" in request.query else (404, "", {})

    def error(self, status, message):
        return status, [] if status == 500 else "", {}

    def store_score(self, column, score):
        user_id, maximum = score["userId"], self.columns[column]["scoreMaximum"]
        old = self.entries.get((column, user_id))
        if not self.is_student(user_id, column):
            raise LtiServiceException("Incorrect score received", 400)
        if self.is_too_old(column, score):
            raise LtiServiceException("Earlier timestamp", 409)
        if self.locked & {column, (column, user_id)}:
            raise LtiServiceException("Locked", 500)
        if column == ACTIVITY and not (
            self._is_activity_graded and not (old and old.is_overridden)
        ):
            return
        value = score.get("scoreGiven") if score["gradingProgress"] == "FullyGraded" else None
        value = value and min(maximum, round(value * maximum / score["scoreMaximum"], 5))
        entry = Entry(value, score.get("comment", ""), maximum, seconds_of(score))
        entry.is_excluded = bool(old and old.is_excluded)
        self.entries[column, user_id] = entry

    def result_of(self, entry):
        if entry.score is None:  # hides the feedback too
            return {}
        return {
            "resultScore": entry.score,
            "resultMaximum": entry.maximum,
            "comment": entry.feedback,
        }

    def page(self, request, items, *, is_members):
        """Each page repeats a member, as Moodle's do when they drop a filter."""
        size = int(request.query.get("limit") or self.page_size or len(items))
        start = int(request.query.get("from", 0))
        following = f"{self.url}{request.path}?{urlencode(request.query | {'from': start + size})}"
        headers = {"Link": self.next_link(following)} if start + size < len(items) else {}
        return items[max(0, start - is_members) : start + size], headers
