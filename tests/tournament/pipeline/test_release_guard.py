"""Tests that no way of releasing results gets ahead of late code, unless a person confirms it."""

import pytest
from django.utils import timezone

from tests.tournament.factories import playing_teams
from tests.tournament.knockouts import qualifier
from tests.tournament.page_forms import visit
from tests.tournament.pipeline.planning.guarded_starts import draft, final, league, resubmit, wait
from tests.tournament.simulated_term import DAY, HOUR, notifications_of
from tests.tournament.web.api.clients import API, api_client, problem_of
from tournament.classroom.series import services as schedule
from tournament.core.obstacles import Unconfirmed
from tournament.core.sentences import subject_key
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.selectors import course_todos
from tournament.pipeline import controls, entry_controls, reveal, timed_releases
from tournament.pipeline.planning import extensions
from tournament.pipeline.release_guard import release_obstacles
from tournament.results.notices.models import NoticeMail
from tournament.results.standings.knockout import Knockout
from tournament.web.stalls.master_work import master_tasks

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image", "clock")]


@pytest.fixture
def teams(course, ada):
    course.enrolments.get_or_create(user=ada, defaults={"role": "owner"})
    return playing_teams(4)


@pytest.fixture
def cup(teams, clock):
    """A hidden final that has been played. A finalist has two days left, the release one."""
    cup = final(1, seeded_from=qualifier(teams).slug, public_at=timezone.now() + DAY)
    extensions.extend(tournament=cup, team=teams[1], hours=48, reason="Ill", actor=None)
    wait(clock, HOUR)
    return Tournament.objects.get(pk=cup.pk)


@pytest.fixture
def season(teams, clock, course):
    """A hidden league, whose first run has been played and has a late window of two days."""
    season = league(course, 2, shown_until=HIDDEN)
    schedule.change(series=season, actor=None, pattern=season.pattern | {"late_hours": 48})
    wait(clock, HOUR)
    return season


def is_hidden(source):
    run = source if isinstance(source, Tournament) else source.nights.earliest("night")
    return Tournament.objects.get(pk=run.pk).withholds


@pytest.mark.database
def test_a_timed_release_waits_for_a_finalists_extra_time(cup, teams, clock, ada, course):
    wait(clock, DAY)
    wait(clock, HOUR)
    assert is_hidden(cup)
    (told,) = notifications_of(ada)
    assert (teams[1].name in told, NoticeMail.objects.count()) == (True, 0)
    assert [one.can_wait for one in course_todos(FIRST)] == [True]
    assert master_tasks(course, None) == []
    assert teams[1].name in api_client(ada).get(f"{API}/tournaments/final").json()["waiting_for"][0]
    resubmit(teams)
    wait(clock, DAY)
    assert (is_hidden(cup), course_todos(FIRST)) == (False, [])
    assert [entry.agent.version for entry in cup.entries.order_by("number")] == [1, 2]


def test_students_do_not_learn_for_whom_a_release_waits(cup, clock, bob, client_of):
    wait(clock, DAY)
    cup.refresh_from_db()
    assert cup.obstacles[0].cause not in visit(client_of(bob), cup.get_absolute_url()).text
    assert api_client(bob).get(f"{API}/tournaments/final").json()["waiting_for"] == []


def test_an_obstacle_lasts_until_the_late_code_has_entered(cup, teams, clock):
    (obstacle,) = release_obstacles([cup])
    assert obstacle.ends_by_itself
    clock.shift(2 * DAY)
    (later,) = release_obstacles([cup])
    assert (later.key, teams[1].name in later.cause) == (obstacle.key, True)
    assert later.cause != obstacle.cause
    wait(clock, HOUR)
    assert release_obstacles([cup]) == []


@pytest.mark.parametrize("end", ["revoke", "remove", "archive"])
def test_a_release_goes_on_when_the_cause_is_gone(cup, teams, clock, end):
    wait(clock, DAY)
    if end == "revoke":
        extensions.revoke(extension=cup.extensions.get(), actor=None)
    elif end == "remove":
        entry = cup.entries.get(team=teams[1])
        entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    else:
        Course.objects.update(archived_at=timezone.now())
    wait(clock, HOUR)
    assert not is_hidden(cup)


def test_a_release_that_staff_have_just_called_off_does_not_happen(teams, clock):
    run = qualifier(teams, shown_until=HIDDEN, public_at=timezone.now() + HOUR)
    clock.shift(DAY)
    (found,) = timed_releases.due()
    controls.set_visibility(tournament=run, actor=None, shown_until=HIDDEN)
    timed_releases.release_if_due(found)
    assert is_hidden(run)


def test_a_release_time_before_the_start_waits_for_the_late_window(teams, clock):
    run = draft("Week", 2, late_hours=24, shown_until=HIDDEN, public_at=timezone.now() + HOUR)
    wait(clock, HOUR)
    assert course_todos(FIRST) == []
    wait(clock, HOUR)
    assert (run.entries.count(), is_hidden(run)) == (4, True)
    wait(clock, DAY)
    assert not is_hidden(run)


def test_a_weekly_release_follows_as_soon_as_the_late_window_has_ended(season, clock, ada):
    tomorrow = timezone.now() + DAY
    rule = {"publish_weekday": tomorrow.weekday(), "publish_time": tomorrow.time()}
    schedule.change(series=season, actor=ada, **rule)
    wait(clock, DAY)
    assert (is_hidden(season), len(notifications_of(ada))) == (True, 1)
    wait(clock, DAY)
    assert (is_hidden(season), len(notifications_of(ada))) == (False, 1)


def test_showing_a_leagues_results_leaves_a_run_with_late_code_to_the_clock(season, clock, ada):
    (message,) = schedule.change(series=season, actor=ada, shown_until=None)
    assert season.nights.earliest("night").name in message
    wait(clock, DAY)
    assert is_hidden(season)
    wait(clock, DAY)
    assert not is_hidden(season)


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("post", "/series/{series}/publish", {}),
        ("post", "/tournaments/{run}/publish", {}),
        ("patch", "/series/{series}", {"results": "public"}),
        ("patch", "/series/{series}", {"results": "frozen"}),
    ],
)
def test_every_request_that_releases_needs_the_confirmation(season, ada, method, path, body):
    url = API + path.format(series=season.pk, run=season.nights.earliest("night").slug)
    send = getattr(api_client(ada), method)
    assert problem_of(send(url, body, "application/json")) == (409, "confirmation-required")
    season.refresh_from_db()
    assert (is_hidden(season), season.shown_until) == (True, HIDDEN)
    assert send(url, body | {"confirm": True}, "application/json").status_code == 200
    assert not is_hidden(season)


def test_a_change_that_shows_nothing_needs_no_confirmation(season, ada):
    answer = api_client(ada).patch(f"{API}/series/{season.pk}", {"rounds": 2}, "application/json")
    assert (answer.status_code, is_hidden(season)) == (200, True), answer.text


def test_the_release_page_needs_its_box_ticked(cup, ada, client_of):
    page = visit(client_of(ada), "/tournaments/final/release/")
    page.press("Release results")
    assert is_hidden(cup)
    page.press("Release results", confirm=page.tree.xpath("//*[@name='confirm']/@value"))
    assert not is_hidden(cup)


def test_the_settings_do_not_release_early_and_keep_a_waiting_release(cup, clock, ada, client_of):
    wait(clock, DAY)
    page = visit(client_of(ada), "/tournaments/final/settings/")
    (form,) = page.tree.xpath("//form[.//*[@name='release']]")
    for change in ({"release": "now"}, {}):
        page.client.post(form.action, dict(form.form_values()) | change)
        assert is_hidden(cup)
    wait(clock, DAY)
    assert not is_hidden(cup)


def test_the_projector_asks_before_it_reveals_a_bracket_that_can_change(cup, ada, client_of):
    version = reveal.results_version(Knockout.of(cup.in_full()))
    with pytest.raises(Unconfirmed):
        reveal.reveal(tournament=cup, count=1, version=version, actor=ada)
    client, url = client_of(ada), "/tournaments/final/projector/"
    question = visit(client, url)
    assert not question.tree.xpath("//*[@id='show']")
    confirmed = question.tree.xpath("//*[@name='confirm']/@value")[0]
    (form,) = visit(client, f"{url}?confirm={confirmed}").tree.xpath("//form[@id='reveal']")
    assert client.post(form.action, {"release": ""}).status_code == 409
    shown = dict(form.form_values()) | {"count": 1, "version": version}
    assert client.post(form.action, shown).json() == {"count": 1}


def test_an_obstacle_says_until_when_it_lasts_in_the_courses_time_zone(cup, season, teams, course):
    Course.objects.update(time_zone="Asia/Tokyo")
    course.refresh_from_db()
    runs = [Tournament.objects.get(pk=one.pk) for one in (cup, season.nights.earliest("night"))]
    extra, window = (one.cause for one in release_obstacles(runs))
    assert format_moment(cup.extensions.get().until, course.zone) in extra
    assert format_moment(runs[1].late_until, course.zone) in window
    assert (subject_key(teams[1]),) in [part.subjects for part in extra.parts]


def test_only_a_knockouts_obstacle_is_about_its_bracket(cup, teams):
    run = qualifier(teams, "Week", shown_until=HIDDEN)
    extensions.extend(tournament=run, team=teams[0], hours=24, reason="Ill", actor=None)
    assert ["bracket" in one.cause for one in release_obstacles([cup, run])] == [True, False]


def test_a_release_through_a_leagues_settings_is_logged_with_its_actor(season, ada):
    schedule.change(series=season, actor=ada, shown_until=None, confirmed=True)
    assert season.nights.earliest("night").events.first().actor == ada
