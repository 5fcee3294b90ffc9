"""Display data for the progress of a practice run in `practice/_progress.html`."""

from __future__ import annotations

from dataclasses import dataclass

from django.contrib.humanize.templatetags.humanize import ordinal

from tournament.classroom.practice.models import Practice, PracticeState
from tournament.classroom.practice.selectors import QueueStatus
from tournament.core.plurals import counted


@dataclass(frozen=True)
class ProgressCard:
    """A practice run's progress. `queue` is None after the run. `tally` is its results as text."""

    practice: Practice
    queue: QueueStatus | None
    tally: str

    @property
    def headline(self) -> str:
        if played := self.practice.played:
            return f"{counted(played, 'match', 'matches')}: {self.tally.removesuffix('.')}"
        return "No matches played yet" if self.queue else "No matches played"

    @property
    def bar_label(self) -> str:
        return f"{self.practice.played} of {self.practice.planned} matches"

    @property
    def position(self) -> str:
        queue = self.queue
        if queue is None:
            return ""
        if queue.for_tournament:
            return f"{ordinal(queue.place)} in the queue, behind a tournament."
        is_playing = queue.place == 1 and not queue.for_master
        return "Playing now." if is_playing else f"{ordinal(queue.place)} in the queue."

    @property
    def time_left(self) -> str:
        queue = self.queue
        if queue is None:
            return ""
        if queue.for_master:
            return (
                "The server is not playing matches right now. Your practice matches will continue"
                " automatically."
            )
        if queue.time:
            return f"About {queue.time} left."
        return "The waiting time can be estimated once the running tournament has its first result."

    @property
    def ended_early(self) -> bool:
        return self.queue is None and self.practice.state != PracticeState.DONE
