"""Pure functions for host reputation: reliability, spot checks and credit.

The rules follow BOINC's adaptive replication: the more consecutive valid results a trusted host has
returned, the less often a second host checks its results. Credit is measured in cobblestones,
BOINC's unit of computing work.
"""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.transfer.tokens import keyed_random

__all__ = [
    "SERVER_OWNER",
    "HostUpdate",
    "credit",
    "is_reliable",
    "needs_replay",
    "skips_replication",
    "update_for_valid_result",
]

SERVER_OWNER = 0
"""The owner ID of the host that represents the server itself."""

_DAY = 86_400
_CREDIT_PER_DAY = 200  # for a 1 GFLOPS machine, which is the speed that estimates assume


@dataclass(frozen=True, slots=True)
class HostUpdate:
    """The change to a host's record after one result, as `Store.record_outcomes` arguments."""

    host: int
    valid: int = 0
    invalid: int = 0
    errors: int = 0
    missed: int = 0
    credit: float = 0.0


def needs_replay(workunit_name: str, settings: ProjectSettings) -> bool:
    """Return True if the workunit is sampled for recomputing by the server or a trusted host."""
    return keyed_random(settings.secret, workunit_name) < settings.replay_share


def is_reliable(host: Host, settings: ProjectSettings) -> bool:
    trusted = host.trusted and not host.distrusted
    return trusted and host.consecutive_valid >= settings.reliable_after


def skips_replication(host: Host, result_name: str, settings: ProjectSettings) -> bool:
    """Return True if the host's result is accepted without confirmation by a second result.

    A reliable host with n consecutive valid results is spot-checked once in n results (adaptive
    replication).
    """
    checked_share = 1.0 / max(host.consecutive_valid, 1)
    return (
        is_reliable(host, settings) and keyed_random(settings.secret, result_name) >= checked_share
    )


def credit(workunit: Workunit, result: Result) -> float:
    """Return the BOINC credit for a valid result.

    The credit is based on the workunit's estimated running time, so every host that computed the
    workunit earns the same amount. If there is no estimate, the result's CPU time is used, capped
    at the workunit's time limit.
    """
    claimed = min(max(result.cpu_time, 0.0), workunit.seconds_bound)
    return (workunit.seconds_estimate or claimed) * _CREDIT_PER_DAY / _DAY


def update_for_valid_result(workunit: Workunit, result: Result, *, confirmed: bool) -> HostUpdate:
    """Return the update to a host's record for a valid result.

    Only a result that another owner has `confirmed` extends the host's streak of valid results. A
    longer streak means fewer spot checks, so unchecked results must not lengthen it.
    """
    earned = 0.0 if result.owner == SERVER_OWNER else credit(workunit, result)
    return HostUpdate(result.host, valid=int(confirmed), credit=earned)
