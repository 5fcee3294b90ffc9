"""The instructor's to-do list, and its first step, which pages show as the yellow button.

The order is: decisions and disputes, releases, sending to the learning platform, and last the
export. There is no step while the course only waits for a deadline or for results.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property

from django.http import HttpRequest
from django.urls import reverse

from tournament.classroom import due_releases, undelivered_mail
from tournament.classroom.disputes import selectors as disputes
from tournament.classroom.due_releases import Due
from tournament.classroom.grades.gradebook.weights import unanswered
from tournament.classroom.lti import notifications as sent_grades
from tournament.classroom.release import Source, gradings_of
from tournament.core.background.backlog import Backlog
from tournament.core.plurals import counted, listed
from tournament.domain.tournaments.deadlines import is_open
from tournament.domain.tournaments.selectors import TodoItem, course_todos
from tournament.domain.tournaments.states import TournamentState
from tournament.web.stalls import report
from tournament.web.volunteers.queries import staff

from .current_course import course_of
from .learning_platform import platform_of


def first_step(items: Iterable[TodoItem]) -> TodoItem | None:
    """Return the first to-do item that the instructor can act on now, or None.

    Items with `advice` are skipped, because somebody else must act on them.
    """
    return next((one for one in items if one.url and not (one.advice or one.can_wait)), None)


class Agenda:
    def __init__(self, request: HttpRequest) -> None:
        self._request, self._course = request, course_of(request)
        unsettled = due_releases.unsettled(self._course)
        self.unsettled = list(unsettled)
        self._states = due_releases.GradingStates(self._course.gradings.all())
        self.gradings = self._states.gradings
        is_archived = self._course.archived_at
        self._due = [] if is_archived else due_releases.due(unsettled, self._states)

    def todo_items(self, queues: list[Backlog]) -> list[TodoItem]:
        """Return all to-do items in order. `queues` is the result of `backlog.unfinished`."""
        course, has_unsent_mail = self._course, any(queue.is_email for queue in queues)
        return [
            *report.course_stalls(course, queues, self.unsettled),
            *self.decisions(),
            *self.releases,
            *self.missing_weights,
            *sent_grades.todo_items(course, self.gradings),
            *staff.todo_items(course),
            *(undelivered_mail.todo_items(course) if has_unsent_mail else ()),
        ]

    def decisions(self, series: int | None = None) -> list[TodoItem]:
        return [*course_todos(self._course, series), *disputes.todo_items(self._course, series)]

    @cached_property
    def releases(self) -> list[TodoItem]:
        """A to-do item for each due release of results or grades.

        For speed, items after the first unblocked one are not checked for obstacles.
        """
        items: list[TodoItem] = []
        for one in self._due:
            items.append(_release_item(one, "" if first_step(items) else one.obstacle()))
        return items

    def is_release_due(self, source: Source) -> bool:
        return any(
            gradings_of(source, [one.grading]) and not one.obstacle()
            if one.grading
            else source in (*one.runs, one.runs[0].series)
            for one in self._due
            if not one.can_wait
        )

    @property
    def missing_weights(self) -> list[TodoItem]:
        names = (
            [] if self._course.archived_at else [f"“{one}”" for one in unanswered(self.gradings)]
        )
        text = f"The total needs a weight for {listed(names)}. Enter 0 if a column does not count."
        url = f"{reverse('grades:gradebook')}#columns"
        return [TodoItem(text, url, link="Set weights")] if names else []

    @property
    def missing_grades(self) -> list[TodoItem]:
        """The manual gradings that are still empty when all tournaments are over."""
        return [
            TodoItem("", reverse("grades:column", args=[one.pk]), link=f"Import {one} grades")
            for one in self.gradings
            if self._is_over and one.is_manual and not self._states.has_grades(one)
        ]

    @property
    def is_export_due(self) -> bool:
        """True if all grades are complete, and no connected learning platform receives them."""
        is_complete = self._is_over and not (
            self._due or self.missing_grades or self.missing_weights
        )
        return is_complete and platform_of(self._request) is None

    @property
    def idle_step(self) -> TodoItem | None:
        """A suggestion such as "Export grades", shown if no to-do item can be acted on now."""
        for draft in (one for one in self.unsettled if one.state == TournamentState.DRAFT):
            deadline = draft.submissions_close_at
            if not (draft.starts_itself or (deadline and is_open(deadline))):
                return TodoItem("", draft.get_absolute_url(), link=f"Start {draft}")
        if self.is_export_due:
            has_total = any(one.weight for one in self.gradings)
            url = reverse("grades:fill_total" if has_total else "grades:gradebook")
            return TodoItem("", url, link="Export grades")
        if self._is_over:
            url = reverse("courses:create", query={"follows": self._course.pk})
            return first_step(
                [*self.missing_grades, TodoItem("", url, link="Create the next course")]
            )
        return None

    @property
    def is_idle(self) -> bool:
        """True if the next thing to do is to create a tournament."""
        return not (self.unsettled or self._is_over or self._course.archived_at)

    @property
    def _is_over(self) -> bool:
        has_released = any(one.published_at for one in self.gradings)
        return has_released and not (self.unsettled or self._course.archived_at)


def _release_item(due: Due, obstacle: str) -> TodoItem:
    if grading := due.grading:
        url = reverse("grades:publish", args=[grading.pk])
        text = (
            f"{grading}: {'some' if grading.published_at else 'the'} grades have not been released"
        )
        if obstacle:
            edit = reverse("grades:edit", args=[grading.pk])
            return TodoItem(f"{text}. {obstacle}", edit, link=f"Edit the marks of {grading}")
        return TodoItem(text, url, link=f"Release {grading}", can_wait=due.can_wait)
    run = due.runs[0]
    source = run.series or run
    text = f"{run if len(due.runs) == 1 else counted(len(due.runs), 'run')}: the results are hidden"
    if due.can_wait:
        text += ", and late code can still enter"
    elif run.is_knockout:
        text += ". You can show them in the projector view first"
    url = f"{source.get_absolute_url()}release/"
    return TodoItem(text, url, link=f"Release {source}", can_wait=due.can_wait)
