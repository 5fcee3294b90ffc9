"""Factories for in-memory workunits, results and hosts."""

from __future__ import annotations

from dataclasses import replace

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Outcome, ServerState, ValidateState
from pymw_bridge.boinc.validation.transitioner import Transition

NOW = 1_000_000.0
SETTINGS = ProjectSettings(
    name="Test", master_url="http://project.test/", secret=b"lots", replay_share=0.0
)


def a_workunit(**fields) -> Workunit:
    known = {
        "id": 1,
        "name": "app_1",
        "key": "key",
        "app_name": "app",
        "created": NOW - 1000,
        "transition_time": NOW,
        "min_quorum": 2,
        "target_nresults": 2,
        "delay_bound": 600.0,
    }
    return Workunit(**{**known, **fields})


def a_result(number: int, **fields) -> Result:
    """Return a result with the ID `number` and the name `app_1_<number - 1>`."""
    known = {"id": number, "name": f"app_1_{number - 1}", "workunit": 1, "created": NOW - 900}
    return Result(**{**known, **fields})


def a_success(number: int, digest: str = "truth", *, owner: int | None = None, **fields) -> Result:
    """Return a successful, unvalidated result. Its ID and its host's ID are both `number`."""
    known = {
        "server_state": ServerState.OVER,
        "outcome": Outcome.SUCCESS,
        "validate_state": ValidateState.INIT,
        "host": number,
        "owner": number if owner is None else owner,
        "sent": NOW - 500,
        "deadline": NOW + 100,
        "received": NOW - 10,
        "digest": digest,
    }
    return a_result(number, **{**known, **fields})


def a_host(number: int, owner: int | None = None, **fields) -> Host:
    return Host(id=number, owner=number if owner is None else owner, device=1, **fields)


def after(results: list[Result], move: Transition) -> list[Result]:
    """Return the results as they would be after storing the transition `move`."""
    changed = {result.id: result for result in move.changed}
    stored = [changed.get(result.id, result) for result in results]
    first = max((result.id for result in results), default=0) + 1
    return stored + [replace(new, id=first + offset) for offset, new in enumerate(move.new)]
