"""Tests for the GIF that pages show for a pairing, especially after a ruling."""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.urls import reverse
from django.utils import timezone

from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tests.tournament.web.static_report.reports import store_replays
from tournament.classroom.disputes.services import apply_ruling
from tournament.core.files import store
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Job
from tournament.results.replays.front_page_gif import latest_gif
from tournament.results.replays.models import Gif
from tournament.web.static_report.report import write_report

pytestmark = pytest.mark.django_db


@pytest.fixture
def job():
    """Return a pairing in which the first team won match 1, and the other matches were drawn."""
    tournament = make_tournament(state="finished")
    (job,) = enter_teams(tournament, make_teams(2))
    finish_job(job, wins=(1, 0))
    store_replays(tournament)
    return job


def add_gif(job, number):
    digest = store.put(f"match {number}".encode())
    done = {"state": "done", "finished_at": timezone.now()}
    Gif.objects.create(
        match=job.matches.get(number=number), sha256=digest, still_sha256=digest, **done
    )
    return digest


def rule(job, number, ruling, actor):
    apply_ruling(match=job.matches.get(number=number), ruling=ruling, reason="Why", actor=actor)
    return job.matches.get(number=number).ruling_words()


def preview(client, job):
    return client.get(reverse("tournaments:film", args=[job.pk]))


def caption(response):
    return response.text.partition("<figcaption>")[2].partition("</figcaption>")[0]


def test_a_gif_that_contradicts_the_outcome_comes_with_the_ruling(job, ada, anonymous, tmp_path):
    add_gif(job, 1)
    ruling = rule(job, 1, "blue", ada)
    assert ruling in caption(anonymous.get(job.get_absolute_url()))
    assert ruling in caption(preview(anonymous, job))
    assert latest_gif(FIRST) is None
    write_report(job.tournament, tmp_path / "report")
    pages = [path.read_text("utf-8") for path in (tmp_path / "report").rglob("*.html")]
    with_gif = [page for page in pages if "gifs/" in page]
    assert len(with_gif) == 4  # The first page, the cross-table and both teams' pages.
    assert all(ruling in page for page in with_gif)


def test_a_gif_that_agrees_with_the_outcome_needs_no_ruling(job, ada, anonymous):
    add_gif(job, 1)
    rule(job, 3, "annulled", ada)
    assert not caption(preview(anonymous, job))


def test_a_stored_representative_that_disagrees_comes_with_the_ruling(job, ada, anonymous):
    ruling = rule(job, 3, "red", ada)
    Job.objects.update(representative=3)
    add_gif(job, 3)
    assert ruling in caption(anonymous.get(job.get_absolute_url()))


def test_the_gif_of_another_match_is_not_the_pairings_gif(job, ada, anonymous):
    other = add_gif(job, 2)
    assert preview(anonymous, job).status_code == 404
    assert "data-film" not in anonymous.get(f"{job.tournament.get_absolute_url()}cross-table/").text
    assert latest_gif(FIRST) is None
    own = add_gif(job, 1)
    cache.clear()
    assert own in preview(anonymous, job).text
    assert "data-film" in anonymous.get(f"{job.tournament.get_absolute_url()}cross-table/").text
    rule(job, 3, "annulled", ada)
    assert Gif.objects.filter(sha256=other).exists()
