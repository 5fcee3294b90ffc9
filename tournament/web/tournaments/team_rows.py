"""The rows of the table on the *Teams and extra time* tab."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from copy import copy
from dataclasses import dataclass, field

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.models import Entry, Participant, ReplacedSubmission, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState
from tournament.pipeline.planning.late_entry import restorable
from tournament.results.standings.knockout import Knockout
from tournament.web.dashboard.rows import members_of


@dataclass(frozen=True)
class TeamRow:
    """A team's row. `people` are the students of its `entry`, or else its current members.

    In a knockout, `effects` previews removing or reinstating the team. `replaced` has earlier
    submissions that staff can restore, and `earned` describes their results by version.
    """

    team: Team
    entry: Entry | None
    people: list[Enrolment]
    effects: list[str] | None = None
    replaced: Sequence[ReplacedSubmission] = ()
    earned: Mapping[int, str] = field(default_factory=dict)

    @property
    def restorable_versions(self) -> list[tuple[int, str]]:
        versions = [one.agent.version for one in self.replaced] if self.can_remove else []
        return [(version, self.earned.get(version, "")) for version in versions]

    @property
    def can_remove(self) -> bool:
        return bool(self._open_entry and self._open_entry.is_active)

    @property
    def can_reinstate(self) -> bool:
        entry = self._open_entry
        return bool(entry and entry.state not in (EntryState.ACTIVE, EntryState.UNRANKED))

    @property
    def previews_bracket(self) -> bool:
        """True in a knockout, where the row lists its `effects` on the bracket, even if empty."""
        return self.effects is not None

    @property
    def _open_entry(self) -> Entry | None:
        entry = self.entry
        return entry if entry and entry.tournament.state != TournamentState.CANCELLED else None


def team_rows(source: Tournament, teams: list[Team]) -> list[TeamRow]:
    if not source.started_at:
        people = members_of(source.course, [team.pk for team in teams])
        return [TeamRow(team, None, people[team.pk]) for team in teams]
    found = source.entries.filter(team__in=teams).select_related("agent", "tournament")
    entries = {one.team_id: one for one in found}
    took_part = dict(
        Participant.objects.filter(entry__in=entries.values()).values_list("user", "entry")
    )
    enrolled = source.course.enrolments.filter(user__in=took_part).select_related("user")
    replaced = defaultdict(list)
    late = [one.pk for one in entries.values() if one.one_sided]
    for one in restorable(late):
        replaced[one.entry_id].append(one)
    knockout = Knockout.of(source) if source.is_knockout else None
    return [
        TeamRow(
            team,
            entries[team.pk],
            [one for one in enrolled if took_part[one.user_id] == entries[team.pk].pk],
            knockout.effects_of(_toggled(entries[team.pk])) if knockout else None,
            replaced[entries[team.pk].pk],
        )
        for team in teams
    ]


def _toggled(entry: Entry) -> Entry:
    """Return an unsaved copy of `entry`: withdrawn if it was active, and otherwise active."""
    changed = copy(entry)
    changed.state = EntryState.WITHDRAWN if entry.is_active else EntryState.ACTIVE
    return changed
