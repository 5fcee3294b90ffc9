"""A tournament's standings, ratings and pairings, loaded for a report."""

from __future__ import annotations

import re
from collections import defaultdict
from dataclasses import dataclass, field

from tournament.core.files import store
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import Entry, Fault, Job, Match, Tournament
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.ratings import pair_counts, scale
from tournament.results.ratings.models import TeamRating
from tournament.results.replays.pairing_gif import pairing_gifs
from tournament.results.standings.selectors import StandingsLine, standings

_SLUG = re.compile(r"[a-z0-9][a-z0-9_-]*")
_RESERVED_ON_WINDOWS = re.compile(r"con|prn|aux|nul|(com|lpt)\d")
_UNUSED_MATCH_FIELDS = ("fuel", "digest", "evidence_digest", "fingerprint", "seconds")


@dataclass
class Pairing:
    """A job with its matches. `faults` is keyed by match ID."""

    job: Job
    matches: list[Match] = field(default_factory=list)
    faults: dict[int, list[Fault]] = field(default_factory=dict)


@dataclass(frozen=True)
class Contents:
    """The results that a report shows.

    `pairings` is keyed by job ID. `pairings_of` is keyed by entry ID, and each list is in the order
    of the opponents' ranks.
    """

    tournament: Tournament
    lines: list[StandingsLine]
    pairings: dict[int, Pairing]
    pairings_of: dict[int, list[Pairing]]


def load_contents(tournament: Tournament) -> Contents:
    lines = standings(tournament)
    pairings = _pairings(tournament, {line.entry.pk: line.entry for line in lines})
    order = {line.entry.pk: place for place, line in enumerate(lines)}
    pairings_of: dict[int, list[Pairing]] = {key: [] for key in order}
    for pairing in pairings.values():
        pairings_of[pairing.job.first_id].append(pairing)
        pairings_of[pairing.job.second_id].append(pairing)
    for own in pairings_of.values():
        own.sort(key=lambda one: order[one.job.first_id] + order[one.job.second_id])
    return Contents(tournament, lines, pairings, pairings_of)


def _pairings(tournament: Tournament, entries: dict[int, Entry]) -> dict[int, Pairing]:
    jobs = Job.objects.filter(visible_jobs_of(tournament)).defer("spec", "former", "hosts")
    pairings = {job.pk: Pairing(job) for job in jobs.order_by("round", "pk")}
    for one in pairings.values():
        one.job.first, one.job.second = entries[one.job.first_id], entries[one.job.second_id]
    faults = defaultdict(list)
    for fault in Fault.objects.filter(entry__tournament=tournament).order_by("move", "pk"):
        faults[fault.match_id].append(fault)
    matches = Match.objects.filter(job__tournament=tournament).defer(*_UNUSED_MATCH_FIELDS)
    for match in matches.order_by("number"):
        if pairing := pairings.get(match.job_id):
            match.job = pairing.job
            pairing.matches.append(match)
            pairing.faults[match.pk] = faults.get(match.pk, [])
    return pairings


def load_gifs(contents: Contents) -> dict[int, tuple[str, str]]:
    """Return the digests of each pairing's GIF and still, keyed by job ID, if both are stored."""
    rendered = pairing_gifs().filter(match__job__tournament=contents.tournament, sha256__gt="")
    rows = rendered.values_list("match__job", "sha256", "still_sha256")
    return {
        job: (gif, still)
        for job, gif, still in rows
        if job in contents.pairings and store.has(gif) and store.has(still)
    }


def load_ratings(contents: Contents) -> dict[int, TeamRating]:
    """Return unsaved ratings from this tournament's matches alone, keyed by entry ID.

    There are no ratings while results are hidden. A replaced submission's matches still affect its
    opponents' ratings, but it gets no rating of its own.
    """
    if contents.tournament.cutoff:
        return {}
    entries = {line.entry.agent_id: line.entry for line in contents.lines}
    teams = [agent for agent, entry in entries.items() if not entry.team.is_baseline]
    outcomes = pair_counts.count_outcomes([pair_counts.pairs_of(contents.tournament)])
    matches: defaultdict[int, int] = defaultdict(int)
    for pair, counts in outcomes.items():
        for agent in pair:
            matches[agent] += sum(counts)
    fitted = scale.fit_to_scale(outcomes, teams, (), {})
    return {
        entries[agent].pk: TeamRating(mean=mean, error=error, link=0.0, matches=matches[agent])
        for agent, (mean, error) in fitted.strengths.items()
        if agent in entries
    }


def file_stem(team: Team) -> str:
    """Return the name of a team's page, which is valid on every operating system.

    This is the team's slug if possible. Other names end in an underscore, to differ from all slugs.
    """
    return _portable(team.slug) if _SLUG.fullmatch(team.slug) else f"team-{team.pk}_"


def private_stem(team: Team) -> str:
    """Return the name of a team's private folder, which staff know by the name in the download."""
    return _portable(file_name(team, as_known=True))


def _portable(slug: str) -> str:
    return f"{slug}_" if _RESERVED_ON_WINDOWS.fullmatch(slug) else slug
