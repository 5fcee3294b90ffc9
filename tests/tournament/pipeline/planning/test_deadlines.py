"""Tests for submission deadlines.

A deadline of 18:00 lasts until 18:00:59. A team's extension replaces the common deadline. An upload
that arrives on time always takes part.
"""

from datetime import timedelta
from importlib import import_module

import pytest
from django.apps import apps
from django.utils import timezone

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    SOURCE,
    complete_check,
    upload_agent,
    upload_form,
)
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    ONCE_FORM,
    notifications_of,
    play_to_completion,
    tick,
    utc,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.team_deadlines import (
    deadlines_for,
    late_submission,
    open_deadlines,
)
from tournament.pipeline import controls
from tournament.pipeline.planning import extensions, start
from tournament.pipeline.planning.drafts import create_tournament, update_draft
from tournament.pipeline.submissions import uploads

pytestmark = pytest.mark.django_db
CLOSES = utc("2026-10-23 23:59")
SECOND, MINUTE = timedelta(seconds=1), timedelta(minutes=1)


@pytest.fixture
def owls(rivals):
    return rivals[0]


@pytest.fixture
def cup(clock, rivals):
    when = {"submissions_close_at": CLOSES, "starts_itself": True}
    return create_tournament(course=FIRST, name="Cup", actor=None, layouts=LAYOUTS, **when)


@pytest.fixture
def slow_upload(monkeypatch, client_of, bob, owls):
    """Return a function that uploads as bob and calls `meanwhile` while the server
    reads the file.
    """

    def upload(meanwhile):
        read = uploads.read_upload
        with monkeypatch.context() as patch:
            patch.setattr(uploads, "read_upload", lambda *args: (meanwhile(), read(*args))[1])
            client_of(bob).post("/my-team/upload/", upload_form(SOURCE))
        return complete_check(owls.agents.latest("version"), READY)

    return upload


def version_in(cup, team):
    return cup.entries.get(team=team).agent.version


def extend(cup, team, until):
    extensions.extend(tournament=cup, team=team, until=until, reason="ill", actor=None)


def move_deadline(cup, closes):
    update_draft(tournament=cup, actor=None, name=cup.name, submissions_close_at=closes)


def reminders(user):
    return list(user.notices.filter(key__startswith="deadline").values_list("told_at", flat=True))


@pytest.mark.database
@pytest.mark.parametrize("system", ["round_robin", "swiss"])
def test_an_upload_that_is_still_being_read_at_the_start_plays(
    cup, owls, clock, slow_upload, ada, bob, system
):
    update_draft(tournament=cup, actor=None, name="Cup", system=system)
    clock.move_to(CLOSES + 50 * SECOND)
    slow_upload(lambda: (clock.shift(3 * MINUTE), tick()))
    assert version_in(cup, owls) == 1
    assert notifications_of(ada)
    assert notifications_of(ada) == notifications_of(bob)
    assert cup.extensions.get().is_on_time
    with controls.locked_tournament(cup):
        cup.extensions.update(is_on_time=False)  # as earlier releases stored it
        migration = import_module("tournament.domain.tournaments.migrations.0024_on_time_uploads")
        migration.mark_on_time(apps, None)
        cup.extensions.update(reason="Any other wording")
    play_to_completion()
    assert version_in(cup, owls) == 2
    assert [entry.byes for entry in cup.entries.all()] == [[], []]


def test_a_first_upload_enters_a_manually_started_tournament(cup, owls, clock, slow_upload):
    Agent.objects.filter(team=owls).update(state="rejected")
    cup.teams.set([owls, *make_teams(2)])
    update_draft(tournament=cup, actor=None, name="Cup", teams=cup.teams.all())
    cup.refresh_from_db()
    slow_upload(
        lambda: (
            clock.shift(SECOND),
            start.start_tournament(tournament=cup, actor=None, confirmed=True),
        )
    )
    clock.shift(2 * MINUTE)
    play_to_completion()
    assert version_in(cup, owls) == 2


def test_an_upload_still_being_read_when_an_extension_ends_plays(cup, owls, clock, slow_upload):
    extend(cup, owls, CLOSES + DAY)
    clock.move_to(CLOSES + DAY)
    play_to_completion()
    slow_upload(lambda: (clock.shift(3 * MINUTE), tick()))
    play_to_completion()
    assert version_in(cup, owls) == 2


def test_the_start_waits_for_an_upload_stored_during_planning(cup, owls, clock, bob, monkeypatch):
    pins = start._pins

    def upload_first(*args):
        if owls.agents.count() == 1:
            Check.objects.create(agent=add_agent(owls, state="checking", uploaded_at=CLOSES))
        return pins(*args)

    monkeypatch.setattr(start, "_pins", upload_first)
    clock.move_to(CLOSES + 2 * MINUTE)
    tick()
    assert not cup.entries.exists()
    complete_check(owls.agents.get(version=2), READY)
    tick()
    assert version_in(cup, owls) == 2


@pytest.mark.parametrize("cause", ["too slow", "cancelled"])
def test_team_and_instructor_are_notified_if_a_slow_upload_cannot_play(
    cup, clock, slow_upload, ada, bob, cause
):
    def meanwhile():
        clock.shift(HOUR if cause == "too slow" else 3 * MINUTE)
        start.request_auto_start(cup)
        if cause == "cancelled":
            controls.cancel(tournament=cup, actor=None)

    clock.move_to(CLOSES)
    slow_upload(meanwhile)
    assert (len(notifications_of(ada)), len(notifications_of(bob)), cup.extensions.count()) == (
        1,
        1,
        0,
    )


def test_a_late_upload_changes_nothing(cup, owls, clock, ada, bob):
    clock.move_to(CLOSES + 2 * MINUTE)
    tick()
    upload_agent(owls, bob)
    assert (notifications_of(ada), cup.extensions.count()) == ([], 0)


def test_starting_during_the_deadline_minute_does_not_shorten_the_deadline(cup, owls, clock, bob):
    clock.move_to(CLOSES + SECOND)
    start.start_tournament(tournament=cup, actor=None, confirmed=True)
    clock.shift(30 * SECOND)
    complete_check(upload_agent(owls, bob), READY)
    clock.shift(2 * MINUTE)
    tick()
    assert version_in(cup, owls) == 2


@pytest.mark.parametrize("extended", [False, True])
@pytest.mark.parametrize(("seconds", "on_time"), [(59, True), (60, False)])
def test_a_deadline_lasts_until_the_end_of_its_minute(
    cup, owls, clock, course, extended, seconds, on_time
):
    deadline = CLOSES + DAY * extended
    if extended:
        extend(cup, owls, deadline)
    clock.move_to(deadline + seconds * SECOND)
    play_to_completion()
    newest = add_agent(owls)
    assert any(one.is_open for one in deadlines_for(owls, newest)) == on_time
    assert bool(open_deadlines(course, owls.pk)) == on_time
    clock.shift(2 * MINUTE)
    play_to_completion()
    assert version_in(cup, owls) == 1 + on_time
    assert (late_submission(deadlines_for(owls, newest), newest) is None) == on_time


def test_the_list_of_tournaments_shows_a_team_its_own_deadline(cup, owls, client_of, bob, eve):
    extend(cup, owls, CLOSES + DAY)
    for user, deadline in ((bob, CLOSES + DAY), (eve, CLOSES)):
        assert f'datetime="{deadline.isoformat()}"' in client_of(user).get("/tournaments/").text


def test_each_team_is_reminded_once_before_its_own_deadline(cup, owls, clock, bob, eve):
    User.objects.update(mails_deadlines=True)
    extend(cup, owls, CLOSES + 7 * DAY)
    for offset in (-HOUR, HOUR, 7 * DAY - 2 * HOUR, 7 * DAY - HOUR):
        clock.move_to(CLOSES + offset)
        play_to_completion()
    assert (reminders(eve), reminders(bob)) == ([CLOSES - HOUR], [CLOSES + 7 * DAY - 2 * HOUR])


def test_a_team_whose_extension_is_revoked_gets_the_common_reminder(cup, owls, bob, eve):
    User.objects.update(mails_deadlines=True)
    extend(cup, owls, CLOSES + 7 * DAY)
    tick()
    extensions.revoke(extension=cup.extensions.get(), actor=None)
    tick()
    assert reminders(bob) == reminders(eve) == [timezone.now()]


def test_an_extension_outlasts_a_later_deadline_and_never_shortens_it(cup, owls, clock, course):
    extend(cup, owls, CLOSES + DAY)
    for closes, own in ((CLOSES + 2 * DAY,) * 2, (CLOSES, CLOSES + DAY), (CLOSES + 2 * DAY,) * 2):
        move_deadline(cup, closes)
        assert (
            open_deadlines(course, owls.pk)[0].closes == deadlines_for(owls, None)[0].closes == own
        )
    add_agent(owls, uploaded_at=CLOSES + DAY + HOUR)
    clock.move_to(CLOSES + 3 * DAY)
    play_to_completion()
    play_to_completion()
    assert version_in(cup, owls) == 2


def test_sources_are_not_published_while_a_team_can_still_submit(
    cup, rivals, clock, client_of, ada
):
    extend(cup, rivals[0], CLOSES + DAY)
    for offset, published in ((HOUR, 0), (2 * DAY, 2)):
        clock.move_to(CLOSES + offset)
        play_to_completion()
        staff = client_of(ada)
        staff.post(f"/agents/{rivals[1].agents.get().pk}/publish/", {"published": "1"})
        staff.post("/tournaments/cup/publish/")
        assert Agent.objects.filter(published=True).count() == published


def test_a_mistyped_year_is_rejected_or_shown(cup, owls, client_of, ada, bob):
    staff, given = client_of(ada), {"team": owls.pk, "reason": "ill"}
    page = staff.post("/tournaments/cup/teams/", given | {"until": "2062-01-05T10:00"})
    assert "until" in page.context["form"].errors
    staff.post("/tournaments/cup/teams/", given | {"until": "2028-01-05T10:00"})
    assert "5 January 2028" in notifications_of(bob)[0]
    assert "5 January 2028, 10:00 UTC</time>" in client_of(bob).get("/my-team/").text
    past = {"submissions_close_at": "2026-01-05T10:00", "starts_itself": "on"}
    page = staff.post("/tournaments/new/", ONCE_FORM | past)
    assert "submissions_close_at" in page.context["form"].errors
