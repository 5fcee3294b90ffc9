"""The card that reports on the last sending of grades to a learning platform."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.lti.status import Gap, Progress
from tournament.core.background.work import WorkState
from tournament.core.plurals import counted


@dataclass(frozen=True)
class TransferCard:
    progress: Progress

    @property
    def warnings(self) -> list[str]:
        transfers, warnings = self.progress.transfers, []
        for one in transfers:
            section = f"“{one.connection.name}”: " if len(transfers) > 1 else ""
            if one.state == WorkState.FAILED:
                text = "An error on this site interrupted the sending. Send the grades again."
                warnings.append(section + text)
            elif one.failing_since and not one.is_over:
                warnings.append(f"{section}{one.error} The site keeps trying for a day.")
            elif one.error and not one.is_over:
                warnings.append(f"{section}Sending is waiting. {one.error}")
        if outdated := self.progress.outdated:
            grades = counted(outdated, "grade has", "grades have")
            warnings.append(f"{grades} changed or not been sent yet. Send the grades again.")
        return warnings

    @property
    def is_advancing(self) -> bool:
        """True while grades are being sent to a section that responds."""
        return any(not (one.is_over or one.error) for one in self.progress.transfers)

    @property
    def gaps(self) -> list[Gap]:
        return [one for one in self.progress.gaps if self.progress.is_over or not one.is_waiting]
