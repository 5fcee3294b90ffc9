"""Helpers that launch, submit forms and sync the roster through the site's pages."""

from html.parser import HTMLParser
from urllib.parse import parse_qsl, urlsplit

import pytest
from django.test import Client

from tests.tournament.classroom.lti.fake_canvas import Canvas
from tests.tournament.classroom.lti.fake_moodle import Moodle
from tournament.classroom.lti import launches

SYNC = "/instructor/people/sync/"
in_canvas = pytest.mark.parametrize("product", [Canvas])
in_both = pytest.mark.parametrize("product", [Moodle, Canvas])


def verified_launch(platform, user_id, section):
    fields = platform.login_fields(user_id, section)
    url, _ = launches.start(launches.find_platform(fields), fields)
    answer = platform.launch_fields(dict(parse_qsl(urlsplit(url).query)))
    return launches.finish(launches.verify(answer["state"], answer["id_token"]))[1]


def start_login(platform, client, user_id, section=None, **claims):
    """Start a login, and return the form with which the platform answers."""
    response = client.post("/lti/login/", platform.login_fields(user_id, section))
    assert response.status_code == 302, response.text
    return platform.launch_fields(dict(parse_qsl(urlsplit(response.url).query)), **claims)


def post_launch(client, fields):
    """Post a launch without cookies, as browsers do across sites, and follow it with them."""
    response = Client(enforce_csrf_checks=True).post("/lti/launch/", fields)
    assert not response.cookies
    return client.get(response.url, follow=True) if response.status_code == 303 else response


def launch(platform, user_id, client=None, section=None, **claims):
    client = client or Client()
    return post_launch(client, start_login(platform, client, user_id, section, **claims))


def signed_in(response):
    user = response.wsgi_request.user
    return user if user.is_authenticated else None


def path_of(response):
    return response.wsgi_request.path


def submit(page, **fields):
    """Post a page's main form to the same page, with its preset values and `fields`."""
    parser = _FormReader()
    parser.feed(page.text.partition("<main")[2])
    return page.client.post(path_of(page), parser.values | fields, follow=True)


def submit_anyway(page, **fields):
    """Like `submit`, but tick the box of every obstacle, except that of an overlap."""
    return submit(page, confirm=[one.key for one in page.context["totals"].obstacles], **fields)


def sync(client, **fields):
    page = client.get(SYNC)
    return submit(page, **{"import": page.context["plan"].digest}, **fields)


class _FormReader(HTMLParser):
    def __init__(self):
        super().__init__()
        self.values = {}

    def handle_starttag(self, tag, attrs):
        found = dict(attrs)
        if tag == "button" and found.get("name") == "course":  # connects without a further choice
            self.values["course"] = found["value"]
        if tag == "input" and (found.get("type") == "hidden" or "checked" in found):
            own = self.values.setdefault(found["name"], [])
            if (value := found.get("value", "on")) not in own:
                own.append(value)
