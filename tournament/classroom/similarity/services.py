"""Changing what a course's code is compared with: its starter code and reference solutions."""

from __future__ import annotations

import io
from collections.abc import Iterable
from contextlib import suppress
from functools import partial

from django.db import transaction

from tournament.classroom.submission_import import staging
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.sanitize import plain_text
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.files.references import release

from .course_references import includable_courses, sources_of
from .groups import Group
from .models import MAX_FILENAME, MAX_FIRST_LINE, ReferenceSource, StarterCode
from .reference_zips import Packed, SolutionZip, pack_solutions
from .starter_files import StarterFiles, read_starter_files

MAX_SOURCES = 20


@transaction.atomic
def mark_starter_code(*, course: Course, group: Group, label: str) -> None:
    """Exclude the group's code from similarity checks. `label` is permanent, so name no team."""
    values = {
        "fingerprints": sorted(group.fingerprints),
        "first_line": plain_text(label)[:MAX_FIRST_LINE],
        "teams": len(group.teams),
    }
    StarterCode.objects.get_or_create(course=lock(course), key=group.key, defaults=values)


def add_starter_file(*, course: Course, filename: str, chunks: Iterable[bytes]) -> StarterFiles:
    """Mark an upload's code as starter code, without storing it. Raises DownloadError, OSError."""
    with staging.READ_LOCK, staging.temporary_copy(course, filename, chunks) as path:
        starter = read_starter_files(path)
    mark_starter_code(course=course, group=Group(starter.fingerprints, ()), label=path.name)
    return starter


@transaction.atomic
def unmark_starter_code(*, course: Course, key: str) -> None:
    StarterCode.objects.filter(course=lock(course), key=key).delete()


def add_zip(
    *, course: Course, filename: str, chunks: Iterable[bytes], by: User, encoding: str = ""
) -> Packed:
    """Store the solutions in an upload. Raises DownloadError, NotUnicode, Refusal or OSError."""
    with staging.READ_LOCK, staging.temporary_copy(course, filename, chunks) as path:
        packed = pack_solutions(path, encoding=encoding)
    with transaction.atomic():
        row = _with_space(lock(course))
        if same := _with_same_code(row, packed):
            raise Refusal(f"These solutions have already been added, as {same}.")
        sha256 = store.put(packed.data)
        name = path.name[:MAX_FILENAME]
        ReferenceSource.objects.create(
            course=row, filename=name, sha256=sha256, solutions=packed.solutions
        )
        _log(row, by, "Added a file of reference solutions.")
    return packed


@transaction.atomic
def include_course(*, course: Course, earlier: int, by: User) -> None:
    """Use course `earlier`'s submissions as references. Raises Refusal unless `by` teaches it."""
    lock_rows(Course.objects.filter(pk__in=[course.pk, earlier]))
    row = _with_space(lock(course))
    if not includable_courses(by, row).filter(pk=earlier).exists():
        raise Refusal("You can include only other courses that you teach, and each only once.")
    ReferenceSource.objects.update_or_create(
        course=row, earlier_id=earlier, defaults={"added_by": by}
    )
    _log(row, by, "Included another course's submissions as reference solutions.")


@transaction.atomic
def remove_references(*, course: Course, source: int, by: User) -> None:
    row = lock(course)
    if found := ReferenceSource.objects.filter(course=row, pk=source):
        _log(row, by, "Removed reference solutions.")
        release(found)
        found.delete()


def _with_same_code(course: Course, packed: Packed) -> ReferenceSource | None:
    """Return the stored reference upload with `packed`'s code, or None. Lost files are skipped."""
    code = SolutionZip(None, partial(io.BytesIO, packed.data)).checksums()
    for row in ReferenceSource.objects.filter(course=course, earlier=None):
        with suppress(store.Missing):
            if SolutionZip(None, partial(store.path, row.sha256)).checksums() == code:
                return row
    return None


def _with_space(course: Course) -> Course:
    if sources_of(course.pk).count() >= MAX_SOURCES:
        raise Refusal(
            f"A course can have {MAX_SOURCES} files and courses as references. Remove one first."
        )
    return course


def _log(course: Course, actor: User, sentence: str) -> None:
    """Log a change. `sentence` must name no source, because the log outlives deleted sources."""
    CourseEvent.objects.create(course=course, actor=actor, sentence=sentence)
