"""Tests that writing views survive a deadlock, and that snapshots do not write."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import OperationalError, connection
from django.test import Client

from pacman_engine.teams.upload.archive import find_team
from tests.tournament.web.api.clients import token_for
from tournament.core.database import transactions
from tournament.domain.agents.models import Membership, Team
from tournament.web.agents.views import uploads

pytestmark = pytest.mark.database
DEADLOCK = OperationalError(1213, "Deadlock found when trying to get lock")


@pytest.fixture(autouse=True)
def _no_delay(monkeypatch):
    monkeypatch.setattr(transactions, "RETRY_DELAY", 0)


def deadlocks(table, times=2):
    """Make the first writes to a table fail as they do when MySQL chooses them as the victim."""
    left = [DEADLOCK] * times

    def wrapper(execute, sql, *arguments):
        if left and transactions.written_table(sql) == table:
            raise left.pop()
        return execute(sql, *arguments)

    return connection.execute_wrapper(wrapper)


def archive():
    return SimpleUploadedFile("team.zip", find_team("baseline").to_zip())


def test_leaving_a_team_is_retried(transactional_db, bob, bobs_team, client_of):
    client = client_of(bob)
    with deadlocks("agents_membership"):
        assert client.post("/my-team/leave/").status_code == 302
    assert not Membership.objects.exists()


def test_an_upload_to_the_api_is_retried_with_its_file(transactional_db, bob, bobs_team):
    client = Client(HTTP_AUTHORIZATION=f"Bearer {token_for(bob)}")
    with deadlocks("agents_check"):
        response = client.post("/api/v1/courses/first/submissions", {"file": archive()})
    assert response.status_code == 201
    assert bobs_team.agents.count() == 1


def test_a_view_that_has_committed_is_not_repeated(
    transactional_db, bob, bobs_team, client_of, monkeypatch
):
    def fail(*_):
        raise DEADLOCK

    monkeypatch.setattr(uploads, "redirect", fail)
    with pytest.raises(OperationalError):
        client_of(bob).post("/my-team/upload/", {"file": archive(), "consent": "on"})
    assert bobs_team.agents.count() == 1


def test_a_snapshot_rejects_a_write(bobs_team):
    with pytest.raises(RuntimeError), transactions.snapshot():
        Team.objects.filter(pk=bobs_team.pk).update(name="Larks")


def test_an_upload_on_the_page_is_retried_with_its_file(
    transactional_db, bob, bobs_team, client_of
):
    client = client_of(bob)
    with deadlocks("agents_check"):
        response = client.post("/my-team/upload/", {"file": archive(), "consent": "on"})
    assert response.url == bobs_team.agents.get().get_absolute_url()
