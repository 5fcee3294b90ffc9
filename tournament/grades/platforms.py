"""How each learning platform writes its file of grades, and how it wants it back."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from tournament.rosters.headings import Meaning, key, meaning_of
from tournament.rosters.table import Unreadable


@dataclass(frozen=True)
class Platform:
    """`item`, `computed` and `most` are patterns of headings."""

    name: str
    how: str  # the file gets back in
    item: str  # a column of grades
    computed: str = "(?!)"  # one that cannot be filled
    most: str = "(?!)"  # its maximum
    new: str = ""  # the heading that makes an item
    feedback: str = ""  # the heading of its comments
    encoding: str = "utf-8"
    separator: str = ","
    quotes_all: bool = False


CANVAS = Platform(
    "Canvas",
    "Grades → Import.",
    item=r"\(\d+\)$",
    computed=r"(Current|Final|Override) (Score|Grade|Points|Status)",
    new="{title}",
)
MOODLE = Platform(
    "Moodle's gradebook",
    "Grades → Import. Map the e-mail address to useremail, and both the grade and its feedback to"
    " the item. A grade that comes in so can no longer be edited in the assignment.",
    item=r"\((Real|Punkte|Brut|Reale|Cijfer)\)$",
    computed=r"(?i)^[^:]*(total|gesamt|summe)|\((Percentage|Letter|Prozent\w*|Note\w*)\)$"
    "|downloaded|geladen|téléchargement|descarga",
    new="{title}",
    feedback="{title} feedback",
)
WORKSHEET = Platform(
    "Moodle's grading worksheet",
    "The assignment → Upload grading worksheet.",
    item=r"^(Grade|Bewertung|Note|Calificación)$",
)
BLACKBOARD = Platform(
    "Blackboard",
    "Grade Center → Work Offline → Upload.",
    item=r"\|\d+$",
    computed=r"^(Weighted )?Total \[|: (up to|bis zu) ",
    most=r"\[[^]:]*: ([\d.,]+)",
    encoding="utf-16-le",
    separator="\t",
    quotes_all=True,
)
BRIGHTSPACE = Platform(
    "Brightspace",
    "Grades → Import.",
    item=r" Points Grade( <.*>)?$",
    most=r"MaxPoints:([\d.,]+)",
    new="{title} Points Grade",
)
SAKAI = Platform(
    "Sakai",
    "Gradebook → Import / Export.",
    item=r"^[^*#].*\[[\d.,]+\]$",
    most=r"\[([\d.,]+)\]$",
    new="{title} [{most}]",
    feedback="* {title}",
    encoding="utf-8-sig",
    quotes_all=True,
)

END_OF_LINE = "endoflineindicator"
PARTICIPANT = re.compile(r"(Participant|Teilnehmer)\D{0,5}\d+")


def platform_of(header: Sequence[str], first_cells: Sequence[str]) -> Platform:
    """By the headings, and the first cell of each row. Raises Unreadable."""
    keys, meanings = [*map(key, header)], {*map(meaning_of, header)}

    def has_items(platform: Platform) -> bool:
        return any(re.search(platform.item, heading) for heading in header)

    if keys[:2] == ["student", "id"] or keys[:3] == ["lastname", "firstname", "id"]:
        _need("section" in keys, CANVAS, "the column Section")
        return CANVAS
    if END_OF_LINE in keys or has_items(BRIGHTSPACE):
        _need(END_OF_LINE in keys, BRIGHTSPACE, "the column End-of-Line Indicator")
        _need(bool({"username", "orgdefinedid"} & {*keys}), BRIGHTSPACE, "Username or OrgDefinedId")
        return BRIGHTSPACE
    if has_items(BLACKBOARD) or {"lastaccess", "availability"} <= {*keys}:
        _need(Meaning.LOGIN in meanings, BLACKBOARD, "the column Username")
        return BLACKBOARD
    if any(map(PARTICIPANT.fullmatch, first_cells)):
        changed = re.search(r"\((grade|Bewertung|note|calificación)\)", " ".join(header))
        _need(bool(changed), WORKSHEET, "the column Last modified (grade)")
        return WORKSHEET
    if has_items(SAKAI) or keys[:2] in (["studentid", "studentname"], ["studentid", "name"]):
        return SAKAI
    if Meaning.EMAIL in meanings or has_items(MOODLE):
        return MOODLE
    raise Unreadable(
        "This is no file of grades from Canvas, Moodle, Blackboard, Brightspace or Sakai. Export"
        " the grades there, and upload that file as it is."
    )


def _need(has: bool, platform: Platform, what: str) -> None:
    if not has:
        raise Unreadable(f"{platform.name} takes no file without {what}. Export it again.")
