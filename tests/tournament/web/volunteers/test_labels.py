"""Tests for the formatted values, labels and setup instructions on the volunteer pages."""

from __future__ import annotations

import pytest

from tournament.volunteers.models import Result
from tournament.volunteers.states import ClientState
from tournament.web.common.templatetags.components import credit, moment
from tournament.web.volunteers.result_phases import Phase
from tournament.web.volunteers.setup_instructions import Platform, commands, systems
from tournament.web.volunteers.status_text import explain_result


@pytest.mark.parametrize(
    ("amount", "words"),
    [(None, "0"), (0.0, "0"), (0.139, "0.14"), (17.25, "17.2"), (1730.5, "1,730")],
)
def test_small_credit_amounts_keep_their_decimals(amount, words):
    assert credit(amount) == words


def test_timestamp_zero_means_never():
    assert moment(0.0) is None
    assert moment(86_400.0).isoformat() == "1970-01-02T00:00:00+00:00"


def test_step_ids_are_unique_and_boinc_manager_steps_need_no_key():
    found = systems(url="https://contest.example/boinc/", key="ab" * 20, platforms=[])
    ids = [step.id for system in found for step in system.steps]
    assert len(ids) == len(set(ids))
    manager = [step for system in found[3:] for step in system.steps]
    assert all("ab" * 20 not in step.label + step.command for step in manager)
    assert not any(system.platforms for system in found)


def test_a_job_aborted_before_it_started_suggests_checking_the_clock():
    late = Result(client_state=ClientState.ABORTED, exit_status=200)
    assert "clock" in explain_result(late, Phase.BROKEN)


def test_an_unknown_platform_keeps_its_name():
    assert Platform("riscv64-unknown-linux-gnu").description == "riscv64-unknown-linux-gnu"


def test_maintenance_commands_include_the_project_url():
    later = commands("https://contest.example/boinc/")
    assert later["detach"].endswith("--project https://contest.example/boinc/ detach")
