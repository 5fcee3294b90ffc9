"""Tests that no team forfeits because the operator's packages have changed since its check."""

from __future__ import annotations

import shutil
from datetime import timedelta

import pytest

from tests.native_packages import write_packages
from tests.tournament.pipeline.dispatch.test_auto_pause import PAUSED, status_of
from tests.tournament.pipeline.real_tournament import run_master, started_tournament
from tests.tournament.pipeline.submissions.test_checks import SOURCE, upload_agent
from tests.tournament.pipeline.submissions.test_rechecks import run_rechecks
from tournament.core import native_packages
from tournament.core.background import work_queue
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.models import Match
from tournament.pipeline.dispatch import auto_pause
from tournament.pipeline.planning.start import start_ready_tournaments
from tournament.pipeline.submissions import checks

pytestmark = [pytest.mark.system, pytest.mark.django_db(transaction=True)]

WORKING = {"scipy/__init__.py": "e = 2.7", "pandas/__init__.py": "raise OSError('never worked')"}
USES_SCIPY = b"import scipy\nscipy.e\ndef train():\n    import pandas\n"


@pytest.fixture
def folder(settings, monkeypatch, tmp_path):
    settings.NATIVE_TRUSTED = True
    monkeypatch.setenv("NATIVE_PACKAGES", str(write_packages(tmp_path / "packages", WORKING)))
    return tmp_path / "packages"


@pytest.fixture
def teams(folder, runtime_image, bob, bobs_team, eve, eves_team):
    for team, user, source in ((bobs_team, bob, USES_SCIPY + SOURCE), (eves_team, eve, SOURCE)):
        work_queue.run(checks.KIND, upload_agent(team, user, source).check_row.pk)
    return [bobs_team, eves_team]


def reinstall(folder, files):
    shutil.rmtree(folder)
    folder.mkdir()
    write_packages(folder, files)


def started_natively(teams):
    """The start waits until the team that passed in the sandbox has passed natively too."""
    tournament = started_tournament(teams, length=12, backend="native")
    run_rechecks()
    start_ready_tournaments()
    return tournament


@pytest.mark.parametrize("files", [{}, {"scipy/__init__.py": "raise OSError('libfoo.so')"}])
def test_a_tournament_waits_for_a_missing_or_broken_package(folder, teams, files, monkeypatch):
    reinstall(folder, files)
    tournament = started_natively(teams)
    run_master(workers=1)
    assert status_of(tournament)[:3] == PAUSED
    assert "scipy" in status_of(tournament)[3]
    monkeypatch.setattr(auto_pause, "MIN_PAUSE", timedelta(0))
    assert auto_pause.playable_again() == []

    reinstall(folder, WORKING)
    (playable,) = auto_pause.playable_again()
    auto_pause.resume(playable)
    run_master(workers=1)
    assert list(Match.objects.values_list("moves", flat=True)) == [12] * 3


def test_a_check_from_an_earlier_release_counts_too(folder, teams):
    for check in Check.objects.all():
        check.report.pop(checks.PACKAGES, None)
        check.save()
    reinstall(folder, {})
    tournament = started_natively(teams)
    run_master(workers=1)
    assert status_of(tournament)[:3] == PAUSED


def test_a_repair_inside_a_package_is_noticed(folder, monkeypatch):
    monkeypatch.setattr(native_packages, "RETRY_SECONDS", 0)
    assert "never worked" in native_packages.known_import_error("pandas")
    (folder / "pandas" / "__init__.py").write_text("")
    assert native_packages.known_import_error("pandas") == ""
