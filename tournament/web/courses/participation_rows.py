"""The rows of the *Tournaments* table on a person's page."""

from __future__ import annotations

from collections.abc import Iterable

from django.template.defaultfilters import date

from tournament.classroom.people.participation import Stretch
from tournament.domain.tournaments.states import ABSENT_STATES, EntryState


class ParticipationRow(Stretch):
    @property
    def name(self) -> str:
        return self.first.series_name or self.first.name

    @property
    def has_several_runs(self) -> bool:
        return self.runs > 1

    @property
    def dates(self) -> str:
        first, last = (date(one.day, "j M") for one in (self.first, self.last))
        return f"{first} to {last}" if self.has_several_runs else first

    @property
    def shows_state(self) -> bool:
        return self.first.entry_state != EntryState.ACTIVE

    @property
    def is_absent(self) -> bool:
        return self.first.entry_state in ABSENT_STATES


def participation_rows(stretches: Iterable[Stretch]) -> list[ParticipationRow]:
    return [ParticipationRow(one.first, one.last, one.runs) for one in stretches]
