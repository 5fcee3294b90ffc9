"""Fixtures that provide the site as a BOINC project, and a master whose loop the test advances."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.tournament.volunteers.jobs.site_project import DrivenMaster, SiteProject


@pytest.fixture
def project(database_file: None, settings) -> SiteProject:
    settings.VOLUNTEER_REPLAY_PERCENT = 0
    return SiteProject()


@pytest.fixture
def master(project: SiteProject) -> Iterator[DrivenMaster]:
    made = DrivenMaster()
    yield made
    made.leave()
