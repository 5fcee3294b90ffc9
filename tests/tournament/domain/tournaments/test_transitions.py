"""Tests for the state transitions of tournaments, entries and jobs."""

from __future__ import annotations

import pytest

from tests.tournament.factories import enter_teams, make_teams, make_tournament
from tournament.domain.tournaments import states
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.transitions import IllegalTransition, may_move, move, move_all

pytestmark = pytest.mark.django_db

TABLES = [
    (Tournament, states.TournamentState),
    (Entry, states.EntryState),
    (Job, states.JobState),
]


def row_of(model):
    tournament = make_tournament(state=states.TournamentState.RUNNING)
    job = enter_teams(tournament, make_teams(2))[0]
    return {Tournament: tournament, Entry: job.first, Job: job}[model]


@pytest.mark.parametrize(("model", "enum"), TABLES)
def test_the_transition_table_covers_every_state(model, enum):
    assert set(model.TRANSITIONS) == set(enum)
    assert all(set(targets) <= set(enum) for targets in model.TRANSITIONS.values())


@pytest.mark.parametrize(
    ("model", "old", "new"),
    [(model, old, new) for model, enum in TABLES for old in enum for new in enum],
)
def test_only_allowed_transitions_are_stored(model, old, new):
    row = row_of(model)
    row.state = old
    legal = new in model.TRANSITIONS[old]
    before = model.objects.values_list("state", flat=True).get(pk=row.pk)
    assert may_move(row, new) == legal
    if not legal:
        with pytest.raises(IllegalTransition) as raised:
            move(row, new)
        assert (raised.value.old, raised.value.new) == (old, new)
        assert str(row) in str(raised.value)
        assert row.state == old
        assert model.objects.values_list("state", flat=True).get(pk=row.pk) == before
    elif new not in ("done", "running", "draft"):
        move(row, new)
        assert model.objects.values_list("state", flat=True).get(pk=row.pk) == new


def test_a_bulk_transition_changes_only_rows_in_the_given_states():
    tournament = make_tournament(state=states.TournamentState.RUNNING)
    jobs = enter_teams(tournament, make_teams(3))
    Job.objects.filter(pk=jobs[0].pk).update(state=states.JobState.UNDECIDED)
    moved = move_all(Job.objects.all(), [states.JobState.WAITING], states.JobState.CANCELLED)
    assert moved == 2
    assert Job.objects.get(pk=jobs[0].pk).state == states.JobState.UNDECIDED


def test_an_illegal_bulk_transition_is_rejected():
    enter_teams(make_tournament(state=states.TournamentState.RUNNING), make_teams(2))
    with pytest.raises(IllegalTransition):
        move_all(Job.objects.all(), [states.JobState.DONE], states.JobState.CANCELLED)


def test_a_cancelled_tournament_stays_cancelled():
    assert not states.TOURNAMENT_TRANSITIONS[states.TournamentState.CANCELLED]


def test_every_open_job_state_leads_to_a_final_state():
    for state in states.OPEN_JOB_STATES:
        assert set(states.JOB_TRANSITIONS[state]) & set(states.FINAL_JOB_STATES)
