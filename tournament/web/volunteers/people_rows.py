"""Display data for the instructors' table of volunteers."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class PersonRow:
    volunteer: Any  # a `Volunteer` with the annotations of `staff.people()`

    revocation_warning = (
        "This volunteer\N{RIGHT SINGLE QUOTATION MARK}s hosts will receive no more work from this"
        " course. Their confirmed results are kept, but their unconfirmed results will not count."
    )

    @property
    def state(self) -> str:
        return "admitted" if self.volunteer.is_in else "unadmitted"

    @property
    def approval_note(self) -> str:
        """Why the volunteer is approved, such as "by NAME", or why that brings them no work."""
        volunteer = self.volunteer
        if volunteer.is_barred:
            return "student, receives no work"
        if not volunteer.is_in:
            return ""
        if volunteer.teaches:
            return "instructor"
        return f"by {volunteer.admitted_by}" if volunteer.admitted_by else ""

    @property
    def can_revoke(self) -> bool:
        volunteer = self.volunteer
        return bool(volunteer.is_in and volunteer.admitted and not volunteer.teaches)

    @property
    def revocation_question(self) -> str:
        return f"Revoke approval for {self.volunteer.user.username}?"
