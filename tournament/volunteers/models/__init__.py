"""The BOINC project's models. Start reading at `workunits`.

Only `boinc_store` changes results. Fields have the names and units of `pymw_bridge.boinc.rows`, so
BOINC's times are seconds since the epoch, with 0 meaning never. Times that only the site uses are
ordinary datetimes.
"""

from __future__ import annotations

from .events import ProjectEvent
from .fields import MAX_PROBLEM
from .hosts import Host
from .people import BY_EMAIL, FOR_TABS, MAX_DEVICE_NAME, NONCE, CoursePolicy, Device, Volunteer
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
    "CoursePolicy",
    "Device",
    "Host",
    "ProjectEvent",
    "Result",
    "Volunteer",
    "Workunit",
    "WorkunitFile",
]
