"""What hosts earn and lose by their results: reliability, spot checks, credit. Pure arithmetic.

Names and rules are BOINC's: `consecutive_valid`, adaptive replication, cobblestones.
"""

from __future__ import annotations

from dataclasses import dataclass

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.transfer.tokens import lot

__all__ = [
    "SERVER_OWNER",
    "Mark",
    "credit",
    "goes_alone",
    "is_reliable",
    "needs_replay",
    "valid_mark",
]

SERVER_OWNER = 0
"""The owner of the host that stands for the server itself."""

_DAY = 86_400
_COBBLESTONES_A_DAY = 200  # of a machine of 1 GFLOPS, the speed that estimates are made for


@dataclass(frozen=True, slots=True)
class Mark:
    """What one outcome does to a host's record; fields as in `Store.judge_host`."""

    host: int
    valid: int = 0
    invalid: int = 0
    errors: int = 0
    missed: int = 0
    credit: float = 0.0


def needs_replay(workunit_name: str, settings: ProjectSettings) -> bool:
    """Whether the lot decides that a trusted host must compute this workunit too."""
    return lot(settings.secret, workunit_name) < settings.replay_share


def is_reliable(host: Host, settings: ProjectSettings) -> bool:
    """Whether a host is trusted and has been right often enough in a row."""
    trusted = host.trusted and not host.distrusted
    return trusted and host.consecutive_valid >= settings.reliable_after


def goes_alone(host: Host, result_name: str, settings: ProjectSettings) -> bool:
    """Whether this result of a host is believed without a second one.

    A reliable host with n valid results in a row is spot-checked once in n (adaptive replication).
    """
    checked_share = 1.0 / max(host.consecutive_valid, 1)
    return is_reliable(host, settings) and lot(settings.secret, result_name) >= checked_share


def credit(workunit: Workunit, result: Result) -> float:
    """The cobblestones for a valid result: the same for everybody who computed this workunit.

    A workunit without an estimate gives what the result's CPU time is worth, up to its bound.
    """
    claimed = min(max(result.cpu_time, 0.0), workunit.seconds_bound)
    return (workunit.seconds_estimate or claimed) * _COBBLESTONES_A_DAY / _DAY


def valid_mark(workunit: Workunit, result: Result, *, confirmed: bool) -> Mark:
    """What a valid result does for its host.

    Only a result that somebody else `confirmed` lengthens the row of valid ones: else a host that
    is believed alone would be checked ever more seldom without having been checked.
    """
    earned = 0.0 if result.owner == SERVER_OWNER else credit(workunit, result)
    return Mark(result.host, valid=int(confirmed), credit=earned)
