"""Starting a tournament: everything that decides results is fixed here.

A start waits for the checks of what was handed in on time. Whoever plays the jobs looks from time
to time whether they are decided (`begin_decided`), so a wait outlives every process.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import asdict
from datetime import timedelta
from functools import partial

from django.db import OperationalError, transaction
from django.db.models import QuerySet
from django.utils import timezone

from pymw_bridge.interpreter.errors import InterpreterError
from tournament.core.http.arrival_time import arrived
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Membership
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.audit import GIVEN_UP, record
from tournament.domain.tournaments.entrants import Place, awaited, is_broken
from tournament.domain.tournaments.models import Entry, Participant, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import IllegalTransition, move, refuse_move
from tournament.pipeline import controls
from tournament.pipeline.errors import TOO_FEW, CannotStart, ChangedMeanwhile
from tournament.pipeline.job_specs import layouts_of
from tournament.pipeline.planning.jobs import add_jobs
from tournament.pipeline.planning.pairing import groups_of
from tournament.pipeline.planning.pins import Pins, pins_for
from tournament.pipeline.planning.plan import Plan, plan_of
from tournament.pipeline.submissions.in_flight import stored_count

log = logging.getLogger(__name__)

Actor = User | None
BATCH = 200
# What a start reads of the draft; it must still be so when the start is written down.
DECISIVE = ("state", "all_ready", "rules", "limits", "backend", "layouts", "length", "rounds",
            "submissions_close_at", "start_asked_at", "secret", "system", "group_size",
            "finalists", "baselines")  # fmt: skip
MAX_ATTEMPTS = 5
"""How often a start is planned if submissions keep being stored meanwhile."""
SUPERSEDED = "This extension had no effect, because the tournament's deadline was later."
PATIENCE = timedelta(hours=1)
"""What starts by itself waits so long for checks, or for a sandbox that is being built."""


def start_tournament(*, tournament: Tournament, actor: Actor, wait: bool = True) -> Tournament:
    """Pins one version per team and writes the jobs; what is cut short, the master goes on with.

    While a version that was handed in on time is being checked, the tournament waits instead and
    begins by itself (with `wait` False it begins without it). Raises CannotStart, or
    IllegalTransition when it has started or was cancelled.
    """
    return _start(tournament, actor, lambda unchecked: wait and bool(unchecked))


class _OutdatedPlan(Exception):
    """An on-time submission was stored after the plan was made."""


def _start(
    tournament: Tournament, actor: Actor, must_wait: Callable[[list[Agent]], bool]
) -> Tournament:
    refuse_move(tournament, TournamentState.RUNNING)
    for _ in range(MAX_ATTEMPTS):
        with suppress(_OutdatedPlan):
            return _try_to_start(tournament, actor, must_wait)
    raise ChangedMeanwhile


def _try_to_start(
    tournament: Tournament, actor: Actor, must_wait: Callable[[list[Agent]], bool]
) -> Tournament:
    until = deadlines.cutoff(tournament) or timezone.now()
    count = partial(stored_count, tournament.course_id, until)
    seen = count()
    plan = plan_of(tournament)
    waits = must_wait([place.other for place in plan.awaited if place.other])
    problem = plan.problem if waits else plan.problem_now
    if problem:
        raise CannotStart(problem)
    pins = _pins(tournament, plan)
    layouts_of(tournament)
    if waits:
        return _wait(tournament, plan, actor)
    begun = _begin(tournament, plan, pins, actor, is_current=lambda: count() == seen)
    add_jobs(begun)
    begun.refresh_from_db()
    return begun


def due() -> QuerySet[Tournament]:
    """The drafts whose time has come."""
    drafts = Tournament.objects.filter(state=TournamentState.DRAFT, starts_itself=True)
    return drafts.filter(submissions_close_at__lt=deadlines.earliest_open() - deadlines.GRACE)


@transaction.atomic
def start_due(tournament: Tournament) -> None:
    """Tells one of them to start; `begin_decided` does the rest."""
    for draft in due().select_for_update().filter(pk=tournament.pk):
        move(draft, TournamentState.STARTING, start_asked_at=timezone.now())
        record(tournament=draft, action="wait", sentence="The submission deadline passed.")


def recall(*, tournament: Tournament, actor: Actor, why: str = "") -> None:
    """Makes a tournament that waits for checks a draft again; `why` the site gave the start up."""
    with transaction.atomic():
        row = Tournament.objects.select_for_update().get(pk=tournament.pk)
        if row.state != TournamentState.STARTING:
            raise IllegalTransition(what=str(row), old=row.state, new=TournamentState.DRAFT)
        move(row, TournamentState.DRAFT, start_asked_at=None, starts_itself=False)
        sentence = f"The tournament could not start. {why}" if why else "Reverted to draft."
        action = GIVEN_UP if why else "recall"
        record(tournament=row, actor=actor, action=action, sentence=sentence)


def decided() -> list[Tournament]:
    """The tournaments that waited for checks and need not any more. The oldest first."""
    waiting = Tournament.objects.filter(state=TournamentState.STARTING)
    return [one for one in waiting.order_by("pk") if not _waits(one, awaited(one))]


def _waits(tournament: Tournament, agents: list[Agent]) -> bool:
    if not tournament.starts_itself:
        return bool(agents)
    return _is_patient(tournament) and not all(map(is_broken, agents))


def _is_patient(tournament: Tournament) -> bool:
    asked = tournament.start_asked_at
    return tournament.starts_itself and asked is not None and timezone.now() < asked + PATIENCE


def begin_decided() -> None:
    """Begins them.

    Safe to be called at any time, by several processes too. One that cannot start becomes a draft
    again and says why.
    """
    for tournament in decided():
        try:
            _start(tournament, None, partial(_waits, tournament))
        except (ChangedMeanwhile, IllegalTransition):
            log.info("%s changed while it was starting; retrying", tournament)
        except CannotStart as problem:
            if not (
                _is_patient(tournament) and str(problem) == plan_of(tournament).backend_problem
            ):
                _give_up(tournament, str(problem))
        except OperationalError:
            log.warning("Could not start %s; retrying", tournament, exc_info=True)
        except Exception as error:
            log.exception("Could not start %s", tournament)
            _give_up(
                tournament,
                f"A server error occurred ({type(error).__name__}). The site's operator can find"
                " the details in the master process's log.",
            )


def _give_up(tournament: Tournament, why: str) -> None:
    with suppress(IllegalTransition):  # somebody else has decided about it
        if tournament.night and why == TOO_FEW:
            controls.cancel(tournament=tournament, actor=None, why=why)
        else:
            recall(tournament=tournament, actor=None, why=why)


def will_begin() -> bool:
    """True if a tournament waits for checks and will begin without anybody's doing."""
    waiting = Tournament.objects.filter(state=TournamentState.STARTING)
    return any(one.starts_itself or not any(map(is_broken, awaited(one))) for one in waiting)


def _pins(tournament: Tournament, plan: Plan) -> Pins:
    try:
        return pins_for(tournament.backend, plan.agents)
    except InterpreterError as error:
        raise CannotStart(str(error)) from error


def _wait(tournament: Tournament, plan: Plan, actor: Actor) -> Tournament:
    if tournament.state == TournamentState.STARTING:
        return tournament
    with transaction.atomic():
        draft = _unchanged(tournament)
        move(draft, TournamentState.STARTING, start_asked_at=arrived())
        names = ", ".join(str(place.other) for place in plan.awaited)
        sentence = f"Asked to start the tournament. Waiting for the checks of {names}."
        record(tournament=draft, actor=actor, action="wait", sentence=sentence)
    return draft


def _begin(
    tournament: Tournament, plan: Plan, pins: Pins, actor: Actor, *, is_current: Callable[[], bool]
) -> Tournament:
    groups = groups_of(tournament, [agent.team for agent in plan.agents])
    with transaction.atomic():
        draft = _unchanged(tournament)
        if not is_current():
            raise _OutdatedPlan
        fields = {"started_at": timezone.now(), "unpaired": plan.jobs, **asdict(pins)}
        move(draft, TournamentState.RUNNING, **fields)
        _close_superseded_extensions(draft)
        entries = _enter(draft, plan.agents, groups)
        for place in plan.places:
            if place.other is not None:
                record(tournament=draft, action="field", sentence=_passed_over(place))
        sentence = f"Started with {len(plan.agents)} teams and {counted(plan.jobs, 'pairing')}."
        record(tournament=draft, actor=actor, action="start", sentence=sentence)
        note_participants(entries)
    return draft


def _close_superseded_extensions(tournament: Tournament) -> None:
    """Keep an extension that ends before the common deadline from entering an older submission."""
    earlier = tournament.extensions.filter(until__lt=deadlines.common_deadline(tournament))
    earlier.update(outcome=SUPERSEDED)


def _unchanged(tournament: Tournament) -> Tournament:
    """The row, locked; raises ChangedMeanwhile unless it is what the plan was made of."""
    row = Tournament.objects.select_for_update().get(pk=tournament.pk)
    if any(getattr(row, name) != getattr(tournament, name) for name in DECISIVE):
        raise ChangedMeanwhile
    return row


def _passed_over(place: Place) -> str:
    plays = f"entered with v{place.agent.version}" if place.agent else "was left out"
    return f"{place.team} {plays}: {place.why}."


def _enter(tournament: Tournament, agents: list[Agent], groups: dict[int, int]) -> list[Entry]:
    """The entries by their place in the field, one per agent."""
    Entry.objects.bulk_create(
        Entry(
            tournament=tournament,
            team=agent.team,
            agent=agent,
            number=number,
            group=groups.get(agent.team_id, 0),
        )
        for number, agent in enumerate(agents, 1)
    )
    # Read back: not every database tells the keys of rows that it made in bulk.
    return list(tournament.entries.order_by("number"))


def note_participants(entries: Iterable[Entry]) -> None:
    """Writes down who is in the teams now: their part in the tournament stays theirs.

    Nobody takes part twice, by changing to a team that enters late.
    """
    by_team = {entry.team_id: entry for entry in entries}
    tournaments = {entry.tournament_id for entry in by_team.values()}
    entered = Participant.objects.filter(entry__tournament__in=tournaments).values("user")
    members = Membership.objects.filter(team__in=by_team).exclude(user__in=entered).order_by("user")
    Participant.objects.bulk_create(
        (
            Participant(
                entry=by_team[member.team_id],
                user_id=member.user_id,
                is_lead=member.is_lead,
                joined_at=member.joined_at,
            )
            for member in members
        ),
        batch_size=BATCH,
    )
