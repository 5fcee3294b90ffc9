"""Tests for who is offered the late window, and until when."""

import pytest

from tests.tournament.domain.tournaments.moments import BERLIN, DUE, TICK, at, end
from tests.tournament.factories import add_agent, enter_teams, make_teams, make_tournament
from tournament.domain.agents.models import Check, Membership, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import late_window
from tournament.domain.tournaments.models import HIDDEN, Extension, Tournament


@pytest.mark.parametrize("state", ["withdrawn", "disqualified"])
def test_a_removed_team_is_not_offered_the_window(bobs_team, eves_team, state):
    cup = make_tournament(state="running")
    enter_teams(cup, [add_agent(team).team for team in (bobs_team, eves_team)])
    cup.entries.filter(team=bobs_team).update(state=state)
    assert list(late_window.eligible_teams(cup)) == [eves_team]


@pytest.mark.parametrize("state", ["draft", "running"])
def test_baselines_and_empty_teams_are_not_offered_the_window(bobs_team, state):
    baseline, imported, _ = make_teams(3)
    Team.objects.filter(pk=baseline.pk).update(is_baseline=True)
    Team.objects.filter(pk=imported.pk).update(plays_without_members=True)
    cup = make_tournament(state=state, submissions_close_at=DUE, late_until=at(9))
    assert set(late_window.eligible_teams(cup)) == {bobs_team, imported}
    assert late_window.offered(cup, baseline.pk, None) is None
    assert late_window.offered(cup, bobs_team.pk, None).closes == at(9)


def test_a_chosen_team_needs_no_members_before_the_start(db):
    cup, teams = make_tournament(all_ready=False), make_teams(1)
    cup.teams.set(teams)
    assert list(late_window.eligible_teams(cup)) == teams


def test_a_new_team_needs_a_member_who_is_not_in_this_tournament(bobs_team, eves_team):
    cup = make_tournament(state="running")
    enter_teams(make_tournament("Other", state="running"), [add_agent(eves_team).team])
    enter_teams(cup, [add_agent(bobs_team).team])
    (new,) = make_teams(1)
    Membership.objects.filter(team=bobs_team).update(team=new)
    assert list(late_window.eligible_teams(cup)) == [eves_team]
    Membership.objects.filter(team=eves_team).update(team=new, is_lead=False)
    assert list(late_window.eligible_teams(cup)) == [new]


@pytest.mark.parametrize(("own", "free_until"), [(None, 0), (8, 8), (9, None), (10, None)])
def test_the_window_is_offered_only_if_it_gives_more_time(own, free_until):
    cup = Tournament(submissions_close_at=DUE, late_until=at(9))
    found = late_window.offered(cup, None, own and Extension(tournament=cup, until=at(own)))
    expected = None if free_until is None else (at(9), at(free_until))
    assert (found and (found.closes, found.free_until)) == expected


def test_a_window_needs_a_deadline_and_hours():
    assert late_window.end_after(DUE, 48, BERLIN) == at(49)
    assert late_window.end_after(DUE, 0, BERLIN) is None
    assert late_window.end_after(None, 48, BERLIN) is None
    assert late_window.offered(Tournament(submissions_close_at=DUE), None, None) is None


def test_a_window_is_open_in_its_last_minute_unless_cancelled(db, clock):
    clock.move_to(at(59 / 3600))
    make_tournament("No window")
    make_tournament("Ended", late_until=DUE - TICK)
    make_tournament("Cancelled", state="cancelled", late_until=DUE)
    still_open = {make_tournament(f"Cup {n}", late_until=at(n)) for n in (0, 1)}
    assert set(late_window.open_windows()) == still_open


def test_the_note_on_a_window_has_its_local_time_and_the_rate(course):
    course.time_zone = BERLIN.key
    cup = make_tournament(course=course, late_until=DUE)
    cup.gradings.create(name="Cup", late_penalty=35, late_penalty_cap=70)
    assert all(fact in late_window.window_note(cup) for fact in ("23:59", "35%", "70%"))
    assert "%" not in late_window.window_note(cup, with_price=False)
    assert late_window.window_note(Tournament()) == ""


@pytest.fixture
def cup(bobs_team, eves_team, clock):
    """It is two hours into a window of nine. Both teams entered v1, and bob's has a late v2."""
    clock.move_to(at(2), tick=False)
    cup = make_tournament(
        state="running", started_at=at(0.1), submissions_close_at=DUE, late_until=at(9)
    )
    enter_teams(cup, [add_agent(team, uploaded_at=at(-1)).team for team in (eves_team, bobs_team)])
    add_agent(bobs_team, uploaded_at=at(1))
    return cup


def offer(cup, team):
    """Return the versions that the team keeps and that will play, and whether uploads enter."""
    (found,) = late_window.open_offers(team)
    assert (found.tournament, found.deadline.closes) == (cup, at(9))
    assert found.kept.team == found.playing.team == team
    versions = (one.expected and one.expected.version for one in (found.kept, found.playing))
    return *versions, found.takes_uploads


def choose(cup, team, version, hours=2):
    agent = team.agents.filter(version=version).first()
    fields = {"agent": agent, "chosen_at": at(hours)}
    if not cup.late_choices.filter(team=team).update(**fields):
        cup.late_choices.create(team=team, **fields)


def leave_out(cup, team):
    Team.objects.update(plays_without_members=True)
    cup.entries.filter(team=team).update(team=make_teams(1)[0])


def test_a_team_keeps_its_entry_until_it_chooses_another(cup, bobs_team, eves_team):
    assert offer(cup, bobs_team) == (1, 1, False)
    assert late_window.kept_entrant(cup, bobs_team.pk, None).has_entered
    choose(cup, bobs_team, 2)
    add_agent(bobs_team)
    assert (offer(cup, bobs_team), offer(cup, eves_team)) == ((1, 2, False), (1, 1, False))
    choose(cup, bobs_team, 0)
    assert offer(cup, bobs_team) == (1, 3, True)


@pytest.mark.parametrize(
    ("change", "version"),
    [({"state": "rejected"}, 1), ({"native_only": True}, 1), ({"state": "checking"}, 2)],
)
def test_a_chosen_submission_plays_only_if_it_can(cup, bobs_team, change, version):
    choose(cup, bobs_team, 2)
    Check.objects.create(agent=bobs_team.agents.get(version=2))
    bobs_team.agents.filter(version=2).update(**change)
    assert offer(cup, bobs_team) == (1, version, False)


@pytest.mark.parametrize("has_late_entry", [False, True])
def test_a_team_without_punctual_code_enters_by_uploading(cup, bobs_team, has_late_entry):
    bobs_team.agents.update(uploaded_at=at(1))
    if not has_late_entry:
        leave_out(cup, bobs_team)
    assert offer(cup, bobs_team) == (None, None, True)
    assert late_window.kept_entrant(cup, bobs_team.pk, None).explanation
    choose(cup, bobs_team, 0)
    assert offer(cup, bobs_team) == (None, 2, True)


def test_a_team_that_was_left_out_has_no_entry_unless_its_extra_time_brings_it_in(cup, bobs_team):
    leave_out(cup, bobs_team)
    assert offer(cup, bobs_team) == (None, None, True)
    cup.extensions.create(team=bobs_team, until=at(1.5))
    assert offer(cup, bobs_team) == (2, 2, False)


def test_code_from_a_teams_own_extra_time_is_kept_unless_staff_restored_another(cup, bobs_team):
    own = cup.extensions.create(team=bobs_team, until=at(1.5))
    assert offer(cup, bobs_team) == (2, 2, False)
    choose(cup, bobs_team, 1, hours=1.5)
    assert offer(cup, bobs_team) == (2, 2, False)
    entry, late = cup.entries.get(team=bobs_team), bobs_team.agents.get(version=2)
    entry.replaced.create(agent=late)
    assert offer(cup, bobs_team) == (1, 1, False)
    entry.replaced.update(agent=entry.agent)
    cup.entries.filter(pk=entry.pk).update(agent=late)
    assert late_window.kept_entrant(cup, bobs_team.pk, own).has_entered


@pytest.mark.parametrize(("started", "version"), [(-0.5, 2), (0, 1)])
def test_code_between_an_early_start_and_the_deadline_is_kept(cup, bobs_team, started, version):
    bobs_team.agents.filter(version=2).update(uploaded_at=at(-0.1))
    Tournament.objects.update(started_at=at(started))
    cup.extensions.create(team=bobs_team, until=at(9), window_until=at(9))
    assert offer(cup, bobs_team) == (version, version, False)


def test_before_the_start_or_the_deadline_nothing_has_entered(cup, bobs_team, clock):
    Tournament.objects.update(state="draft", started_at=None)
    assert not late_window.open_offers(bobs_team)[0].kept.has_entered
    clock.move_to(DUE)
    assert not late_window.kept_entrant(cup, bobs_team.pk, None).has_entered


def test_the_offer_lasts_from_the_teams_own_deadline_to_the_windows_last_minute(cup, bobs_team):
    def is_offered(moment):
        found = late_window.offer_to(bobs_team.pk, cup, moment)
        return found is not None and not found.is_extra_time

    moments = end(0), end(0) + TICK, end(9), end(9) + TICK
    assert list(map(is_offered, moments)) == [False, True, True, False]
    cup.extensions.create(team=bobs_team, until=at(3))
    assert (is_offered(end(3)), is_offered(end(3) + TICK)) == (False, True)
    assert [one.is_extra_time for one in late_window.open_offers(bobs_team)] == [True]
    assert late_window.offer_to(bobs_team.pk, cup, at(4)).deadline.free_until == at(3)
    cup.state = "cancelled"
    assert not is_offered(at(4))


def test_no_offer_goes_to_a_removed_team_another_course_or_an_archived_one(
    cup, bobs_team, eves_team, course, robotics
):
    cup.entries.filter(team=eves_team).update(state="withdrawn")
    make_tournament("Other", course=robotics, submissions_close_at=DUE, late_until=at(9))
    assert (len(late_window.open_offers(bobs_team)), late_window.open_offers(eves_team)) == (1, [])
    Course.objects.update(archived_at=DUE)
    assert late_window.open_offers(bobs_team) == []


@pytest.fixture
def own(cup, bobs_team, eves_team):
    """Both teams have extra time for five hours, and there is no window."""
    cup.late_until = None
    cup.save()
    cup.extensions.create(team=eves_team, until=at(5))
    return cup.extensions.create(team=bobs_team, until=at(5))


def extra_offer(own):
    """Return the same as `offer`, after checking it against the answer for the end of the time."""
    (found,) = late_window.open_offers(own.team)
    run, own = found.tournament, Extension.objects.get(pk=own.pk)
    assert (run, found.deadline.closes, found.is_extra_time) == (own.tournament, own.until, True)
    assert found.kept.team == found.playing.team == own.team
    assert found.playing == late_window.entrant_of(run, own.team_id, own)
    return found.kept.version, found.playing.version, found.takes_uploads


def pin(own, version, **fields):
    given = {"agent": own.team.agents.get(version=version), "chosen_at": at(2)} | fields
    own.tournament.late_choices.create(team=own.team, is_for_extra_time=True, **given)


def playing(own):
    return late_window.open_offers(own.team)[0].playing


def test_in_extra_time_the_active_submission_plays_unless_the_team_chooses(cup, own, eves_team):
    add_agent(own.team, uploaded_at=at(6))
    choose(cup, own.team, 1)
    pin(eves_team.extensions.get(), 1)
    assert (extra_offer(own), playing(own).has_entered) == ((1, 2, True), False)
    pin(own, 1)
    assert (extra_offer(own), playing(own).has_entered) == ((1, 1, False), True)


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"last_declined": 2}, (1, 1, True)),
        ({"last_declined": 1}, (1, 2, True)),
        ({"chosen_at": end(0)}, (1, 2, True)),
        ({"chosen_at": end(0) + TICK}, (1, 1, False)),
        ({"agent": None}, (1, 2, True)),
    ],
)
def test_a_choice_gives_way_to_newer_code_or_a_moved_deadline(own, fields, expected):
    pin(own, 1, **fields)
    assert extra_offer(own) == expected


@pytest.mark.parametrize(("uploaded", "version"), [(end(5), 3), (end(5) + TICK, 2)])
def test_a_choice_needs_code_from_within_the_extra_time(own, uploaded, version):
    pin(own, add_agent(own.team, uploaded_at=uploaded).version)
    assert playing(own).version == version


def test_the_entry_stays_if_the_code_chosen_for_extra_time_is_rejected(own):
    pin(own, add_agent(own.team, state="rejected").version)
    assert extra_offer(own) == (1, 1, False)


def test_extra_time_starts_from_the_punctual_code_or_from_nothing(cup, own):
    leave_out(cup, own.team)
    assert extra_offer(own) == (0, 2, True)
    assert late_window.open_offers(own.team)[0].kept.explanation
    Tournament.objects.update(state="draft", started_at=None)
    pin(own, 1)
    assert (extra_offer(own), playing(own).has_entered) == ((1, 1, False), False)


def test_extra_time_lasts_from_the_common_deadline_to_its_own_last_minute(cup, own):
    moments = end(0), end(0) + TICK, end(5), end(5) + TICK
    assert [len(late_window.open_offers(own.team, one)) for one in moments] == [0, 1, 1, 0]
    assert late_window.offer_to(own.team_id, cup, end(5) + TICK) is None
    Tournament.objects.update(submissions_close_at=None)
    assert len(late_window.open_offers(own.team)) == 1
    cup.extensions.filter(pk=own.pk).update(outcome="Ended.")
    assert late_window.offer_to(own.team_id, cup, at(2)) is None


def test_extra_time_is_of_no_use_outside_the_tournament(cup, own, course):
    cup.entries.filter(team=own.team).update(state="withdrawn")
    assert late_window.open_offers(own.team) == []
    leave_out(cup, own.team)
    Tournament.objects.update(system="knockout")
    assert late_window.open_offers(own.team) == []
    Tournament.objects.update(state="draft", started_at=None)
    assert len(late_window.open_offers(own.team)) == 1
    series = course.series.create(name="League", at=DUE.time(), pattern={})
    Tournament.objects.update(series=series)
    cup.entries.update(is_out_of_series=True)
    assert len(late_window.open_offers(own.team)) == 1
    cup.entries.filter(state="withdrawn").update(team=own.team)
    assert late_window.open_offers(own.team) == []


@pytest.mark.parametrize(
    ("run", "extension", "is_revealed", "enters"),
    [
        ({}, {}, False, False),
        ({}, {"may_change_bracket": True}, False, True),
        ({}, {"is_on_time": True}, False, True),
        ({"shown_until": HIDDEN}, {}, False, True),
        ({"shown_until": HIDDEN}, {}, True, False),
        ({"state": "draft", "started_at": None}, {}, False, True),
    ],
)
def test_a_public_bracket_takes_only_approved_code(cup, own, run, extension, is_revealed, enters):
    Tournament.objects.update(system="knockout", **run)
    cup.extensions.update(**extension)
    cup.jobs.update(revealed_at=DUE if is_revealed else None)
    assert extra_offer(own) == (1, 1 + enters, enters)
    assert playing(own).explanation.startswith("v2 needs") != enters


def test_the_code_of_the_entry_needs_no_approval(own):
    Tournament.objects.update(system="knockout")
    own.team.agents.update(sha256="a" * 64)
    assert (playing(own).version, playing(own).explanation) == (2, "")


def test_a_choice_for_extra_time_is_the_entry_in_the_window(cup, bobs_team):
    own = cup.extensions.create(team=bobs_team, until=at(1.5))
    pin(own, 1, chosen_at=at(1.2))
    assert offer(cup, bobs_team) == (1, 1, False)
    own.outcome = "Ended."
    cup.late_choices.create(team=bobs_team, agent=add_agent(bobs_team), chosen_at=at(2))
    assert late_window.entrant_of(cup, bobs_team.pk, own).version == 3
    own.outcome = ""
    own.set_window(at(9))
    assert late_window.entrant_of(cup, bobs_team.pk, own).version == 3
    assert late_window.entrant_of(cup, bobs_team.pk, None).version == 3
