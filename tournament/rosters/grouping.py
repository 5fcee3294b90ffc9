"""Which of a list's groups are teams, and what they are called."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from django.core.exceptions import ValidationError

from tournament.accounts.names import clean_title, same_name_key
from tournament.agents.models import MAX_TEAM_NAME
from tournament.agents.services.teams import MAX_MEMBERS

from .headings import Meaning
from .lines import Line


def teams_of(lines: Sequence[Line], meanings: Sequence[Meaning]) -> dict[int, str]:
    """By line, the name of the student's team, if they have one; lines get notes on what is odd."""
    several = Meaning.GROUPS in meanings
    if not several and Meaning.TEAM not in meanings:
        return {}
    students = [line for line in lines if line.group and not line.is_staff]
    groups = {line.line: _groups(line, several) for line in students}
    sizes = Counter(key for names in groups.values() for key in names)
    found = {}
    for line in students:
        names = groups[line.line]
        small = [key for key in names if sizes[key] <= MAX_MEMBERS]
        if small:
            found[line.line] = names[min(small, key=lambda key: ("team" not in key, sizes[key]))]
        elif names:
            line.notes.append(
                f"“{line.group}” has more than {MAX_MEMBERS} people, so it is no team"
            )
        if len(small) > 1:
            line.notes.append(f"of “{line.group}” the team is taken to be {found[line.line]}")
    return found


def _groups(line: Line, several: bool) -> dict[str, str]:
    """Names by their keys."""
    found = {}
    for text in map(str.strip, line.group.split(",") if several else [line.group]):
        try:
            name = clean_title(f"Team {text}" if text.isdigit() else text, longest=MAX_TEAM_NAME)
            found[same_name_key(name)] = name
        except ValidationError as error:
            line.notes.append(f"“{text}” makes no team. {error.messages[0].rstrip('.')}")
    return found
