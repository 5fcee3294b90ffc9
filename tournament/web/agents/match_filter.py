"""The form that filters a team's matches. Other pages link to the list with its field names."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any, cast
from urllib.parse import urlencode

from django import forms
from django.core.validators import slug_re
from django.db.models import Q
from django.http import HttpRequest

from pacman_engine.layouts.maze_names import is_maze
from tournament.classroom.series.models import Series
from tournament.core.database.folding import fold
from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.models import Entry, ReplacedSubmission, Side, Tournament
from tournament.domain.tournaments.states import ENTERED
from tournament.domain.tournaments.visibility import not_hidden
from tournament.results.team_matches import RANDOM_MAZES, Result, TeamMatches
from tournament.web.common.access import may
from tournament.web.common.tournament_lookups import get_tournament_with_results

Options = Iterable[tuple[Any, str]]
_MAX_QUOTED = 60  # characters of a wrong value that its message repeats


class _Menu(forms.ChoiceField):
    """A filter's menu. `problem` is the message for a wrong value, which replaces its "{}"."""

    def __init__(self, label: str, problem: str, options: Options = (), blank: str = "All") -> None:
        super().__init__(label=label, required=False)
        self.problem, self.blank = problem, blank
        self.offer(options)

    def offer(self, options: Options) -> None:
        self.choices = [("", self.blank), *options]

    def validate(self, value: str) -> None:
        if not self.valid_value(value):
            shown = "".join(filter(str.isprintable, value))
            shown = shown if len(shown) <= _MAX_QUOTED else f"{shown[:_MAX_QUOTED]}…"
            raise forms.ValidationError(self.problem.format(f"“{shown}”"))


class MatchFilterForm(forms.Form):
    """The filter in the request's query.

    A menu offers what the team has played. It also accepts any other tournament, league or team of
    the course, so that a link to an empty list is no error.
    """

    tournament = _Menu("Tournament", "This course has no tournament {} that has started.")
    league = _Menu("League", "This course has no league with the number {}.")
    opponent = _Menu("Opponent", "This course has no other team {}. It may have been renamed.")
    submission = _Menu("Submission", "This team has no results with the submission number {}.")
    layout = _Menu("Layout", "This team has no results on the layout {}.")
    colour = _Menu("Colour", "{} is not a colour. Choose red or blue.", Side.choices)
    result = _Menu(
        "Result", "{} is not a result. Choose one from the menu.", Result.choices, "All counted"
    )

    def __init__(self, request: HttpRequest, team: Team) -> None:
        super().__init__(request.GET)
        self.request, self.team = request, team
        self.is_staff = may(request, Resource.STAFF)
        entries = Entry.objects.filter(ENTERED, Q() if self.is_staff else not_hidden(), team=team)
        self._entries = entries.exclude(tournament__started_at=None)
        self._tournaments = self._find_tournaments()
        self._opponents = self._find_opponents()
        menus: dict[str, Options] = {
            "tournament": ((slug, _label(one)) for slug, one in self._tournaments.items()),
            "league": self._leagues(),
            "opponent": ((slug, one.name) for slug, one in self._opponents.items()),
            "submission": ((version, f"v{version}") for version in self._versions()),
            "layout": self._layouts(),
        }
        for name, options in menus.items():
            cast("_Menu", self.fields[name]).offer(options)

    @property
    def menus(self) -> list[forms.BoundField]:
        """The fields to show, which leave out the league if there is none to choose."""
        has_league = "league" in self.errors or any(o.series_id for o in self._tournaments.values())
        return [one for one in self if one.name != "league" or has_league or one.value()]

    @property
    def query(self) -> str:
        """The valid part of the filter, URL-encoded."""
        return urlencode({name: value for name, value in self.cleaned_data.items() if value})

    def selection(self) -> TeamMatches:
        """Return the matches that a valid form selects.

        Staff see hidden results only if they name a tournament or a league. For anybody else,
        naming a hidden tournament raises `PermissionDenied`.
        """
        chosen = self.cleaned_data
        slug, league = chosen["tournament"], int(chosen["league"] or 0)
        return TeamMatches(
            self.team,
            tournament=get_tournament_with_results(self.request, slug) if slug else None,
            league=league or None,
            submission=int(chosen["submission"] or 0) or None,
            layout=chosen["layout"],
            colour=chosen["colour"],
            result=chosen["result"],
            opponent=self._opponents.get(chosen["opponent"]),
            with_hidden=self.is_staff and bool(slug or league),
        )

    def _named(self, field: str) -> Q:
        """Return a filter for the row whose slug is the value of `field`."""
        slug = self.data.get(field, "")
        return Q(slug=slug) if slug_re.match(slug) else Q(pk__in=[])

    def _find_tournaments(self) -> dict[str, Tournament]:
        wanted = Q(pk__in=self._entries.values("tournament")) | self._named("tournament")
        found = Tournament.objects.filter(wanted, course=self.team.course_id)
        started = found.exclude(started_at=None).order_by("-started_at", "-pk")
        return {one.slug: one for one in started}

    def _find_opponents(self) -> dict[str, Team]:
        met = TeamMatches(self.team, with_hidden=self.is_staff).opponents()
        wanted = Q(pk__in=met) | self._named("opponent")
        found = Team.objects.filter(wanted, course=self.team.course_id).exclude(pk=self.team.pk)
        return {one.slug: one for one in sorted(found, key=lambda one: fold(one.name))}

    def _leagues(self) -> Options:
        wanted = {str(one.series_id) for one in self._tournaments.values()}
        wanted.add(self.data.get("league", ""))
        leagues = Series.objects.filter(course=self.team.course_id).values_list("pk", "name")
        return [(pk, name) for pk, name in leagues if str(pk) in wanted]

    def _versions(self) -> list[int]:
        replaced = ReplacedSubmission.objects.filter(entry__in=self._entries)
        found = {*self._entries.values_list("agent__version", flat=True)}
        return sorted(found.union(replaced.values_list("agent__version", flat=True)), reverse=True)

    def _layouts(self) -> Options:
        """Return the layouts that the tournaments list by name, and one option for all others."""
        lists = [one.layouts for one in self._tournaments.values() if self._shows(one)]
        named = {name for names in lists for name in names}
        # A pairing needs two layouts, and generates a maze if the tournament has only one.
        has_mazes = any(len(names) < 2 for names in lists)
        given = self.data.get("layout", "")
        if given != RANDOM_MAZES and given not in named and self._has_played_maze(given):
            named.add(given)
        options = [(name, name) for name in sorted(named, key=fold)]
        offers_mazes = has_mazes or given == RANDOM_MAZES
        return [*options, (RANDOM_MAZES, "Random mazes")] if offers_mazes else options

    def _shows(self, tournament: Tournament) -> bool:
        return self.is_staff or not tournament.is_hidden

    def _has_played_maze(self, name: str) -> bool:
        if not (is_maze(name) and slug_re.match(name)):
            return False
        counted = TeamMatches(self.team, layout=name, with_hidden=self.is_staff)
        others = replace(counted, result=Result.UNCOUNTED)
        return any(one.newest_first().exists() for one in (counted, others))


def _label(tournament: Tournament) -> str:
    status = tournament.visibility.status
    return tournament.name if status == "public" else f"{tournament.name} ({status})"
