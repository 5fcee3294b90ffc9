"""Adding, retiring and deleting a course's own layouts."""

from __future__ import annotations

from django.core.exceptions import ValidationError
from django.db import IntegrityError, transaction

from pacman_engine.layout import RANDOM_PREFIX, Layout, layout_names
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse, key_of
from tournament.domain.layouts.models import MAX_NAME, CourseLayout
from tournament.domain.layouts.selectors import offered_layouts, tournaments_using

FORBIDDEN_CHARACTERS = '/\\:*?"<>|,'
"""Characters that are invalid in file names, and the comma, which separates names in lists."""


class InUse(Refusal):
    """The layout cannot be deleted or retired, because the game or a tournament uses it."""


def clean_name(text: str, course: AnyCourse) -> str:
    """Normalise the name of a new layout. Raises ValidationError if it is invalid or taken."""
    name = clean_title(text, max_length=MAX_NAME)
    forbidden = next((char for char in name if char in FORBIDDEN_CHARACTERS), "")
    if forbidden:
        raise ValidationError(
            f"The name cannot contain “{forbidden}”, because it is also used as a file name."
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


def reject_duplicate(layout: Layout, course: AnyCourse) -> None:
    """Raise ValidationError if an identical layout already exists under another name.

    With duplicates, a tournament could list two names and still have only one layout.
    """
    duplicate = next(
        (other.name for other in offered_layouts(retired=True, course=course) if other == layout),
        None,
    )
    if duplicate is not None:
        raise ValidationError(f"This layout already exists under the name {duplicate}.")


def add_layout(*, name: str, layout: Layout, actor: User | None, course: AnyCourse) -> CourseLayout:
    """Add a layout under a name from `clean_name`. Raises ValidationError if it is taken."""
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


@transaction.atomic
def retire(layout: CourseLayout, *, retired: bool = True) -> None:
    """Hide a layout from new tournaments, or offer it again if `retired` is false.

    Tournaments that already use the layout keep it. Raises InUse if the course's game names it.
    """
    if retired:
        _require_not_in_game(layout, "retired")
    CourseLayout.objects.filter(pk=layout.pk).update(retired=retired)


@transaction.atomic
def remove(layout: CourseLayout) -> None:
    """Delete a layout. Raises InUse if the course's game names it, or a tournament uses it."""
    _require_not_in_game(layout, "deleted")
    if tournaments_using([layout.name], course=layout.course_id)[layout.name]:
        raise InUse(f"{layout} cannot be deleted, because a tournament uses it. Retire it instead.")
    CourseLayout.objects.filter(pk=layout.pk).delete()


def _require_not_in_game(layout: CourseLayout, action: str) -> None:
    game = getattr(lock(layout.course_id, even_archived=True), "game", None)
    if game and layout.name in game.layouts:
        raise InUse(
            f"{layout} cannot be {action}, because the course's game uses it. Untick it on the"
            " Game page first."
        )
