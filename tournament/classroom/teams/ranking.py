"""The staff's choice of whether a team is ranked. `domain/agents/ranking.py` has the rule."""

from __future__ import annotations

from functools import partial

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet

from tournament.core.database.transactions import atomically, retried
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Ranking, Team
from tournament.domain.agents.ranking import has_student, is_ranked, of_the_class
from tournament.domain.agents.selectors import lock_team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.models import Entry
from tournament.domain.tournaments.states import STARTED_STATES, EntryState
from tournament.pipeline import controls
from tournament.pipeline.planning import late_entry
from tournament.pipeline.planning.extensions import lacks_numpy_for
from tournament.pipeline.planning.job_creation import add_jobs
from tournament.pipeline.planning.pinned_versions import pins_for

_MISSED = Entry.objects.filter(
    state=EntryState.UNRANKED, is_out_of_series=False, tournament__state__in=STARTED_STATES
)


def missed_entries(team: Team) -> QuerySet[Entry]:
    """Return the team's entries that have not played because it was not ranked, oldest first."""
    return _MISSED.filter(team=team).select_related("tournament").order_by("pk")


def unranked_reason(team: Team) -> str:
    """Return a sentence that says why the team is not ranked, or "" if it is."""
    if is_ranked(team):
        return ""
    if team.ranking == Ranking.UNRANKED:
        return "The staff have chosen not to rank this team."
    if Team.objects.filter(has_student(), pk=team.pk).exists():
        return "This team is not ranked, because none of its students is on the roster."
    return "This team is not ranked, because it has no student."


def undecided_teams(course: AnyCourse) -> QuerySet[Team]:
    """Return the teams that have no student of the class, and about which staff have not decided.

    A new team of staff is not among them, because it is unranked unless they ask.
    """
    is_open = (Q(ranking=Ranking.BY_MEMBERS) & has_student()) | Q(ranking=Ranking.UNCONFIRMED)
    return Team.objects.filter(is_open & ~of_the_class(), course=course)


def listed_too_late(course: AnyCourse) -> QuerySet[Team]:
    """Return the teams that missed a tournament, and have had a student of the class only since."""
    has_missed = Exists(_MISSED.filter(team=OuterRef("pk")))
    teams = Team.objects.filter(course=course, ranking=Ranking.BY_MEMBERS)
    return teams.filter(has_missed, has_student(), of_the_class())


@transaction.atomic
def set_ranking(*, team: Team, ranks: bool, by: User) -> None:
    """Decide whether the team is ranked in the tournaments that start from now on."""
    course, row = lock(team.course_id), lock_team(team.pk)
    chosen = Ranking.RANKED if ranks else Ranking.UNRANKED
    if row.ranking != chosen:
        row.ranking = chosen
        row.save(update_fields=["ranking"])
        sentence = ("Ranked " if ranks else "Stopped ranking ") + mention(row) + "."
        course.events.create(actor=by, **CourseEvent.columns(sentence))


def play_missed(*, team: Team, by: User) -> int:
    """Let the team play the tournaments that it missed, and return their number.

    It plays with the code that it had entered. Each tournament has a transaction of its own, so
    an interrupted call is completed by repeating it. Raises Refusal.
    """
    missed = list(missed_entries(team).select_related("agent"))
    for entry in missed:
        run, image = entry.tournament, ""
        if lacks_numpy_for(run, entry.agent):
            image = pins_for(run.backend, [entry.agent], run.library).image
        atomically(partial(_admit, entry, image, by))
        run.refresh_from_db()
        retried(partial(add_jobs, run))
    return len(missed)


def _admit(entry: Entry, image: str, by: User) -> None:
    with controls.locked_tournament(entry.tournament) as row:
        for fresh in _MISSED.filter(pk=entry.pk).select_related("team", "agent"):
            late_entry.admit(row, fresh, image, by)
