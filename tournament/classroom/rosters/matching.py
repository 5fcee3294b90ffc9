"""Matching the people and teams in an imported roster to the course's, without the database."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import count

from tournament.classroom.tables.identifiers import IDENTIFIERS, without_leading_zeros
from tournament.classroom.tables.import_questions import Questions, examples
from tournament.classroom.tables.person_index import (
    ACCOUNT_EMAIL,
    TYPED_EMAIL,
    USERNAME,
    Hit,
    PersonIndex,
    people_of,
)
from tournament.classroom.tables.team_cells import DATE, is_numbered, team_key, with_suffix
from tournament.domain.accounts.name_search import likeness
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment

from .row_parser import Line, LineAction
from .team_grouping import unnamed_teams


@dataclass(frozen=True)
class CourseState:
    people: Sequence[Enrolment]
    teams: dict[str, Team]  # by normalised current and former name
    members: Mapping[int, set[int]]  # user IDs by team ID
    with_submissions: set[int]  # team IDs
    max_team_size: int


def match_people(
    lines: Sequence[Line], index: PersonIndex, questions: Questions
) -> dict[Line, Enrolment]:
    """Return the existing enrolment that each roster line refers to, if any.

    No enrolment is matched to more than one line. Merged accounts are left to `match_merged`.
    """
    found: dict[Line, Enrolment] = {}
    matched: set[Enrolment] = set()

    def match(field: str, search: Callable[[str], list[Hit]]) -> None:
        for line in lines:
            hits = search(getattr(line, field))
            if len(people_of(hits)) != 1 or hits[0].merge:
                continue
            if line not in found and (person := hits[0].person) not in matched:
                found[line] = person
                matched.add(person)

    by_id = {one.lti_id: [Hit(one, one.lti_id)] for one in sorted(index.people, key=_rank)}
    match("lti_id", lambda lti_id: by_id.get(lti_id, []) if lti_id else [])
    for field in IDENTIFIERS:
        match(field, partial(_find_preferred, index, field))
    match("email", partial(index.find, ACCOUNT_EMAIL))
    for field in ("login", "number"):
        match(field, partial(index.find, field, simplify=without_leading_zeros))
    return {line: one for line, one in found.items() if _confirm_person(line, one, questions)}


def match_typed(
    lines: Sequence[Line], known: Mapping[Line, Enrolment], index: PersonIndex, questions: Questions
) -> dict[Line, Enrolment]:
    """Match the other lines to accounts that typed their address or login, if staff agree."""
    matched, found = set(known.values()), {}
    for line in lines:
        if line in known or line.action != LineAction.IMPORT:
            continue
        hits = index.find(TYPED_EMAIL, line.email) or index.find(USERNAME, line.login)
        for person, _, merge in hits:
            if not (merge or person.on_roster or person.has_left or person in matched):
                found[line] = person
                matched.add(person)
    if not found:
        return {}
    pairs = (f"{one.user.username} ({line.email or line.login})" for line, one in found.items())
    answer = questions.ask(
        "unconfirmed-accounts",
        "the unconfirmed accounts",
        "Some accounts match this list only by an unconfirmed address or a username:"
        f" {examples(pairs)}.",
        {
            "invite": "Wait until they confirm their address or use their invitation",
            "link": "I know that these accounts belong to these people: link them now",
        },
        "invite",
    )
    return found if answer == "link" else {}


def skip_ambiguous(lines: Iterable[Line], index: PersonIndex) -> set[Enrolment]:
    """Skip the unmatched lines whose identifier belongs to several people. Return those people."""
    candidates: set[Enrolment] = set()
    for line in lines:
        for field, value in line.keys:
            people = people_of(_find_preferred(index, field, value))
            if len(people) > 1 and line.action == LineAction.IMPORT:
                candidates.update(people)
                line.action = LineAction.SKIP
                line.reason = (
                    f"could be {' or '.join(map(str, people))}, who have the same"
                    f" {IDENTIFIERS[field]}"
                )
    return candidates


def _find_preferred(index: PersonIndex, field: str, value: str) -> list[Hit]:
    """Search for an identifier. Prefer people on the roster, and then those who have not left."""
    hits = index.find(field, value)
    best = max((_rank(hit.person) for hit in hits), default=None)
    return [hit for hit in hits if _rank(hit.person) == best]


def _rank(person: Enrolment) -> tuple[bool, bool]:
    return person.on_roster, not person.has_left


def _confirm_person(line: Line, person: Enrolment, questions: Questions) -> bool:
    """Return True if the roster line really describes this enrolled person.

    If both the name and the email address differ, the instructor is asked to confirm. Otherwise a
    mistyped or reused student number could give one person's enrolment to another.
    """
    name = f"{person.first_name} {person.last_name}".strip()
    is_other_address = line.email and person.email and line.email != person.email
    if not (is_other_address and name and line.name) or likeness(line.name, name):
        return True
    if line.email == person.user.proved_address or (line.lti_id and line.lti_id == person.lti_id):
        return True
    answer = questions.ask(
        f"identity-{line.id}",
        f"line {line.line}",
        f"Line {line.line}: {line.name} ({line.email}) has the same login or student number as"
        f" {person} ({person.email}).",
        {"same": "Same person: update the name and email address", "skip": "Leave this line out"},
    )
    if answer != "same":
        line.action = LineAction.SKIP if answer else LineAction.ASK
        line.reason = f"has the same login or student number as {person}"
    return answer == "same"


class TeamMatcher:
    def __init__(
        self, state: CourseState, known: Mapping[Line, Enrolment], questions: Questions
    ) -> None:
        self._state, self._questions = state, questions
        self._listed = {person.user_id for person in known.values()}
        self._by_number = {team_key(key): team for key, team in state.teams.items()}
        self._sizes = Counter(team_key(one.roster_team) for one in state.people if not one.has_left)
        self.previous = {
            line: person.roster_team
            for line, person in known.items()
            if person.roster_team and not person.has_left
        }

    def match(self, lines: Sequence[Line], names: Mapping[Line, str]) -> dict[Line, str]:
        """Return each line's team name, spelled like the existing team's name if one matches."""
        groups: dict[str, list[Line]] = defaultdict(list)
        for line, name in names.items():
            groups[name].append(line)
        taken = {*self._by_number, *map(team_key, groups)}
        chosen = self._renamed(groups)
        chosen |= self._resolve_name_clashes(
            {n: g for n, g in groups.items() if n not in chosen}, taken
        )
        found = {}
        for name, members in groups.items():
            spelling = chosen.get(name) or self._spelling(name)
            for line in members:
                before = self.previous.get(line, "")
                is_same = team_key(before) == team_key(spelling)
                if not is_same and before not in groups and _lost_zeros(before, name):
                    line.notes.append(f"“{name}” is read as the team “{before}”")
                    is_same = True
                found[line] = before if is_same else spelling
        return found | self._name_teams(unnamed_teams(lines, self._state.max_team_size), taken)

    def _existing(self, name: str) -> Team | None:
        return self._state.teams.get(same_name_key(name)) or self._by_number.get(team_key(name))

    def _spelling(self, name: str) -> str:
        team = self._existing(name)
        return team.name if team and same_name_key(name) not in self._state.teams else name

    def _renamed(self, groups: Mapping[str, Sequence[Line]]) -> dict[str, str]:
        """Find teams that have the same members as before but a new name in the roster.

        Returns a mapping from new name to old name. It includes only the cases in which the members
        stay in their existing team, rather than move to a new one.
        """
        origins = {
            name: Counter(self.previous[line] for line in members if line in self.previous)
            for name, members in groups.items()
        }
        claims = Counter(
            key for name, olds in origins.items() for key in {*map(team_key, [name, *olds])}
        )
        kept, doubtful = {}, {}
        for name, olds in origins.items():
            old = next(iter(olds), "")
            if len(olds) != 1 or team_key(old) == team_key(name) or claims[team_key(old)] > 1:
                continue
            base, bracket, _ = old.rpartition(" (")
            team = self._existing(old)
            has_suffix = bracket and team_key(base) == team_key(name)  # from an earlier import
            if has_suffix or (_lost_zeros(old, name) and not self._existing(name)):
                kept[name] = old
            elif (
                team
                and not self._existing(name)
                and 2 * olds[old] > self._sizes[team_key(old)]
                and (team.pk in self._state.with_submissions or DATE.fullmatch(name))
            ):
                doubtful[name] = old
        if doubtful:
            answer = self._questions.ask(
                "renamed-teams",
                f"the team “{next(iter(doubtful))}”",
                "Some teams have the same members as before, but a different name:"
                f" {examples(f'“{old}” is now “{name}”' for name, old in doubtful.items())}.",
                {
                    "keep": "Keep the existing teams, with their names and submissions",
                    "move": "Move the members to new teams, without their submissions",
                },
                "keep",
            )
            kept |= doubtful if answer == "keep" else {}
        return kept

    def _resolve_name_clashes(
        self, groups: Mapping[str, Sequence[Line]], taken: set[str]
    ) -> dict[str, str]:
        """Ask whether to merge imported teams into same-named teams whose members are not listed.

        If the instructor declines, return an unused name for each such imported name.
        """
        names = [
            name
            for name, lines in groups.items()
            if len(lines) > 1
            and (team := self._existing(name))
            and (members := self._state.members.get(team.pk))
            and members.isdisjoint(self._listed)
            and not any(team_key(self.previous.get(line, "")) == team_key(name) for line in lines)
        ]
        if not names:
            return {}
        answer = self._questions.ask(
            "existing-teams",
            f"the team “{names[0]}”",
            f"Some teams already exist, with members who are not on this list: {examples(names)}.",
            {
                "join": "Add these people to the existing teams (they will see those teams' code)",
                "separate": "Create separate teams",
            },
            "" if any(map(is_numbered, names)) else "join",
        )
        if answer != "separate":
            return {}
        suffixes = {name: filter(None, [groups[name][0].section]) for name in names}
        return {
            name: _first_free(
                (with_suffix(name, str(one)) for part in (first, count(2)) for one in part), taken
            )
            for name, first in suffixes.items()
        }

    def _name_teams(self, teams: Sequence[Sequence[Line]], taken: set[str]) -> dict[Line, str]:
        """Give each unnamed team its name from the last import, or else an unused "Team N" name."""
        found: dict[Line, str] = {}
        numbers = (f"Team {number}" for number in count(1))
        reused: set[str] = set()
        for team in teams:
            olds = Counter(self.previous[line] for line in team if line in self.previous)
            name = next((old for old, _ in olds.most_common() if old not in reused), "")
            reused.add(name)
            found |= dict.fromkeys(team, name or _first_free(numbers, taken))
        return found


def _lost_zeros(old: str, new: str) -> bool:
    """Return True if a spreadsheet would rewrite `old` as `new`, as with 1.10 and 1.1."""
    return bool(re.fullmatch(r"\d+[.,]\d+", old)) and old != new == old.rstrip("0")


def _first_free(names: Iterable[str], taken: set[str]) -> str:
    name = next(name for name in names if team_key(name) not in taken)
    taken.add(team_key(name))
    return name
