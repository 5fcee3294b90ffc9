"""The statistics on a team's pages, for the tournament or the league that the reader chose."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import urlencode

from django.http import HttpRequest

from tournament.classroom.series.models import Series
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import STARTED_STATES, EntryState, TournamentState
from tournament.domain.tournaments.visibility import not_hidden
from tournament.results.statistics import team_maps
from tournament.results.statistics.overview import Overview, TeamStatistics, is_same_game
from tournament.web.common.access import may
from tournament.web.statistics.cards import Card
from tournament.web.statistics.coach import Coach
from tournament.web.statistics.links import SiteLinks
from tournament.web.statistics.map_card import LayoutChoice, MapChart
from tournament.web.statistics.scopes import Scope, league_scope, tournament_scope
from tournament.web.statistics.text import gaps, layout_label, matches, record_text

_MAX_CHOICES = 6
_MAX_PREVIOUS_TOURNAMENTS = 10
Source = Tournament | Series


@dataclass(frozen=True)
class TeamCards:
    """Template data for `statistics/_team.html`. `choices` link to the other tournaments."""

    lead: str
    cards: Sequence[Card]
    gaps: Sequence[str] = ()
    choices: Sequence[LayoutChoice] = ()
    matches_url: str = ""


def team_cards(request: HttpRequest, team: Team) -> TeamCards | None:
    """Return None if the team has no results that the reader may see.

    `?tournament=SLUG` or `?league=ID` chooses the results, and `?map=LAYOUT` the map. Staff see
    hidden results only if they choose them.
    """
    is_staff = may(request, Resource.STAFF)
    entered = Entry.objects.filter(team=team, tournament__state__in=STARTED_STATES)
    entered = entered if is_staff else entered.filter(not_hidden())
    newest_first = entered.select_related("tournament__series").order_by("-tournament__started_at")
    entries = [one for one in newest_first if one.state != EntryState.UNRANKED]
    chosen = _chosen(request, entries)
    source = chosen or _default(entries)
    if source is None:
        return None
    with_hidden = is_staff and chosen is not None
    scope = _scope(source, with_hidden=with_hidden)
    overview, choices = Overview(scope.tournaments), _choices(entries, source)
    own = overview.of_team(team.pk)
    if own is None:
        lead = "" if overview.pending else f"{team} has no matches to show in {source}."
        return TeamCards(lead, [], gaps(overview), choices)
    coach = Coach(overview, own, SiteLinks(scope.query))
    cards = coach.public_cards(_map(request, coach, scope))
    if allowed(request.user, Resource.LOGS, team):
        previous = _previous(entries, own, overview.main, with_hidden=with_hidden)
        cards += coach.private_cards(previous)
    runs = f"{len(own.parts):,} runs of " if len(own.parts) > 1 else ""
    void = f", and {own.record.void:,} void" if own.record.void else ""
    lead = (
        f"v{own.version} played {matches(own.record.matches)} in {runs}{source}:"
        f" {record_text(own.record)} (won, drawn, lost){void}."
    )
    if any(one.withholds and one.shows_all for one in scope.tournaments):
        lead += " This includes results that are hidden from students."
    url = coach.links.match_list(own)
    return TeamCards(lead, cards, gaps(overview), choices, url)


def _query(source: Source) -> dict[str, str]:
    return {"league": str(source.pk)} if isinstance(source, Series) else {"tournament": source.slug}


def _scope(source: Source, *, with_hidden: bool) -> Scope:
    if isinstance(source, Series):
        return league_scope(source, with_hidden=with_hidden)
    return tournament_scope(source.in_full() if with_hidden else source)


def _chosen(request: HttpRequest, entries: Sequence[Entry]) -> Source | None:
    tournaments = [one.tournament for one in entries]
    sources: list[Source] = [*tournaments, *(one.series for one in tournaments if one.series)]
    wanted = (
        one for one in sources if all(request.GET.get(k) == v for k, v in _query(one).items())
    )
    return next(wanted, None)


def _default(entries: Sequence[Entry]) -> Source | None:
    """Return the newest public source. Knockouts and live tournaments have too few matches."""
    public = (one.tournament for one in entries if not one.tournament.is_hidden)
    best = min(
        public,
        key=lambda one: (one.is_knockout, one.state != TournamentState.FINISHED),
        default=None,
    )
    return best and (best.series or best)


def _choices(entries: Sequence[Entry], current: Source) -> list[LayoutChoice]:
    sources = list(dict.fromkeys(one.tournament.series or one.tournament for one in entries))
    shown = sources[:_MAX_CHOICES]
    shown += [] if current in shown else [current]
    choices = [
        LayoutChoice(one.name, f"?{urlencode(_query(one))}#statistics", one == current)
        for one in shown
    ]
    return choices if choices[1:] else []


def _map(request: HttpRequest, coach: Coach, scope: Scope) -> MapChart:
    wanted = request.GET.get("map", "")
    layout = wanted if wanted in coach.own.layouts else coach.mapped_layouts[0]
    found = team_maps.on_deadliest_layout(team_maps.matches_on(coach.overview, coach.own, layout))
    maps = team_maps.draw_maps(found, team_maps.load_layouts(found))
    choices = [
        LayoutChoice(
            layout_label(name), f"?{urlencode({**scope.query, 'map': name})}#map", name == layout
        )
        for name in sorted({*coach.layouts, layout})
    ]
    return MapChart(coach.pictures(maps), choices)


def _previous(
    entries: Sequence[Entry], own: TeamStatistics, main: Tournament, *, with_hidden: bool
) -> TeamStatistics | None:
    """Return the statistics of the submission that played the same game before this one."""
    start = next(n for n, one in enumerate(entries) if one.pk in own.parts)
    earlier = [
        one
        for one in entries[start:]
        if one.agent_id != own.agent
        and one.is_active
        and (with_hidden or not one.tournament.is_hidden)
        if is_same_game(one.tournament, main)
    ]
    played = [one.tournament for one in earlier if one.agent_id == earlier[0].agent_id]
    shown = [one.in_full() if with_hidden else one for one in played[:_MAX_PREVIOUS_TOURNAMENTS]]
    return Overview(shown).of_team(own.team.pk) if shown else None
