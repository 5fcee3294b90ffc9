"""Choosing another preset in the form for a new tournament, without losing what was typed."""

from __future__ import annotations

from dataclasses import replace

from django.http import QueryDict

from tournament.domain.courses.models import Course
from tournament.domain.tournaments.settings_table import KNOCKOUT
from tournament.web.common.form_fields import posted_texts
from tournament.web.grades.marks_form import MarksForm
from tournament.web.tournaments.new_tournament import NewTournament
from tournament.web.tournaments.presets import PRESETS, Preset
from tournament.web.tournaments.release_fields import WEEKLY

FROM = "from:"
"""A preset's button posts `preview=from:KEY`, with the key of the preset that the page showed."""
_DEFINING = ("repeat", "graded", "system")
_SUGGESTED = ("name", "release", "rounds")


def switched(posted: QueryDict, *, course: Course, preset: Preset) -> NewTournament:
    """Return the form for `preset`, keeping the values that the user changed in the `posted` form.

    The values that define a preset are always replaced, so that it does what its description says.
    """
    earlier = PRESETS.get(posted.get("preview", "").removeprefix(FROM), PRESETS["practice"])
    typed = NewTournament(posted, course=course, preset=earlier, copied={})
    preset = replace(preset, is_graded=preset.is_graded or typed.is_graded)
    fresh = NewTournament(None, course=course, preset=preset, copied={})
    kept = set(typed.form.changed_data)
    if posted.get("release") == WEEKLY and not preset.repeats:
        kept.discard("release")
    data = posted.copy()
    lacking = fresh.form.fields.keys() - typed.form.fields.keys() - posted.keys()
    lacking |= set() if typed.kind == "final" else {*KNOCKOUT}
    for name in (*_DEFINING, *lacking, *(one for one in _SUGGESTED if one not in kept)):
        field = (fresh.switches if name in fresh.switches.fields else fresh.form)[name]
        data.setlist(name, posted_texts(field))
    new = NewTournament(data, course=course, preset=preset, copied={})
    untouched = NewTournament(None, course=course, preset=earlier, copied={})
    new.marks = _marks(data.copy(), untouched, new)
    return new


def _marks(data: QueryDict, untouched: NewTournament, new: NewTournament) -> MarksForm:
    """Return the new preset's marks form. If the user edited the scheme, all of it is kept."""
    entered, suggested = untouched.marks_form(data), new.marks_form(None)
    typed = {
        name: entered[name].value()
        for name in entered.changed_data
        if name in suggested.fields and name not in entered.own_fields and entered.was_posted(name)
    }
    if entered.scheme == untouched.marks.scheme:
        suggested.initial.update(typed)
        return suggested
    if "best_runs" not in typed:
        data[suggested.add_prefix("best_runs")] = str(suggested.initial["best_runs"])
    return new.marks_form(data)
