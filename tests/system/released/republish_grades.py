"""Migrates a release's grades, publishes them again, and fails if any of them changes.

python -m tests.system.released.republish_grades ARCHIVE.tar.xz
"""

from __future__ import annotations

import sqlite3
import sys
from contextlib import closing
from importlib import import_module
from pathlib import Path
from typing import Any

from django.apps import apps
from django.test import Client

from tests.system.released.comparison import HOST
from tests.system.released.open_release import unpacked, upgrade

# The archive has grades only in its first course. Tournament 1 belongs to the second.
SECOND_COURSE = """
UPDATE courses_course SET archived_at = NULL;
INSERT INTO grades_grading (
    id, name, tournament_id, for_playing, for_baselines, for_place, for_points, baselines,
    confidence, nights, absent_get_zero, published_at
) VALUES (2, 'Finale', 1, 5, 0, 0, 0, '[]', 90, 1, 0, '2026-12-22 02:00:00');
INSERT INTO grades_grade (grading_id, person_id, entry_id, value, most, reason)
SELECT 2, person.id, entry.id, 5, 5, 'Played with v1: 5 of 5.'
FROM tournaments_entry entry
JOIN tournaments_participant participant ON participant.entry_id = entry.id
JOIN courses_enrolment person ON person.user_id = participant.user_id AND person.course_id = 2
WHERE entry.tournament_id = 1 AND person.role = 'student';
"""
TABLES = ("grades_grading", "grades_grade")
FIELDS = import_module("tournament.classroom.grades.migrations.0015_marks_as_parts").FIELDS
"""The columns that become `parts`. The grades that are published again show their values."""
VALUES = "SELECT grading_id, person_id, entry_id, value, most FROM grades_grade ORDER BY 1, 2"


def main() -> None:
    with (
        unpacked(Path(sys.argv[1])) as (folder, _),
        closing(sqlite3.connect(folder / "site" / "site.sqlite3")) as database,
    ):

        def rows(sql: str) -> list[Any]:
            return database.execute(sql).fetchall()

        database.executescript(SECOND_COURSE)
        columns = {one: [row[1] for row in rows(f"PRAGMA table_info({one})")] for one in TABLES}
        columns["grades_grading"] = [one for one in columns["grades_grading"] if one not in FIELDS]
        queries = [f"SELECT {', '.join(columns[one])} FROM {one} ORDER BY id" for one in TABLES]
        before, values = [*map(rows, queries)], rows(VALUES)
        assert {row[0] for row in values} == {1, 2}
        upgrade(folder)
        assert [*map(rows, queries)] == before
        assert rows("SELECT id, course_id FROM grades_grading ORDER BY id") == [(1, 1), (2, 2)]
        publish_again()
        # Student 20 joined after the first publication, and now gets 0 for being absent.
        assert set(rows(VALUES)) ^ set(values) == {(1, 20, None, 0, 10)}


def publish_again() -> None:
    from tournament.classroom.grades import calculated

    for grading in apps.get_model("grades", "Grading").objects.all():
        client = Client(headers=HOST)
        client.force_login(grading.course.enrolments.filter(role="owner").first().user)
        calculated.refresh(grading)
        url = f"/courses/{grading.course.slug}/gradings/{grading.pk}/publish/"
        seen = client.get(url, follow=True).text.partition('name="seen" value="')[2][:64]
        client.post(url, {"seen": seen})
        assert not grading.grades.filter(published_at=None).exists()
        assert not grading.grades.exclude(base_reason=None).exists()  # no grade had to be kept


if __name__ == "__main__":
    main()
