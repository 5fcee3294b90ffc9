"""Tests for mapping a BOINC result's states to the phase that pages display."""

from __future__ import annotations

from itertools import product

import pytest

from tests.tournament.volunteers.boinc_factories import make_result, make_workunit
from tournament.volunteers.models import Result
from tournament.volunteers.states import Outcome, ServerState, ValidateState
from tournament.web.common.templatetags.components import STATE_STYLES
from tournament.web.volunteers.result_phases import Phase, in_phase, phase_of

ALL_STATES = list(product(ServerState, Outcome, ValidateState))


def test_every_state_of_a_result_is_in_a_phase_and_no_phase_is_empty():
    assert {phase_of(*states) for states in ALL_STATES} == set(Phase)


def test_unknown_boinc_states_raise_an_error():
    with pytest.raises(ValueError, match="states"):
        phase_of(5, 99, 0)


@pytest.mark.parametrize("phase", Phase)
def test_every_phase_has_a_label_and_an_icon_or_live_indicator(phase):
    look = STATE_STYLES[phase]
    assert look.word == phase.label
    assert look.icon or look.tone == "live"


@pytest.mark.django_db
def test_the_filter_for_a_phase_selects_exactly_its_results():
    workunit = make_workunit()
    for states in ALL_STATES:
        if states[0] != ServerState.IN_PROGRESS:
            server_state, outcome, validate_state = states
            fields = {"outcome": outcome, "validate_state": validate_state}
            make_result(workunit, server_state=server_state, **fields)
    for phase in set(Phase) - {Phase.COMPUTING}:
        found = Result.objects.filter(in_phase(phase))
        expected = [
            row.pk
            for row in Result.objects.all()
            if phase_of(row.server_state, row.outcome, row.validate_state) == phase
        ]
        assert sorted(row.pk for row in found) == expected
        assert expected
