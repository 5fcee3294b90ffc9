"""Where a team goes and where it is eaten on a layout, added up over its matches."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet

from pacman_engine.layout import Cell, Layout
from pacman_engine.match.analysis.maps import layout_key, side_swap, unpack_map
from pacman_engine.match.analysis.measurement import Measurement
from pacman_engine.teams.faults import Side
from tournament.domain.tournaments.models import Job, Match, Tournament
from tournament.domain.tournaments.visibility import visible_jobs_of
from tournament.results.standings.aggregates import COUNTED, COUNTS_FOR
from tournament.results.statistics.overview import Overview, TeamStatistics
from tournament.results.team_matches import RANDOM_MAZES

MAX_MATCHES = 200
"""A map shows at most this many of the newest matches."""
_COLUMNS = (
    "job__first",
    "job__second",
    "red_is_first",
    "pk",
    "job",
    "layout_name",
    "figures__maps",
    "job__pruned_after_days",
    "figures__counts",
)


class MappedMatch(NamedTuple):
    """A match that was played out, from one team's point of view. `opponent` is an entry ID."""

    pk: int
    job: int
    layout: str
    maps: str
    has_replay: bool
    opponent: int
    side: Side
    deaths: int


class Example(NamedTuple):
    """A match with this many `deaths` on a cell, the first of them at `move`."""

    deaths: int
    match: MappedMatch
    move: int


@dataclass
class TeamMap:
    """A team's moves and deaths by cell.

    `side` is the colour that the map is drawn for. If `is_turned`, it includes matches as blue.
    """

    layout: Layout
    side: Side
    matches: int = 0
    is_turned: bool = False
    visits: Counter[Cell] = field(default_factory=Counter)
    examples: defaultdict[Cell, list[Example]] = field(default_factory=lambda: defaultdict(list))

    @property
    def deaths(self) -> Counter[Cell]:
        return Counter({cell: sum(one.deaths for one in at) for cell, at in self.examples.items()})


def _played_out(jobs: QuerySet[Job]) -> QuerySet[Match]:
    matches = Match.objects.filter(job__in=jobs.order_by().values("pk"), ruling="")
    return matches.filter(end__in=("length", "returned"), figures__isnull=False).order_by("-pk")


def _mapped(row: Sequence[Any], *, is_first: bool) -> MappedMatch:
    first, second, red_is_first, pk, job, layout, maps, pruned, counts = row
    side = Side.RED if is_first == red_is_first else Side.BLUE
    opponent, deaths = second if is_first else first, Measurement.of(counts).figure(side, "deaths")
    return MappedMatch(pk, job, layout, maps, pruned is None, opponent, side, deaths)


def matches_on(overview: Overview, team: TeamStatistics, group: str) -> list[MappedMatch]:
    """Return the team's newest matches on a layout, or on the random mazes, in one query."""
    own = Q(COUNTS_FOR["first"], first__in=team.parts) | Q(
        COUNTS_FOR["second"], second__in=team.parts
    )
    cutoffs = [one for one in overview.tournaments if one.cutoff]
    shown = ~Q(tournament__in=cutoffs) | visible_jobs_of(*cutoffs) if cutoffs else Q()
    matches = _played_out(Job.objects.filter(own, COUNTED, shown))
    if group == RANDOM_MAZES:
        named = overview.layouts.keys() - {group}
        matches = matches.filter(layout_name__startswith=group).exclude(layout_name__in=named)
    else:
        matches = matches.filter(layout_name=group)
    rows = matches.values_list(*_COLUMNS)[:MAX_MATCHES]
    return [_mapped(row, is_first=row[0] in team.parts) for row in rows]


def matches_by_entry(tournament: Tournament) -> dict[int, list[MappedMatch]]:
    """Return the matches of every team in a tournament, newest first, by entry ID."""
    found = defaultdict(list)
    for index, position in enumerate(("first", "second")):
        jobs = Job.objects.filter(COUNTED, COUNTS_FOR[position], visible_jobs_of(tournament))
        for row in _played_out(jobs).values_list(*_COLUMNS):
            found[row[index]].append(_mapped(row, is_first=not index))
    return {entry: sorted(matches, reverse=True) for entry, matches in found.items()}


def on_deadliest_layout(matches: Sequence[MappedMatch]) -> list[MappedMatch]:
    """Return the matches on the layout with the most deaths. Each maze needs its own map."""
    deaths: Counter[str] = Counter()
    for match in matches:
        deaths[match.layout] += match.deaths
    worst = max(deaths, key=deaths.__getitem__, default="")
    return [match for match in matches if match.layout == worst][:MAX_MATCHES]


def load_layouts(matches: Iterable[MappedMatch]) -> dict[str, Layout]:
    """Return the layout of each name, as the first of these matches with that name had it."""
    jobs: dict[str, int] = {}
    for match in matches:
        jobs.setdefault(match.layout, match.job)
    specs = dict(Job.objects.filter(pk__in=set(jobs.values())).values_list("pk", "spec"))
    return {
        name: Layout.stored(match["layout"], name)
        for name, job in jobs.items()
        for match in specs[job]["matches"]
        if match["layout_name"] == name
    }


def draw_maps(matches: Collection[MappedMatch], layouts: Mapping[str, Layout]) -> list[TeamMap]:
    """Add up matches on one layout: in one map if its halves are alike, or else one per colour."""
    if not matches:
        return []
    layout = layouts[next(iter(matches)).layout]
    key, swap, maps = layout_key(layout), side_swap(layout), dict[Side, TeamMap]()
    for side in Side:
        own = [(one, unpack_map(one.maps, side, key)) for one in matches if one.side is side]
        if not (found := [(match, one) for match, one in own if one]):
            continue
        cells = [layout.cell(number) for number in range(layout.width * layout.height)]
        if swap and side is Side.BLUE and maps:
            target, cells = maps[Side.RED], [*map(swap, cells)]
            target.is_turned = True
        else:
            target = maps[side] = TeamMap(layout, side)
        target.matches += len(found)
        visits = map(sum, zip(*(one.visits for _, one in found), strict=True))
        target.visits += Counter(dict(zip(cells, visits, strict=True)))
        for match, one in found:
            for number, deaths, move in one.deaths:
                target.examples[cells[number]].append(Example(deaths, match, move))
    return list(maps.values())
