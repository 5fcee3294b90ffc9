from __future__ import annotations

import pytest


@pytest.fixture
def ada(make_user):
    """Return an instructor whose email address differs from that of the samples' student Ada."""
    return make_user("ada", role="instructor", email="instructor@uni.example")


@pytest.fixture
def staff(ada, client_of):
    """Return a test client that is signed in as an instructor."""
    return client_of(ada)
