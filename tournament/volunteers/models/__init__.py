"""What the BOINC project remembers; `boinc_store` is the only code that changes results.

Fields have the names and units of `pymw_bridge.boinc.rows`: times that BOINC deals in are seconds
since the epoch, 0 = never. What only the site knows has dates, as everywhere on the site.
"""

from __future__ import annotations

from .events import ProjectEvent
from .fields import MAX_PROBLEM
from .hosts import Host
from .people import BY_EMAIL, FOR_TABS, MAX_DEVICE_NAME, NONCE, Device, Volunteer
from .releases import TAB, AppFile, AppVersion
from .workunits import Result, Workunit, WorkunitFile

__all__ = [
    "BY_EMAIL",
    "FOR_TABS",
    "MAX_DEVICE_NAME",
    "MAX_PROBLEM",
    "NONCE",
    "TAB",
    "AppFile",
    "AppVersion",
    "Device",
    "Host",
    "ProjectEvent",
    "Result",
    "Volunteer",
    "Workunit",
    "WorkunitFile",
]
