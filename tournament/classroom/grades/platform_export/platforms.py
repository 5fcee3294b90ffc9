"""The gradebook file formats of the supported learning platforms, and format detection."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from tournament.classroom.rosters.headings import Meaning, meaning_of, normalise
from tournament.classroom.rosters.table_reader import Rows, Unreadable

from . import moodle
from .cells import column_of, is_email_column, values_in


@dataclass(frozen=True)
class Platform:
    """The gradebook file format of one learning platform.

    The fields that default to "(?!)", which never matches, are regular expressions for column
    headings.
    """

    name: str
    import_instructions: str  # where to import the file into the platform
    item: str = "(?!)"  # a grade column; the `moodle` module finds Moodle's
    computed: str = "(?!)"  # a calculated column, which cannot be filled in
    most: str = "(?!)"  # captures the column's maximum
    new: str = ""  # heading template that creates a grade column
    feedback: str = ""  # heading template for the feedback column
    has_html_feedback: bool = False  # stored as HTML, and exported without links or formatting
    encoding: str = "utf-8"
    separator: str = ","
    quotes_all: bool = False
    percent: str = "(?!)"  # a column that may take percentages instead of points
    scale: str = "(?!)"  # a column that shows levels, such as pass or fail, instead of points
    above_maximum: str = ""  # why a grade above the maximum is left out; empty if it is accepted


CANVAS = Platform(
    "Canvas",
    "To import the file in Canvas, go to Grades → Import.",
    item=r"\(\d+\)$",
    computed=r"(Current|Final|Override) (Score|Grade|Points|Status)",
    new="{title}",
)
MOODLE = Platform(
    "Moodle's gradebook",
    "To import the file in Moodle, go to Grades → Import. Grades imported this way can no longer"
    " be edited in the assignment.",
    new="{title}",
    feedback="{title} feedback",
    has_html_feedback=True,
)
WORKSHEET = Platform(
    "Moodle's grading worksheet",
    "To import the file in Moodle, open the assignment and choose Upload grading worksheet. If"
    f" Moodle skips grades that you have corrected, tick “{moodle.ALLOW_UPDATING}” and upload the"
    " file again.",
    has_html_feedback=True,
    above_maximum="Moodle would skip this grade.",
)
BLACKBOARD = Platform(
    "Blackboard",
    "To import the file in Blackboard, go to Grade Center → Work Offline → Upload.",
    item=r"\|\d+$",
    # The maximum of a calculated column is a phrase, such as "up to 100".
    computed=r"^(Weighted )?Total \[|\[[^][:]*: ?[^][\d\s][^][]*\] ?\|\d+$",
    most=r"\[[^][:]*: ?(\d(?:[\d., ]*\d)?)[^][]*\] ?\|\d+$",
    percent=r"(?i)(percent|prozent|pourcent|porcent)[^][]*\] ?\|\d+$",
    scale=r"\d (Complete/Incomplete|Text)\] ?\|\d+$",
    encoding="utf-16-le",
    separator="\t",
    quotes_all=True,
)
BRIGHTSPACE = Platform(
    "Brightspace",
    "To import the file in Brightspace, go to Grades → Import.",
    item=r" Points Grade( <.*>)?$| <[^<>:]+: ?\d[^<>]*>$",
    # In every language, the maximum is the first detail after the item's type.
    most=r" <[^<>:]+: ?(\d[\d.,]*(?: \d{3}\b[\d.,]*)?)[^<>]*>$",
    scale=r"(?i) <(Pass/?Fail|Select ?Box)\b[^<>]*>$",
    new="{title} Points Grade",
    above_maximum="Brightspace would lower this grade to the maximum.",
)
SAKAI = Platform(
    "Sakai",
    "To import the file in Sakai, go to Gradebook → Import / Export.",
    item=r"^[^*#].*\[[\d.,]+\]$",
    most=r"\[([\d.,]+)\]$",
    new="{title} [{most}]",
    feedback="* {title}",
    percent="",  # any column, because the export does not state this gradebook setting
    encoding="utf-8-sig",
    quotes_all=True,
)

END_OF_LINE = "endoflineindicator"
BLACKBOARD_USERNAME = 2
"""The index of Blackboard's username column, which follows the last name and first name."""


def detect_platform(header: Sequence[str], rows: Rows) -> Platform:
    """Detect which learning platform exported a gradebook, from its headings and cells.

    Raises Unreadable if the platform is unknown or a column that it requires is missing.
    """
    keys, meanings = [*map(normalise, header)], {*map(meaning_of, header)}

    def has_items(platform: Platform) -> bool:
        return any(re.search(platform.item, heading) for heading in header)

    is_canvas = keys[:2] == ["student", "id"] or keys[:3] == ["lastname", "firstname", "id"]
    if is_canvas or ("id" in keys[1:3] and "sisloginid" in keys):
        _require_column(canvas_section(header) is not None, CANVAS, "the Section column")
        return CANVAS
    has_end = end_of_line(header, rows) is not None
    if has_end or has_items(BRIGHTSPACE):
        _require_column(has_end, BRIGHTSPACE, "the End-of-Line Indicator column")
        has_ids = {"username", "orgdefinedid"} & {*keys} or brightspace_ids(header, rows)
        _require_column(bool(has_ids), BRIGHTSPACE, "a Username or OrgDefinedId column")
        return BRIGHTSPACE
    if has_items(BLACKBOARD) or {"lastaccess", "availability"} <= {*keys}:
        # A full export in any language has six columns before its first grade column.
        first = next((at for at, one in enumerate(header) if re.search(BLACKBOARD.item, one)), 0)
        _require_column(Meaning.LOGIN in meanings or first >= 6, BLACKBOARD, "the Username column")
        return BLACKBOARD
    if has_items(SAKAI) or keys[:2] in (["studentid", "studentname"], ["studentid", "name"]):
        return SAKAI
    if moodle.is_worksheet(header, rows):
        has_time = moodle.read_worksheet(header, rows).modified is not None
        _require_column(has_time, WORKSHEET, "the columns “Grade” and “Last modified (grade)”")
        return WORKSHEET
    has_emails = any(is_email_column(column_of(rows, at)) for at in range(len(header)))
    if Meaning.EMAIL in meanings or has_emails or moodle.has_known_items(header):
        return MOODLE
    raise Unreadable(
        "This does not look like a gradebook export from Canvas, Moodle, Blackboard, Brightspace or"
        " Sakai. Export the grades from your learning platform and upload that file unchanged."
    )


def canvas_section(header: Sequence[str]) -> int | None:
    """Return the index of Canvas's Section column, the last column that describes a person."""
    keys = [*map(normalise, header)]
    if "section" in keys:
        return keys.index("section")
    ids = ("sisloginid", "integrationid", "rootaccount")
    after = max((at + 1 for at, one in enumerate(keys) if one in ids), default=len(keys))
    is_translated = keys[0] not in ("student", "lastname") and after < len(keys)
    return after if is_translated and not re.search(CANVAS.item, header[after]) else None


def end_of_line(header: Sequence[str], rows: Rows) -> int | None:
    """Return the index of Brightspace's End-of-Line Indicator column, whose cells are all `#`."""
    keys, last = [*map(normalise, header)], len(header) - 1
    if END_OF_LINE in keys:
        return keys.index(END_OF_LINE)
    return last if set(values_in(column_of(rows, last))) == {"#"} else None


def brightspace_ids(header: Sequence[str], rows: Rows) -> list[int]:
    """Return the indexes of Brightspace's student number and username columns.

    These columns come first, and their cells start with `#`.
    """
    columns = (values_in(column_of(rows, at)) for at in range(min(2, len(header) - 1)))
    return [at for at, cells in enumerate(columns) if {text[0] for text in cells} == {"#"}]


def _require_column(is_present: bool, platform: Platform, needed: str) -> None:
    if not is_present:
        raise Unreadable(
            f"{platform.name} requires {needed}, which this file does not have. Export the grades"
            " again and upload the file unchanged."
        )
