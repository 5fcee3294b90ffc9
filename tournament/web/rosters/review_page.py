"""The sections of the page that previews a roster import."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.template.defaultfilters import pluralize

from tournament.classroom.rosters.import_plan import Plan, Step
from tournament.classroom.rosters.row_parser import Line, LineAction
from tournament.classroom.tables.column_detection import column_warnings
from tournament.classroom.tables.import_questions import Question
from tournament.domain.accounts.name_search import NameIndex
from tournament.domain.courses.models import Enrolment
from tournament.web.common.excerpt import Excerpt

from .forms import ReviewForm

MAX_ROWS = 500
"""Maximum number of people, of questions, and of warnings that refer to lines."""
MAX_LISTED = 100
"""Maximum number of people in each list of problems."""
MAX_LINE_NUMBERS = 8


class StaffChoice(NamedTuple):
    """The checkbox that makes a listed member of staff a teaching assistant."""

    line: Line
    is_ticked: bool

    @property
    def name(self) -> str:
        return self.line.name or self.line.keys[0][1]

    @property
    def identifier_note(self) -> str:
        """Text to show after `name`, such as ", ada@example.org", or "" if the row has no name."""
        return f", {self.line.keys[0][1]}" if self.line.name else ""


class Unmatched(NamedTuple):
    """A student whom a roster sync cannot match to anyone in the platform's member list.

    `namesake` is the person in that list with the same name, if there is exactly one.
    """

    person: Enrolment
    namesake: Enrolment | None

    @property
    def details(self) -> str:
        person = self.person
        account = "not registered" if person.user.is_placeholder else person.user.username
        return ", ".join(filter(None, [account, person.shown_address, person.number]))


@dataclass(frozen=True)
class RosterReview:
    form: ReviewForm
    plan: Plan
    team_size: int

    @property
    def is_sync(self) -> bool:
        """True for a learning platform's member list, whose columns cannot be changed."""
        return bool(self.form.lti_ids)

    @property
    def first_step(self) -> str:
        return "Sync the roster" if self.is_sync else "Import a roster"

    @property
    def lead(self) -> str:
        if self.is_sync:
            return "Nothing has been imported yet. Teams stay as they are."
        return (
            "Nothing has been imported yet. The site stores only each"
            " person\N{RIGHT SINGLE QUOTATION MARK}s name, email address, login, student number,"
            " team and role."
        )

    @property
    def asks_for_pattern(self) -> bool:
        lacks_addresses = any(not step.line.email for step in self.plan.steps)
        return lacks_addresses or bool(self.form["rule"].value())

    @cached_property
    def questions(self) -> Excerpt[Question]:
        return Excerpt([one for one in self.plan.questions if not one.is_value], MAX_ROWS)

    @cached_property
    def values(self) -> list[Question]:
        """One question for each role or status in the roster."""
        return [one for one in self.plan.questions if one.is_value]

    @property
    def values_are_doubtful(self) -> bool:
        return any(question.is_doubtful for question in self.values)

    @property
    def shows_values_card(self) -> bool:
        """True if the roster's role and status values get a card of their own.

        Doubtful values appear among the questions instead. A platform sync needs no card, because
        each person's row has a checkbox.
        """
        return bool(self.values) and not (self.values_are_doubtful or self.is_sync)

    @property
    def staff(self) -> list[StaffChoice]:
        steps = [] if self.is_sync else self.plan.staff
        return [StaffChoice(step.line, step.line.id in self.form.assistants) for step in steps]

    @cached_property
    def offers_roles(self) -> bool:
        """True if the rows have checkboxes that make a person a teaching assistant."""
        promotes = any(one.can_be_promoted for one in self.plan.steps)
        return promotes or (self.is_sync and bool(self.plan.staff))

    @property
    def headings(self) -> str:
        last = "Assistant:-" if self.offers_roles else "Team"
        return f"Line:num|Family name|Given name|Email|Login|Student number|{last}|Change"

    @cached_property
    def unmatched(self) -> Excerpt[Unmatched]:
        steps = self.plan.steps if self.plan.unmatched else []
        names, found = NameIndex((at, step.line.name) for at, step in enumerate(steps)), []
        for person in self.plan.unmatched:
            namesakes = [steps[at].person for at in names.find(person.full_name)]
            found.append(Unmatched(person, namesakes[0] if len(namesakes) == 1 else None))
        return Excerpt(found, MAX_LISTED)

    @property
    def has_questions(self) -> bool:
        return bool(self.questions or self.values_are_doubtful or self.staff)

    @cached_property
    def unidentified(self) -> Excerpt[Line]:
        return Excerpt([line for line in self._left_out if line.lacks_identifier], MAX_LISTED)

    @cached_property
    def several_names(self) -> Excerpt[Line]:
        lines = [step.line for step in self.plan.steps if step.line.has_several_names]
        return Excerpt(lines, MAX_LISTED)

    @property
    def leaves_people_out(self) -> bool:
        return bool(self.unidentified or self.several_names)

    @cached_property
    def warnings(self) -> list[str]:
        sheet = self.form.sheet
        columns = [] if self.is_sync else column_warnings(sheet, self.form.meanings, self.team_size)
        notes = list(self.plan.notes.items())[:MAX_ROWS]
        return [*sheet.notes, *columns, *(line_warning(note, lines) for note, lines in notes)]

    @cached_property
    def skipped(self) -> Excerpt[Line]:
        return Excerpt([line for line in self._left_out if not line.lacks_identifier], MAX_LISTED)

    @property
    def has_warnings(self) -> bool:
        return bool(self.warnings or self.skipped)

    @cached_property
    def overwritten(self) -> Excerpt[Step]:
        return Excerpt([step for step in self.plan.steps if step.overwrites], MAX_LISTED)

    @property
    def overwrites_data(self) -> bool:
        return bool(self.overwritten or self.plan.abandoned)

    @property
    def offers_removal(self) -> bool:
        return bool(self.plan.missing and self.plan.steps)

    @cached_property
    def steps(self) -> Excerpt[Step]:
        """The rows of the preview, one per person. Staff come first, then people with changes."""
        steps = [one for one in self.plan.steps if not (self.is_sync and one.makes_assistant)]
        steps += self.plan.staff if self.is_sync else []
        steps.sort(key=lambda one: (not one.line.is_staff, not one.description))
        return Excerpt(steps, MAX_ROWS)

    @property
    def obstacle(self) -> str:
        """The reason why nobody can be imported, or ""."""
        if self.plan.steps or self.plan.staff:
            return ""
        if self.values:
            return (
                "Everyone is left out because of their role or status. In the options above, choose"
                " which roles and statuses to import."
            )
        if self.is_sync:
            return (
                "The learning platform withholds all names. Ask its administrator to share names"
                " and email addresses with this tool."
            )
        return (
            "No people were found. Each person needs an email address, a login or a student number."
            " Under Columns, choose the column that contains one of these."
        )

    @property
    def _left_out(self) -> list[Line]:
        lines = self.plan.lines
        return [line for line in lines if line.action == LineAction.SKIP and not line.was_asked]


def line_warning(note: str, lines: list[int]) -> str:
    numbers = Excerpt(lines, MAX_LINE_NUMBERS)
    more = f" and {numbers.omitted} more" if numbers.omitted else ""
    return f"Line{pluralize(lines)} {', '.join(map(str, numbers))}{more}: {note}."
