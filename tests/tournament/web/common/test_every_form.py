"""Tests that send every form on every page that a role can reach, so they cover new forms too."""

from collections import deque
from urllib.parse import parse_qs, urljoin, urlsplit

import lxml.html
import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.urls import get_resolver, resolve

from tests.tournament.web.test_links import NOT_FOLLOWED, term  # noqa: F401
from tournament.core.database.transactions import written_table
from tournament.domain.permissions import Audience
from tournament.web.common.forms.origin import FIELD
from tournament.web.common.forms.refusals import SECRET
from tournament.web.common.forms.versions import WATCHED

TYPED = "typed by hand"
TEXT_FIELDS = ".//textarea[not(@readonly)] | .//input[@name][@type='text' or not(@type)]"


def forms_of_site(client):
    """Yield (page, action, form) once for each view that receives a post."""
    queue, seen, views = deque(["/"]), set(), set()
    while queue:
        response = client.get(queue.popleft(), follow=True)
        content = response.getvalue()
        if not response["Content-Type"].startswith("text/html"):
            continue
        page, tree = response.wsgi_request.get_full_path(), lxml.html.fromstring(content.decode())
        for link in (urlsplit(urljoin(page, one)) for one in tree.xpath("//a/@href")):
            key = (link.path, *sorted(parse_qs(link.query)))
            if not (link.scheme or key in seen or link.path.startswith(NOT_FOLLOWED)):
                seen.add(key)
                queue.append(link._replace(fragment="").geturl())
        for form in (one for one in tree.forms if one.method == "POST"):
            action = urljoin(page, form.get("action", ""))
            if (view := resolve(urlsplit(action).path).view_name) not in views:
                views.add(view)
                yield page, action, form


def send(client, action, form):
    """Post the form with text in its fields. Return the last page, and the changed tables."""
    values = {}
    for name, value in form.form_values():
        values.setdefault(name, []).append(value)
    values |= {one.name: [TYPED] for one in form.xpath(TEXT_FIELDS) if not SECRET.search(one.name)}
    with transaction.atomic(), CaptureQueriesContext(connection) as queries:
        response = client.post(action, values, follow=True)
        written = {written_table(one["sql"]) for one in queries} - {None, "", "django_session"}
        transaction.set_rollback(True)
    return response, written, [TYPED] in values.values()


@pytest.mark.parametrize("role", [Audience.MEMBER, Audience.OWNER])
@pytest.mark.usefixtures("term")
def test_every_form_is_tied_to_its_account_and_comes_back_filled_in(people, role, vic, client_of):
    client, stranger = people[role], client_of(vic)
    forms = list(forms_of_site(client))
    assert len(forms) > 10
    client.handler.enforce_csrf_checks = True
    for page, action, form in forms:
        where = f"{action} on {page}"
        assert form.xpath(f".//input[@name='{FIELD}']"), where
        assert all(map(SECRET.search, form.xpath(".//input[@type='password']/@name"))), where

        response, written, _ = send(stranger, action, form)
        assert (response.status_code, written) == (409, set()), where

        client.cookies["csrftoken"] = "n" * 32  # as after signing in again
        response, written, has_text = send(client, action, form)
        assert (response.status_code, written) == (200, set()), where
        tree = lxml.html.fromstring(response.text)
        kept = [one.value for each in tree.forms for one in each.xpath(TEXT_FIELDS)]
        assert not has_text or TYPED in [(one or "").strip() for one in kept], where


@pytest.mark.usefixtures("term")
def test_a_form_that_refuses_its_text_shows_it_again(people):
    client = people[Audience.OWNER]
    for page, action, form in list(forms_of_site(client)):
        if form.xpath(TEXT_FIELDS):
            response, written, has_text = send(client, action, form)
            is_refused = "tone-bad" in response.text or response.status_code >= 400
            if has_text and is_refused and not written:
                assert TYPED in response.text, f"{action} on {page}"


def test_every_watched_view_and_page_exists():
    for name in {*WATCHED, *(page for one in WATCHED.values() for page in one.pages)}:
        namespace, view = name.split(":")
        assert view in get_resolver().namespace_dict[namespace][1].reverse_dict, name
