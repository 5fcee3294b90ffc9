"""Tests for rendering and serving the GIFs, stills and replays of matches."""

from __future__ import annotations

import io
import json

import pytest
from django.urls import reverse
from django.utils import timezone
from PIL import Image

from pacman_engine.match.replay import verify
from tests.tournament.built_once import built_once
from tests.tournament.factories import enter_teams, finish_job, make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Match
from tournament.pipeline.controls import finish_if_complete
from tournament.results.replays.front_page_gif import latest_gif
from tournament.results.replays.gif_rendering import request_gif
from tournament.results.replays.models import Gif


@pytest.fixture
@built_once
def gif(transactional_db, finish_work):
    """Play a real match, render it with the real background work, and return its `Gif` row."""
    started_tournament(make_builtin_teams("baseline", "greedy"), length=24)
    run_master(workers=1)
    finish_work()
    return Gif.objects.get()


def test_the_gif_has_a_frame_for_every_move_and_a_still(gif):
    with Image.open(io.BytesIO(store.get(gif.sha256))) as animation:
        assert animation.format == "GIF"
        assert animation.n_frames >= gif.match.moves
    with Image.open(io.BytesIO(store.get(gif.still_sha256))) as still:
        assert still.format == "PNG"
        assert still.size == animation.size


@pytest.mark.parametrize("kind", ["gif", "still"])
def test_gifs_and_stills_are_public_and_cached_permanently(gif, anonymous, kind):
    name = gif.sha256 if kind == "gif" else gif.still_sha256
    url = reverse(f"replays:{kind}", args=[name])
    response = anonymous.get(url)
    assert response.status_code == 200
    assert response["Content-Type"] == ("image/gif" if kind == "gif" else "image/png")
    assert "immutable" in response["Cache-Control"]
    assert b"".join(response.streaming_content) == store.get(name)
    again = anonymous.get(url, headers={"If-None-Match": response["ETag"]})
    assert again.status_code == 304
    response.close()


def test_other_stored_files_cannot_be_fetched_through_the_gif_urls(gif, anonymous):
    job = gif.match.job
    private = [job.first_logs, job.second_logs, job.first.agent.sha256, gif.match.replay_sha256]
    for name in [*private, "0" * 64]:
        assert anonymous.get(reverse("replays:gif", args=[name])).status_code == 404
        assert anonymous.get(reverse("replays:still", args=[name])).status_code == 404
    assert anonymous.get(reverse("replays:gif", args=[gif.still_sha256])).status_code == 404


def test_a_replay_is_public_and_valid(gif, anonymous):
    response = anonymous.get(reverse("replays:replay", args=[gif.match.pk]))
    assert response["Content-Disposition"].startswith("attachment")
    replay = json.loads(response.content)
    assert verify(replay) == []
    assert replay["digest"] == gif.match.digest


def test_the_job_page_shows_its_gif(gif, anonymous):
    text = anonymous.get(gif.match.job.get_absolute_url()).content.decode()
    assert reverse("replays:gif", args=[gif.sha256]) in text
    assert reverse("replays:still", args=[gif.still_sha256]) in text
    assert "data-live" not in text.replace("data-live-watched", "")


@pytest.mark.django_db
def test_gifs_are_rendered_after_the_last_match_or_when_first_viewed(
    anonymous, monkeypatch, django_capture_on_commit_callbacks
):
    woken = []
    monkeypatch.setattr(work_queue, "wake", lambda kind, pk: kind == "ratings" or woken.append(pk))
    tournament = make_tournament(state="running")
    jobs = enter_teams(tournament, make_teams(3))
    looked_at, other = (request_gif(match=finish_job(job).matches.first()) for job in jobs[:2])
    work_queue.sweep()
    assert woken == []
    with django_capture_on_commit_callbacks(execute=True):
        anonymous.get(looked_at.match.job.get_absolute_url())
    assert woken == [looked_at.pk]
    finish_job(jobs[2])
    with django_capture_on_commit_callbacks(execute=True):
        assert finish_if_complete(tournament=tournament)
    assert woken[1:] == [looked_at.pk, other.pk]
    work_queue.sweep()
    assert woken[3:] == [looked_at.pk, other.pk]


@pytest.mark.django_db
def test_a_missing_replay_or_match_is_not_found(anonymous):
    tournament = make_tournament(state="running")
    match = finish_job(enter_teams(tournament, make_teams(2))[0]).matches.first()
    assert anonymous.get(reverse("replays:replay", args=[match.pk])).status_code == 404
    assert anonymous.get(reverse("replays:replay", args=[9999])).status_code == 404


@pytest.mark.django_db
def test_a_gif_that_cannot_be_rendered_fails_and_the_page_reports_it(anonymous, finish_work):
    tournament = make_tournament(state="running")
    job = finish_job(enter_teams(tournament, make_teams(2))[0])
    gif = request_gif(match=job.matches.get(number=1))
    for _ in range(work.MAX_FAILURES):
        finish_work()
    gif.refresh_from_db()
    assert gif.state == work.WorkState.FAILED
    assert "could not be generated" in anonymous.get(job.get_absolute_url()).content.decode()


@pytest.mark.django_db
def test_the_latest_gif_is_a_finished_one(django_assert_num_queries):
    assert latest_gif(FIRST) is None
    tournament = make_tournament(state="running")
    jobs = enter_teams(tournament, make_teams(3))
    for number, job in enumerate(jobs):
        match = finish_job(job).matches.get(number=1)
        drawn = {} if number == 2 else {"state": "done", "finished_at": timezone.now()}
        Gif.objects.create(match=match, sha256=f"{number:064x}", **drawn)
    with django_assert_num_queries(2):
        latest = latest_gif(FIRST)
        assert latest.match.job.first.team.name
    assert latest.match.job == jobs[1]
    assert Match.objects.count() == 9


def test_an_instructor_can_regenerate_a_lost_gif(gif, ada, bob, client_of, finish_work):
    store.path(gif.sha256).unlink()
    again = reverse("replays:draw", args=[gif.match.pk])
    job = gif.match.job.get_absolute_url()
    assert again not in client_of(bob).get(job).content.decode()
    assert client_of(bob).post(again).status_code == 403
    page = client_of(ada).get(job).content.decode()
    assert "GIF of this match is missing" in page
    assert again in page
    client_of(ada).post(again)
    finish_work()
    assert store.has(gif.sha256)
    assert gif.sha256 in client_of(ada).get(job).content.decode()


def test_a_lost_replay_returns_404_with_an_explanation(gif, ada, anonymous, client_of):
    store.paths(gif.match.replay_sha256)[0].unlink()
    url = reverse("replays:replay", args=[gif.match.pk])
    for client, text in ((anonymous, "Tell your instructor"), (client_of(ada), "doctor")):
        response = client.get(url)
        assert response.status_code == 404
        assert text in response.content.decode()


@pytest.mark.django_db
def test_an_instructor_can_retry_all_failed_gifs(ada, client_of):
    tournament = make_tournament(state="running")
    for job in enter_teams(tournament, make_teams(3)):
        gif = request_gif(match=finish_job(job).matches.get(number=1))
        work.fail(work.claim(Gif, gif.pk), "OSError: [Errno 28]", permanent=True)
    client = client_of(ada)
    assert "Failed GIFs: 3" in client.get("/instructor/").content.decode()
    page = client.post("/instructor/work/again/", {"kind": "gifs"}, follow=True)
    assert "Failed GIFs" not in page.content.decode()
    assert set(Gif.objects.values_list("state", flat=True)) == {work.WorkState.QUEUED}
    assert client.post("/instructor/work/again/", {"kind": "?"}).status_code == 404
