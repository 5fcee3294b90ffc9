"""Checking submissions again, after a change of the course's game or for a tournament.

An accepted submission that now fails stays accepted, so that undoing the change repairs everything.
A team's newest submission that was rejected and now passes is accepted. It keeps its time of
submission, so it meets the deadlines that it met then.

One re-check runs at a time across the site, and it yields to the checks of new submissions.
`fitness` decides which ones a tournament waits for.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils import timezone

from pacman_engine.check.report import Report
from tournament.core.background import work, work_queue
from tournament.core.background.work import WorkState
from tournament.core.plurals import listed
from tournament.core.sandbox_backends import backend_status
from tournament.domain.agents.models import PLAYS, Agent, Check, Team
from tournament.domain.agents.selectors import ready_agents
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import AnyCourse
from tournament.domain.files.references import release
from tournament.domain.games.models import OF_COURSE, Recheck
from tournament.domain.tournaments.conditions import Conditions
from tournament.results.notices.services import Notification, notify_teams

from . import checks

KIND = "rechecks"
MAX_CHECK_WAIT = timedelta(seconds=2)
"""The time after which a queued check has clearly found no free worker, and interrupts this."""


def discard(course: AnyCourse) -> None:
    """Delete the re-checks with the course's game, and any others that have no outcome.

    One that is running loses its lease, and stores nothing.
    """
    outdated = Q(**OF_COURSE) | ~Q(state=WorkState.DONE)
    keys = Recheck.objects.filter(outdated, agent__team__course=course).values_list("pk", flat=True)
    Recheck.objects.filter(pk__in=list(keys)).delete()


def queue(course: AnyCourse) -> int:
    """Queue re-checks of the course's submissions, and return their number.

    The caller must first lock the course and delete its old re-checks with `discard`.
    """
    later = Agent.objects.filter(team=OuterRef("team"), version__gt=OuterRef("version"))
    teams = Team.objects.filter(PLAYS, course=course)
    newest = Agent.objects.filter(~Exists(later), team__in=teams)
    rejected = set(newest.filter(state=AgentState.REJECTED).values_list("pk", flat=True))
    keys = sorted({*rejected, *ready_agents(course).values_list("pk", flat=True)})
    rows = [Recheck(agent_id=key, was_rejected=key in rejected) for key in keys]
    Recheck.objects.bulk_create(rows, batch_size=200, ignore_conflicts=True)
    transaction.on_commit(lambda: work_queue.wake_next(KIND), robust=True)
    return len(rows)


def startable_rechecks(waiting: QuerySet[Recheck]) -> QuerySet[Recheck]:
    """Return the next one of the `waiting` re-checks, if it may start now."""
    keys = list(waiting.order_by("-was_rejected", "pk").values_list("pk", flat=True)[:1])
    if not keys or _running() or _is_check_waiting(timedelta(0)):
        return waiting.none()
    return waiting.filter(pk__in=keys)


def run_recheck(recheck: Recheck) -> None:
    if any(work.started_before(other, recheck) for other in _running()):
        work.postpone(recheck)
        return
    conditions = Conditions(**recheck.conditions) if recheck.conditions else None
    if conditions and (missing := backend_status(conditions.backend).missing):
        work.fail(recheck, missing, permanent=True)  # Backing off would hold up all the others.
        return
    inputs = checks.CheckInputs.of(recheck.agent, conditions)
    if inputs.numpy_step():
        work.renew_lease(recheck, needs_numpy=True)
        work.back_off(recheck, "The server is setting up numpy.")
        return
    try:
        result = inputs.run(_yield_to_checks)
    except work.Preempted:
        work.postpone(recheck)
        return
    _store(recheck, inputs, result)
    work_queue.wake_next(KIND)


def _running() -> list[Recheck]:
    running = Recheck.objects.filter(state=WorkState.RUNNING)
    return [one for one in running if not work.is_abandoned(one)]


def _is_check_waiting(at_least: timedelta) -> bool:
    """Return True if a check has been queued for `at_least`. Checks awaiting numpy are ignored."""
    waiting = Check.objects.filter(
        state=WorkState.QUEUED, started_at=None, created_at__lte=timezone.now() - at_least
    )
    return waiting.exists() and not work.is_backing_off(Check)


def _yield_to_checks(report: Report) -> None:
    if report["verdict"] is None and _is_check_waiting(MAX_CHECK_WAIT):
        raise work.Preempted


def _store(recheck: Recheck, inputs: checks.CheckInputs, result: Report) -> None:
    agent, fault = recheck.agent, _fault(recheck.agent, result) or _layout_fault(inputs, result)
    notes = inputs.notes(list(inputs.archive.notes))
    is_accepted = agent.state == AgentState.REJECTED and not fault
    gif = checks.store_gif(result.get("replay"), agent.check_row) if is_accepted else ""
    had_passed = agent.state == AgentState.READY and not agent.check_row.report.get("layout_fault")
    with transaction.atomic():
        work.finish(recheck, fault=fault, needs_numpy=notes[checks.HAD_NUMPY])
        if fault and had_passed:
            transaction.on_commit(lambda: _notify_failure(recheck), robust=True)
        if is_accepted:
            check = Check.objects.filter(pk=agent.check_row.pk)
            release(check)
            check.update(report=checks.storable_report(result, notes), gif_sha256=gif)
            checks.conclude(agent, result)
            transaction.on_commit(lambda: _notify(agent), robust=True)


def _fault(agent: Agent, result: Report) -> dict[str, Any] | None:
    """Return the error that the submission would have in a tournament, if any."""
    fault = checks.fault_in(result)
    was_in_sandbox = agent.state == AgentState.READY and not agent.native_only
    if not fault and result.get("native_only") and was_in_sandbox:
        return checks.crash(f"The sandbox does not have the module {', '.join(result['lacks'])}.")
    return fault


def _layout_fault(inputs: checks.CheckInputs, result: Report) -> dict[str, Any] | None:
    """Return an error if code that had failed on no layout now passes only outside the game's."""
    names, agent = [one.name for one in inputs.layouts], inputs.agent
    if not (names and result.get("failures")) or result["board"] in names:
        return None
    if agent.state != AgentState.READY or agent.check_row.report.get("failures"):
        return None
    return checks.crash(f"It fails on the course's layouts: {listed(names, 5)}.")


def error_text(recheck: Recheck) -> str:
    return checks.fault_text(recheck.fault) if recheck.fault else ""


@transaction.atomic
def _notify_failure(recheck: Recheck) -> None:
    agent = recheck.agent
    where = "a tournament's own settings" if recheck.conditions else "the course's changed game"
    title = f"v{agent.version} fails a new check"
    text = f"v{agent.version} was checked again with {where}, and failed. {error_text(recheck)}"
    notification = Notification(f"failed-recheck-{recheck.pk}", title, text, "my-team/", "My team")
    notify_teams(agent.team.course_id, {agent.team_id: notification})


@transaction.atomic
def _notify(agent: Agent) -> None:
    text = (
        f"The course's game has changed, and v{agent.version} now passes its check. It is accepted"
        " with its original time of submission. Tournaments that have started are not affected."
    )
    notification = Notification(
        f"recheck-{agent.pk}", f"v{agent.version} is accepted", text, "my-team/", "My team"
    )
    notify_teams(agent.team.course_id, {agent.team_id: notification})


@dataclass(frozen=True)
class RecheckStatus:
    """The re-checks since the game last changed, with their submissions and teams loaded."""

    rows: list[Recheck]

    @classmethod
    def of(cls, course: AnyCourse) -> RecheckStatus:
        rows = Recheck.objects.filter(agent__team__course=course, **OF_COURSE)
        rows = rows.select_related("agent__team")
        return cls(sorted(rows, key=lambda one: one.agent.team.name_key))

    @property
    def pending(self) -> list[Recheck]:
        return [one for one in self.rows if not one.is_over]

    @property
    def unchecked(self) -> list[Recheck]:
        """The re-checks that ended in a server error."""
        return [one for one in self.rows if one.state == WorkState.FAILED]

    def done(self, *, was_rejected: bool, passes: bool) -> list[Recheck]:
        return [
            one
            for one in self.rows
            if one.state == WorkState.DONE
            and (one.was_rejected, not one.fault) == (was_rejected, passes)
        ]
