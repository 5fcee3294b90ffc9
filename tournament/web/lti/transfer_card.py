"""The card that reports on the last transfer of grades to a learning platform."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.lti.transfers import Progress
from tournament.core.background.work import WorkState


@dataclass(frozen=True)
class TransferCard:
    progress: Progress
    send_url: str

    @property
    def warnings(self) -> list[str]:
        transfer, warnings = self.progress.transfer, []
        if transfer.state == WorkState.FAILED:
            warnings.append("An error on this site interrupted the sending. Send the grades again.")
        elif transfer.failing_since and not transfer.is_over:
            warnings.append(f"{transfer.error} The site keeps trying for a day.")
        if self.progress.is_outdated:
            warnings.append("Grades have been released since then. Send them again.")
        return warnings

    @property
    def resend_url(self) -> str:
        return self.send_url + ("?missing=zero" if self.progress.transfer.missing_as_zero else "")
