"""A learning platform on loopback. `fake_moodle` and `fake_canvas` add each product's behaviour.

`lti1p3platform` signs launches, issues and checks access tokens, and validates service requests.
Storage, sections, paging and dynamic registration are in these modules.
"""

from __future__ import annotations

import json
import re
import secrets
import threading
import time
from dataclasses import dataclass, field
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
from lti1p3platform.score import UpdateScoreStatus
from lti1p3platform.service_connector import AssignmentsGradesService, NamesRoleProvisioningService

CLAIM = "https://purl.imsglobal.org/spec/lti/claim/"
TOOL = "https://purl.imsglobal.org/spec/lti-tool-configuration"
VOCABULARY = "http://purl.imsglobal.org/vocab/lis/v2/"
CLIENT_ID, DEPLOYMENT_ID, ACTIVITY = "pacman-client", "7", 1
FIRST, SECOND, THIRD = "3", "4", "5"
TITLES = {FIRST: "Artificial Intelligence", SECOND: "AI (evening)", THIRD: "AI (online)"}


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
    sections: str = FIRST  # one character for each
    ended: str = ""  # the sections in which the enrolment has ended, but the grades remain

    def __post_init__(self):
        self.email = self.email or f"{self.login}@uni.example"


@dataclass
class Entry:
    score: float | None
    feedback: str
    maximum: float
    changed_at: int
    is_overridden: bool = False
    is_excluded: bool = False  # from the course total
    comments: list[str] = field(default_factory=list)


class Platform(LTI1P3PlatformConfAbstract):
    """Tests change the attributes while it runs. `intercept(request)` can replace an answer.

    `context_id` is the default section of a launch. `scores` has every score that was accepted.
    """

    name: str
    launch_roles: dict[str, list[str]]
    listed_roles: dict[str, list[str]]
    routes: dict[str, str]  # the method for each pattern of a path

    def init_platform_config(self, host="127.0.0.1"):
        self._host, self._servers = host, []
        self.issuer = self.url = self.add_address()
        self.deployment_id, self.context_id = DEPLOYMENT_ID, FIRST
        self.people, self.entries, self.requests, self.scores = {}, {}, [], []
        self.columns, self.column_sections, self._last_column = {}, {}, ACTIVITY
        self.tool, self.key_name, self.clock_offset, self.audience = {}, "first", 0, ""
        self.shares_details = self.shares_members = self.manages_columns = True
        self.titles, self.short_names, self.activities = dict(TITLES), {}, dict.fromkeys(TITLES, 1)
        self.intercept = lambda request: None
        self.lock = threading.RLock()
        self._registration = _Registration(self).set_client_id(CLIENT_ID).set_iss(self.url)

    def add_address(self):
        server = ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        server.platform = self
        self._servers.append(server)
        return f"http://{self._host}:{server.server_port}"

    @property
    def addresses(self):
        return [f"http://{self._host}:{one.server_port}" for one in self._servers]

    def get_registration_by_params(self, **_):
        return self._registration

    def __enter__(self):
        for server in self._servers:
            threading.Thread(target=server.serve_forever, args=(0.005,), daemon=True).start()
        return self

    def __exit__(self, *_):
        for server in self._servers:
            server.shutdown()
            server.server_close()

    def now(self):
        return int(time.time()) + self.clock_offset

    # --- What teachers and administrators do ---

    def add(self, *arguments, **fields):
        """Add a `Person`, and return their user ID."""
        user_id = self.new_user_id(len(self.people) + 2)
        self.people[user_id] = Person(*arguments, **fields)
        return user_id

    def move(self, user_id, sections):
        self.people[user_id].sections = sections

    def add_column(self, data, section=FIRST, key=None):
        if key is None:
            key = self._last_column = max([self._last_column, *self.columns]) + 1
        self.columns[key], self.column_sections[key] = data, section
        return key

    def copy_course(self, section, copy):
        """Return the key of each column's empty copy."""
        columns = self.columns_of(section)
        return {one: self.add_column(dict(self.columns[one]), copy) for one in columns}

    def replace_activity(self, section, *, is_deleted):
        """Students can open neither a hidden nor a deleted one. Deleting removes its column."""
        self.activities[section] += 1
        if is_deleted and ACTIVITY in self.columns_of(section):
            self.delete_column(ACTIVITY)

    def section_at(self, url):
        """Return the section in which a student who opens this page can start a launch, or None."""
        pages = {self.course_url(one): one for one in TITLES}
        return (pages | {self.link_url(one): one for one in TITLES}).get(url)

    def delete_column(self, column):
        del self.columns[column]

    def columns_of(self, section):
        return [key for key in self.columns if self.column_sections[key] == section]

    def edit(self, column, user_id, score, feedback=None):
        """Change a grade in the gradebook. None clears it."""
        old = self.entries.get((column, user_id))
        feedback = (old.feedback if old else "") if feedback is None else feedback
        maximum = self.columns[column]["scoreMaximum"]
        self.entries[column, user_id] = Entry(score, feedback, maximum, self.now(), True)

    def grades(self, column):
        entries = self.entries.items()
        return {self.people[user].login: one.score for (at, user), one in entries if at == column}

    def grades_in(self, section, label):
        [column] = [key for key in self.columns_of(section) if self.columns[key]["label"] == label]
        return self.grades(column)

    def course_total(self, user_id, section=FIRST):
        """Return the points and the maximum. Both products skip empty grades by default."""
        entries = {key: self.entries.get((key, user_id)) for key in self.columns_of(section)}
        counted = {
            key: one.score
            for key, one in entries.items()
            if one and one.score is not None and not one.is_excluded
        }
        return sum(counted.values()), sum(self.columns[key]["scoreMaximum"] for key in counted)

    # --- Launches ---

    def login_fields(self, user_id, section=None):
        fields = {"iss": self.issuer, "client_id": CLIENT_ID, "login_hint": user_id}
        hint = json.dumps({"section": section or self.context_id, "id": secrets.token_hex(8)})
        return fields | {"lti_deployment_id": self.deployment_id, "lti_message_hint": hint}

    def launch_fields(self, query, **claims):
        """Return the signed form that answers a tool's authentication request."""
        person, user_id = self.people[query["login_hint"]], query["login_hint"]
        section = json.loads(query["lti_message_hint"])["section"]
        self._registration.set_deployment_id(self.deployment_id).set_iss(self.issuer)
        launch = _Launch(SimpleNamespace(get_data=query), self)
        launch.set_launch_url(query["redirect_uri"]).set_id_token_expiration(60)
        launch.set_user_data(user_id, self.launch_roles[person.role])
        launch.set_resource_link_claim(f"{self.activities[section]}{section}")
        launch.set_launch_context_claim(
            section, context_title=self.titles[section], context_label=self.short_names.get(section)
        )
        own = self.column_url(ACTIVITY) if ACTIVITY in self.columns_of(section) else None
        launch.set_ags(self.columns_url(section), own, self.manages_columns)
        if self.shares_members:
            launch.set_nrps(self.members_url(section))
        details = self.details(person)
        details[CLAIM + "ext"] = {"user_username": details.pop("ext_user_username", None)}
        details[CLAIM + "lis"] = {"person_sourcedid": details.pop("lis_person_sourcedid", None)}
        launch.set_extra_claims(details | claims)
        return launch.lti_launch()

    def details(self, person):
        shared = {"given_name": person.given, "family_name": person.family, "email": person.email}
        return shared | {"lis_person_sourcedid": person.number} if self.shares_details else {}

    def open_link(self, request, section):
        """Answer a browser that opens the tool's link. The cookie `user` says who is signed in."""
        user_id = request.query.get("user") or request.headers["Cookie"].rpartition("user=")[2]
        page = posting_page(self.tool["initiate_login_uri"], self.login_fields(user_id, section))
        return 200, page, {}

    def _auth(self, request):
        assert request.query["redirect_uri"] in self.tool["redirect_uris"]
        fields = self.launch_fields(request.query)
        return 200, posting_page(fields.pop("launch_url"), fields), {}

    # --- Keys, tokens and registration ---

    def answer(self, request):
        """Return the status, the body and the headers for a request."""
        self.requests.append(request)
        return self.intercept(request) or self.serve(request)

    def serve(self, request):
        for pattern, name in self.routes.items():
            if found := re.fullmatch(pattern, request.path):
                with self.lock:
                    return getattr(self, name)(request, **found.groupdict())
        return 404, "", {}

    def _certs(self, request):
        return 200, self.get_jwks(), {}

    def _token(self, request):
        form = dict(parse_qsl(request.body))
        self._jwt_verify_options |= {"verify_exp": False, "verify_iat": False}
        try:
            claims = self.tool_validate_and_decode(form["client_assertion"])
        except LtiException, jwt.PyJWTError:
            return 400, {"error": "invalid_client"}, {}
        audience = self.audience or self.endpoints()["token_url"]
        is_addressed = (claims["sub"], claims["aud"]) == (CLIENT_ID, audience)
        if not (is_addressed and claims["iat"] <= self.now() < claims["exp"]):
            return 400, {"error": "invalid_client"}, {}
        return 200, self.get_access_token(form), {}

    def _registration_page(self, request):
        query = urlencode(self.registration_query())
        listener = "addEventListener('message', (event) => document.title = event.data.subject)"
        source = escape(f"{request.query['url']}&{query}")
        return 200, f'<script>{listener}</script><iframe title="Tool" src="{source}">', {}

    def registration_query(self):
        url = self.configuration_url()
        return {"openid_configuration": url, "registration_token": "registration-secret"}

    def _configuration(self, request):
        names = ("authorization_endpoint", "token_endpoint", "jwks_uri")
        configuration = dict(zip(names, self.endpoints().values(), strict=True))
        configuration["registration_endpoint"] = self.registration_url()
        product = {"product_family_code": self.name.lower()}
        configuration["https://purl.imsglobal.org/spec/lti-platform-configuration"] = product
        if self.audience:
            configuration["authorization_server"] = self.audience
        return 200, configuration | {"issuer": self.issuer}, {}

    def _register(self, request):
        if request.headers["Authorization"] != "Bearer registration-secret":
            return 401, "", {}
        self.tool = json.loads(request.body)
        self._registration.set_tool_key_set_url(self.tool["jwks_uri"])
        return 200, {"client_id": CLIENT_ID, TOOL: {"deployment_id": DEPLOYMENT_ID}}, {}

    # --- The member list and the gradebook ---

    def members(self, section):
        return [
            {"user_id": user_id, "roles": self.listed_roles[one.role], **self.details(one)}
            for user_id, one in self.people.items()
            if one.role in self.listed_roles and section in one.sections
            if not (one.is_suspended or section in one.ended)
        ]

    def is_student(self, user_id, column):
        person = self.people.get(user_id)
        return (
            person and person.role == "student" and self.column_sections[column] in person.sections
        )

    def is_too_old(self, column, score):
        old = self.entries.get((column, score["userId"]))
        return old and old.changed_at >= seconds_of(score)

    def _members(self, request, section):
        service = _Members(_prepared(request, section), self, "unused")
        response = service.handle_resp(service.handle_get_members)
        if response.code != 200:
            return self.error(response.code, response.message)
        items, headers = self.page(request, response.result["members"], is_members=True)
        return 200, {"members": items}, headers

    def _gradebook(self, request, section, column=None, part=None):
        service = _Grades(_prepared(request, section), self, "unused")
        if column is None:
            name, keys = "get_lineitems" if request.method == "GET" else "create_lineitem", {}
        elif int(column) in self.columns_of(section):
            name = {None: "get_lineitem", "results": "get_results", "scores": "update_score"}[part]
            keys = {"line_item_id": int(column)}
        else:
            return self.error(404, "Not found")
        response = service.handle_resp(getattr(service, f"handle_{name}"), **keys)
        if response.code >= 400:
            return self.error(response.code, response.message)
        if name in ("get_lineitems", "get_results"):
            return 200, *self.page(request, response.result["content"], is_members=False)
        return response.code, response.result or "", {}


def seconds_of(score):
    return int(datetime.fromisoformat(score["timestamp"]).timestamp())


def posting_page(url, fields):
    inputs = (f'<input name="{name}" value="{escape(value)}">' for name, value in fields.items())
    form = f'<form method="post" action="{escape(url)}">{"".join(inputs)}</form>'
    return f"{form}<script>document.forms[0].submit()</script>"


def _prepared(request, section):
    request.get_data, request.json, request.section = (
        {},
        json.loads(request.body or "null"),
        section,
    )
    return request


class _Registration(Registration):
    """Uses loaded keys, because the library would take 0.1 s to load one for each signature."""

    def __init__(self, platform):
        self._platform = platform

    def get_platform_private_key(self):
        return rsa_key(self._platform.key_name)

    def get_platform_public_key(self):
        key, form = self.get_platform_private_key().public_key(), serialization.PublicFormat
        return key.public_bytes(serialization.Encoding.PEM, form.SubjectPublicKeyInfo).decode()

    def platform_encode_and_sign(self, payload, expiration=None):
        times = {"iat": self._platform.now(), "exp": self._platform.now() + expiration}
        headers = {"kid": self.get_jwk(self.get_platform_public_key())["kid"]}
        return self.encode_and_sign(times | payload, self.get_platform_private_key(), headers)


class _Launch(LTIAdvantageMessageLaunchAbstract):
    def render_launch_form(self, launch_data, **_):
        return launch_data


class _Members(NamesRoleProvisioningService):
    def get_context_by_id(self):
        return Context(self.request.section, "AI", TITLES[self.request.section])

    def get_member_data_page(self, **_):
        return {"content": self.platform_config.members(self.request.section), "has_next": False}


class _Grades(AssignmentsGradesService):
    update_lineitem = delete_lineitem = None

    @property
    def allowed_scopes(self):
        scopes = super().allowed_scopes
        return [*scopes, f"{scopes[0]}.readonly"]

    def find_lineitems(self, **_):
        keys = self.platform_config.columns_of(self.request.section)
        return {"content": list(map(self.find_lineitem, keys)), "has_next": False}

    def find_lineitem(self, line_item_id):
        platform = self.platform_config
        return platform.columns[line_item_id] | {"id": platform.column_url(line_item_id)}

    def create_lineitem(self, creation_data):
        if not self.platform_config.manages_columns:
            raise LtiServiceException("Forbidden", 403)
        key = self.platform_config.add_column(creation_data, self.request.section)
        return self.find_lineitem(key)

    def update_score(self, line_item_id, score):
        self.platform_config.store_score(line_item_id, score)
        self.platform_config.scores.append(score | {"column": line_item_id})
        return UpdateScoreStatus.SUCCESS

    def get_results(self, line_item_id, **_):
        platform = self.platform_config
        content = [
            {"userId": user_id, **platform.result_of(entry)}
            for (column, user_id), entry in platform.entries.items()
            if column == line_item_id
        ]
        return {"content": content, "has_next": False}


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
        status, body, headers = self.server.platform.answer(request)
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
