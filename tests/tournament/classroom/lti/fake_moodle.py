"""A learning platform on loopback: `lti1p3platform`, with the behaviour of Moodle 4.3 added.

The library signs launches, and issues and checks access tokens. Storage, paging, dynamic
registration and Moodle's treatment of roles and grades are in this module.
"""

from __future__ import annotations

import json
import re
import threading
import time
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from html import escape
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace
from urllib.parse import parse_qsl, urlencode, urlsplit

import jwt
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from lti1p3platform.exceptions import LtiException, LtiServiceException
from lti1p3platform.ltiplatform import LTI1P3PlatformConfAbstract
from lti1p3platform.membership import Context
from lti1p3platform.message_launch import LTIAdvantageMessageLaunchAbstract
from lti1p3platform.registration import Registration
from lti1p3platform.response import generate_next_link
from lti1p3platform.score import UpdateScoreStatus
from lti1p3platform.service_connector import AssignmentsGradesService, NamesRoleProvisioningService

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
TOOL = "https://purl.imsglobal.org/spec/lti-tool-configuration"
_VOCABULARY = "http://purl.imsglobal.org/vocab/lis/v2/"
_LAUNCH_ROLES = {
    "student": ["membership#Learner"],
    "teacher": ["membership#Instructor"],
    "tutor": ["membership#Instructor"],
    "administrator": ["membership#Instructor", "system/person#Administrator"],
    "observer": ["membership#Mentor"],
}
_LISTED_ROLES = {"student": "Learner", "teacher": "Instructor", "tutor": "Learner"}
CLIENT_ID, DEPLOYMENT_ID, ACTIVITY = "pacman-client", "7", 1


@cache
def rsa_key(name):
    return rsa.generate_private_key(public_exponent=65537, key_size=2048)


@dataclass
class Person:
    given: str
    family: str
    login: str
    number: str = ""
    role: str = "student"
    is_suspended: bool = False
    email: str = ""

    def __post_init__(self):
        self.email = self.email or f"{self.login}@uni.example"


@dataclass
class Entry:
    score: float | None
    feedback: str
    maximum: float
    changed_at: int
    is_overridden: bool = False


class Moodle(LTI1P3PlatformConfAbstract):
    """Tests change the attributes while it runs. `intercept(request)` can replace an answer."""

    def init_platform_config(self, host="127.0.0.1"):
        self._server = ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._server.moodle = self
        self.url = f"http://{host}:{self._server.server_port}"
        self.issuer, self.deployment_id, self.context_id = self.url, DEPLOYMENT_ID, "3"
        self.people, self.entries, self.requests, self.scores = {}, {}, [], []
        self.columns = {ACTIVITY: {"label": "Pacman", "scoreMaximum": 100, "tag": ""}}
        self.locked, self.tool, self.key_name = set(), {}, "first"
        self.page_size, self.next_link, self.clock_offset = 50, generate_next_link, 0
        self.shares_details = self.shares_members = self.manages_columns = True
        self.intercept = lambda request: None
        self.lock = threading.RLock()
        self._registration = _Registration(self).set_client_id(CLIENT_ID).set_iss(self.url)

    def get_registration_by_params(self, **_):
        return self._registration

    def __enter__(self):
        threading.Thread(target=self._server.serve_forever, args=(0.005,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._server.server_close()

    def now(self):
        return int(time.time()) + self.clock_offset

    def add(self, *arguments, **fields):
        """Add a `Person`, and return their user ID."""
        user_id = str(len(self.people) + 2)
        self.people[user_id] = Person(*arguments, **fields)
        return user_id

    def edit(self, column, user_id, score, feedback=None):
        """Change a grade as a teacher does in the gradebook."""
        old = self.entries.get((column, user_id))
        feedback = (old.feedback if old else "") if feedback is None else feedback
        maximum = self.columns[column]["scoreMaximum"]
        self.entries[column, user_id] = Entry(score, feedback, maximum, self.now(), True)

    def grades(self, column):
        entries = self.entries.items()
        return {self.people[user].login: one.score for (at, user), one in entries if at == column}

    def column_url(self, column):
        return f"{self.url}/mod/lti/services.php/lineitems/{column}/lineitem?type_id=7"

    def endpoints(self):
        names = {"auth_url": "auth", "token_url": "token", "key_set_url": "certs"}
        return {field: f"{self.url}/mod/lti/{name}.php" for field, name in names.items()}

    def login_fields(self, user_id):
        fields = {"iss": self.url, "client_id": CLIENT_ID, "lti_deployment_id": self.deployment_id}
        return fields | {"login_hint": user_id, "lti_message_hint": '{"cmid":5}'}

    def launch_fields(self, query, **claims):
        """Return the signed form that answers a tool's authentication request."""
        person, user_id = self.people[query["login_hint"]], query["login_hint"]
        self._registration.set_deployment_id(self.deployment_id).set_iss(self.issuer)
        launch = _Launch(SimpleNamespace(get_data=query), self)
        launch.set_launch_url(query["redirect_uri"]).set_id_token_expiration(60)
        launch.set_user_data(user_id, [_VOCABULARY + one for one in _LAUNCH_ROLES[person.role]])
        launch.set_resource_link_claim("5")
        launch.set_launch_context_claim(self.context_id, context_title="Artificial Intelligence")
        services = f"{self.url}/mod/lti/services.php"
        launch.set_ags(f"{services}/lineitems", self.column_url(ACTIVITY), self.manages_columns)
        if self.shares_members:
            launch.set_nrps(f"{services}/memberships")
        details = self._details(person)
        details[CLAIM + "ext"] = {"user_username": details.pop("ext_user_username", None)}
        details[CLAIM + "lis"] = {"person_sourcedid": details.pop("lis_person_sourcedid", None)}
        launch.set_extra_claims(details | claims)
        return launch.lti_launch()

    def _details(self, person):
        details = {
            "given_name": person.given,
            "family_name": person.family,
            "email": person.email,
            "ext_user_username": person.login,
            "lis_person_sourcedid": person.number,
        }
        return details if self.shares_details else {}

    def members(self):
        return [
            {"user_id": user_id, "roles": [_LISTED_ROLES[one.role]], **self._details(one)}
            for user_id, one in self.people.items()
            if one.role in _LISTED_ROLES and not one.is_suspended
        ]

    def store_score(self, column, score):
        user_id, maximum = score["userId"], self.columns[column]["scoreMaximum"]
        person, old = self.people.get(user_id), self.entries.get((column, user_id))
        at = int(datetime.fromisoformat(score["timestamp"]).timestamp())
        if person is None or person.role != "student":
            raise LtiServiceException("Incorrect score received", 400)
        if old and old.changed_at >= at:
            return UpdateScoreStatus.OLD_TIMESTAMP
        if column in self.locked:
            raise LtiServiceException("Locked", 500)
        self.scores.append(score)
        if not (column == ACTIVITY and old and old.is_overridden):
            value = score.get("scoreGiven") if score["gradingProgress"] == "FullyGraded" else None
            value = value and min(maximum, value * maximum / score["scoreMaximum"])
            self.entries[column, user_id] = Entry(value, score.get("comment", ""), maximum, at)
        return UpdateScoreStatus.SUCCESS

    def answer(self, request):
        """Return the status, the body and the headers for a request."""
        self.requests.append(request)
        if answer := self.intercept(request):
            return answer
        script = re.match(r"/mod/lti/([\w-]+)\.php", request.path)
        if not script:
            return 404, "", {}
        with self.lock:
            return getattr(self, "_" + script[1].replace("-", "_"))(request)

    def _view(self, request):
        if "frame" in request.query:
            source = f"view.php?user={request.query['user']}"
            return 200, f'<iframe title="Tool" src="{source}" width="800" height="400">', {}
        fields = self.login_fields(request.query["user"])
        return 200, _posting_page(self.tool["initiate_login_uri"], fields), {}

    def _auth(self, request):
        assert request.query["redirect_uri"] in self.tool["redirect_uris"]
        fields = self.launch_fields(request.query)
        return 200, _posting_page(fields.pop("launch_url"), fields), {}

    def _certs(self, request):
        return 200, self.get_jwks(), {}

    def _token(self, request):
        form = dict(parse_qsl(request.body))
        self._jwt_verify_options |= {"verify_exp": False, "verify_iat": False}
        try:
            claims = self.tool_validate_and_decode(form["client_assertion"])
        except (LtiException, jwt.PyJWTError):
            return 400, {"error": "invalid_client"}, {}
        is_addressed = (claims["sub"], claims["aud"]) == (CLIENT_ID, self.endpoints()["token_url"])
        if not (is_addressed and claims["iat"] <= self.now() < claims["exp"]):
            return 400, {"error": "invalid_client"}, {}
        return 200, self.get_access_token(form), {}

    def _startltiadvregistration(self, request):
        query = urlencode(self.registration_query())
        listener = "addEventListener('message', (event) => document.title = event.data.subject)"
        source = escape(f"{request.query['url']}&{query}")
        return 200, f'<script>{listener}</script><iframe title="Tool" src="{source}">', {}

    def registration_query(self):
        url = f"{self.url}/mod/lti/openid-configuration.php"
        return {"openid_configuration": url, "registration_token": "registration-secret"}

    def _openid_configuration(self, request):
        names = ("authorization_endpoint", "token_endpoint", "jwks_uri")
        configuration = dict(zip(names, self.endpoints().values(), strict=True))
        configuration["registration_endpoint"] = f"{self.url}/mod/lti/openid-registration.php"
        configuration["https://purl.imsglobal.org/spec/lti-platform-configuration"] = {}
        return 200, configuration | {"issuer": self.issuer}, {}

    def _openid_registration(self, request):
        if request.headers["Authorization"] != "Bearer registration-secret":
            return 401, "", {}
        self.tool = json.loads(request.body)
        self._registration.set_tool_key_set_url(self.tool["jwks_uri"])
        return 200, {"client_id": CLIENT_ID, TOOL: {"deployment_id": DEPLOYMENT_ID}}, {}

    def _services(self, request):
        request.get_data, request.json = {}, json.loads(request.body or "null")
        members, grades = _Members(request, self, "unused"), _Grades(request, self, "unused")
        found = re.search(r"/lineitems(?:/(\d+)/lineitem(/\w+)?)?$", request.path)
        if found is None:
            response = members.handle_resp(members.handle_get_members)
            return self._page(request, response, "members")
        if found[1] is None and request.method == "GET":
            return self._page(request, grades.handle_resp(grades.handle_get_lineitems), "content")
        if found[1] is None:
            response = grades.handle_resp(grades.handle_create_lineitem)
            return response.code, response.result, {}
        if int(found[1]) not in self.columns or "type_id" not in request.query:
            return 404, "", {}
        name = {None: "get_lineitem", "/results": "get_results", "/scores": "update_score"}[
            found[2]
        ]
        response = grades.handle_resp(getattr(grades, f"handle_{name}"), line_item_id=int(found[1]))
        if found[2] == "/results":
            return self._page(request, response, "content")
        return response.code, response.result or "", {}

    def _page(self, request, response, key):
        """Page a list. Each page repeats a member, as Moodle's do when they drop a filter."""
        if response.code != 200:
            return response.code, "", {}
        start, items = int(request.query.get("from", 0)), response.result[key]
        end, is_members = start + self.page_size, key == "members"
        page = items[max(0, start - is_members) : end]
        following = f"{self.url}{request.path}?{urlencode(request.query | {'from': end})}"
        headers = {"Link": self.next_link(following)} if end < len(items) else {}
        return 200, {"members": page} if is_members else page, headers


class _Registration(Registration):
    """Uses loaded keys, because the library would take 0.1 s to load one for each signature."""

    def __init__(self, moodle):
        self._moodle = moodle

    def get_platform_private_key(self):
        return rsa_key(self._moodle.key_name)

    def get_platform_public_key(self):
        key, form = self.get_platform_private_key().public_key(), serialization.PublicFormat
        return key.public_bytes(serialization.Encoding.PEM, form.SubjectPublicKeyInfo).decode()

    def platform_encode_and_sign(self, payload, expiration=None):
        times = {"iat": self._moodle.now(), "exp": self._moodle.now() + expiration}
        headers = {"kid": self.get_jwk(self.get_platform_public_key())["kid"]}
        return self.encode_and_sign(times | payload, self.get_platform_private_key(), headers)


class _Launch(LTIAdvantageMessageLaunchAbstract):
    def render_launch_form(self, launch_data, **_):
        return launch_data


class _Members(NamesRoleProvisioningService):
    def get_context_by_id(self):
        return Context(self.platform_config.context_id, "AI", "Artificial Intelligence")

    def get_member_data_page(self, **_):
        return {"content": self.platform_config.members(), "has_next": False}


class _Grades(AssignmentsGradesService):
    update_lineitem = delete_lineitem = None

    @property
    def allowed_scopes(self):
        scopes = super().allowed_scopes
        return [*scopes, f"{scopes[0]}.readonly"]

    def find_lineitems(self, **_):
        content = [self.find_lineitem(column) for column in self.platform_config.columns]
        return {"content": content, "has_next": False}

    def find_lineitem(self, line_item_id):
        moodle = self.platform_config
        return moodle.columns[line_item_id] | {"id": moodle.column_url(line_item_id)}

    def create_lineitem(self, creation_data):
        moodle = self.platform_config
        if not moodle.manages_columns:
            raise LtiServiceException("Forbidden", 403)
        moodle.columns[max(moodle.columns) + 1] = creation_data
        return self.find_lineitem(max(moodle.columns))

    def update_score(self, line_item_id, score):
        return self.platform_config.store_score(line_item_id, score)

    def get_results(self, line_item_id, **_):
        content = []
        for (column, user_id), entry in self.platform_config.entries.items():
            if column == line_item_id:
                grade = {"resultScore": entry.score, "resultMaximum": entry.maximum}
                shown = {} if entry.score is None else grade | {"comment": entry.feedback}
                content.append({"userId": int(user_id), **shown})
        return {"content": content, "has_next": False}


def _posting_page(url, fields):
    inputs = (f'<input name="{name}" value="{escape(value)}">' for name, value in fields.items())
    form = f'<form method="post" action="{escape(url)}">{"".join(inputs)}</form>'
    return f"{form}<script>document.forms[0].submit()</script>"


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        request = SimpleNamespace(
            method=self.command,
            path=url.path,
            query=dict(parse_qsl(url.query)),
            headers=self.headers,
            body=self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(),
        )
        status, body, headers = self.server.moodle.answer(request)
        if status is None:  # the connection breaks
            return
        content = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        kind = "text/html" if isinstance(body, str) else "application/json"
        for name, value in {
            "Content-Type": kind,
            "Content-Length": len(content),
            **headers,
        }.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    do_POST = do_GET

    def log_message(self, *_):
        pass
