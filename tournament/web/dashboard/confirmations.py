"""The list of what an instructor should confirm about who is in the course, and what is shown.

An upgrade changes no access, name or rank by itself, so its doubtful cases wait here. Teams
without a listed student, and teams that students name after people, join the list at any time.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple

from django.db.models import QuerySet
from django.urls import reverse

from tournament.classroom.courses import lifecycle
from tournament.classroom.courses.access import Access
from tournament.classroom.rosters import unproved_links
from tournament.classroom.teams import personal_names, ranking
from tournament.core.database.counts import count_of
from tournament.core.database.prepared import fetch_prepared
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Ranking, Team
from tournament.domain.agents.ranking import has_roster
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.selectors import TodoItem

from .rows import members_of


class Choice(NamedTuple):
    """A button. `apply` takes one of a section's objects and the instructor."""

    key: str
    label: str
    apply: Callable[[Any, User], object]


class Row(NamedTuple):
    pk: int
    name: str
    url: str
    note: str


@dataclass(frozen=True)
class Section:
    """One kind of doubtful case. `find` returns a course's cases, and `describe` their rows."""

    key: str
    title: str
    text: str
    find: Callable[[Course], Sequence[Any]]
    describe: Callable[[Course, Sequence[Any]], list[Row]]
    choices: tuple[Choice, Choice]


def _open_course(course: Course) -> list[Course]:
    return [course] if course.has_unconfirmed_access and has_roster(course) else []


def _course_rows(course: Course, _: Sequence[Course]) -> list[Row]:
    return [Row(course.pk, course.name, reverse("course:settings"), Access.of(course).label)]


def _set_access(access: Access | None, course: Course, by: User) -> None:
    fields = access.course_fields() if access else {}
    lifecycle.change_course(course=course, by=by, has_unconfirmed_access=False, **fields)


def _team_rows(course: Course, teams: Sequence[Team]) -> list[Row]:
    members = members_of(course, [team.pk for team in teams])
    return [
        Row(one.pk, one.name, one.get_absolute_url(), ", ".join(map(_account, members[one.pk])))
        for one in teams
    ]


def _ranking_rows(course: Course, teams: Sequence[Team]) -> list[Row]:
    states = ("Ranked" if one.ranking == Ranking.UNCONFIRMED else "Unranked" for one in teams)
    rows = zip(_team_rows(course, teams), states, strict=True)
    return [row._replace(note=f"{state} for now · {row.note}") for row, state in rows]


def _rank(team: Team, by: User) -> None:
    ranking.set_ranking(team=team, ranks=True, by=by)
    ranking.play_missed(team=team, by=by)


def _person_rows(_: Course, people: Sequence[Enrolment]) -> list[Row]:
    return [
        Row(
            one.pk,
            str(one),
            one.get_absolute_url(),
            f"{one.get_role_display()} · the account {one.user.username} · {one.unproved_email}",
        )
        for one in people
    ]


def _account(person: Enrolment) -> str:
    is_plain = person.user.is_placeholder or str(person) == person.user.username
    return str(person) if is_plain else f"{person} ({person.user.username})"


SECTIONS = (
    Section(
        "access",
        "Open access with a roster",
        "The roster names the class, but others can still join or see this course. Making it"
        " private removes nobody.",
        _open_course,
        _course_rows,
        (
            Choice("private", "Make course private", partial(_set_access, Access.ROSTER)),
            Choice("keep", "Keep access", partial(_set_access, None)),
        ),
    ),
    Section(
        "ranking",
        "Teams without a listed student",
        "A ranked team counts in the others' marks, and plays any tournament that it has missed. An"
        " unranked team plays no further tournament. If a member is on the roster under another"
        " entry, link their account on that entry's page.",
        lambda course: list(ranking.undecided_teams(course)),
        _ranking_rows,
        (
            Choice("ranked", "Rank", _rank),
            Choice(
                "unranked",
                "Do not rank",
                lambda team, by: ranking.set_ranking(team=team, ranks=False, by=by),
            ),
        ),
    ),
    Section(
        "missed",
        "Teams that missed a tournament",
        "These teams are ranked now, but had no listed student when a tournament started. They can"
        " still play it, with the code that they had entered.",
        lambda course: list(ranking.listed_too_late(course)),
        _team_rows,
        (
            Choice("play", "Play missed tournaments", _rank),
            Choice(
                "skip",
                "Leave results as they are",
                lambda team, by: ranking.set_ranking(team=team, ranks=True, by=by),
            ),
        ),
    ),
    Section(
        "links",
        "People linked by an unconfirmed address",
        "These accounts may have got a roster entry or a role only by typing an address. Unlinking"
        " takes it back, and invites the person on the roster again.",
        lambda course: list(unproved_links.unproved_links(course)),
        _person_rows,
        (
            Choice("confirm", "Confirm", lambda one, by: unproved_links.confirm(person=one, by=by)),
            Choice("unlink", "Unlink", lambda one, by: unproved_links.unlink(person=one, by=by)),
        ),
    ),
    Section(
        "names",
        "Teams named after people",
        "Everyone who sees the results sees these names. With a neutral name, only the staff see"
        " the earlier one.",
        personal_names.named_after_people,
        _team_rows,
        (
            Choice(
                "neutral",
                "Use neutral name",
                lambda team, by: personal_names.give_neutral_name(team=team, by=by),
            ),
            Choice(
                "keep", "Keep name", lambda team, by: personal_names.keep_name(team=team, by=by)
            ),
        ),
    ),
)


def open_sections(course: Course) -> list[tuple[Section, list[Row]]]:
    found = ((section, section.find(course)) for section in SECTIONS)
    return [(section, section.describe(course, cases)) for section, cases in found if cases]


def find_choice(value: str) -> tuple[Section, Choice] | None:
    """Return the button with a value such as "names-keep"."""
    buttons = {f"{one.key}-{own.key}": (one, own) for one in SECTIONS for own in one.choices}
    return buttons.get(value)


def _counts(course: Course) -> dict[str, int]:
    """Return the number of cases by section, in fewer queries than `Section.find` would take."""
    ((undecided, missed, links),) = fetch_prepared(_stored_cases, course.pk)
    return {
        "access": len(_open_course(course)),
        "ranking": undecided,
        "missed": missed,
        "links": links,
        "names": personal_names.count_named_after_people(course),
    }


def _stored_cases(course: int) -> QuerySet[Course, Any]:
    return Course.objects.filter(pk=course).values_list(
        count_of(ranking.undecided_teams(course)),
        count_of(ranking.listed_too_late(course)),
        count_of(unproved_links.unproved_links(course)),
    )


def todo_items(course: Course) -> list[TodoItem]:
    """Return an item for each section with cases. Only ranks cannot wait, as they change marks."""
    counts = _counts(course)
    return [
        TodoItem(
            section.title,
            f"{reverse('dashboard:confirm')}#{section.key}",
            link=f"Review {counted(count, 'case')}",
            can_wait=bool(course.archived_at) or section.key not in ("ranking", "missed"),
        )
        for section in SECTIONS
        if (count := counts[section.key])
    ]
