"""The opponents that a team can practise against.

An opponent's key is either the primary key of a submission or the name of a built-in sample team.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Q

from pacman_engine.agents import good_team_names
from pacman_engine.trials.comparison import Setup
from tournament.core.database.folding import Folded
from tournament.core.files import store
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import PLAYS, Agent, Team
from tournament.domain.agents.public_sources import baselines
from tournament.domain.agents.states import AgentState

from .models import Practice

BASELINES, PARTNERS, PUBLISHED, SAMPLE_TEAMS = (
    "Course baselines",
    "Teams that allow practice",
    "Published submissions",
    "Sample teams",
)
RUNS_IN_SANDBOX = Q(state=AgentState.READY, native_only=False)


@dataclass(frozen=True)
class Opponent:
    key: str
    agent: Agent | None = None

    def __str__(self) -> str:
        return "a deleted submission" if self.is_deleted else str(self.agent or self.key)

    @property
    def is_deleted(self) -> bool:
        """True for a published submission of another course that has since been deleted."""
        return self.key.isdigit() and self.agent is None

    def archive_sha256(self) -> str:
        """Return the SHA-256 digest of the opponent's zip file in the file store.

        A built-in team's zip is stored first. Raises `store.Missing` for a deleted submission.
        """
        if self.is_deleted:
            raise store.Missing(self.key)
        return self.agent.sha256 if self.agent else store.put(baselines()[self.key].to_zip())


def available_to(team: Team) -> dict[str, list[Opponent]]:
    """Return the team's possible opponents by category. A team appears once per category."""
    ready = Agent.objects.filter(RUNS_IN_SANDBOX)
    willing = Q(is_baseline=True) | Q(allows_practice=True)
    teams = Team.objects.filter(PLAYS, willing, course=team.course_id).exclude(pk=team.pk)
    present = list(active_versions(teams, ready).order_by(Folded("team__name"), "team"))
    courses = Q(team__course=team.course_id) | Q(team__course__archived_at__isnull=False)
    published = ready.filter(courses, published=True).select_related("team")
    latest = {
        one.team_id: one for one in published.order_by(Folded("team__name"), "team", "version")
    }
    found: dict[str, list[Agent]] = {
        BASELINES: [one for one in present if one.team.is_baseline],
        PARTNERS: [one for one in present if not one.team.is_baseline and not one.published],
    }
    contents = {one.sha256 for one in found[BASELINES]}
    found[PUBLISHED] = [one for one in latest.values() if one.sha256 not in contents]
    kinds = {kind: [Opponent(str(one.pk), one) for one in all_] for kind, all_ in found.items()}
    kinds[SAMPLE_TEAMS] = [Opponent(name) for name in good_team_names()]
    return {kind: opponents for kind, opponents in kinds.items() if opponents}


def by_key(keys: Iterable[str]) -> dict[str, Opponent]:
    wanted = list(keys)
    agents = Agent.objects.select_related("team").in_bulk(
        [int(key) for key in wanted if key.isdigit()]
    )
    return {key: Opponent(key, agents.get(int(key)) if key.isdigit() else None) for key in wanted}


def for_match(practice: Practice, setup: Setup) -> Opponent:
    key = practice.opponents[setup.opponent]
    return by_key([key])[key]
