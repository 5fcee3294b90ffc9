"""Tests for the content, the encodings and the cost of live feeds."""

from __future__ import annotations

import gzip
import html
import re
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext

from tests.timeouts import LONG_TIMEOUT
from tests.tournament.factories import finish_job, make_teams
from tests.tournament.knockouts import play_knockout, started_knockout
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import DAY, make_baselines, play_jobs, play_to_completion
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.pipeline import controls
from tournament.web.live import copies
from tournament.web.live.access import SNAPSHOT_REFRESH
from tournament.web.live.copies import MAX_REFRESH

pytestmark = pytest.mark.django_db
CUP = "/tournaments/spring-cup/"
FEED = f"{CUP}live/feed/?table=standings"
STRIP = "/courses/first/live-strip/"


def feed_of(client, page):
    (url,) = re.findall(r'data-feed="([^"]+)"', client.get(page).text)
    return html.unescape(url)


def live_parts(text):
    return re.findall(r'id="(\w+)"[^>]* data-live', text)


@pytest.mark.parametrize("tab", ["", "cross-table/?rows=7&columns=x", "jobs/", "statistics/"])
def test_one_feed_has_every_live_part_of_a_page(tab, tournament, people):
    for client in people.values():
        parts = live_parts(client.get(CUP + tab).text)
        assert parts[:2] == ["strip", "progress"]
        assert live_parts(client.get(feed_of(client, CUP + tab)).text) == parts


@pytest.mark.parametrize("system", ["round_robin", "swiss", "groups", "baselines"])
def test_tables_follow_the_results_until_the_end(system, rivals, anonymous, advance):
    teams = [*rivals, *make_teams(3), *make_baselines(1)]
    page = started_tournament(teams, system=system, group_size=3).get_absolute_url()
    feeds = [feed_of(anonymous, page + tab) for tab in ("", "cross-table/")]

    def tables():
        advance(MAX_REFRESH)
        return [anonymous.get(url).text.partition("<table")[2] for url in feeds]

    before = tables()
    play_jobs(1)
    assert all(old != new for old, new in zip(before, tables(), strict=True))
    play_to_completion()
    assert all(tables())
    assert all("data-live" not in anonymous.get(url).text for url in feeds)
    assert "data-feed" not in anonymous.get(page).text


def test_a_feed_is_compressed_only_for_clients_that_accept_it(tournament, anonymous):
    plain = anonymous.get(FEED)
    packed = anonymous.get(FEED, headers={"accept-encoding": "br, gzip;q=0.5"})
    refused = anonymous.get(FEED, headers={"accept-encoding": "gzip;q=0, br"})
    assert (packed["Content-Encoding"], packed["Vary"]) == ("gzip", "Accept-Encoding")
    assert gzip.decompress(packed.content) == plain.content == refused.content
    assert int(packed["Content-Length"]) == len(packed.content)
    assert "Content-Encoding" not in plain


def test_an_unchanged_feed_is_not_sent_again(clock, tournament, anonymous, advance):
    known = {"if-none-match": anonymous.get(FEED)["ETag"]}
    advance(MAX_REFRESH)
    again = anonymous.get(FEED, headers=known)
    assert (again.status_code, again.content) == (304, b"")
    finish_job(tournament.jobs.first())
    advance(MAX_REFRESH)
    assert anonymous.get(FEED, headers=known).status_code == 200


@pytest.mark.parametrize("url", [FEED, f"/courses/first{FEED}", STRIP])
@pytest.mark.parametrize("is_private", [False, True])
def test_a_repeated_poll_runs_no_query(
    url, is_private, tournament, bob, client_of, django_assert_num_queries
):
    Course.objects.update(is_private=is_private)
    client = client_of(bob)
    first = client.get(url)
    with django_assert_num_queries(0):
        again = client.get(url)
    assert (again.status_code, again.content) == (200, first.content)
    assert "Content-Security-Policy" in again


@pytest.mark.parametrize("tab", ["", "cross-table/?rows=7"])
def test_a_watched_page_is_the_same_but_needs_fewer_queries(tab, clock, job, bob, client_of):
    client = client_of(bob)
    with CaptureQueriesContext(connection) as alone:
        page = client.get(CUP + tab).text
    queries = len(alone)
    client.get(feed_of(client, CUP + tab))
    with CaptureQueriesContext(connection) as watched:
        assert client.get(CUP + tab).text == page
    assert "is-own" in page
    assert len(watched) < queries / 2


def test_the_first_poll_of_a_page_needs_no_query(
    tournament, bob, ada, client_of, django_assert_num_queries
):
    Course.objects.update(is_private=True)
    client_of(ada).get(FEED)
    feed = feed_of(client := client_of(bob), CUP)
    with django_assert_num_queries(0):
        assert client.get(feed).status_code == 200


def test_a_watched_page_follows_the_results(tournament, anonymous, advance):
    page = f"{CUP}cross-table/"
    anonymous.get(feed_of(anonymous, page))
    finish_job(tournament.jobs.first())
    advance(MAX_REFRESH)
    assert "cell-win" in anonymous.get(page).text.partition("<table")[2].partition("</table")[0]


def test_spectators_get_the_previous_copy_while_one_thread_renders(
    tournament, anonymous, advance, monkeypatch
):
    previous, renders = anonymous.get(FEED).content, []
    advance(MAX_REFRESH)
    anonymous.get(STRIP)  # renews the snapshot, which other threads cannot read in this transaction
    render = copies._html

    def render_while_others_poll(*arguments):
        renders.append(threading.get_ident())
        with ThreadPoolExecutor(8) as pool:
            answers = pool.map(lambda _: Client().get(FEED).content, range(8), timeout=LONG_TIMEOUT)
            assert set(answers) == {previous}
        return render(*arguments)

    monkeypatch.setattr(copies, "_html", render_while_others_poll)
    finish_job(tournament.jobs.first())
    assert anonymous.get(FEED).content != previous
    assert len(renders) == 1


def test_a_copy_has_the_courses_links_and_time_zone(tournament, robotics, anonymous):
    Course.objects.filter(pk=tournament.course_id).update(time_zone="Asia/Tokyo")
    text = anonymous.get(FEED).text
    assert 'href="/courses/first/teams/night-owls/"' in text
    assert "JST" in text


def test_the_banner_disappears_when_the_tournament_stops(tournament, anonymous, advance):
    assert f'data-live="{STRIP}"' in anonymous.get("/leaderboard/").text
    assert anonymous.get("/live-strip/").text == anonymous.get(STRIP).text != ""
    controls.pause(tournament=tournament, actor=None)
    advance(MAX_REFRESH)
    assert anonymous.get(STRIP).text == ""


def test_invalid_requests_get_no_copy(tournament, anonymous, ada, client_of, advance):
    assert anonymous.get(FEED).status_code == 200
    assert anonymous.post(FEED).status_code == 405
    for url in (f"/courses/none{FEED}", "/tournaments/none/live/feed/", "/x/live/feed/"):
        assert anonymous.get(url).status_code == 404
    Tournament.objects.update(state="draft", started_at=None)
    advance(SNAPSHOT_REFRESH)
    assert client_of(ada).get(FEED).status_code == 404


def test_phones_poll_a_hidden_knockout_without_a_query_long_after_its_end(
    clock, rivals, anonymous, django_assert_num_queries
):
    page = started_knockout(rivals, shown_until=HIDDEN).get_absolute_url()
    play_knockout()
    clock.shift(DAY)
    feed = feed_of(anonymous, page)
    anonymous.get(feed)
    with django_assert_num_queries(0):
        assert live_parts(anonymous.get(feed).text) == ["progress", "standings"]
