"""Fixtures for the tests of the volunteer pages."""

from __future__ import annotations

import pytest
from django.urls import reverse

from tests.tournament.built_once import built_once
from tests.tournament.volunteers.busy_project import make_busy_project


@pytest.fixture
@built_once
def busy_project(clock, ada, bob, eve):
    return make_busy_project()


@pytest.fixture
def project_data(busy_project, settings):
    """A BOINC project with volunteers, hosts and jobs in many states, on a site that sends jobs to
    volunteers.
    """
    settings.PYMW_INTERFACE = "fallback"
    return busy_project


@pytest.fixture
def url_for():
    """A function that returns the path for a URL name in the `volunteers` namespace, as in
    `url_for("host", 3)`.
    """
    return lambda name, *args: reverse(f"volunteers:{name}", args=args)


@pytest.fixture
def text_of():
    """A function `text_of(client, path)` that returns a page's HTML and asserts status 200."""

    def text_of(client, path):
        response = client.get(path)
        assert response.status_code == 200
        return response.content.decode()

    return text_of
