"""Deciding which of the groups in a roster are teams, and choosing the team names."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby

from django.core.exceptions import ValidationError

from tournament.classroom.tables.headings import Meaning, normalise
from tournament.classroom.tables.import_questions import Questions, examples, field_name
from tournament.classroom.tables.team_cells import is_numbered, team_key, with_suffix
from tournament.core.plurals import counted
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.agents.models import MAX_TEAM_NAME
from tournament.domain.courses.models import TEAM_SIZE

from .row_parser import Line


def team_names(
    lines: Sequence[Line],
    meanings: Sequence[Meaning],
    questions: Questions | None = None,
    previous: Mapping[Line, str] | None = None,
    max_size: int = TEAM_SIZE,
) -> dict[Line, str]:
    """Return the team name of each student who has a team, and add warnings to the roster `lines`.

    `previous` has the team names that the last import gave these people.
    """
    several = Meaning.GROUPS in meanings
    students = [line for line in lines if line.team and not line.is_staff]
    questions, previous = questions or Questions(), previous or {}
    listed = {line: [line.team] for line in students}
    if several:
        listed = _split_lists(students, questions, previous, max_size)
    groups = {line: _groups(line, names) for line, names in listed.items()}
    if not several:
        _separate_sections(groups, questions, previous)
    sizes = Counter(key for names in groups.values() for key in names)
    spellings: dict[str, str] = {}
    found = {}
    for line, names in groups.items():
        small = [key for key in names if sizes[key] <= max_size]
        if small:
            best = min(small, key=lambda key: ("team" not in key, sizes[key]))
            found[line] = spellings.setdefault(best, names[best])
            if same_name_key(found[line]) != same_name_key(names[best]):
                line.notes.append(f"“{names[best]}” is read as the team “{found[line]}”")
        elif names:
            line.notes.append(
                f"“{line.team}” has more than {max_size} {'person' if max_size == 1 else 'people'},"
                " so it is not imported as a team"
            )
        if len(small) > 1:
            line.notes.append(
                f"“{line.team}” lists several groups; {found[line]} is used as the team"
            )
    return found


def unnamed_teams(lines: Sequence[Line], max_size: int = TEAM_SIZE) -> list[list[Line]]:
    """Group the students who are listed together in a row that names no team."""
    by_row = defaultdict(list)
    for line in lines:
        for row in line.shared_rows if not (line.team or line.is_staff) else ():
            by_row[row].append(line)
    teams = []
    while by_row:
        team = by_row.pop(next(iter(by_row)))
        for line in team:  # `team` grows as rows with a common member are merged
            team += [mate for row in line.shared_rows for mate in by_row.pop(row, [])]
        team = [*dict.fromkeys(team)]
        if len(team) <= max_size:
            teams.append(team)
            continue
        for line in team:
            line.notes.append(
                f"no team is created, because a team can have at most {counted(max_size, 'member')}"
            )
    return teams


def _separate_sections(
    groups: dict[Line, dict[str, str]], questions: Questions, previous: Mapping[Line, str]
) -> None:
    """Ask the instructor whether a team name used in several class sections means one team.

    If the teams are separate, append the section to their names in `groups`.
    """
    names = {line: name for line, found in groups.items() for name in found.values()}
    members = defaultdict(list)
    for line, name in names.items():
        if line.section:
            members[team_key(name)].append(line)
    shared = {key: team for key, team in members.items() if len(_sections(team)) > 1}
    if not shared:
        return
    first = next(iter(shared.values()))
    answer = questions.ask(
        "sections",
        f"the team “{names[first[0]]}”",
        "Some team names occur in more than one section:"
        f" {examples(names[team[0]] for team in shared.values())}.",
        {
            "separate": "Each section has its own teams, such as"
            f" “{with_suffix(names[first[0]], first[0].section)}”",
            "together": "People with the same team name form one team, even in different sections",
        },
        _section_default(shared, len(members), previous),
    )
    for key, team in members.items() if answer == "separate" else ():
        # Every numbered team gets the suffix, so that a later import cannot change its name.
        for line in team if key in shared or is_numbered(key) else ():
            name = with_suffix(names[team[0]], line.section)
            groups[line] = {team_key(name): name}


def _sections(lines: Sequence[Line]) -> Counter[str]:
    return Counter(team_key(line.section) for line in lines)


def _section_default(
    shared: Mapping[str, Sequence[Line]], team_count: int, previous: Mapping[Line, str]
) -> str:
    for key, team in shared.items():
        before = {line: team_key(previous[line]) for line in team if line in previous}
        if any(name.startswith(f"{key} (") for name in before.values()):
            return "separate"
        if len(_sections([line for line, name in before.items() if name == key])) > 1:
            return "together"
    has_full_teams = [min(_sections(team).values()) > 1 for team in shared.values()]
    if all(has_full_teams):
        return "separate" if all(map(is_numbered, shared)) else ""
    is_exception = 2 * len(shared) < team_count and not any(has_full_teams)
    return "together" if is_exception or not any(map(is_numbered, shared)) else ""


def _split_lists(
    lines: Sequence[Line], questions: Questions, previous: Mapping[Line, str], max_size: int
) -> dict[Line, list[str]]:
    """Split each line's comma-separated list of groups.

    If adjacent groups have the same members, ask the instructor if they are one name with a comma.
    """
    parts = {line: line.team.split(",") for line in lines}
    members = defaultdict(set)
    for line, texts in parts.items():
        for text in texts:
            members[text.strip()].add(line)
    is_one: dict[str, bool] = {}
    found: dict[Line, list[str]] = defaultdict(list)
    for line, texts in parts.items():
        for people, neighbours in groupby(texts, key=lambda text: members[text.strip()]):
            run = list(neighbours)
            whole = ",".join(run).strip()
            if len(run) > 1 and len(people) <= max_size and whole not in is_one:
                before = {team_key(previous[one]) for one in people if one in previous}
                is_one[whole] = _is_one_group(whole, before, questions)
            found[line] += [whole] if is_one.get(whole) else run
    return found


def _is_one_group(text: str, previous_teams: set[str], questions: Questions) -> bool:
    parts = [part.strip() for part in text.split(",")]
    # Moodle lists a person's groups in alphabetical order.
    default = "several" if parts == sorted(parts, key=normalise) else "one"
    if team_key(text) in previous_teams:
        default = "one"
    elif previous_teams.intersection(map(team_key, parts)):
        default = "several"
    answer = questions.ask(
        field_name("comma", text),
        f"“{text}”",
        f"Is “{text}” one group, or a list of groups that have the same members?",
        {"one": "One group, whose name has a comma", "several": "A list of groups"},
        default,
    )
    return answer == "one"


def _groups(line: Line, names: Sequence[str]) -> dict[str, str]:
    """Return the names of a roster line's groups, as `{team_key(name): name}`.

    A name that is not allowed as a team name is skipped, and a warning is added to `line.notes`.
    """
    found = {}
    for text in map(str.strip, names):
        number = text.removesuffix(".0").removesuffix(",0")
        try:
            name = clean_title(
                f"Team {number}" if number.isdigit() else text, max_length=MAX_TEAM_NAME
            )
            found[team_key(name)] = name
        except ValidationError as error:
            line.notes.append(f"“{text}” is not a valid team name. {error.messages[0].rstrip('.')}")
    return found
