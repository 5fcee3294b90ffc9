"""Baseline teams: a course's reference opponents, which have no members and are not ranked."""

from __future__ import annotations

from itertools import count

from django.db import transaction
from django.db.models import Exists, OuterRef, QuerySet

from pacman_engine.teams.upload.archive import TeamArchive, builtin_team, read_archive
from pacman_engine.trials.ladder import label
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.accounts.names import same_name_key
from tournament.domain.agents import publishing
from tournament.domain.agents.models import BY_STRENGTH, MAX_TEAM_NAME, Agent, Team
from tournament.domain.agents.public_sources import ladder_position
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Entry
from tournament.pipeline.submissions import uploads
from tournament.results.ratings.leaderboard import leaderboard

from . import membership

LADDER = ("wanderer", "baseline", "tactician")
"""The sample teams with which a course starts, weakest first."""


@transaction.atomic
def add(*, course: Course, name: str, archive: TeamArchive, filename: str) -> Agent:
    """Add a submission to the baseline team with this name, creating the team if necessary.

    A new baseline is listed as the strongest, but a built-in team goes below stronger built-in
    teams. Raises Refusal if the course is archived or a student team has the name.
    """
    agent = _add(lock(course), name, archive, filename)
    if agent.version == 1:
        _insert(course, [agent])
    return agent


def _add(course: Course, name: str, archive: TeamArchive, filename: str) -> Agent:
    known = course.teams.filter(is_baseline=True, name_key=same_name_key(name)).first()
    team = known or membership.create_empty_teams(course, [name], is_baseline=True)[0]
    return uploads.add_version(team=team, user=None, filename=filename, archive=archive)


def _insert(course: Course, added: list[Agent]) -> None:
    order = [team.pk for team in _in_order(course).exclude(agents__in=added)]
    agents = Agent.objects.filter(team__course=course, team__is_baseline=True).order_by("version")
    known = {team: ladder_position(code) for team, code in agents.values_list("team", "sha256")}
    for agent in added:
        own = known[agent.team_id]
        stronger = (
            at for at, team in enumerate(order) if own is not None and (known.get(team) or 0) > own
        )
        order.insert(next(stronger, len(order)), agent.team_id)
    _store_order(order)


@transaction.atomic
def move(*, team: Team, is_stronger: bool) -> None:
    """Swap a baseline with its neighbour in the order of strength. No stored marks change.

    Retired baselines are listed apart, so they swap only with each other. Raises Refusal if the
    course is archived.
    """
    teams = list(_in_order(lock(team.course_id)))
    at = teams.index(team)
    beyond = range(at + 1, len(teams)) if is_stronger else range(at - 1, -1, -1)
    other = next((one for one in beyond if teams[one].retired == teams[at].retired), at)
    teams[at], teams[other] = teams[other], teams[at]
    _store_order([one.pk for one in teams])


def _in_order(course: Course) -> QuerySet[Team]:
    return course.teams.filter(is_baseline=True).order_by(*BY_STRENGTH)


def _store_order(teams: list[int]) -> None:
    positions = {team: position for position, team in enumerate(teams, 1)}
    for team in sorted(positions):
        Team.objects.filter(pk=team).update(strength=positions[team])


@transaction.atomic
def add_ladder(*, course: Course) -> list[str]:
    """Add or reinstate the baselines of `LADDER`, and return all their names.

    Raises Refusal if the course is archived or a student team has one of the names.
    """
    teams, added = lock(course).teams, []
    for sample in LADDER:
        name = label(sample)
        team = teams.filter(name_key=same_name_key(name)).first()
        if team is None:
            added.append(_add(course, name, builtin_team(sample), sample))
        elif team.is_baseline:
            retire(team=team, retired=False)
        else:
            raise Refusal(
                f"Nothing was added, because a student team is called {team}. Rename that team, or"
                " add baselines with other names under Settings."
            )
    _insert(course, added)
    return [label(sample) for sample in LADDER]


def retire(*, team: Team, retired: bool = True) -> None:
    """Retire a baseline or a team that plays without members. `retired=False` reinstates it.

    A retired team plays only in tournaments that select it explicitly.
    """
    Team.objects.filter(pk=team.pk).update(retired=retired)


def inheritable(former: Course) -> list[Agent]:
    """Return the baseline submissions that a later course copies from `former`, weakest first."""
    ready = {agent.team_id: agent for agent in ready_agents(former).filter(team__is_baseline=True)}
    return [ready[team.pk] for team in _in_order(former) if team.pk in ready]


def inherit(*, course: Course, former: Course, best: int) -> None:
    """Copy the baseline teams (reference opponents) of the `former` course into `course`.

    The published submissions of the former course's top `best` teams become baselines too. If the
    former course is private, those copies get neutral names and their code is not published.

    The baselines keep their order of strength, and the former teams follow, the best one last.
    """
    kept = inheritable(former)
    sources = [(agent.team.name, agent) for agent in kept]
    for number, agent in enumerate(best_published(former)[:best], 1):
        name = f"Former team {number}" if former.is_private else _name_with_course(agent.team)
        sources.append((name, agent))
    locked, copies = lock(course), []
    for name, agent in sources:
        archive = read_archive(store.path(agent.sha256))
        made = _add(locked, _unused_name(course, name), archive, "agent.zip")
        copies.append(made.team_id)
        may_publish = not former.is_private or (course.is_private and agent.team.is_baseline)
        publishing.publish(agents=[made.pk], published=agent.published and may_publish)
    _store_order([*copies[: len(kept)], *reversed(copies[len(kept) :])])


def best_published(course: Course) -> list[Agent]:
    """Return one published submission per ranked team that has any, in leaderboard order.

    It is the newest one that has played in a tournament, or else simply the newest.
    """
    found = Agent.objects.filter(team__course=course, published=True, state=AgentState.READY)
    played = Exists(Entry.objects.filter(agent=OuterRef("pk")))
    latest = {agent.team_id: agent for agent in found.order_by(played, "version")}
    lines = leaderboard(course=course)
    return [latest[line.team.pk] for line in lines if line.rank and line.team.pk in latest]


def _name_with_course(team: Team) -> str:
    """Return a name for a copy of `team` in another course, such as "Team 3 (AI 2024)".

    The suffix keeps the copy apart from that course's own "Team 3". It is the name of the team's
    course or, if that is too long, the team's creation year. If neither fits, it is omitted.
    """
    names = (f"{team} ({team.course})", f"{team} ({team.created_at.year})", team.name)
    return next(name for name in names if len(name) <= MAX_TEAM_NAME)


def _unused_name(course: Course, name: str) -> str:
    taken = set(course.teams.values_list("name_key", flat=True))
    names = (f"{name[: MAX_TEAM_NAME - 4]} {n}" if n > 1 else name for n in count(1))
    return next(one for one in names if same_name_key(one) not in taken)
