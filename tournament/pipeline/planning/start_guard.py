"""The guard for starting a tournament. The button, the scheduler, the API and `run` all call it.

A `Plan.problem` makes a start impossible. An obstacle only makes its results doubtful, so a person
may confirm it.
"""

from __future__ import annotations

from datetime import date
from itertools import chain

from tournament.core.digests import repr_digest
from tournament.core.obstacles import PENDING, Obstacle, unconfirmed
from tournament.core.plurals import listed
from tournament.core.sentences import mention_all
from tournament.domain.agents.models import Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.graded_runs import RunKey, graded_by, grades, is_graded
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.late_window import EARLY_START
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import STARTED_STATES, TournamentState
from tournament.pipeline.planning.start_plan import Plan
from tournament.pipeline.release_guard import late_code_obstacle
from tournament.pipeline.submissions.fitness import entrant_obstacles

OPEN_DEADLINE, UNCHECKED = "open-deadline", f"{PENDING}-uploads"
MISSING_BASELINES = "baselines-"


def start_obstacles(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    return [
        *_open_deadline(tournament),
        *_unchecked_uploads(tournament, plan),
        *_unselected_teams(tournament),
        *_missing_baselines(tournament, plan),
        *plan.seeding.obstacles,
        *entrant_obstacles(tournament, plan.entrants),
        *_public_bracket(tournament, plan),
    ]


def clock_obstacles(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    """Return what a requested start waits for, apart from checks and from what was confirmed.

    That includes a problem that can go away without an edit. Any other problem gives no obstacle,
    because waiting would not help.
    """
    problem = plan.problem if _unchecked_uploads(tournament, plan) else plan.problem_now
    if not problem:
        return unconfirmed(start_obstacles(tournament, plan), tournament.confirmed or False)
    if problem == plan.backend_problem:
        return [Obstacle(f"{PENDING}-backend", problem, "The tournament then starts by itself.")]
    return list(plan.seeding.obstacles) if problem == plan.seeding.problem else []


def _open_deadline(tournament: Tournament) -> list[Obstacle]:
    closes = tournament.submissions_close_at
    if tournament.state != TournamentState.DRAFT or not (closes and deadlines.is_open(closes)):
        return []
    until = deadlines.format_moment(closes, tournament.course.zone)
    effect = EARLY_START if tournament.late_until else "Starting the tournament closes them."
    return [Obstacle(OPEN_DEADLINE, f"Submissions are open until {until}.", effect)]


def _unchecked_uploads(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    """The clock gives up on a slow or failed check, but not if that could cost a team marks."""
    if not (plan.awaited and is_graded(tournament)):
        return []
    teams = mention_all(one.team for one in plan.awaited)
    cause = "The site has not finished checking the on-time code of " + teams + "."
    return [Obstacle(UNCHECKED, cause, "Run a failed check again, or start without waiting.")]


def _unselected_teams(tournament: Tournament) -> list[Obstacle]:
    series = tournament.series
    if not (series and tournament.all_ready and series.awaits_teams):
        return []
    cause = f"{series} was for selected teams in the previous course, and none are selected here."
    remedy = "Select them in the league's settings, or confirm a start with all teams."
    return [Obstacle("unselected-teams", cause, remedy)]


def _missing_baselines(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    """A baseline that is being checked counts as playing, because the start waits for it anyway."""
    playing = {one.team.pk for one in plan.entrants if one.team.is_baseline and one.expected}
    found = []
    for grading in tournament.course.gradings.all():
        if not grades(grading.scope, RunKey.of(tournament)):
            continue
        lacking = grading.terms_of(tournament.pk).scheme.lacks(playing)
        # Marks may keep a retired baseline for the earlier runs, so staff confirm that only once.
        started = Tournament.objects.filter(graded_by(grading.scope), state__in=STARTED_STATES)
        earlier = started.filter(night__lt=tournament.night or date.min).order_by("night")
        if lacking and (last := earlier.last()):
            played = set(last.entries.filter(team__is_baseline=True).values_list("team", flat=True))
            lacking -= grading.terms_of(last.pk).scheme.lacks(played)
        if lacking:
            teams = Team.objects.filter(pk__in=chain.from_iterable(lacking)).order_by("name")
            names = listed([team.name for team in teams]) if teams else "a baseline"
            found.append(
                Obstacle(
                    f"{MISSING_BASELINES}{repr_digest((grading.pk, sorted(lacking)))[:8]}",
                    f"Some marks of “{grading}” cannot be earned without {names}.",
                    "Let the baseline play, or change the marks.",
                )
            )
    return found


def _public_bracket(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    """Starting a public knockout releases its results, after which late code cannot enter."""
    if not tournament.is_knockout or tournament.visibility.is_restricted:
        return []
    late = late_code_in([tournament])[tournament]
    seeds, checked = ({one.team.pk for one in teams} for teams in (plan.entering, plan.awaited))
    waiting = tuple(
        one
        for one in late.waiting
        if one.team in seeds and (one in late.submitting or one.team in checked)
    )
    submitting = tuple(one for one in waiting if one in late.submitting)
    late = late._replace(waiting=waiting, submitting=submitting)
    remedy = "Wait until that time ends, hide the results, or confirm an earlier start."
    return [late_code_obstacle(tournament, late, remedy)] if waiting else []
