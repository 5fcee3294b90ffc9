"""Display data for the *Details* card on a host's page."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.core.plurals import counted
from tournament.domain.tournaments.labels import format_duration
from tournament.volunteers.models import Host


@dataclass(frozen=True)
class HostDetails:
    """A host's details. If the host is a browser tab, memory and BOINC version are not shown."""

    host: Host
    is_own: bool

    @property
    def shows_owner(self) -> bool:
        return not self.is_own and self.host.user_id is not None

    @property
    def processor(self) -> str:
        return f"{self.host.cpu_model or 'unknown'}, {counted(self.host.ncpus, 'core')}"

    @property
    def shows_memory(self) -> bool:
        return bool(self.host.memory) and not self.host.is_tab

    @property
    def shows_boinc_version(self) -> bool:
        return bool(self.host.client_version) and not self.host.is_tab

    @property
    def average_job_time(self) -> str:
        return format_duration(self.host.elapsed) if self.host.elapsed else ""
