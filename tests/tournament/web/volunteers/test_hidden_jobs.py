"""Tests that a volunteer's pages name only the jobs that the volunteer may see elsewhere."""

from __future__ import annotations

import pytest

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tests.tournament.volunteers.boinc_factories import (
    make_failed_result,
    make_host,
    make_sent_result,
    make_volunteer,
    make_workunit,
)
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.models import HIDDEN, Tournament

pytestmark = pytest.mark.django_db


@pytest.fixture
def pages(bob, settings):
    """The pages of Bob's host, which is computing a knockout's final and has failed at it once."""
    settings.PYMW_INTERFACE = "fallback"
    final = make_tournament("Showdown", state="running", system="knockout")
    (job,) = enter_teams(final, make_teams(2, prefix="Finalist"))
    host, workunit = make_host(make_volunteer(bob).user), make_workunit(job, batch=final.slug)
    error = f"Cannot read the code of {job.first.team.name} in {job.key}."
    make_failed_result(workunit, host, problem=error, stderr=error)
    make_sent_result(workunit, host)
    own = f"/volunteer/hosts/{host.pk}/"
    return ["/volunteer/hosts/", "/volunteer/hosts/live/", own, f"{own}live/"]


def test_a_hidden_knockouts_finalists_are_named_only_to_staff(pages, client_of, text_of, bob, ada):
    assert all("Finalist" in text_of(client_of(bob), page) for page in pages)
    Tournament.objects.update(shown_until=HIDDEN)
    assert [page for page in pages if "Finalist" in text_of(client_of(bob), page)] == []
    assert "Finalist" in text_of(client_of(ada), pages[2])


def test_an_outsider_reads_no_name_from_a_private_course(pages, client_of, text_of, bob):
    Course.objects.update(is_private=True, anyone_joins=False)
    Enrolment.objects.filter(user=bob).update(has_left=True)
    for page in (*pages, "/volunteer/", "/volunteer/everybody/"):
        text = text_of(client_of(bob), page).lower()
        assert "finalist" not in text
        assert "showdown" not in text
