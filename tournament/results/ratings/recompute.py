"""The background work that recomputes a course's ratings.

A tournament's matches are read again only when that tournament has changed. The submissions'
strengths are then fitted to the combined results of all tournaments. The gap between two
submissions' strengths therefore does not depend on the order in which results were added, removed
or changed.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping

from django.db import transaction
from django.db.models import QuerySet

from tournament.core.background import work
from tournament.domain.agents.active_version import active_versions
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.visibility import SETTLED
from tournament.results.standings.aggregates import fault_counts

from . import pair_counts, queue, rank_ranges, scale
from .bradley_terry import Strength
from .models import Refresh, TeamRating, TournamentRating, VersionRating
from .rank_history import RatedTournaments, cache_ratings, earlier_ranks, latest_by_team

BATCH_SIZE = 200


def refresh(row: Refresh) -> None:
    """Recompute a course's ratings for the queued request `row`.

    This also fulfils all earlier requests for that course. The request is postponed if an earlier
    one is still running.

    A request fits the rating model at most once, so that new ratings never wait for the teams' rank
    histories. If those need more fits, a further request is queued.
    """
    course = row.course_id
    others = list(Refresh.objects.filter(course=course).exclude(pk=row.pk))
    if any(work.started_before(other, row) for other in others):
        work.postpone(row)
        return
    undone = [one for one in (row, *others) if one.state != work.WorkState.DONE]
    changed = {one.tournament_id for one in undone if one.tournament_id}
    tournaments = list(
        Tournament.objects.filter(SETTLED, course=course).order_by("started_at", "pk")
    )
    known = set(_ratings_of(tournaments).values_list("pk", flat=True))
    for tournament in tournaments:
        if tournament.pk in changed or tournament.pk not in known:
            changed.add(tournament.pk)
            _rate(tournament).save()
            work.renew_lease(row)
    # An earlier attempt may have stopped after saving the tournaments but before saving the
    # strengths.
    refitted = bool(changed) or sum(one.attempt for one in undone) > 1
    ready = Agent.objects.filter(state=AgentState.READY)
    lineup: list[Agent] = list(active_versions(Team.objects.filter(course=course), ready))
    stored = VersionRating.objects.filter(course=course)
    versions = list(stored.select_related("agent"))
    ranks = None if refitted else _stored_ranks(course)
    if ranks is None:
        counted = [one for one in tournaments if one.counts]
        rated = RatedTournaments(counted, _ratings_of(counted).defer("places").in_bulk())
        if _includes_deleted(changed - {one.pk for one in tournaments}):
            versions = _anchors_after_deletion(course, rated, lineup, versions)
        if to_fit := rated if refitted else rated.outdated():
            fitted = _version_ratings(course, to_fit, lineup, versions)
            cache_ratings(to_fit, fitted)
            versions = fitted if refitted else versions
        ranks = earlier_ranks(rated, latest_by_team(versions))
    teams = _team_ratings(lineup, versions, ranks)
    with transaction.atomic():
        work.finish(row)
        # Running requests either postpone themselves, or have been abandoned and will be run again.
        settled = [one.pk for one in others if one.state != work.WorkState.RUNNING]
        Refresh.objects.filter(pk__in=settled).delete()
        if refitted:
            withdrawn = changed - {one.pk for one in tournaments}
            TournamentRating.objects.filter(pk__in=withdrawn).delete()
            stored.delete()
            VersionRating.objects.bulk_create(versions, batch_size=BATCH_SIZE)
        TeamRating.objects.filter(course=course).delete()
        TeamRating.objects.bulk_create(teams, batch_size=BATCH_SIZE)
        if ranks is None and teams:
            queue.enqueue_for_trends(course)


def _ratings_of(tournaments: Collection[Tournament]) -> QuerySet[TournamentRating]:
    return TournamentRating.objects.filter(tournament__in=tournaments)


def _rate(tournament: Tournament) -> TournamentRating:
    """Return an unsaved `TournamentRating`, with rank ranges based only on that tournament."""
    pairs, faults = pair_counts.pairs_of(tournament), fault_counts(tournament)
    entries = list(tournament.entries.select_related("team"))
    teams = {one.agent_id: one.pk for one in entries if not one.team.is_baseline}
    found = scale.fit_to_scale(pair_counts.count_outcomes([pairs]), teams, (), {}).strengths
    return TournamentRating(
        tournament=tournament,
        pairs=pairs,
        faults={one.agent_id: faults[one.pk] for one in entries if one.pk in faults},
        places=rank_ranges.ranges({teams[key]: one for key, one in found.items() if key in teams}),
    )


def _stored_ranks(course: int) -> dict[int, list[int]] | None:
    """Return each team's stored earlier ranks by team ID, or None if they are still missing."""
    stored = TeamRating.objects.filter(course=course).values_list("team", "earlier_ranks")
    ranks = {team: found for team, found in stored if found is not None}
    return ranks if len(ranks) == len(stored) else None


def _version_ratings(
    course: int, rated: RatedTournaments, lineup: list[Agent], before: list[VersionRating]
) -> list[VersionRating]:
    tournaments, rows = rated.tournaments, rated.outcomes
    played: defaultdict[int, list[int]] = defaultdict(list)
    faults: Counter[str] = Counter()
    for number, tournament in enumerate(tournaments):
        faults.update(rows[tournament.pk].faults)
        for key in {key for *pair, _ in rows[tournament.pk].pairs for key in pair}:
            played[key].append(number)
    added, matches = (
        pair_counts.count_outcomes(rows[one.pk].pairs for one in tournaments),
        Counter[int](),
    )
    for pair, outcomes in added.items():
        matches.update(dict.fromkeys(pair, sum(outcomes)))
    agents = {
        one.pk: one for one in Agent.objects.filter(team__course=course).select_related("team")
    }
    baselines = {key: agents[key] for key in played if agents[key].team.is_baseline}
    anchors = _inherited(course, baselines.values())
    anchors |= {one.pk: Strength(*one.kept) for one in before if one.kept}
    field = [one.pk for one in lineup if not one.team.is_baseline]
    began = [one.started_at or one.created_at for one in tournaments]
    scaled = scale.fit_to_scale(added, field, baselines, anchors)
    return [
        VersionRating(
            agent=agents[key],
            course_id=course,
            **strength._asdict(),
            link=0.0 if key in baselines else scaled.link,
            drawing=scaled.drawing,
            matches=matches[key],
            faults=faults[str(key)],
            first=played[key][0],
            last=played[key][-1],
            first_at=began[played[key][0]],
            last_at=began[played[key][-1]],
            kept=anchors.get(key, strength) if key in baselines else None,
        )
        for key, strength in scaled.strengths.items()
    ]


def _includes_deleted(tournaments: Collection[int]) -> bool:
    return Tournament.objects.filter(pk__in=tournaments).count() < len(tournaments)


def _anchors_after_deletion(
    course: int, rated: RatedTournaments, lineup: list[Agent], before: list[VersionRating]
) -> list[VersionRating]:
    """Return the baselines' ratings, refitting those that depended on a deleted tournament.

    A baseline's first rating (`VersionRating.kept`) is the reference for later ratings. It is
    fitted again if the baseline's first tournament, or an earlier one, has been deleted.
    """
    earlier = rated.tournaments[:-1]  # the caller fits the last tournament
    began = [one.started_at or one.created_at for one in earlier]
    anchors = [
        one for one in before if one.kept and bisect_right(began, one.first_at) == one.first + 1
    ]
    baselines = Agent.objects.filter(team__course=course, team__is_baseline=True)
    missing = set(baselines.values_list("pk", flat=True)) - {one.pk for one in anchors}
    for count, tournament in enumerate(earlier, start=1):
        if any(key in missing for *pair, _ in rated.outcomes[tournament.pk].pairs for key in pair):
            fitted = _version_ratings(course, rated.first(count), lineup, anchors)
            anchors += [one for one in fitted if one.pk in missing]
            missing -= {one.pk for one in fitted}
    return anchors


def _inherited(course: int, baselines: Collection[Agent]) -> dict[int, Strength]:
    """Return the baselines' strengths in the latest earlier course that rated any of them.

    Baselines are matched by the hash of their code. The keys are submission IDs.
    """
    sources = [one.sha256 for one in baselines]
    same = VersionRating.objects.filter(agent__sha256__in=sources, course__lt=course)
    rows = list(same.select_related("agent").order_by("course_id", "matches"))
    found = {one.agent.sha256: one.strength for one in rows if one.course_id == rows[-1].course_id}
    return {one.pk: found[one.sha256] for one in baselines if one.sha256 in found}


def _team_ratings(
    lineup: list[Agent], versions: list[VersionRating], ranks: Mapping[int, list[int]] | None
) -> list[TeamRating]:
    by_key = {one.pk: one for one in versions}
    latest = latest_by_team(versions)
    rows = {
        agent.team_id: _team_rating(agent, by_key.get(agent.pk) or latest[agent.team_id])
        for agent in lineup
        if agent.team_id in latest
    }
    for key, row in rows.items():
        row.earlier_ranks = None if ranks is None else ranks.get(key, [])
    _assign_rank_ranges({key: row for key, row in rows.items() if not row.team.is_baseline})
    return list(rows.values())


def _team_rating(agent: Agent, known: VersionRating) -> TeamRating:
    is_own = known.pk == agent.pk
    strength = known.strength if is_own else scale.provisional_strength(known.strength)
    return TeamRating(
        team=agent.team,
        course_id=known.course_id,
        version=agent.version,
        rated_version=known.agent.version,
        **strength._asdict(),
        link=known.link,
        drawing=known.drawing,
        matches=known.matches if is_own else 0,
        best=0,
        worst=0,
        band=0,
    )


def _assign_rank_ranges(rows: Mapping[int, TeamRating]) -> None:
    strengths = {key: row.strength for key, row in rows.items()}
    ranges, bands = rank_ranges.ranges(strengths), rank_ranges.bands(strengths)
    for key, row in rows.items():
        (row.best, row.worst), row.band = ranges[key], bands[key]
