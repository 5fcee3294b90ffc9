"""What blocks a start. The button, the scheduler, the API and `run` all call this guard.

A `Plan.problem` makes a start impossible. An obstacle only makes its results doubtful, so a person
may confirm it.
"""

from __future__ import annotations

from tournament.core.obstacles import PENDING, Obstacle, unconfirmed
from tournament.core.sentences import mention_all
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.graded_runs import is_graded
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.late_window import EARLY_START
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.planning.start_plan import Plan
from tournament.pipeline.release_guard import late_code_obstacle
from tournament.pipeline.submissions.fitness import entrant_obstacles

OPEN_DEADLINE, UNCHECKED = "open-deadline", f"{PENDING}-uploads"


def start_obstacles(tournament: Tournament, plan: Plan) -> list[Obstacle]:
    return [
        *_open_deadline(tournament),
        *_unchecked_uploads(tournament, plan),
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
