"""Tests that shared copies contain nothing hidden, private or personal."""

from __future__ import annotations

import pytest
from django.contrib.sessions.models import Session
from django.utils import timezone

from tests.tournament.factories import finish_job
from tests.tournament.simulated_term import HOUR
from tournament.classroom.deletion.tournaments import delete_tournament
from tournament.core import cache
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.permissions import STAFF, Audience
from tournament.domain.tournaments.models import HIDDEN, Job, Tournament
from tournament.pipeline import controls
from tournament.web.live import copies
from tournament.web.live.access import SESSION_MAX_AGE, SNAPSHOT_MAX_AGE

pytestmark = pytest.mark.django_db
LIVE = "/tournaments/spring-cup/live/"
STANDINGS, CROSS_TABLE = (f"{LIVE}feed/?table={name}" for name in ("standings", "crosstable"))
FEEDS = (STANDINGS, CROSS_TABLE, f"{LIVE}feed/", "/courses/first/live-strip/")
RESULT = "cell-win"


@pytest.fixture(autouse=True)
def _slow_refresh(monkeypatch):
    """Keep copies for as long as possible, so that only the access checks can withdraw one."""
    for name in ("MIN_REFRESH", "MAX_REFRESH"):
        monkeypatch.setattr(copies, name, copies.MAX_AGE)
    monkeypatch.setattr(copies, "_refresh_after", {})


def statuses(client):
    return {client.get(url).status_code for url in FEEDS}


@pytest.mark.parametrize("is_private", [False, True])
@pytest.mark.parametrize("has_ended", [False, True])
def test_a_copy_is_the_same_whoever_asks_first(
    is_private, has_ended, clock, tournament, people, advance
):
    Course.objects.update(is_private=is_private)
    User.objects.update(first_name="Quintavius")
    for job in tournament.jobs.all():
        finish_job(job)
    if has_ended:
        controls.finish_if_complete(tournament=tournament)
    else:
        undecided = {"state": "undecided", "outcome": "", "representative": None}
        Job.objects.filter(pk=job.pk).update(**undecided)  # a to-do item for instructors
    if is_private:
        del people[Audience.ANONYMOUS]
    for url in FEEDS:
        texts = set()
        for client in people.values():
            advance(copies.MAX_AGE)
            response = client.get(url)
            texts.add(response.text)
            assert (response.status_code, response.cookies) == (200, {})
            assert set(response["Cache-Control"].split(", ")) == {"private", "no-cache"}
        (text,) = texts
        personal = ("Quintavius", "<bdi>", "csrf", "is-own", 'id="needs-title"')
        assert [word for word in personal if word in text] == []


@pytest.mark.parametrize("results", ["hidden", "frozen"])
def test_withheld_results_reach_only_the_staff_feed(results, clock, job, people, advance):
    assert RESULT in people[Audience.ANONYMOUS].get(CROSS_TABLE).text
    Job.objects.filter(pk=job.pk).update(finished_at=timezone.now() + HOUR)
    until = HIDDEN if results == "hidden" else timezone.now()
    clock.shift(2 * HOUR)
    controls.set_visibility(tournament=job.tournament, actor=None, shown_until=until)
    advance(SNAPSHOT_MAX_AGE)
    for audience, client in reversed(people.items()):
        staff_feed = client.get(f"{LIVE}staff-feed/?table=crosstable")
        assert (RESULT in staff_feed.text) == (audience in STAFF)
        response = client.get(CROSS_TABLE)
        assert (response.status_code, RESULT in response.text) == (200, False)
        assert ("<table" in client.get(STANDINGS).text) == (results == "frozen")


@pytest.mark.parametrize("results", ["hidden", "frozen"])
def test_a_watched_page_withholds_results_at_once(results, clock, job, people):
    def shows_result(client):
        page = client.get("/tournaments/spring-cup/cross-table/").text
        return RESULT in page.partition("<table")[2].partition("</table")[0]

    visitor, feed = people[Audience.ANONYMOUS], f"{CROSS_TABLE}&rows=0&columns=0"
    assert RESULT in visitor.get(feed).text
    Job.objects.filter(pk=job.pk).update(finished_at=timezone.now() + HOUR)
    until = HIDDEN if results == "hidden" else timezone.now()
    clock.shift(2 * HOUR)
    controls.set_visibility(tournament=job.tournament, actor=None, shown_until=until)
    for _ in ("with the copy from before", "with a new copy"):
        assert {one for one, client in people.items() if shows_result(client)} == STAFF
        cache.clear_all()
        visitor.get(feed)


@pytest.mark.parametrize("change", ["hidden", "frozen", "private"])
def test_a_result_that_is_withheld_during_rendering_enters_no_copy(
    change, clock, tournament, anonymous, monkeypatch
):
    render = copies._html

    def change_and_render(*arguments):
        monkeypatch.setattr(copies, "_html", render)
        if change == "private":
            Course.objects.update(is_private=True)
        else:
            Tournament.objects.update(shown_until=HIDDEN if change == "hidden" else timezone.now())
        clock.shift(HOUR)
        finish_job(tournament.jobs.first())
        return render(*arguments)

    monkeypatch.setattr(copies, "_html", change_and_render)
    assert [RESULT in anonymous.get(CROSS_TABLE).text for _ in range(2)] == [False, False]


def test_a_course_that_becomes_private_is_closed_to_outsiders(
    job, bob, ida, anonymous, client_of, advance
):
    member, outsider = client_of(bob), client_of(ida)
    assert statuses(anonymous) == statuses(outsider) == {200}
    known = {"if-none-match": anonymous.get(STANDINGS)["ETag"]}
    Course.objects.update(is_private=True)
    advance(SNAPSHOT_MAX_AGE)
    for _ in range(2):
        assert statuses(member) == {200}
        assert statuses(anonymous) == statuses(outsider) == {403}
    assert anonymous.get(STANDINGS, headers=known).status_code == 403


def test_a_session_of_one_private_course_does_not_open_another(job, robotics, ida, client_of):
    Course.objects.update(is_private=True)
    client = client_of(ida)
    assert client.get("/courses/robotics/live-strip/").status_code == 200
    assert statuses(client) == {403}
    assert client.get(f"/courses/robotics{STANDINGS}").status_code == 403


@pytest.mark.parametrize("change", ["left", "deactivated", "signed out"])
def test_a_student_who_loses_access_gets_no_more_copies(change, job, bob, client_of, advance):
    Course.objects.update(is_private=True)
    client = client_of(bob)
    assert statuses(client) == {200}
    if change == "left":
        Enrolment.objects.filter(user=bob).update(has_left=True)
    elif change == "deactivated":
        User.objects.filter(pk=bob.pk).update(is_active=False)
    else:
        Session.objects.all().delete()
    advance(SESSION_MAX_AGE if change == "signed out" else SNAPSHOT_MAX_AGE)
    assert statuses(client) == {403}


def test_a_deleted_tournament_has_no_feed(tournament, ada, anonymous, advance):
    assert statuses(anonymous) == {200}
    controls.cancel(tournament=tournament, actor=ada)
    delete_tournament(tournament=tournament, actor=ada)
    advance(SNAPSHOT_MAX_AGE)
    assert {anonymous.get(url).status_code for url in FEEDS[:3]} == {404}
