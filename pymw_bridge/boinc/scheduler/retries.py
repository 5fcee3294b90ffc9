"""Rules for sending a workunit again to a volunteer who has already had it.

A volunteer never contributes two outputs to a workunit, but may try again after failing, aborting
or missing a deadline. Without retries, a project with only two volunteers would need a third after
every unsuccessful attempt.

Retries do not help two colluding volunteers to become the only ones who compute a workunit. Their
best strategy needs no retries: one keeps the job while the other requests work until the second
copy arrives. Aborting a copy only lets an honest host take it. If that host's output disagrees with
theirs, the server computes the workunit itself.

A workunit allows only a limited number of attempts, after which hosts can no longer complete it.
Each retry uses one attempt, but also counts towards the host's daily quota and doubles the wait
before the next retry. A volunteer who aborts every job therefore cannot use up the attempts before
others have had the workunit.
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
    """Return True if the host must not get a workunit because it or its owner has had it.

    `recipients` describes every earlier attempt at the workunit. An owner who has returned an
    output, or has an attempt in progress, is always excluded.

    If all the owner's attempts ended without an output, the owner is excluded only for
    `settings.retake_delay` seconds after the latest attempt ended. This wait doubles with each
    further unsuccessful attempt.
    """
    lost = [each.lost for each in recipients if host.owner == each.owner or host.id == each.host]
    if not lost or not all(lost):
        return bool(lost)
    doublings = min(len(lost) - 1, _MAX_DOUBLINGS)
    return now < max(lost) + settings.retake_delay * (1 << doublings)
