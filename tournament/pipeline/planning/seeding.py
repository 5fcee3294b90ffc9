"""The order of teams by strength, for a knockout's seeds and for balanced groups."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from django.db.models import Q

from pacman_engine.job.random_choices import JobRandom
from tournament.core.exact_numbers import Exact
from tournament.core.obstacles import Obstacle
from tournament.core.plurals import counted
from tournament.core.sentences import mention, mention_all
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.entrants import Entrant, NotPlayingReason
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.domain.tournaments.states import STARTED_STATES, EntryState
from tournament.pipeline.planning.seed_ranking import ranking_for

_NO_RANKS = Obstacle(
    "seeds-missing",
    "Only ranked teams qualify, and fewer than two teams have a rank, so this knockout cannot start"
    " yet.",
    "First play a tournament and release its results. Or leave the number of teams blank, so that"
    " all teams play and unranked ones get random seeds.",
)


@dataclass(frozen=True)
class Seeding:
    """A knockout's teams, highest seed first, and those that do not play.

    `problem` says why the knockout cannot start, and `obstacles` why it should not. If there is
    a problem that can go away, the obstacles describe it. `warnings` are messages for staff.
    """

    seeds: list[Team]
    left_out: dict[Team, NotPlayingReason] = field(default_factory=dict)
    problem: str = ""
    warnings: list[str] = field(default_factory=list)
    obstacles: Sequence[Obstacle] = ()
    ranked: Container[int] = ()  # the IDs of the teams whose seed follows from a rank

    @property
    def notes(self) -> list[str]:
        """Everything that staff should know about the seeds before the start."""
        doubts = [str(one) for one in self.obstacles if not one.is_pending]
        return list(dict.fromkeys(filter(None, (self.problem, *doubts, *self.warnings))))

    def arrange(self, entrants: list[Entrant]) -> list[Entrant]:
        """Return the entrants in the order of their seeds, followed by those that do not play."""
        by_team = {one.team: one for one in entrants}
        others = [
            replace(by_team[team], agent=None, other=None, reason=reason)
            for team, reason in self.left_out.items()
        ]
        return [
            *map(by_team.__getitem__, self.seeds),
            *others,
            *(e for e in entrants if not e.agent),
        ]


def seed_teams(tournament: Tournament, teams: Sequence[Team]) -> Seeding:
    """Seed the `teams` that are ready to play. The knockout need not have been saved.

    Teams that share a rank, or have none, are ordered at random. If only the top teams play,
    unranked teams are left out even if places remain.
    """
    source = ranking_for(tournament)
    if source.problem:
        return Seeding(list(teams), problem=source.problem, obstacles=source.obstacles)
    ranks, removals = source.ranks, _removals(tournament, teams)
    barred = {one.team: one for one in removals if _bars(one, tournament)}
    left_out = {team: NotPlayingReason.REMOVED for team in teams if team in barred}
    if tournament.top:
        unranked = (team for team in teams if team.pk not in ranks and team not in barred)
        left_out |= dict.fromkeys(unranked, NotPlayingReason.UNRANKED)
    rng = JobRandom(tournament.secret, "", "seeding")
    ordered = sorted(
        (team for team in teams if team not in left_out),
        key=lambda team: (
            team.pk not in ranks,
            ranks.get(team.pk, 0),
            rng.number(2**64, team.name),
        ),
    )
    warnings = list(source.warnings)
    if tournament.top and len(ordered) < 2:
        obstacles = source.obstacles or [_NO_RANKS]
        return Seeding(list(teams), {}, str(_NO_RANKS), warnings, obstacles)
    seeds = ordered[: tournament.top]
    warnings += _random_choices(ordered, ranks, len(seeds))
    warnings += _removal_warnings(removals, seeds, barred)
    if count := list(left_out.values()).count(NotPlayingReason.UNRANKED):
        warnings.append(f"{counted(count, 'team has', 'teams have')} no rank, and cannot qualify.")
    left_out = dict.fromkeys(ordered[len(seeds) :], NotPlayingReason.NOT_QUALIFIED) | left_out
    return Seeding(seeds, left_out, warnings=warnings, obstacles=source.obstacles, ranked=ranks)


def _removals(knockout: Tournament, teams: Sequence[Team]) -> list[Entry]:
    """Return the entries of `teams` whose removal may exclude the team from the knockout.

    These are disqualifications, and withdrawals from a series or from the seeding tournament.
    """
    matters = Q(state=EntryState.DISQUALIFIED) | Q(is_out_of_series=True)
    entries = Entry.objects.filter(
        matters | Q(tournament__slug=knockout.seeded_from),
        tournament__course=knockout.course_id,
        tournament__state__in=STARTED_STATES,
    )
    removed = entries.exclude(state=EntryState.ACTIVE).select_related("team", "tournament__series")
    return [one for one in removed if one.team in teams]


def _bars(removal: Entry, knockout: Tournament) -> bool:
    """Return True if a team's removal from an earlier tournament excludes it from the knockout.

    Seeds from the leaderboard depend on all rated tournaments. Removal from a single run of a
    series matters only if the seeds come from that run. If the knockout is not limited to the `top`
    teams, only a disqualification counts, and staff can overrule it by selecting the team.
    """
    run, key = removal.tournament, knockout.seeded_from
    if run.series_id and not removal.is_out_of_series:
        return bool(knockout.top) and key == run.slug
    is_source = key in (run.slug, season_key(run.series_id or 0)) if key else run.counts
    is_sanction = removal.state == EntryState.DISQUALIFIED and knockout.all_ready
    return is_source and bool(knockout.top or is_sanction)


def _removal_warnings(
    removals: list[Entry], seeds: list[Team], barred: dict[Team, Entry]
) -> Iterator[str]:
    for team, one in ({one.team: one for one in removals} | barred).items():
        if team in barred or team in seeds:
            effect = "so it is left out" if team in barred else "but it plays in this knockout"
            state, run = one.get_state_display().lower(), one.tournament
            where = f"all runs of {run.series}" if one.is_out_of_series else run
            yield mention(team) + f" was {state} from {where}, {effect}."


def _random_choices(ordered: list[Team], ranks: Mapping[int, Exact], places: int) -> Iterator[str]:
    by_rank: dict[Exact | None, list[Team]] = defaultdict(list)
    for team in ordered:
        by_rank[ranks.get(team.pk)].append(team)
    free, tied = places, 0
    for rank, teams in by_rank.items():
        if 0 < free < len(teams):
            last = "place is" if free == 1 else f"{free} places are"
            yield f"The last {last} drawn at random among " + mention_all(teams) + "."
        elif free > 0 and len(teams) > 1 and rank is None:
            yield f"{len(teams)} teams have no rank, so their seeds are drawn at random."
        elif free > 0 and len(teams) > 1:
            tied += len(teams)
        free -= len(teams)
    if tied:
        yield f"{tied} teams share their rank with another, so their order is drawn at random."
