"""Loading the results that a marking scheme measures, for the teams of one tournament."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from functools import partial

from tournament.classroom.marks.scheme import BY_BEATING, SHARES, Against, Scheme
from tournament.classroom.marks.team_results import Stage, TeamResults, Verdict
from tournament.domain.tournaments.models import Entry, Job, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.results.standings.aggregates import RESULT_FIELDS, VALID, counts_for
from tournament.results.standings.points import JobResult, Tally, tally_of
from tournament.results.standings.selectors import NO_TALLY, StandingsLine, group_tallies

from .baseline_comparison import Comparison, comparisons

Records = defaultdict[int, dict[int, Tally]]
"""Tallies by the ID of a submission, and then by that of its opponent's submission."""


def results_by_entry(
    scheme: Scheme, sources: list[Tournament], lines: list[StandingsLine]
) -> dict[int, TeamResults]:
    """Return each ranked team's results in the tournament `sources[0]`, by entry ID.

    `lines` are its standings. The other sources only help to decide whether a baseline was beaten.
    """
    tournament = sources[0].in_full()
    ranked = [line for line in lines if line.rank]
    baselines = {line.entry.team_id: line.entry for line in lines if line.rank == 0}
    judge = _judge(scheme, sources) if any(map(scheme.part, BY_BEATING)) else None
    in_groups = group_tallies(tournament, [line.entry for line in lines])
    with_removals = {line.entry.group for line in lines if line.rank is None}
    overall = _records(scheme, tournament)
    early = _records(scheme, tournament, tournament.rounds) if in_groups else overall
    team_of = {line.entry.agent_id: line.entry.team_id for line in lines}
    found = {}
    for line in ranked:
        entry = line.entry
        whole, first_stage = (
            {
                team_of[agent]: one
                for agent, one in table[entry.agent_id].items()
                if agent in team_of
            }
            for table in (overall, early)
        )
        stages = [Stage(line.tally, whole)]
        if entry.pk in in_groups:
            walkovers = ", counting removed opponents as wins" * (entry.group in with_removals)
            stages.append(Stage(in_groups[entry.pk], first_stage, " in the group stage", walkovers))
        found[entry.pk] = TeamResults(
            rank=line.rank or 0,
            teams=len(ranked),
            stages=tuple(stages),
            baselines=baselines,
            verdicts={team: judge(entry, one) for team, one in baselines.items()} if judge else {},
            scoring=line.scoring,
            version=entry.agent.version,
        )
    return found


def _records(scheme: Scheme, tournament: Tournament, last_round: int = 0) -> Records:
    """Return the results of the tournament's pairings, reading only those the scheme needs."""
    shares = [part for part in scheme.parts if part.measure in SHARES]
    if not (shares or any(part.condition for part in scheme.parts)):
        return Records(dict)
    with_teams = any(part.against is not Against.BASELINES for part in shares)
    return records([tournament], with_teams=with_teams, last_round=last_round)


def _judge(scheme: Scheme, sources: list[Tournament]) -> Callable[[Entry, Entry], Verdict]:
    """Return a function that tells whether a team's entry beat a baseline's entry."""
    if scheme.confidence is None:
        return partial(_by_pairings, records(sources, with_teams=False))
    return partial(_by_confidence, comparisons(sources), scheme.confidence)


def _by_pairings(found: Records, entry: Entry, baseline: Entry) -> Verdict:
    tally = found[entry.agent_id].get(baseline.agent_id, NO_TALLY)
    if tally.jobs == tally.void:
        return Verdict(False, "no pairing counts")
    drawn = f" drew {tally.drawn}," if tally.drawn else ""
    return Verdict(tally.won > tally.lost, f"won {tally.won},{drawn} lost {tally.lost}")


def _by_confidence(ways: list[Comparison], needed: int, entry: Entry, baseline: Entry) -> Verdict:
    ways = ways if entry.in_final_since else ways[:1]
    percent = max(compare(entry.agent_id, baseline.agent_id) for compare in ways)
    return Verdict(percent >= needed, f"{percent}%")


def records(sources: list[Tournament], *, with_teams: bool, last_round: int = 0) -> Records:
    """Return the pairings that count in the standings of `sources`, including hidden ones.

    Without `with_teams`, only the baselines' pairings are read, so the cost grows with the number
    of teams and not with its square.
    """
    entries = Entry.objects.filter(tournament__in=sources, state=EntryState.ACTIVE).order_by()
    rows = list(entries.values_list("pk", "agent", "team__is_baseline"))
    agents = {entry: agent for entry, agent, _ in rows}
    opponents = [entry for entry, _, is_baseline in rows if is_baseline or with_teams]
    valid = Job.objects.filter(VALID, **{"round__lte": last_round} if last_round else {}).order_by()
    found: Records = defaultdict(dict)
    for own, other in (("first", "second"), ("second", "first")):
        jobs = valid.filter(counts_for(own, sources[0]), **{f"{other}__in": opponents})
        for entry, opponent, *result in jobs.values_list(own, other, *RESULT_FIELDS):
            if entry in agents:
                against, key = found[agents[entry]], agents[opponent]
                tally = tally_of(JobResult(*result), first=own == "first")
                against[key] = against[key] + tally if key in against else tally
    return found
