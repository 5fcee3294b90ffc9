"""Tests that deletion handles every model that refers to a course or a tournament."""

from __future__ import annotations

from django.apps import apps

from tournament.classroom.deletion import tables

TOURNAMENT = [*tables.RESULTS, *tables.ENTRIES]
HIDDEN_FIRST = [*tables.PEOPLE, *tables.TOTALS, *tables.DERIVED]
COURSE = [*HIDDEN_FIRST, *TOURNAMENT, *tables.PRACTICE, *tables.TEAMS, "courses.Course"]
HANDLED_SEPARATELY = {
    "grades.Grading.tournament",  # an obstacle
    "grades.Grade.entry",  # an obstacle
    "standings.EntryTotals.entry",  # `update_totals`
    "standings.TournamentTotals.tournament",  # `update_totals`
    "ratings.Refresh.tournament",  # the rating update
    "ratings.TournamentRating.tournament",  # the rating update
    "notices.Notice.tournament",
}
"""References to a tournament's rows that `delete_tournament` does not handle through `tables`."""


def unhandled_references(labels):
    """Return the foreign keys to one of `labels` whose model is not listed before that label."""
    return {
        f"{model._meta.label}.{field.name}"
        for model in apps.get_models(include_auto_created=True)
        for field in model._meta.concrete_fields
        if field.is_relation
        and (target := field.related_model._meta.label) in labels
        and model._meta.label not in labels[: labels.index(target)]
    }


def test_every_row_of_a_course_is_deleted_before_the_rows_that_it_refers_to():
    assert unhandled_references(COURSE) == set(), "Add the model to classroom/deletion/tables.py."


def test_every_row_of_a_tournament_is_deleted_before_the_rows_that_it_refers_to():
    assert unhandled_references(TOURNAMENT) == HANDLED_SEPARATELY
