"""The order of teams by strength, for a knockout's seeds and for balanced groups."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import NamedTuple

from django.db.models import Q

from pacman_engine.job.random_choices import JobRandom
from tournament.core.exact_numbers import Exact
from tournament.core.plurals import counted, listed
from tournament.core.sentences import mention
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.entrants import Entrant, NotPlayingReason
from tournament.domain.tournaments.graded_runs import RunKey, Season
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.seed_sources import season_in, season_key
from tournament.domain.tournaments.states import STARTED_STATES, EntryState, TournamentState
from tournament.domain.tournaments.visibility import SETTLED, withholding
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.season import average_ranks
from tournament.results.standings.selectors import standings

MAX_NAMED_TEAMS = 6
_GONE = "The tournament that gives the seeds was cancelled or deleted. Choose another."


@dataclass(frozen=True)
class Seeding:
    """A knockout's teams, highest seed first, and those that do not play.

    `problem` says why the knockout cannot start. `warnings` are messages for staff.
    """

    seeds: list[Team]
    left_out: dict[Team, NotPlayingReason] = field(default_factory=dict)
    problem: str = ""
    warnings: list[str] = field(default_factory=list)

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


def leaderboard_ranks(tournament: Tournament) -> dict[int, int]:
    """Return the ranks on the course's leaderboard by team ID, or {} if it is not used.

    An `incremental` tournament reuses earlier results, which have already changed the leaderboard.
    """
    lines = [] if tournament.incremental else leaderboard(course=tournament.course_id)
    return {line.team.pk: line.rank for line in lines}


def seed_teams(tournament: Tournament, teams: Sequence[Team]) -> Seeding:
    """Seed the `teams` that are ready to play. The knockout need not have been saved.

    Teams that share a rank, or have none, are ordered at random. If only the top teams play,
    unranked teams are left out even if places remain.
    """
    source = _source_of(tournament)
    if source.problem:
        return Seeding(list(teams), problem=source.problem)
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
        problem = (
            "Only ranked teams qualify, and fewer than two teams have a rank, so this knockout"
            " cannot start yet. First play a tournament and release its results. Or leave the"
            " number of teams blank, so that all teams play and unranked ones get random seeds."
        )
        return Seeding(list(teams), problem=problem, warnings=warnings)
    seeds = ordered[: tournament.top]
    warnings += _random_choices(ordered, ranks, len(seeds))
    warnings += _removal_warnings(removals, seeds, barred)
    if count := list(left_out.values()).count(NotPlayingReason.UNRANKED):
        warnings.append(f"{counted(count, 'team has', 'teams have')} no rank, and cannot qualify.")
    left_out = dict.fromkeys(ordered[len(seeds) :], NotPlayingReason.NOT_QUALIFIED) | left_out
    return Seeding(seeds, left_out, warnings=warnings)


class _Source(NamedTuple):
    """The ranking from which seeds are taken. `ranks` is by team ID, and lower is better."""

    ranks: Mapping[int, Exact] = {}
    problem: str = ""
    warnings: Sequence[str] = ()


def _source_of(knockout: Tournament) -> _Source:
    if not knockout.seeded_from:
        warnings = [*_hidden_results(knockout), *_ungraded_runs(knockout)]
        return _Source(leaderboard_ranks(knockout), warnings=warnings)
    if series := season_in(knockout.seeded_from):
        return _season(knockout, series)
    same_course = Tournament.objects.filter(course=knockout.course_id)
    source = same_course.filter(slug=knockout.seeded_from).first()
    if source is None or source.state == TournamentState.CANCELLED:
        return _Source(problem=_GONE)
    if problem := _unready(source):
        return _Source(problem=problem)
    ranks = {line.entry.team_id: line.rank for line in standings(source) if line.rank}
    return _Source(ranks, warnings=_late_code_warnings([source], source.name))


def _season(knockout: Tournament, pk: int) -> _Source:
    """Return the season ranking of series `pk`, or a `problem` if a run is hidden or unfinished."""
    if not (series := knockout.course.series.filter(pk=pk).first()):
        return _Source(problem=_GONE)
    season, states = Season.load(pk), (TournamentState.STARTING, *STARTED_STATES)
    started = series.nights.exclude(pk=knockout.pk).filter(state__in=states).order_by("night")
    runs = [run for run in started if season.counts(RunKey.of(run))]
    if problem := next(filter(None, map(_unready, runs)), ""):
        return _Source(problem=problem)
    next_runs = map(RunKey.of, series.open_drafts)
    later_runs = (RunKey(None, pk, day) for day in series.days_from(series.next_at))
    if any(map(season.counts, chain(later_runs, next_runs))):
        warnings = [f"{series} has more runs. The seeds use those played before the start."]
    else:
        warnings = _late_code_warnings(runs, f"the season of {series}")
    return _Source(average_ranks(runs), warnings=warnings)


def _late_code_warnings(runs: list[Tournament], source: str) -> list[str]:
    can_change = any(one.can_enter for one in late_code_in(runs).values())
    return [f"Late submissions can still change {source}."] * can_change


def _unready(source: Tournament) -> str:
    if source.state != TournamentState.FINISHED:
        return f"The seeds come from {source}, which has not finished."
    if source.withholds:
        return (
            f"The seeds would give away the hidden results of {source}. Release those results, or"
            " seed the teams from the leaderboard."
        )
    return ""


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


def _hidden_results(knockout: Tournament) -> Iterator[str]:
    rated = Tournament.objects.filter(course=knockout.course_id, counts=True)
    if names := [one.name for one in rated.filter(withholding(), state__in=STARTED_STATES)]:
        yield (
            f"The leaderboard gives the seeds, and leaves out the hidden results of"
            f" {listed(names, 3)}. To use those results, release them before the start."
        )


def _ungraded_runs(knockout: Tournament) -> Iterator[str]:
    for series in knockout.course.series.all():
        season, rated = Season.load(series.pk), series.nights.filter(SETTLED, counts=True)
        if names := [run.name for run in rated if not season.counts(RunKey.of(run))]:
            yield (
                f"The leaderboard gives the seeds, and includes runs that are not graded:"
                f" {listed(names, 3)}. To leave them out, seed from the season of {series}."
            )


def _random_choices(ordered: list[Team], ranks: Mapping[int, Exact], places: int) -> Iterator[str]:
    by_rank: dict[Exact | None, list[Team]] = defaultdict(list)
    for team in ordered:
        by_rank[ranks.get(team.pk)].append(team)
    free, tied = places, 0
    for rank, teams in by_rank.items():
        if 0 < free < len(teams):
            last = "place is" if free == 1 else f"{free} places are"
            yield f"The last {last} drawn at random among " + _names(teams) + "."
        elif free > 0 and len(teams) > 1 and rank is None:
            yield f"{len(teams)} teams have no rank, so their seeds are drawn at random."
        elif free > 0 and len(teams) > 1:
            tied += len(teams)
        free -= len(teams)
    if tied:
        yield f"{tied} teams share their rank with another, so their order is drawn at random."


def _names(teams: Iterable[Team]) -> str:
    first, *others = sorted(teams, key=lambda team: team.name)
    text = mention(first)
    for team in others[: MAX_NAMED_TEAMS - 1]:
        text += ", " + mention(team)
    rest = len(others) + 1 - MAX_NAMED_TEAMS
    return text + (f" and {rest} more" if rest > 0 else "")
