from __future__ import annotations

import pytest
from django.urls import reverse

from tests.tournament.volunteers.busy_project import make_scene


@pytest.fixture
def scene(ada, bob, eve, settings):
    """A project in full swing, on a site that hands jobs to volunteers."""
    settings.PYMW_INTERFACE = "fallback"
    return make_scene()


@pytest.fixture
def address():
    """address("host", 3) -> the path of that page."""
    return lambda name, *args: reverse(f"volunteers:{name}", args=args)


@pytest.fixture
def text_of():
    """text_of(client, path) -> the page as text; it must be there."""

    def text_of(client, path):
        answer = client.get(path)
        assert answer.status_code == 200
        return answer.content.decode()

    return text_of
