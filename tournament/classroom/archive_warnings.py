"""Warnings shown before a course is archived, such as hidden results and unreleased grades."""

from __future__ import annotations

from tournament.classroom.disputes import selectors as disputes
from tournament.classroom.grades.selectors import preview_of
from tournament.classroom.lti import notifications as sent_grades
from tournament.classroom.privacy.kept_grades import erased_with
from tournament.core.plurals import listed
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.deadlines import active_extensions, format_moment
from tournament.domain.tournaments.selectors import TodoItem
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState


def archive_consequence(course: Course) -> str:
    """Return what an owner confirms by archiving, which names what it ends or erases."""
    start = "Nobody will be able to join the course, submit code or start tournaments."
    if leagues := [str(one) for one in course.series.exclude(next_at=None).order_by("pk")]:
        start += (
            f" This ends the schedule of {listed(leagues)}, so no more runs are played until you"
            " save its settings again."
        )
    timed = course.tournaments.filter(state=TournamentState.DRAFT, starts_itself=True, series=None)
    if drafts := [str(one) for one in timed.order_by("pk")]:
        start += f" {listed(drafts)} will no longer start automatically."
    if erased := [str(person) for person in erased_with(course)]:
        return (
            f"{start} The grades of these students, who deleted their accounts, are erased for"
            f" good: {listed(erased)}. Export the gradebook first. You can reopen the course later."
        )
    return f"{start} Nothing is deleted, and you can reopen the course later."


def archive_warnings(course: Course) -> list[TodoItem]:
    warnings = []
    for tournament in course.tournaments.filter(state__in=STARTED_STATES).order_by("pk"):
        if tournament.withholds:
            at = tournament.public_at
            until = f" until {format_moment(at, course.zone)}" if at else ""
            message = f"The results of {tournament} are {tournament.visibility.status}{until}."
            warnings.append(TodoItem(message, tournament.get_absolute_url()))
    extensions = active_extensions().filter(
        tournament__course=course, tournament__state__in=STARTED_STATES
    )
    for extension in extensions.select_related("team", "tournament"):
        message = (
            f"{extension.team} has extra time for {extension.tournament}. The team's submission"
            " cannot be entered while the course is archived."
        )
        warnings.append(TodoItem(message, f"{extension.tournament.get_absolute_url()}teams/"))
    gradings = list(course.gradings.select_related("tournament", "series"))
    for grading in gradings:
        source = f" for {grading.source_name}" if grading.source_name else ""
        grades, url = f"The “{grading}” grades{source}", grading.get_absolute_url()
        if not grading.published_at:
            warnings.append(TodoItem(f"{grades} have not been released.", url))
        elif (preview := preview_of(grading)).changes or preview.is_pending:
            warnings.append(TodoItem(f"{grades} have unpublished changes.", url))
    for person in erased_with(course):
        message = f"{person} has deleted their account, so archiving erases their grades."
        warnings.append(
            TodoItem(f"{message} Export the gradebook first.", person.get_absolute_url())
        )
    unsent = sent_grades.todo_items(course, gradings, is_final=True)
    return warnings + unsent + disputes.todo_items(course)
