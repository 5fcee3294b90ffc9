"""The sentences with which the tournament form describes a late window, and warns about it."""

from __future__ import annotations

from datetime import datetime

from django.core.exceptions import ValidationError
from django.utils import timezone

from tournament.classroom.series.models import Series
from tournament.core.plurals import counted
from tournament.domain.tournaments.deadline_rule import hours_after
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.late_rate import LateRate
from tournament.web.grades.late_rate_form import RATE_FIELDS, LateRateFields
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import TournamentForm
from tournament.web.tournaments.release_fields import AT_A_TIME, WEEKLY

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
    zone = timezone.get_current_timezone()
    is_early = any(_is_public(form, one, hours_after(one, hours, zone)) for one in deadlines)
    return text + EARLY_RELEASE * is_early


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


def _is_public(form: TournamentForm, deadline: datetime, end: datetime) -> bool:
    """Return True if the form's settings make the results for `deadline` public by `end`."""
    choice, public_at = form.value("release"), form.value("public_at")
    if form.releases_at_once or (choice in (AT_A_TIME, WEEKLY) and public_at and public_at <= end):
        return True
    if choice != WEEKLY or not isinstance(form, SeriesForm):
        return False
    rule = {name: form.value(name) for name in ("publish_weekday", "publish_time")}
    release = Series(course=form.of_course, **rule).publication_after(deadline)
    return release is not None and release <= end
