"""Tests for the late window, in which every team may submit after the deadline."""

from datetime import time
from importlib import import_module

import pytest
from django.apps import apps
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, make_teams
from tests.tournament.page_forms import Page
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    notifications_of,
    play_quickly,
    play_to_completion,
    tick,
    utc,
)
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.classroom.series import services as series_services
from tournament.classroom.series.calendar_feed import render_calendar
from tournament.classroom.series.planned_deadlines import planned_deadlines
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Agent, Membership, Team
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.labels import still_private
from tournament.domain.tournaments.late_window import open_offers
from tournament.domain.tournaments.lateness import days_late
from tournament.domain.tournaments.models import PERSONAL, Participant, Tournament
from tournament.domain.tournaments.team_deadlines import deadlines_for, missed_by, open_deadlines
from tournament.pipeline import controls
from tournament.pipeline.planning import accommodations, extensions, late_entry
from tournament.pipeline.planning.drafts import create_tournament, update_draft
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.submissions import activation, late_choices
from tournament.pipeline.submissions.uploads_during_start import submitting
from tournament.results.notices.models import Notice
from tournament.web.extensions.rows import rows_of_source


@pytest.fixture
def cup(clock, rivals):
    """A tournament with a window of three days."""
    closes = (timezone.now() + DAY).replace(second=0, microsecond=0)
    timing = {"submissions_close_at": closes, "starts_itself": True, "late_hours": 72}
    return create_tournament(name="Cup", actor=None, layouts=LAYOUTS, course=FIRST, **timing)


@pytest.fixture
def at(cup, clock):
    """Move to some hours after the deadline, and play everything that is due."""
    closes = cup.submissions_close_at

    def move(hours):
        clock.move_to(closes + hours * HOUR)
        play_to_completion(play_quickly)
        cup.refresh_from_db()

    return move


def upload(team, **fields):
    with submitting(team):
        return add_agent(team, **fields)


def submit(team, **fields):
    """Upload code, and choose it if a late window is open."""
    agent = upload(team, **fields)
    for offer in open_offers(team):
        late_choices.choose(agent=agent, slug=offer.tournament.slug, user=None)
    return agent


def late_days(cup):
    return {cup.entries.get(pk=entry).team: days for entry, days in days_late([cup]).items()}


def team_of(user, name):
    Membership.objects.filter(user=user).delete()
    team = Team.objects.create(course_id=FIRST, name=name, name_key=name, slug=name)
    Membership.objects.create(team=team, user=user, course_id=FIRST)
    return team


@pytest.mark.database
def test_late_code_enters_when_the_window_ends_and_counts_for_its_team_only(cup, rivals, at):
    at(30)
    agent = submit(rivals[0])
    assert [one.days for one in penalties_of(agent)] == [2]
    assert "v1" in penalties_of(agent)[0].message
    at(72)
    assert cup.entries.get(team=rivals[0]).agent != agent
    at(73)
    entry = cup.entries.get(team=rivals[0])
    assert (entry.agent, entry.one_sided) == (agent, True)
    assert late_days(cup) == {rivals[0]: 2}
    assert not cup.extensions.get().is_personal
    assert not cup.extensions.filter(PERSONAL).exists()


@pytest.mark.parametrize("has_started", [True, False])
def test_an_upload_or_an_activation_alone_replaces_nothing(cup, rivals, at, bob, has_started):
    update_draft(tournament=cup, actor=None, name="Cup", starts_itself=has_started)
    at(1)
    activation.choose(agent=upload(rivals[0]), user=bob)
    if not has_started:
        start_tournament(tournament=cup, actor=None)
    at(73)
    assert cup.entries.get(team=rivals[0]).agent.version == 1
    assert (cup.jobs.count(), cup.extensions.count()) == (1, 0)


@pytest.mark.database
@pytest.mark.parametrize("has_started", [True, False])
def test_later_uploads_do_not_change_a_choice(cup, rivals, at, has_started):
    update_draft(tournament=cup, actor=None, name="Cup", starts_itself=has_started)
    at(1)
    chosen = submit(rivals[0])
    at(50)
    upload(rivals[0])
    if not has_started:
        start_tournament(tournament=cup, actor=None)
    at(73)
    entry = cup.entries.get(team=rivals[0])
    assert (entry.agent, entry.replaced.get().agent.version) == (chosen, 1)
    assert late_days(cup) == {rivals[0]: 1}


def test_a_choice_that_fails_its_check_leaves_the_entry(cup, rivals, at, bob):
    at(1)
    upload(rivals[0])
    chosen = submit(rivals[0])
    Agent.objects.filter(pk=chosen.pk).update(state="rejected")
    at(73)
    assert (cup.entries.get(team=rivals[0]).agent.version, late_days(cup)) == (1, {})
    assert any("v3 did not pass" in text for text in notifications_of(bob))


def test_a_choice_is_refused_outside_the_window_and_for_rejected_code(cup, rivals, at):
    def choose(agent, slug=cup.slug):
        with pytest.raises(Refusal) as refusal:
            late_choices.choose(agent=agent, slug=slug, user=None)
        return str(refusal.value)

    early = upload(rivals[0])
    assert "not open" in choose(early)
    at(1)
    assert "no late window" in choose(early, "other")
    assert "did not pass" in choose(upload(rivals[0], state="rejected"))
    late = submit(rivals[0])
    at(73)
    assert "ended" in choose(late)
    with pytest.raises(Refusal, match="ended"):
        late_choices.withdraw(team=rivals[0], slug=cup.slug, user=None)


def test_a_team_without_an_entry_plays_with_its_latest_code_unless_it_chooses(cup, rivals, at, vic):
    newcomers = team_of(vic, "newcomers")
    at(1)
    first = upload(newcomers)
    at(30)
    second = upload(newcomers)
    assert open_offers(newcomers)[0].playing.agent.pk == second.pk
    with pytest.raises(Refusal, match="no earlier entry"):
        late_choices.withdraw(team=newcomers, slug=cup.slug, user=vic)
    late_choices.choose(agent=first, slug=cup.slug, user=vic)
    upload(newcomers)
    at(73)
    assert (cup.entries.get(team=newcomers).agent, late_days(cup)) == (first, {newcomers: 1})


def test_an_upload_after_a_teams_own_extra_time_does_not_replace_that_code(cup, rivals, at):
    extensions.extend(tournament=cup, team=rivals[0], hours=24, reason="flu", actor=None)
    at(10)
    in_time = upload(rivals[0])
    at(30)
    upload(rivals[0])
    at(73)
    assert (cup.entries.get(team=rivals[0]).agent, late_days(cup)) == (in_time, {})


def test_a_slow_request_cannot_undo_the_penalty_of_code_that_has_entered(cup, rivals, at, clock):
    at(1)
    submit(rivals[0])
    at(73)
    clock.move_to(cup.late_until)  # the request's arrival
    with pytest.raises(Refusal, match="already entered"):
        late_choices.withdraw(team=rivals[0], slug=cup.slug, user=None)
    assert late_days(cup) == {rivals[0]: 1}


def restore(cup, team, version):
    late_entry.restore(entry=cup.entries.get(team=team), version=version, actor=None)


def test_a_restored_entry_outlasts_later_extra_time_and_an_undone_choice(cup, rivals, at):
    extensions.extend(tournament=cup, team=rivals[1], hours=4, reason="flu", actor=None)
    at(1)
    upload(rivals[1])
    at(5)
    restore(cup, rivals[1], 1)
    for team in rivals:
        submit(team)
    late_choices.withdraw(team=rivals[1], slug=cup.slug, user=None)
    at(73)
    restore(cup, rivals[0], 1)
    extensions.extend(tournament=cup, team=rivals[0], hours=2, reason="flu", actor=None)
    at(74)
    assert [entry.agent.version for entry in cup.entries.all()] == [1, 1]
    assert late_days(cup) == {}
    restore(cup, rivals[0], 2)
    assert late_days(cup) == {rivals[0]: 1}


@pytest.mark.database
def test_a_team_that_used_the_window_before_the_upgrade_stays_in_it(cup, rivals, at):
    at(1)
    agent = submit(rivals[0])
    migration = import_module("tournament.domain.tournaments.migrations.0029_used_windows")
    with controls.locked_tournament(cup):
        cup.late_choices.all().delete()
        migration.record_choices(apps, None)
    at(73)
    assert (cup.entries.get(team=rivals[0]).agent, late_days(cup)) == (agent, {rivals[0]: 1})


def test_teams_that_do_nothing_leave_no_trace_and_cost_the_master_nothing(cup, rivals, at):
    make_teams(3)
    at(1)
    before = (cup.events.count(), Notice.objects.count())
    tick()  # queues the statistics of the results
    with CaptureQueriesContext(connection) as during:
        tick()
    at(73)
    with CaptureQueriesContext(connection) as after:
        tick()
    assert len(during) <= len(after)
    assert (cup.events.count(), Notice.objects.count()) == before
    assert (rows_of_source(cup), days_late([cup])) == ([], {})


def test_the_window_includes_its_last_minute_only(cup, rivals, at, clock):
    at(72 + 59 / 3600)
    submit(rivals[0])
    clock.shift(1)
    missed = submit(rivals[1])
    at(73)
    assert late_days(cup) == {rivals[0]: 3}
    (deadline,) = missed_by(deadlines_for(rivals[1], missed), missed)
    assert deadline.closes == cup.late_until


def test_a_team_that_returns_to_its_punctual_code_keeps_its_results(cup, rivals, at):
    at(1)
    submit(rivals[0])
    late_choices.choose(agent=rivals[0].agents.get(version=1), slug=cup.slug, user=None)
    jobs = cup.jobs.count()
    at(73)
    assert (late_days(cup), cup.jobs.count()) == ({}, jobs)


@pytest.mark.parametrize("kind", ["one-off", "every deadline", "afterwards"])
def test_free_extra_time_stays_free(cup, rivals, at, ada, kind):
    terms = {"hours": 24, "reason": "flu", "actor": ada}
    if kind == "one-off":
        extensions.extend(tournament=cup, team=rivals[0], **terms)
    elif kind == "every deadline":
        accommodations.grant(holder=rivals[0], **terms)
    at(1)
    at(50)
    agent = submit(rivals[0])
    at(73)
    if kind == "afterwards":
        extensions.extend(tournament=cup, team=rivals[0], **terms)
    assert cup.entries.get(team=rivals[0]).agent == agent
    assert late_days(cup) == {rivals[0]: 2}
    assert cup.extensions.get(PERSONAL).is_personal


def test_longer_extra_time_replaces_the_window_until_it_is_revoked(cup, rivals, at):
    at(1)
    agent = submit(rivals[0])
    extensions.extend(tournament=cup, team=rivals[0], hours=96, reason="flu", actor=None)
    assert open_deadlines(cup.course, rivals[0].pk)[0].closes == cup.late_until + DAY
    assert [one.days for one in penalties_of(agent)] == [0]
    extensions.revoke(extension=cup.extensions.get(), actor=None)
    with pytest.raises(Refusal, match="every team"):
        extensions.revoke(extension=cup.extensions.get(), actor=None)
    at(73)
    assert late_days(cup) == {rivals[0]: 1}


def test_staff_can_waive_one_teams_penalty_and_apply_it_again(cup, rivals, at, client_of, ada):
    at(1)
    for team in rivals:
        submit(team)
    at(73)
    (row,) = (one for one in rows_of_source(cup) if one.holder == rivals[0])
    client_of(ada).post(row.penalty_url)
    assert late_days(cup) == {rivals[1]: 1}
    Page(client_of(ada).post(row.penalty_url, {"applies": "1"})).press("Apply penalty")
    assert late_days(cup) == dict.fromkeys(rivals, 1)


def test_a_new_team_can_enter_but_nobody_takes_part_twice(cup, rivals, at, bob, vic):
    at(1)
    newcomers, deserters = team_of(vic, "newcomers"), team_of(bob, "deserters")
    assert open_deadlines(cup.course, deserters.pk) == []
    upload(newcomers)
    upload(deserters)
    at(73)
    assert late_days(cup) == {newcomers: 1}
    teams = dict(Participant.objects.values_list("user", "entry__team"))
    assert (teams[vic.pk], teams[bob.pk]) == (newcomers.pk, rivals[0].pk)


def test_joining_a_punctual_team_does_not_avoid_the_penalty(cup, rivals, at, vic):
    at(1)
    Membership.objects.create(team=rivals[0], user=vic, course_id=FIRST)
    submit(rivals[0], sha256=Agent.objects.get(team=rivals[0]).sha256)
    at(73)
    assert not Participant.objects.filter(user=vic).exists()


def test_an_early_start_does_not_bring_the_penalty_forward(cup, rivals, at):
    start_tournament(tournament=cup, actor=None, confirmed=True)
    at(-1)
    agent = submit(rivals[0])
    at(1)
    submit(rivals[1])
    at(73)
    assert cup.entries.get(team=rivals[0]).agent == agent
    assert late_days(cup) == {rivals[1]: 1}


def test_the_window_follows_a_drafts_settings(cup, rivals, at):
    def edit(**fields):
        update_draft(tournament=cup, actor=None, name="Cup", **fields)
        cup.refresh_from_db()

    closes = cup.submissions_close_at
    edit(starts_itself=False, late_hours=None)
    rivals[0].agents.update(state="rejected")
    at(5)
    upload(rivals[0])
    edit(late_hours=6)
    assert cup.extensions.get().until == cup.late_until == closes + 6 * HOUR
    edit(late_hours=4)
    assert not cup.extensions.exists()
    edit(submissions_close_at=closes + 2 * HOUR)
    assert cup.extensions.get().until == closes + 6 * HOUR
    edit(late_hours=None)
    assert (cup.late_until, cup.extensions.count()) == (None, 0)


def test_grades_are_provisional_until_the_late_code_has_entered(cup, rivals, at):
    grading = cup.gradings.create(
        course=cup.course, name="Cup", parts=parts_of(participation=100), late_penalty=10
    )
    at(1)
    assert {one.is_provisional for one in calculate_grades(grading)} == {True}
    submit(rivals[0])
    at(73)
    grades = {one.entry.team: (one.value, one.is_provisional) for one in calculate_grades(grading)}
    assert grades == {rivals[0]: (90, False), rivals[1]: (100, False)}


def test_code_stays_private_during_the_window(cup, at):
    at(1)
    assert Tournament.objects.filter(still_private()).exists()
    with pytest.raises(Refusal, match="late window"):
        controls.reject_during_extension(Tournament.objects.all())
    at(73)
    assert not Tournament.objects.filter(still_private()).exists()


def test_students_see_both_times(cup, rivals, at, client_of, bob):
    for hours, text in ((-1, "late until"), (1, "late window closes")):
        at(hours)
        assert text in client_of(bob).get("/my-team/").text
        for team in (rivals[0].pk, None):
            (deadline,) = open_deadlines(cup.course, team)
            ends = (cup.submissions_close_at, cup.late_until)
            assert (deadline.penalty_after, deadline.closes) == ends
            calendar = render_calendar(cup.course, team).decode()
            assert all(f"DTSTART:{one:%Y%m%dT%H%M}" in calendar for one in ends)
    at(73)
    assert open_deadlines(cup.course, rivals[0].pk) == []


def test_every_run_has_the_window_and_its_days_go_by_the_clock(clock, rivals):
    clock.move_to(utc("2027-03-15T12:00"))
    Course.objects.update(time_zone="Europe/Berlin")
    course, pattern = Course.objects.get(), {"layouts": LAYOUTS, "late_hours": 48}
    series = series_services.create_series(
        course=course, name="Weekly", at=time(23, 59), pattern=pattern,
        also=["2027-03-19", "2027-03-26"],
    )  # fmt: skip
    assert series.nights.get().late_until == utc("2027-03-21T22:59")
    (planned,) = planned_deadlines(course, rivals[0].pk)
    own = planned.with_window
    assert (own.closes, own.free_until) == (utc("2027-03-28T21:59"), utc("2027-03-26T22:59"))
    series_services.change(series=series, actor=None, pattern=pattern | {"late_hours": None})
    assert series.nights.get().late_until is None
