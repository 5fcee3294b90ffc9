"""The sentences with which the tournament form describes a late window, and warns about it."""

from __future__ import annotations

from datetime import datetime

from django.core.exceptions import ValidationError
from django.utils import timezone

from tournament.core.plurals import counted
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.late_rate import LateRate
from tournament.web.grades.late_rate_form import RATE_FIELDS, LateRateFields
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm

EARLY_RELEASE = (
    " Results would be public before the late window ends, so late teams could study the matches"
    " before they submit."
)


def late_window_text(form: TournamentForm, marks: MarksForm | None) -> str:
    """Return text on the late window and its penalty, with a leading space, or "" if none."""
    hours, deadlines = form.value("late_hours"), _deadlines(form)
    if not (hours and deadlines) or form.value("system") == System.KNOCKOUT:
        return ""
    entered = {one.grading: _entered_rate(one) for one in form.rate_forms}
    stored = [entered.get(one, one.terms.late) for one in form.gradings]
    rates = [_entered_rate(marks)] if marks else stored
    text = f" Teams may submit up to {counted(hours, 'hour')} late{_penalty(set(rates))}."
    return text + EARLY_RELEASE * form.releases_at_once


def _deadlines(form: TournamentForm) -> list[datetime]:
    if not isinstance(form, SeriesForm):
        return list(filter(None, [form.value("submissions_close_at")]))
    dates = form.dates
    return list(map(dates.moment, dates.days_from(timezone.now()))) if dates else []


def _entered_rate(form: LateRateFields) -> LateRate:
    values = []
    for field in map(form.__getitem__, RATE_FIELDS):
        try:
            values.append(field.field.clean(field.value()))
        except ValidationError:
            values.append(None)
    return LateRate(*values) if values[0] else LateRate()


def _penalty(rates: set[LateRate]) -> str:
    if len(rates) != 1:
        return ", with the late penalty" if rates else ""
    (rate,) = rates
    return f", and lose {rate}" if rate.daily else ", but no penalty is set"
