"""Rules for sending a workunit again to an owner who has already had it.

An owner never contributes two results to a workunit, but may try again after failing, aborting or
missing a deadline. Without retries, a project with only two volunteers would wait for a third after
every such loss.

Retries do not help colluding volunteers to get both results of a workunit. Their best strategy is
to hold one result and request work until the other result arrives, which is possible anyway.
Aborting a result lets an honest host take it, and one dissenting result is enough to make the
server compute the workunit.

Each retry doubles the wait, uses some of the daily quota, and uses one of the workunit's limited
number of results. When those results are used up, hosts can no longer decide the workunit. For the
same reasons, a volunteer who aborts every job cannot exhaust a workunit before others have had it.
"""

from __future__ import annotations

from collections.abc import Iterable

from pymw_bridge.boinc.rows import Host, Recipient
from pymw_bridge.boinc.settings import ProjectSettings

__all__ = ["already_tried"]

_MAX_DOUBLINGS = 10


def already_tried(
    recipients: Iterable[Recipient], host: Host, settings: ProjectSettings, *, now: float
) -> bool:
    """Return True if the host must not get a workunit because the host or its owner has already had
    it.

    An owner who has returned an output, or has a result in progress, is always excluded. An owner
    who has only lost results must wait `retake_delay` after the latest loss. The wait doubles with
    each further loss.
    """
    lost = [each.lost for each in recipients if host.owner == each.owner or host.id == each.host]
    if not lost or not all(lost):
        return bool(lost)
    doublings = min(len(lost) - 1, _MAX_DOUBLINGS)
    return now < max(lost) + settings.retake_delay * (1 << doublings)
