"""The rows of the list of tournaments that the staff see."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property

from django.template.defaultfilters import date
from django.utils import timezone

from tournament.classroom.grades.models import Grading
from tournament.classroom.release import Source
from tournament.classroom.series.models import Series
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.web.tournaments.summary import release_text, share_text


@dataclass(frozen=True)
class StaffListRow:
    """The row of a tournament or a whole series. `gradings` has all the course's gradings."""

    source: Source
    gradings: list[Grading]

    @property
    def state(self) -> str:
        """The state whose icon and colour the badge has."""
        if isinstance(self.source, Series):
            return "queued" if self.source.next_at else "finished"
        return self.source.state

    @property
    def state_label(self) -> str:
        """The badge's label, or "" for the state's usual one."""
        if isinstance(self.source, Series):
            return "Repeats" if self.source.next_at else "Ended"
        return ""

    @property
    def when(self) -> str:
        source = self.source
        if isinstance(source, Series):
            return describe_schedule(source)
        if source.started_at or source.starts_itself:
            start = source.started_at or source.submissions_close_at
            return date(timezone.localtime(start), "j M Y, H:i T") if start else ""
        return "" if source.has_ended else "When you start it"

    @property
    def results(self) -> str:
        source = self.source
        if not isinstance(source, Series) and source.finished_at and not source.withholds:
            return "public"
        return release_text(source)

    @cached_property
    def share(self) -> str:
        return share_text(self.source, self.gradings)
