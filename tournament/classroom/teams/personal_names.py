"""Finding the teams that are named after people, and giving them neutral names."""

from __future__ import annotations

import re
import secrets
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet, Subquery
from django.utils.text import slugify

from tournament.classroom.tables.headings import normalise
from tournament.core.cache import cached
from tournament.core.database.counts import count_of
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.accounts.name_search import name_words
from tournament.domain.accounts.names import same_name_key
from tournament.domain.accounts.personal_names import (
    TEAM_WORDS,
    are_team_names,
    is_numbered_group,
    looks_personal,
    neutral_name,
)
from tournament.domain.agents.models import CourseEvent, ImportedSubmitter, Membership, Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import Course, Enrolment

from . import membership, stored_names

_FILLERS = TEAM_WORDS | {"and", "s", "the"}
_MIN_NUMBER_LENGTH = 4  # A shorter number is more likely a team's.
_MIN_WORD_LENGTH = 3  # A shorter part of a name, such as "de", identifies nobody.


class People:
    """The names, logins, addresses and numbers of some people, to look for in team names."""

    def __init__(self, people: Iterable[Enrolment]) -> None:
        self._identifiers: set[str] = set()
        self._names: dict[str, list[set[str]]] = defaultdict(list)  # by each of their words
        for one in people:
            self._add(one)

    def _add(self, person: Enrolment) -> None:
        names = [f"{person.first_name} {person.last_name}"]
        values = [person.login, person.number, person.number.lstrip("0"), person.email]
        if person.user_id and not (person.user.is_placeholder or person.user.is_demo):
            names.append(person.user.get_full_name())
            values += [person.user.username, person.user.address]
        values += [value.partition("@")[0] for value in values]
        for words in filter(None, map(name_words, names)):
            values += ["".join(words[at:] + words[:at]) for at in range(len(words))]
            values += [words[0][0] + words[-1]] if len(words) > 1 else []  # a login, as in "bmarsh"
            for word in words if len(words) > 1 else ():
                self._names[word].append(set(words))
        joined = ("".join(name_words(value)) for value in values)
        self._identifiers.update(
            one for one in joined if one and (len(one) >= _MIN_NUMBER_LENGTH or not one.isdigit())
        )

    def are_in(self, name: str) -> bool:
        """Return True if `name` is an identifier, or has a number or two names of one person."""
        if is_numbered_group(name):
            return False
        words = name_words(name)
        whole = {"".join(words), "".join(word for word in words if word not in _FILLERS)}
        numbers = {word for word in words if re.search(r"\d", word)}
        return not self._identifiers.isdisjoint(whole | numbers) or any(
            len(full.intersection(words)) > 1
            for word in words
            for full in self._names.get(word, ())
        )

    def share_a_word(self, name: str) -> bool:
        """Return True if `name` has anybody's given or family name, as "Keller's Owls" may."""
        words = set(name_words(name)) - _FILLERS
        words |= {word.removesuffix("s") for word in words}  # a possessive
        return any(len(word) >= _MIN_WORD_LENGTH and word in self._names for word in words)


def is_named_after(name: str, members: Sequence[Enrolment]) -> bool:
    """Return True if a team's name identifies one of its members, as "Marsh & Quill" does."""
    own = {word for one in members for word in name_words(_full_name(one))}
    own |= {f"{word}s" for word in own}
    words = set(name_words(name)) - _FILLERS
    has_a_name = any(len(word) >= _MIN_WORD_LENGTH for word in words & own)
    is_made_of_names = bool(words) and words <= own
    is_personal = (has_a_name or is_made_of_names) and not is_numbered_group(name)
    return is_personal or People(members).are_in(name)


def _full_name(person: Enrolment) -> str:
    """An enrolment that an import has only planned has no user yet."""
    return person.full_name if person.user_id else f"{person.first_name} {person.last_name}"


def shown_names(team: Team) -> list[str]:
    """Return the team's name, and the name in its URL if that is another one."""
    stem = re.sub(r"-\d{1,2}$", "", team.slug)
    return [team.name] if slugify(team.name) in (team.slug, stem) else [team.name, stem]


def named_after_people(course: Course) -> list[Team]:
    """Return the teams whose name or URL identifies a person, unless staff have confirmed it."""
    return _named_after_people(course, _teams_to_compare(course))


def count_named_after_people(course: Course) -> int:
    """Comparing a large class's names takes longer than the whole dashboard, so it is cached."""
    teams = _teams_to_compare(course)
    version = [(one.slug, one.name, one.is_name_confirmed, one.member_count) for one in teams]
    return cached(
        f"personal-names-{course.pk}", version, lambda: len(_named_after_people(course, teams))
    )


def _teams_to_compare(course: Course) -> list[Any]:
    submitters = ImportedSubmitter.objects.filter(team=OuterRef("pk"))
    members = Membership.objects.filter(team=OuterRef("pk"))
    teams = course.teams.filter(is_baseline=False)
    return list(teams.annotate(member_count=count_of(members), is_imported=Exists(submitters)))


def _named_after_people(course: Course, teams: Sequence[Any]) -> list[Team]:
    """`teams` is the result of `_teams_to_compare`."""
    own_team = Membership.objects.filter(course=course, user=OuterRef("user")).values("team")
    enrolled = course.enrolments.select_related("user").annotate(team_pk=Subquery(own_team))
    members: dict[int, list[Enrolment]] = defaultdict(list)
    for person in enrolled:
        members[person.team_pk].append(person)
    people, submitters = People(enrolled), defaultdict(list)
    imported = [one.private_name or one.former_key or one.name for one in teams if one.is_imported]
    rows = ImportedSubmitter.objects.filter(course=course).only("team", "key", "name")
    for row in rows if imported else ():
        submitters[row.team_id].append(row)
    has_team_names = are_team_names(imported)

    def is_personal(team: Any) -> bool:
        own = members[team.pk]
        if team.is_imported and not own and any(map(people.share_a_word, shown_names(team))):
            return True
        return _has_submitters_name(
            team, submitters[team.pk], has_members=bool(own), has_team_names=has_team_names
        ) or any(people.are_in(name) or is_named_after(name, own) for name in shown_names(team))

    return [team for team in teams if not team.is_name_confirmed and is_personal(team)]


def _has_submitters_name(
    team: Team, rows: Sequence[ImportedSubmitter], *, has_members: bool, has_team_names: bool
) -> bool:
    """Return True if an import named the team, or its URL, after somebody who submitted for it."""
    if not rows:
        return False
    has_first_slug = team.former_key and team.slug.startswith(slugify(team.former_key) or " ")
    for name in (team.name, *([team.former_key] if has_first_slug else [])):
        plain = re.sub(r" \([^()]+\)$| \d{1,2}$", "", name)
        listed = ImportedSubmitter.digest(sorted(map(normalise, plain.split(", "))))
        folder = ImportedSubmitter.digest(f"team:{same_name_key(plain)}")
        is_shortened = re.search(r" \+\d+$", name)  # as in Gradescope's "Ada Quill +2"
        is_submitter = is_shortened or any(one.name == listed for one in rows)
        is_folder = any(one.key == folder for one in rows)
        # Members' names are compared anyway.
        is_word_enough = not (has_members or (is_folder and has_team_names))
        if (is_submitter or is_folder) and looks_personal(name, single_words_too=is_word_enough):
            return True
    return False


@transaction.atomic
def give_neutral_name(*, team: Team, by: User) -> None:
    """Rename the team, also in `team` itself. Staff still see its earlier name beside the new one.

    Raises Refusal if the course is archived.
    """
    enrolment.lock(team.course_id)
    team.refresh_from_db()
    old_names = membership.store_names(neutral_names([team]), {team: team.known_as})
    _log(team, by, "Gave a team the neutral name ")  # locks a user, who comes before notifications
    stored_names.rename_in_notices(old_names)


def neutral_names(teams: Collection[Team]) -> dict[Team, str]:
    """Return an unused neutral name for each team. The caller must hold the course locks."""
    rows = Team.objects.filter(course__in={one.course_id for one in teams})
    taken = taken_names(rows)
    return {team: neutral_name(secrets.token_hex(), taken) for team in teams}


@transaction.atomic
def keep_name(*, team: Team, by: User) -> None:
    """Confirm that the team's name may be shown. Raises Refusal if the course is archived."""
    enrolment.lock(team.course_id)
    row = lock_team(team.pk)
    row.is_name_confirmed = team.is_name_confirmed = True
    row.save(update_fields=["is_name_confirmed"])
    _log(row, by, "Confirmed the team name ")


def create_roster_teams(
    course: Course, names: Sequence[str], personal: Collection[str], *, is_shown: bool
) -> dict[str, Team]:
    """Create the teams that a roster names, and return them by the `same_name_key` of that name.

    Those in `personal` get neutral names, unless staff have chosen that such a name `is_shown`. The
    caller must hold the lock on the course.
    """
    if not names:
        return {}
    taken = taken_names(course.teams.all()) | set(map(same_name_key, names))
    public = {
        neutral_name(secrets.token_hex(), taken)
        if name in personal and not is_shown
        else name: name
        for name in names
    }
    private = {name: given for name, given in public.items() if name != given}
    made = membership.create_empty_teams(course, list(public), private_names=private)
    chosen = [team.pk for team in made if team.name in personal]
    Team.objects.filter(pk__in=chosen).update(is_name_confirmed=True)
    return dict(zip(map(same_name_key, names), made, strict=True))


def taken_names(teams: QuerySet[Team]) -> set[str]:
    """Return the keys of the names that the teams have, or that imports know them by."""
    return {key for keys in teams.values_list("name_key", "former_key") for key in keys}


def _log(team: Team, by: User, start: str) -> None:
    columns = CourseEvent.columns(start + mention(team) + ".")
    CourseEvent.objects.create(course_id=team.course_id, actor=by, **columns)
