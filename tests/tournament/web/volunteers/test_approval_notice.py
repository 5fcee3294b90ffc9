"""Tests that the notice about awaiting approval disappears from a page that stays open."""

import re

import pytest

from tests.tournament.volunteers.boinc_factories import allow_students, make_volunteer


@pytest.mark.parametrize("page", ["/volunteer/", "/volunteer/hosts/"])
def test_the_notice_is_polled_until_the_volunteer_is_approved(page, client_of, ada, vic):
    allow_students()
    volunteer, client = make_volunteer(vic, admitted=False), client_of(vic)
    (url,) = re.findall(r'"not-admitted" data-live="([^"]+)"', client.get(page).text)
    assert f'data-live="{url}"' in client.get(url).text
    client_of(ada).post(f"/instructor/volunteers/people/{volunteer.pk}/admit/")
    response = client.get(url)
    assert (response.status_code, response.text) == (200, "")
