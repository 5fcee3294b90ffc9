"""How each learning platform writes its file of grades, and how it wants it back."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from tournament.classroom.rosters.headings import Meaning, key, meaning_of
from tournament.classroom.rosters.table import Rows, Unreadable

from . import moodle
from .cells import column_of, holds_emails, values_in


@dataclass(frozen=True)
class Platform:
    """`item`, `computed` and `most` are patterns of headings."""

    name: str
    how: str  # the file gets back in
    item: str = "(?!)"  # a column of grades; `moodle` finds Moodle's
    computed: str = "(?!)"  # one that cannot be filled
    most: str = "(?!)"  # its maximum
    new: str = ""  # the heading that makes an item
    feedback: str = ""  # the heading of its comments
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
    "To import the file in Moodle, go to Grades → Import. Map the email address column to"
    " “useremail”, and map the grade and feedback columns to the grade item. Grades imported this"
    " way can no longer be edited in the assignment.",
    new="{title}",
    feedback="{title} feedback",
)
WORKSHEET = Platform(
    "Moodle's grading worksheet",
    "To import the file in Moodle, open the assignment and choose Upload grading worksheet.",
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
    percent="",  # a setting of the whole gradebook, which the export does not state
    encoding="utf-8-sig",
    quotes_all=True,
)

END_OF_LINE = "endoflineindicator"
BLACKBOARD_USERNAME = 2
"""Blackboard's position of the username, after the two names."""


def platform_of(header: Sequence[str], rows: Rows) -> Platform:
    """Recognise the platform by the headings and the cells. Raises Unreadable."""
    keys, meanings = [*map(key, header)], {*map(meaning_of, header)}

    def has_items(platform: Platform) -> bool:
        return any(re.search(platform.item, heading) for heading in header)

    is_canvas = keys[:2] == ["student", "id"] or keys[:3] == ["lastname", "firstname", "id"]
    if is_canvas or ("id" in keys[1:3] and "sisloginid" in keys):
        _need(canvas_section(header) is not None, CANVAS, "the Section column")
        return CANVAS
    has_end = end_of_line(header, rows) is not None
    if has_end or has_items(BRIGHTSPACE):
        _need(has_end, BRIGHTSPACE, "the End-of-Line Indicator column")
        has_ids = {"username", "orgdefinedid"} & {*keys} or brightspace_ids(header, rows)
        _need(bool(has_ids), BRIGHTSPACE, "a Username or OrgDefinedId column")
        return BRIGHTSPACE
    if has_items(BLACKBOARD) or {"lastaccess", "availability"} <= {*keys}:
        # A full export in an unknown language has six columns before its first grade.
        first = next((at for at, one in enumerate(header) if re.search(BLACKBOARD.item, one)), 0)
        _need(Meaning.LOGIN in meanings or first >= 6, BLACKBOARD, "the Username column")
        return BLACKBOARD
    if has_items(SAKAI) or keys[:2] in (["studentid", "studentname"], ["studentid", "name"]):
        return SAKAI
    if moodle.is_worksheet(header, rows):
        has_time = moodle.read_worksheet(header, rows).modified is not None
        _need(has_time, WORKSHEET, "the columns “Grade” and “Last modified (grade)”")
        return WORKSHEET
    has_emails = any(holds_emails(column_of(rows, at)) for at in range(len(header)))
    if Meaning.EMAIL in meanings or has_emails or moodle.has_known_items(header):
        return MOODLE
    raise Unreadable(
        "This does not look like a gradebook export from Canvas, Moodle, Blackboard, Brightspace or"
        " Sakai. Export the grades from your learning platform and upload that file unchanged."
    )


def canvas_section(header: Sequence[str]) -> int | None:
    """Return the Section column, which is the last one about a person."""
    keys = [*map(key, header)]
    if "section" in keys:
        return keys.index("section")
    ids = ("sisloginid", "integrationid", "rootaccount")
    after = max((at + 1 for at, one in enumerate(keys) if one in ids), default=len(keys))
    is_translated = keys[0] not in ("student", "lastname") and after < len(keys)
    return after if is_translated and not re.search(CANVAS.item, header[after]) else None


def end_of_line(header: Sequence[str], rows: Rows) -> int | None:
    """Return Brightspace's End-of-Line Indicator column, in which every cell is `#`."""
    keys, last = [*map(key, header)], len(header) - 1
    if END_OF_LINE in keys:
        return keys.index(END_OF_LINE)
    return last if set(values_in(column_of(rows, last))) == {"#"} else None


def brightspace_ids(header: Sequence[str], rows: Rows) -> list[int]:
    """Return the leading columns with a student number or username. Their cells start with `#`."""
    columns = (values_in(column_of(rows, at)) for at in range(min(2, len(header) - 1)))
    return [at for at, cells in enumerate(columns) if {text[0] for text in cells} == {"#"}]


def _need(has: bool, platform: Platform, what: str) -> None:
    if not has:
        raise Unreadable(
            f"{platform.name} requires {what}, which this file does not have. Export the grades"
            " again and upload the file unchanged."
        )
