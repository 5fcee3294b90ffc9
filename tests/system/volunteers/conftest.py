"""Fixture that starts a site whose jobs are computed by volunteers."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests import mariadb
from tests.packaging.native_worker import native_worker
from tests.system.volunteers.project_site import ProjectSite

FAST = {"VOLUNTEER_POLL": "5", "VOLUNTEER_REPLAY_PERCENT": "0"}


@pytest.fixture
def run_site(tmp_path: Path) -> Iterator[Callable[..., ProjectSite]]:
    """Yield a function that starts a site and publishes the volunteer app on it.

    The function is called as `run_site(on_mariadb=False, **environment)`.
    """
    with ExitStack() as stack:

        def run(*, on_mariadb: bool = False, **environment: str) -> ProjectSite:
            database = stack.enter_context(mariadb.server()) if on_mariadb else ""
            site = ProjectSite(tmp_path, database, **FAST, **environment)
            stack.enter_context(site)
            site.publish(native_worker(tmp_path / "native").folder)
            return site

        yield run
