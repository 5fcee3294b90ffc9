"""What happens by the clock. All of it is asked of rows, so what was missed is done when the master
is back, and doing it twice changes nothing."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable
from typing import Any

from django.utils import timezone

from tournament.classroom.series import services as series
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls
from tournament.pipeline.planning import extensions, start
from tournament.results.notices import deadlines

log = logging.getLogger(__name__)

INTERVAL = 5.0

_DUTIES: tuple[tuple[Callable[[], Iterable[Any]], Callable[[Any], object]], ...] = (
    (series.due, series.make_nights),
    (start.due, start.start_due),
    (extensions.ended, extensions.settle),
    (deadlines.due, deadlines.remind),
    (deadlines.due_extensions, deadlines.remind_of_extension),
    (
        lambda: Tournament.objects.filter(public_at__lte=timezone.now()),
        lambda tournament: controls.show(tournament=tournament, actor=None),
    ),
)


class Timetable:
    """A duty of the master."""

    def __init__(self) -> None:
        self._next = 0.0

    def step(self) -> bool:
        if time.monotonic() >= self._next:
            self._next = time.monotonic() + INTERVAL
            do_what_is_due()
        return False


def do_what_is_due() -> None:
    """What fails holds up nothing else, and is tried again the next time."""
    for due, do in _DUTIES:
        for row in due():
            try:
                do(row)
            except Exception:
                log.exception(
                    "Scheduled action for %s %s failed and will be retried", row._meta.label, row.pk
                )
