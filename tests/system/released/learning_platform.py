"""The learning platform that a release's site is connected to, and checks of that connection."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

from django.apps import apps
from django.db import connection, models
from django.test import Client

from tests.system.released.comparison import HOST, difference, stored_rows
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tests.tournament.classroom.lti.fake_platform import CLIENT_ID, FIRST, TOOL, Entry, Person

_STORED_URL = "http://127.0.0.1:8209"
_SECOND_CLIENT = "second-client"
_EXPLANATION = r"(?s)(?<=\[Pacman grade explanation\]).*?(?=\[End of Pacman grade explanation\])"


@contextmanager
def running_platform(state: dict[str, Any]) -> Iterator[Moodle]:
    """Serve a platform with the recorded people and grades, which trusts only the recorded key."""
    with Moodle() as moodle:
        moodle.get_registration().set_tool_key_set({"keys": [state["site_key"]]})
        sections = _sections(state)
        for user_id, one in state["people"].items():
            role = "teacher" if one["roles"][0].endswith("#Instructor") else "student"
            names, number = (one["given_name"], one["family_name"]), one["lis_person_sourcedid"]
            own = "".join(key for key, section in sections.items() if user_id in section["members"])
            person = Person(*names, "", number, role, email=one["email"], sections=own)
            moodle.people[user_id] = person
        urls = dict(zip(("/auth", "/token", "/keys"), moodle.endpoints().values(), strict=True))
        for key, section in sections.items():
            urls |= _add_section(moodle, key, section["columns"])
        _replace_stored_urls(urls | {"": moodle.url})
        yield moodle


def _sections(state: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the members and columns of each section. The first is at the top of the state."""
    first = {"members": state.get("members", list(state["people"])), "columns": state["columns"]}
    return {FIRST: first, **state.get("sections", {})}


def _add_section(moodle: Moodle, section: str, columns: list[dict[str, Any]]) -> dict[str, str]:
    """Return the new URL for each stored path. A path comes before any path that is its prefix."""
    prefix, urls = "" if section == FIRST else f"/sections/{section}", {}
    for at, column in enumerate(columns):
        data = {name: column[name] for name in ("label", "scoreMaximum", "tag")}
        key = moodle.add_column(data, section)
        urls[f"{prefix}/columns/{at}"] = moodle.column_url(key)
        for user_id, one in column["results"].items():
            entry = Entry(one["resultScore"], one["comment"], one["resultMaximum"], 0)
            moodle.entries[key, user_id] = entry
    urls[f"{prefix}/columns"] = moodle.columns_url(section)
    urls[f"{prefix}/members"] = moodle.members_url(section)
    return urls


def _replace_stored_urls(urls: dict[str, str]) -> None:
    """The stored port may be in use, for example by another test of the same release."""
    tables = [*apps.get_app_config("lti").get_models(), apps.get_model("accounts", "Identity")]
    with connection.cursor() as cursor:
        for model in tables:
            for field in model._meta.concrete_fields:
                if isinstance(field, models.CharField | models.TextField | models.JSONField):
                    column = connection.ops.quote_name(field.column)
                    cursor.executemany(
                        f"UPDATE {model._meta.db_table} SET {column} = REPLACE({column}, %s, %s)",
                        [(_STORED_URL + path, url) for path, url in urls.items()],
                    )


def sent_grades(moodle: Moodle, expected: dict[str, Any]) -> Iterator[str]:
    """Compare the platform's grades and teachers' comments. The explanations may be reworded."""
    found = sorted(
        [
            moodle.columns[column]["tag"],
            user_id,
            round(one.score, 5),
            one.maximum,
            re.sub(_EXPLANATION, "…", one.feedback),
            *{moodle.column_sections[column]} - {FIRST},  # The first section is not recorded.
        ]
        for (column, user_id), one in moodle.entries.items()
    )
    yield from difference("the grades in the platform", found, sorted(expected["lti_gradebook"]))
    sections = _sections(expected["lti"]["platform"]).items()
    stored = {(key, one["tag"]) for key, section in sections for one in section["columns"]}
    graded = {(row[5] if row[5:] else FIRST, row[0]) for row in expected["lti_gradebook"]}
    columns = [(moodle.column_sections[key], one["tag"]) for key, one in moodle.columns.items()]
    yield from difference("the columns in the platform", sorted(columns), sorted(stored | graded))


def launches(moodle: Moodle, expected: dict[str, Any]) -> Iterator[str]:
    """Check the site's key, the account that each launch opens, and the link for a registration."""
    registered = expected["platform"]["site_key"]
    keys = {one["kid"]: one for one in Client(headers=HOST).get("/lti/keys/").json()["keys"]}
    yield from difference("the site's key", keys.get(registered["kid"]), registered)
    accounts = stored_rows("accounts.User", ["username"])
    for user_id, (username, course) in expected["launches"].items():
        client = Client(headers=HOST)
        section = moodle.people[user_id].sections[0]
        login = client.post("/lti/login/", moodle.login_fields(user_id, section))
        fields = moodle.launch_fields(dict(parse_qsl(urlsplit(login["Location"]).query)))
        page = client.post(urlsplit(fields.pop("launch_url")).path, fields, follow=True)
        found = [page.wsgi_request.user.get_username(), course in html.unescape(page.text)]
        yield from difference(f"the launch of {username}", found, [username, True])
    yield from difference("the accounts", stored_rows("accounts.User", ["username"]), accounts)
    moodle.intercept = _register_a_second_client
    page = Client(headers=HOST).get(f"{expected['link']}&{urlencode(moodle.registration_query())}")
    yield from difference("the link for a registration", page.status_code, 200)
    clients = stored_rows("lti.Platform", ["client_id"])
    yield from difference("the registrations", clients, [[CLIENT_ID], [_SECOND_CLIENT]])


def _register_a_second_client(request: Any) -> tuple[int, Any, dict[str, str]] | None:
    """The site refuses a second registration with the same client ID."""
    answer = 200, {"client_id": _SECOND_CLIENT, TOOL: {"deployment_id": "8"}}, dict[str, str]()
    return answer if request.path.endswith("registration.php") else None
