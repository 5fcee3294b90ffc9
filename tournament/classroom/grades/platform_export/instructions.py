"""The steps that import an exported file into its learning platform."""

from __future__ import annotations

from tournament.classroom.rosters.headings import Meaning

from .platforms import MOODLE
from .sheet import NEW, Sheet

_MOODLE_FIELDS = {
    Meaning.EMAIL: "Email address",
    Meaning.LOGIN: "Username",
    Meaning.NUMBER: "ID number",
}


def import_instructions(sheet: Sheet, column: int, title: str, *, with_feedback: bool) -> str:
    """Return the instructions for a file whose grade column is named `title`.

    Moodle asks for the meaning of each column, and refuses two columns with the same meaning.
    """
    if sheet.platform is not MOODLE:
        return sheet.platform.import_instructions
    columns = {meaning: at for at, meaning in sheet.identifying.items()}
    key = next(one for one in _MOODLE_FIELDS if one in columns)
    steps = [
        MOODLE.import_instructions,
        f"Under “Identify user by”, map from “{sheet.header[columns[key]]}” to"
        f" “{_MOODLE_FIELDS[key]}”.",
    ]
    if column == NEW:
        steps.append(f"Before you import, add the grade item “{title}” under Gradebook setup.")
    steps.append(f"Map “{title if column == NEW else sheet.header[column]}” to “{title}”.")
    if with_feedback:
        steps.append(f"Map “{MOODLE.feedback.format(title=title)}” to “Feedback for {title}”.")
    return " ".join([*steps, "Leave the other columns at “Ignore”."])
