"""Messages for marks that depend on a baseline that does not play.

Before a tournament starts, the forms reject such marks instead (see `plans`).
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain, groupby

from django.db.models import Q

from tournament.classroom.grades.calculation import graded_tournaments, source_tournaments
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import baseline_names
from tournament.classroom.marks.description import label_of
from tournament.classroom.marks.scheme import Scheme
from tournament.core.plurals import listed
from tournament.domain.agents.models import BY_STRENGTH, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

_LISTED_RUNS = 3


def blocker(grading: Grading, sources: list[Tournament]) -> str:
    """Return the reason why no team can earn one part of the grade, or "" if there is none."""
    tournament = grading.tournament
    groups = _by_scheme(grading, [tournament] if tournament else sources)
    if len(groups) != 1:  # Runs with one set of marks must not hold back the others.
        return ""
    ((scheme, graded),) = groups
    needs = [teams for part in scheme.parts for teams in part.needs]
    if not (tournament or needs):
        return ""
    playing = {team for teams in _playing(graded).values() for team in teams}
    if tournament and tournament.system == System.BASELINES and not playing:
        return "All baselines were removed from the tournament, so no result counts. Reinstate one."
    if not any(playing.isdisjoint(teams or playing) for teams in needs):
        return ""
    if tournament:
        return "No baseline that earns marks is in the tournament. Edit the marks."
    return (
        "No baseline that earns marks is in any of the graded runs. Edit the marks, and regrade"
        " the earlier runs."
    )


def warnings(grading: Grading) -> list[str]:
    """Return a sentence for each part of the grade that a missing baseline puts out of reach."""
    if not any(part.needs for terms in grading.all_terms for part in terms.scheme.parts):
        return []
    sources = [grading.tournament] if grading.tournament else graded_tournaments(grading)
    graded = [one for one in reversed(sources) if one.state == TournamentState.FINISHED]
    return [text for group in _by_scheme(grading, graded) for text in _out_of_reach(*group)]


def _by_scheme(grading: Grading, runs: list[Tournament]) -> list[tuple[Scheme, list[Tournament]]]:
    groups = groupby(runs, lambda run: grading.terms_of(run.pk).scheme)
    return [(scheme, list(own)) for scheme, own in groups]


def _out_of_reach(scheme: Scheme, graded: list[Tournament]) -> Iterator[str]:
    playing = _playing(graded)
    single: set[int] = set()
    for part in scheme.parts:
        lacks = {run: part.lacks(playing[run.pk]) for run in graded}
        for teams in dict.fromkeys(chain.from_iterable(lacks.values())):
            if len(teams) == 1:
                single.update(teams)
            else:
                lacking = [run for run in graded if teams in lacks[run]]
                yield (
                    f"None of the chosen baselines is in {_names(lacking)}, so every team gets 0"
                    f" there for “{label_of(part, scheme, baseline_names(teams))}”."
                )
    for team in Team.objects.filter(pk__in=single).order_by(*BY_STRENGTH):
        lacking = [one for one in graded if team.pk not in playing[one.pk]]
        yield f"{team} is not in {_names(lacking)}, so no team can earn its marks there."


def failed_checks_note(scheme: Scheme) -> str:
    """Warn of baselines whose code failed its check. Staff can still upload working code."""
    usable = Q(agents__state__in=(AgentState.READY, AgentState.CHECKING))
    teams = Team.objects.filter(pk__in=scheme.named_baselines).exclude(usable)
    names = [team.name for team in teams.order_by(*BY_STRENGTH)]
    return f"No code of {listed(names)} has passed its check, so it cannot play." if names else ""


def removal_warning(entry: Entry) -> str:
    """Return a warning if marks depend on a baseline's entry that was just removed, or ""."""
    if not entry.team.is_baseline:
        return ""
    run = entry.tournament
    was_last = not _playing([run])[run.pk]
    needing = [
        grading
        for grading in Grading.objects.filter(Q(tournament=run) | Q(series=run.series_id or 0))
        for scheme in [grading.terms_of(run.pk).scheme]
        if entry.team_id in scheme.named_baselines
        or (was_last and any(() in part.needs for part in scheme.parts))
    ]
    return advice(entry.team, [one for one in needing if run in source_tournaments(one)])


def advice(baseline: Team, gradings: list[Grading]) -> str:
    if not gradings:
        return ""
    return (
        f"The marks of {listed([f'“{one}”' for one in gradings])} depend on {baseline}."
        " Change those marks, or reinstate the baseline."
    )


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
