"""Telling teams that the terms by which they are graded have changed."""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from dataclasses import replace

from tournament.classroom.grades.calculation import source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.late_window import open_windows
from tournament.results.notices.services import Notification, notify_teams

from .description import runs_phrase

_COUNTING = ("best_runs", "first_day", "last_day", "absent_get_zero", "nights")


def announce_change(before: Grading | None, after: Grading) -> None:
    """Notify teams of a change to a grading. `before` is None if the grading is new.

    A new grading is announced only if it adds a penalty to an open late window. Call this last in a
    transaction, because notifications come late in the lock order.
    """
    source = after.series or after.tournament
    if source is None:
        return
    if isinstance(source, Series):
        teams, windows = source.candidates(), open_windows().filter(series=source)
    elif source.submissions_close_at or source.started_at:
        teams, windows = candidates(source), open_windows().filter(pk=source.pk)
    else:
        return  # Students do not know of this draft.
    if before:
        text = " ".join(_sentences(before, after))
    else:
        is_open = windows.exclude(started_at=None).values_list("pk", flat=True)
        is_news = after.late_penalty and any(after.terms_of(pk).late.daily for pk in is_open)
        text = after.terms.late.sentence if is_news else ""
    if text:
        key, link = f"terms-{secrets.token_hex(8)}", ("my-team/grades/", "View marks")
        notification = Notification(
            key, source.name, text, *(link if after.is_shown_to_students else ("rules/", "Rules"))
        )
        notify_teams(after.course_id, dict.fromkeys((one.pk for one in teams), notification))


def _sentences(before: Grading, after: Grading) -> Iterator[str]:
    """Describe the change. If the marks are hidden from students, cover only the late penalty."""
    old, new, is_shown = before.terms, after.terms, after.is_shown_to_students
    if after.tournament_id:  # It keeps its late penalty once teams have relied on that.
        old = replace(old, late=before.terms_of(before.tournament_id).late)
        new = replace(new, late=after.terms_of(after.tournament_id).late)
    changes = ["The marks have changed."] if is_shown and old.scheme != new.scheme else []
    if old.late != new.late:
        was = f" It was {old.late}." if old.late.daily else " There was none before."
        changes.append(
            new.late.sentence + was if new.late.daily else "The late penalty was removed."
        )
    yield from changes
    runs = source_tournaments(after)[::-1] if after.series_id else []
    changed = {
        run.night: now
        for run in runs
        for was, now in [(before.terms_of(run.pk), after.terms_of(run.pk))]
        if run.night and (was != now if is_shown else was.late != now.late)
    }
    if regraded := [day for day, now in changed.items() if now == new]:
        yield f"The current terms now also apply to {runs_phrase(regraded)}."
    rest = {day: now for day, now in changed.items() if now != new}
    if cheaper := [day for day, now in rest.items() if now.scheme == new.scheme]:
        yield f"The current marks now also apply to {runs_phrase(cheaper)}."
    if others := [day for day, now in rest.items() if now.scheme != new.scheme]:
        yield f"The new maximum also applies to {runs_phrase(others)}."
    if changes and runs and not changed:
        yield "This applies from the next run. Earlier runs keep their terms."
    if is_shown and any(getattr(before, name) != getattr(after, name) for name in _COUNTING):
        yield "The rule for which results count has changed, with immediate effect."
