"""Checks that the baselines for which a grading scheme awards marks played in its tournaments."""

from __future__ import annotations

from tournament.domain.agents.models import Team
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

from .calculation import graded_tournaments
from .models import Grading

_LISTED_RUNS = 3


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
    for team in Team.objects.filter(pk__in=list(grading.threshold_marks)).order_by("pk"):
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
