"""Tests of the rule for whether late code can still enter, and that its filter agrees with it."""

from datetime import UTC, datetime, timedelta
from itertools import product

import pytest

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.domain.tournaments.deadlines import earliest_open
from tournament.domain.tournaments.late_code import (
    ExtraTime,
    LateCode,
    late_code,
    late_code_can_enter,
    late_code_in,
    prechecked,
)
from tournament.domain.tournaments.models import Tournament

NOW, MINUTE = datetime(2026, 10, 22, 12, tzinfo=UTC), timedelta(minutes=1)


def answers(found):
    return found.can_enter, found.can_be_submitted, found.can_enter_from_window


def run(**fields):
    return Tournament(**{"state": "finished", "started_at": NOW} | fields)


def test_a_window_is_open_during_its_last_minute():
    assert late_code(run(late_until=NOW), [], NOW) == LateCode(NOW)
    assert answers(LateCode(NOW)) == (True, True, True)
    assert late_code(run(late_until=NOW), [], NOW + MINUTE) == late_code(run(), [], NOW)
    assert answers(late_code(run(), [], NOW)) == (False, False, False)


@pytest.mark.parametrize("uses_window", [True, False])
def test_code_can_enter_after_the_last_moment_to_submit_it(uses_window):
    extra = [ExtraTime(1, "Owls", NOW, uses_window=uses_window)]
    assert answers(late_code(run(), extra, NOW)) == (True, True, uses_window)
    assert answers(late_code(run(), extra, NOW + MINUTE)) == (True, False, uses_window)


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({}, [None, "active"]),
        ({"system": "knockout"}, ["active"]),
        ({"system": "knockout", "state": "draft", "started_at": None}, [None, "active"]),
        ({"state": "cancelled", "late_until": NOW}, []),
    ],
)
def test_extra_time_counts_only_for_a_team_that_can_play(fields, expected):
    states = (None, "active", "withdrawn", "disqualified")
    found = late_code(run(**fields), [ExtraTime(1, "", NOW, entry_state=s) for s in states], NOW)
    assert ([one.entry_state for one in found.waiting], found.window_until) == (expected, None)


@pytest.mark.database
def test_the_filter_agrees_with_the_rule(course, clock):
    (team, other), now, runs = make_teams(2), earliest_open(), []
    cases = product(
        ("draft", "finished", "cancelled"),
        ("round_robin", "knockout"),
        (None, "active", "disqualified"),
        ("", "window", "closed window", "extension", "processed extension"),
    )
    for number, (state, system, entry, kind) in enumerate(cases):
        window = {"window": now, "closed window": now - MINUTE}.get(kind)
        fields = {"system": system, "late_until": window, "submissions_close_at": now - 9 * MINUTE}
        runs.append(cup := make_tournament(f"Cup {number}", state=state, **fields))
        enter_teams(cup, [other, team] if entry else [other])
        cup.entries.filter(team=team).update(state=entry or "active")
        if kind.endswith("extension"):
            cup.extensions.create(team=team, until=now, outcome=kind.removesuffix("extension"))
    expected = {cup for cup, late in late_code_in(runs).items() if late.can_enter}
    assert 0 < len(expected) < len(runs) / 2
    assert set(Tournament.objects.filter(late_code_can_enter())) == expected
    assert set(Tournament.objects.filter(~late_code_can_enter())) == {*runs} - expected
    assert late_code_in(prechecked(Tournament.objects.all())) == late_code_in(runs)


def test_prechecked_tournaments_without_extra_time_need_no_query(course, django_assert_num_queries):
    cup = make_tournament("Cup", state="finished")
    cup.extensions.create(team=make_teams(1)[0], until=earliest_open(), outcome="entered")
    with django_assert_num_queries(1):
        assert late_code_in(prechecked(Tournament.objects.all())) == {cup: LateCode()}


def test_prechecked_and_other_tournaments_can_be_asked_together(course):
    (team,) = make_teams(1)
    cup, other = (make_tournament(name, state="finished") for name in ("Cup", "Other"))
    for one in (cup, other):
        one.extensions.create(team=team, until=earliest_open())
    found = late_code_in([prechecked(Tournament.objects.all()).get(pk=cup.pk), other])
    assert [late.can_enter for late in found.values()] == [True, True]


def test_the_answer_names_the_teams_and_their_kind_of_time(course, clock):
    (owls, larks), now = make_teams(2), earliest_open()
    cup, other = (make_tournament(name, state="finished") for name in ("Cup", "Other"))
    enter_teams(cup, [owls])
    cup.extensions.create(team=owls, until=now)
    for one in (cup, other):
        one.extensions.create(team=larks, until=now + MINUTE, window_until=now + MINUTE)
    assert late_code_in([cup])[cup].submitting == (
        (owls.pk, owls.name, now, True, False, "active"),
        (larks.pk, larks.name, now + MINUTE, False, True, None),
    )
