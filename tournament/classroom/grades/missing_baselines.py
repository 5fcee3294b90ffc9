"""Checks that the baselines for which a grading scheme awards marks play in its tournaments."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.classroom.series.models import Series
from tournament.core.plurals import listed
from tournament.domain.agents.models import BY_STRENGTH, Team
from tournament.domain.tournaments.entrants import candidates
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

from .calculation import graded_tournaments
from .models import Grading

_LISTED_RUNS = 3


def expected_baselines(source: Tournament | Series) -> set[int]:
    """Return the IDs of the baselines that have played in a source, or are going to."""
    is_series = isinstance(source, Series)
    entries = Entry.objects.filter(**{"tournament__series" if is_series else "tournament": source})
    played = set(entries.filter(team__is_baseline=True).values_list("team", flat=True))
    if isinstance(source, Tournament) and source.started_at:
        return played
    return played | baselines_among(_candidates(source))


def baselines_among(teams: QuerySet[Team]) -> set[int]:
    return set(teams.filter(is_baseline=True).values_list("pk", flat=True))


def lost_marks(source: Tournament | Series, teams: QuerySet[Team]) -> list[str]:
    """Return an error for each column that gives marks for a baseline that an edit leaves out.

    `teams` are those that take part after the edit of the draft or series `source`.
    """
    lost = baselines_among(_candidates(source)) - baselines_among(teams)
    if not lost:
        return []
    if isinstance(source, Series):
        later = Q(last_day=None) | Q(last_day__gte=timezone.localdate())
        graded = Q(later, series=source) | Q(tournament__in=source.open_drafts)
    else:
        graded = Q(tournament=source)
        if source.night:
            outside = Q(first_day__gt=source.night) | Q(last_day__lt=source.night)
            graded |= Q(series=source.series_id) & ~outside
    errors = []
    for one in Grading.objects.filter(graded):
        marked = {*one.threshold_marks, *(one.baselines if one.for_baselines else ())}
        if names := [team.name for team in Team.objects.filter(pk__in=marked & lost)]:
            errors.append(
                f"“{one}” gives marks for beating {listed(names)}, which would no longer play."
                " Change those marks first."
            )
    return errors


def _candidates(source: Tournament | Series) -> QuerySet[Team]:
    return source.candidates() if isinstance(source, Series) else candidates(source)


def blocker(grading: Grading, sources: list[Tournament]) -> str:
    """Return the reason why no team can earn one part of the grade, or "" if there is none."""
    tournament = grading.tournament
    if not (graded := [tournament] if tournament else sources):
        return ""
    if not (tournament or grading.compares_with_baselines):
        return ""
    playing = {team for teams in _playing(graded).values() for team in teams}
    if tournament and tournament.system == System.BASELINES and not playing:
        return "All baselines were removed from the tournament, so no result counts. Reinstate one."
    where = "the tournament" if tournament else "any of the graded runs"
    if grading.for_baselines and playing.isdisjoint(grading.baselines):
        return f"None of the chosen baselines is in {where}. Edit the marks."
    if grading.thresholds and playing.isdisjoint(grading.threshold_marks):
        return f"No baseline that earns marks is in {where}. Edit the marks."
    return ""


def warnings(grading: Grading) -> list[str]:
    """Return a sentence for each part of the grade that a missing baseline puts out of reach."""
    if not grading.compares_with_baselines:
        return []
    sources = [grading.tournament] if grading.tournament else graded_tournaments(grading)
    graded = [one for one in reversed(sources) if one.state == TournamentState.FINISHED]
    playing, found = _playing(graded), []
    if grading.for_baselines and (
        lacking := [one for one in graded if playing[one.pk].isdisjoint(grading.baselines)]
    ):
        found.append(
            f"None of the chosen baselines is in {_names(lacking)}, so every team gets 0 there for"
            " “Baselines beaten”."
        )
    for team in Team.objects.filter(pk__in=list(grading.threshold_marks)).order_by(*BY_STRENGTH):
        if lacking := [one for one in graded if team.pk not in playing[one.pk]]:
            found.append(
                f"{team} is not in {_names(lacking)}, so no team can earn its marks there."
            )
    return found


def _playing(tournaments: list[Tournament]) -> dict[int, set[int]]:
    """Return the IDs of the baseline teams whose results count, by tournament ID."""
    found: dict[int, set[int]] = {one.pk: set() for one in tournaments}
    entries = Entry.objects.filter(
        tournament__in=tournaments, team__is_baseline=True, state=EntryState.ACTIVE
    )
    for tournament, team in entries.values_list("tournament", "team"):
        found[tournament].add(team)
    return found


def _names(tournaments: list[Tournament]) -> str:
    if len(tournaments) > _LISTED_RUNS:
        return f"{len(tournaments)} runs between {tournaments[0]} and {tournaments[-1]}"
    return " or ".join(map(str, tournaments))
