"""Adding a course's layouts, and taking them out of use."""

from __future__ import annotations

from django.core.exceptions import ValidationError
from django.db import IntegrityError, transaction

from pacman_engine.layout import RANDOM_PREFIX, Layout, layout_names
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.courses.models import FIRST, AnyCourse, key_of
from tournament.domain.layouts.models import MAX_NAME, CourseLayout
from tournament.domain.layouts.selectors import offered_layouts, tournaments_on

_NO_FILE_HAS = '/\\:*?"<>|,'
"""In its name; a comma stands between names in lists."""


class InUse(Exception):
    """A tournament names this layout, so it must stay."""


def clean_name(text: str, course: AnyCourse = FIRST) -> str:
    """The name of a new layout; raises ValidationError with what to change."""
    name = clean_title(text, longest=MAX_NAME)
    odd = next((here for here in name if here in _NO_FILE_HAS), "")
    if odd:
        raise ValidationError(
            f"The name cannot contain “{odd}”, because it is also used as a file name."
        )
    if name.upper().startswith(RANDOM_PREFIX):
        raise ValidationError(
            f"Names that start with {RANDOM_PREFIX} are reserved for random mazes. Choose another"
            " name."
        )
    key = same_name_key(name)
    if key in layout_names() or CourseLayout.objects.filter(course=course, name_key=key).exists():
        raise ValidationError("A layout with this name already exists.")
    return name


def refuse_twin(layout: Layout, course: AnyCourse = FIRST) -> None:
    """Raises ValidationError if the same board is here under another name.

    A job is played on two boards, so a tournament on two names of one would need a third.
    """
    twin = next(
        (other.name for other in offered_layouts(retired=True, course=course) if other == layout),
        None,
    )
    if twin is not None:
        raise ValidationError(f"This layout already exists under the name {twin}.")


def add_layout(
    *, name: str, layout: Layout, actor: User | None, course: AnyCourse = FIRST
) -> CourseLayout:
    """Adds a board under a name that `clean_name` returned; raises ValidationError."""
    try:
        with transaction.atomic():
            return CourseLayout.objects.create(
                course_id=key_of(course),
                name=name,
                name_key=same_name_key(name),
                text=layout.text,
                added_by=actor,
            )
    except IntegrityError as error:
        raise ValidationError("A layout with this name already exists.") from error


def retire(layout: CourseLayout, *, retired: bool = True) -> None:
    """New tournaments cannot choose it any more, or can again; those that have it keep it."""
    CourseLayout.objects.filter(pk=layout.pk).update(retired=retired)


def remove(layout: CourseLayout) -> None:
    """Deletes a layout that no tournament has; raises InUse."""
    if tournaments_on([layout.name], course=layout.course_id)[layout.name]:
        raise InUse(f"{layout} cannot be deleted, because a tournament uses it. Retire it instead.")
    CourseLayout.objects.filter(pk=layout.pk).delete()
