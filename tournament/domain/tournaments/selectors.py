"""Queries for tournaments, their jobs, and the problems that need an instructor's attention.

The number of queries does not depend on the number of jobs.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet, Subquery
from django.db.models.fields.json import KT
from django.db.models.functions import Coalesce
from django.urls import reverse

from tournament.domain.agents.models import Team
from tournament.domain.courses.models import AnyCourse
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.entrants import awaited_agents, has_check_error
from tournament.domain.tournaments.models import (
    AuditEvent,
    Entry,
    Job,
    ReplacedSubmission,
    Tournament,
)
from tournament.domain.tournaments.progress import Progress
from tournament.domain.tournaments.states import (
    ENTERED,
    LIVE_STATES,
    OPEN_JOB_STATES,
    STARTED_STATES,
    STARTED_WITH_ALL_TEAMS,
    JobState,
    TournamentState,
)
from tournament.domain.tournaments.visibility import not_hidden, public_jobs, visible_jobs_of

IN_PROGRESS_STATES = (TournamentState.STARTING, TournamentState.RUNNING, TournamentState.PAUSED)
# Number of a team's most recent tournaments that are searched for its latest jobs.
RECENT_TOURNAMENTS = 5
# Activity log actions that stop a tournament or get it going again, manually or automatically.
STOP_AND_RESUME_ACTIONS = (
    Action.PAUSE,
    Action.RESUME,
    Action.AUTO_PAUSED,
    Action.EDIT,
    Action.WAIT,
    Action.REVERT_TO_DRAFT,
    Action.START_FAILED,
)


def visible_tournaments(*, drafts: bool, course: AnyCourse) -> QuerySet[Tournament]:
    """Return a course's tournaments, newest first, annotated with `team_count`.

    Those that have not started are included only with `drafts`, which is for instructors.
    """
    entries = Entry.objects.filter(ENTERED, tournament=OuterRef("pk")).order_by()
    number = Subquery(entries.values("tournament").annotate(number=Count("pk")).values("number"))
    found = Tournament.objects.filter(course=course).annotate(team_count=Coalesce(number, 0))
    found = found.order_by("-created_at", "-pk")
    if drafts:
        return found
    return found.exclude(state=TournamentState.DRAFT).exclude(started_at__isnull=True)


def entry_counts(tournaments: Sequence[Tournament]) -> dict[int, int]:
    """Return the number of entries by tournament ID, for those that have any. One query."""
    rows = Entry.objects.filter(ENTERED, tournament__in=tournaments).order_by()
    return dict(rows.values_list("tournament").annotate(number=Count("pk")))


def jobs_of(tournament: Tournament, *, state: str = "", team: str = "") -> QuerySet[Job]:
    """Return the visible jobs without their specs, optionally filtered by state or team slug."""
    jobs = Job.objects.filter(visible_jobs_of(tournament)).defer("spec").order_by("pk")
    jobs = jobs.select_related("first__team", "second__team")
    if state:
        jobs = jobs.filter(state=state)
    if team:
        jobs = jobs.filter(Q(first__team__slug=team) | Q(second__team__slug=team))
    return jobs


def job_with_matches(pk: int) -> Job | None:
    """Return a job with its teams, matches, faults and failed attempts loaded. Four queries."""
    jobs = (
        Job.objects.select_related("tournament", "first__team", "second__team")
        .select_related("first__agent", "second__agent")
        .prefetch_related("matches__faults", "lost_attempts")
    )
    return next(iter(jobs.filter(pk=pk).order_by()), None)


def events_of(tournament: Tournament) -> QuerySet[AuditEvent]:
    return tournament.events.select_related("actor", "job")


def recent_jobs(team: Team, limit: int = 10) -> list[Job]:
    """Return the team's latest finished jobs from recent tournaments that were not cancelled."""
    entries = Entry.objects.filter(not_hidden(), team=team, tournament__state__in=STARTED_STATES)
    last = F("tournament__finished_at").desc(nulls_first=True)
    latest = list(entries.order_by(last, "-pk").values_list("pk", flat=True)[:RECENT_TOURNAMENTS])
    sides = [Job.objects.filter(**{f"{side}__in": latest}) for side in ("first", "second")]
    done = [
        ended
        for side in sides
        for ended in side.filter(public_jobs(), outcome__gt="").values_list("finished_at", "pk")
    ]
    newest = [pk for _, pk in sorted(done, reverse=True)[:limit]]
    jobs = Job.objects.select_related("tournament", "first__team", "second__team").defer("spec")
    found = jobs.in_bulk(newest)
    return [found[pk] for pk in newest]


@dataclass(frozen=True)
class TodoItem:
    """An item that needs an instructor's attention.

    `sentence` describes the problem, and `advice` suggests a fix. `url` is an optional page to
    visit, and `link` is its label. An item that `can_wait` is never shown as the next step.
    """

    sentence: str
    url: str = ""
    advice: str = ""
    link: str = "Open"
    can_wait: bool = False


def tournament_todos(tournament: Tournament, found: Progress) -> list[TodoItem]:
    """Return the instructor's to-do items for one tournament. At most three queries."""
    needs = _undecided(tournament, found.undecided) + _start_todos(tournament)
    if tournament.started_at:  # The start card shows the obstacles to a start.
        needs += _waits(tournament)
    if tournament.state in (TournamentState.PAUSED, TournamentState.DRAFT):
        held = _auto_stopped(Tournament.objects.filter(pk=tournament.pk))
        needs += [TodoItem(sentence) for _, sentence in held]
    return needs


def _start_todos(tournament: Tournament) -> list[TodoItem]:
    """Return a to-do item for each broken check that blocks the start. At most three queries."""
    if tournament.state != TournamentState.STARTING:
        return []
    return [
        TodoItem(
            f"The check of {agent} failed because of a server error. Run the check again, or start"
            " without waiting.",
            url,
        )
        for agent in awaited_agents(tournament)
        if has_check_error(agent)
        for url in [agent.get_absolute_url()]
    ]


def _waits(tournament: Tournament) -> list[TodoItem]:
    """Return a to-do item for each obstacle that an automatic start or release is waiting for."""
    url, action = tournament.get_absolute_url(), "release" if tournament.started_at else "start"
    return [
        TodoItem(
            f"The {action} is waiting. {one.cause}",
            f"{url}release/" if tournament.started_at else url,
            one.remedy,
            "Release now" if tournament.started_at else "Open tournament",
            can_wait=one.ends_by_itself,
        )
        for one in tournament.obstacles
    ]


def _undecided(tournament: Tournament, jobs: int) -> list[TodoItem]:
    if not jobs:
        return []
    subject = "1 pairing needs" if jobs == 1 else f"{jobs} pairings need"
    url = f"{tournament.get_absolute_url()}jobs/?state={JobState.UNDECIDED}"
    return [TodoItem(f"{subject} your decision.", url, link="Decide pairings")]


def _auto_stopped(tournaments: QuerySet[Tournament]) -> list[tuple[Tournament, str]]:
    """Return (tournament, reason) for each automatic pause or failed start. One query."""
    found = tournaments.filter(state__in=(TournamentState.PAUSED, TournamentState.DRAFT))
    events = AuditEvent.objects.filter(
        tournament=OuterRef("pk"), action__in=STOP_AND_RESUME_ACTIONS
    ).order_by("-pk")
    last = {
        "last_action": Subquery(events.values("action")[:1]),
        "last_sentence": Subquery(events.values("sentence")[:1]),
    }
    # Django would build the subquery again for each condition of a filter.
    stops = {
        (TournamentState.PAUSED, Action.AUTO_PAUSED),
        (TournamentState.DRAFT, Action.START_FAILED),
    }
    rows = found.annotate(**last)
    return [(t, t.last_sentence) for t in rows if (t.state, t.last_action) in stops]


def course_todos(course: AnyCourse, series: int | None = None) -> list[TodoItem]:
    """Return the instructor's to-do items for a course's tournaments, or for one series.

    Runs a fixed number of queries, plus at most three for each tournament that is waiting to start.
    """
    # Start from the few undecided jobs instead of scanning every past tournament.
    undecided = Job.objects.filter(state=JobState.UNDECIDED).order_by()
    mine = undecided.filter(tournament=OuterRef("pk")).values("tournament")
    number = Subquery(mine.annotate(number=Count("pk")).values("number"))
    tournaments = Tournament.objects.filter(Q(series=series) if series else Q(), course=course)
    is_waiting = Q(state=TournamentState.STARTING) | Q(waits_for__isnull=False)
    answered = Tournament.objects.filter(STARTED_WITH_ALL_TEAMS, series=OuterRef("series"))
    is_copy = Q(state=TournamentState.DRAFT, all_ready=True, series__needs_teams=True)
    found = (
        tournaments.exclude(state=TournamentState.CANCELLED)
        .annotate(undecided=Coalesce(number, 0), lacks_teams=is_copy & ~Exists(answered))
        .filter(Q(pk__in=undecided.values("tournament")) | is_waiting | Q(lacks_teams=True))
        .order_by("-started_at")
    )
    needs = [
        replace(need, sentence=f"{t.name}: {need.sentence}")
        for t in found
        for need in _undecided(t, t.undecided) + _start_todos(t) + _waits(t)
    ]
    needs += [
        TodoItem(
            f"{t.name}: The league was for selected teams. Select them, or this run will wait.",
            reverse("series:settings", args=[t.series_id]),
            link="Select teams",
        )
        for t in found
        if vars(t)["lacks_teams"]
    ]
    needs += [
        TodoItem(f"{t.name}: {sentence}", t.get_absolute_url(), link="Open tournament")
        for t, sentence in _auto_stopped(tournaments)
    ]
    return needs


def completed_tournaments() -> list[Tournament]:
    """Return the running or paused tournaments that have no jobs left to play. One query.

    The master process then marks them as finished. One whose jobs have all failed stays paused.
    """
    live = Tournament.objects.filter(state__in=LIVE_STATES, unpaired=0)
    has_failed = _has_jobs(JobState.UNDECIDED) & ~_has_jobs(JobState.DONE)
    stays_paused = Q(has_failed, state=TournamentState.PAUSED)
    return list(live.filter(~_has_jobs(*OPEN_JOB_STATES)).exclude(stays_paused))


def _has_jobs(*states: JobState) -> Exists:
    return Exists(Job.objects.filter(tournament=OuterRef("pk"), state__in=states))


def images_used(tournament: Tournament) -> Counter[str]:
    """Count the finished jobs by the runtime image that played them.

    A job that was reused from an earlier tournament, or added later, may have another image than
    the tournament.
    """
    done = tournament.jobs.filter(state=JobState.DONE).order_by("pk")
    return Counter(filter(None, done.values_list(KT("spec__runtime__image"), flat=True)))


def pinned_images(
    *, in_progress: bool = False, unnamed: Collection[int] = ()
) -> defaultdict[str, list[str]]:
    """Map each runtime image's digest to the names of the tournaments pinned to it.

    With `in_progress`, only tournaments in progress count, as they cannot continue without their
    image. Tournaments of the courses in `unnamed` count, but their names are left out.
    """
    found: defaultdict[str, list[str]] = defaultdict(list)
    rows = Tournament.objects.exclude(image="").order_by("-started_at")
    if in_progress:
        rows = rows.filter(state__in=IN_PROGRESS_STATES)
    late = Entry.objects.filter(tournament__in=rows).exclude(image="").order_by().distinct()
    pins = [
        *rows.values_list("image", "name", "course"),
        *late.values_list("image", "tournament__name", "tournament__course"),
    ]
    replaced = ReplacedSubmission.objects.filter(entry__tournament__in=rows).exclude(image="")
    pins += replaced.values_list("image", "entry__tournament__name", "entry__tournament__course")
    for image, name, course in pins:
        found[image] += [] if course in unnamed else [name]
    return found


def entry_of(tournament: Tournament, number: int) -> Entry | None:
    return tournament.entries.select_related("team").filter(number=number).first()
