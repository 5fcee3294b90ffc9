"""A submission's errors, which the check report, *My team* and the API show most prominently."""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import Exists, OuterRef
from django.urls import reverse

from tournament.core.plurals import listed
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.domain.games.models import Recheck
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.conditions import Conditions, name_for_students, open_tournaments
from tournament.domain.tournaments.models import Entry, Fault
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results import forfeits
from tournament.results.fault_groups import cause_of_log
from tournament.results.standings.aggregates import COUNTED_FAULTS
from tournament.results.standings.selectors import entries_of, history
from tournament.web.common.failure_card import last_own

from .check_progress import fault_of


@dataclass(frozen=True)
class Failure:
    """One error in a submission. `context` says what it cost the team."""

    agent: Agent
    error: forfeits.ErrorSummary
    context: str

    @property
    def debug_url(self) -> str:
        """The editor URL that opens the match with this error, or else the failing source line."""
        frame = last_own(self.error.fault["traceback"])
        query = {"file": frame["file"], "line": frame["line"]} if frame else None
        return self.error.debug_url or reverse("play:version", args=[self.agent.pk], query=query)


def failures_of(agent: Agent) -> list[Failure]:
    """Return a submission's errors, one per cause, starting with those that cost the team most."""
    if agent.state == AgentState.CHECKING:
        return []
    found = _in_matches(agent) if agent.state == AgentState.READY else []
    if agent.state == AgentState.READY and vars(agent).get("fails_recheck", True):
        found = _in_rechecks(agent, found)
    fault = fault_of(agent.check_row) if hasattr(agent, "check_row") else None
    error = forfeits.in_check(fault) if fault else None
    if not error or any(
        cause_of_log(one.error.fault) == cause_of_log(error.fault) for one in found
    ):
        return found
    cost = (
        "failed on every real layout in its check, and will probably forfeit its matches"
        if agent.state == AgentState.READY
        else "was rejected"
    )
    return [*found, Failure(agent, error, f"v{agent.version} {cost}")]


def open_failures(latest: Agent | None, active: Agent | None) -> list[Failure]:
    """Return the errors that a team still has to fix, those of its `latest` submission first."""
    agents = dict.fromkeys(filter(None, (latest, active)))
    return [failure for agent in agents for failure in failures_of(agent)]


def from_forfeits(summary: forfeits.ForfeitSummary | None, entry: Entry | None) -> list[Failure]:
    """Return a `Failure` for each error in `summary`. `entry` is None for trial matches."""
    if summary is None:
        return []
    noun = "match" if summary.played == 1 else "matches"
    where = f"{noun} in {entry.tournament.name}" if entry else f"trial {noun}"
    is_only_error = summary.number == 1  # only the latest forfeits are counted by their cause
    return [
        Failure(
            summary.agent,
            error,
            f"v{summary.agent.version} forfeited "
            f"{summary.matches if is_only_error else error.matches} of {summary.played} {where}",
        )
        for error in summary.errors
    ]


def _in_rechecks(agent: Agent, found: list[Failure]) -> list[Failure]:
    """Prepend to `found` the errors with the course's changed game and in open tournaments."""
    for recheck in agent.rechecks.filter(fault__isnull=False).order_by("-setup"):
        if recheck.fault and (cost := _cost_of(agent, recheck)):
            error = forfeits.in_check(recheck.fault)
            cause = cause_of_log(error.fault)
            others = [one for one in found if cause_of_log(one.error.fault) != cause]
            found = [Failure(agent, error, cost), *others]
    return found


def _cost_of(agent: Agent, recheck: Recheck) -> str:
    """Return what a failed re-check means for the team, or "" if it no longer matters."""
    if not recheck.conditions:
        return (
            f"v{agent.version} fails its check since the course's game changed. It is still"
            " accepted, but will probably forfeit its matches"
        )
    game, key = game_of(agent.team.course_id), {"setup": recheck.setup, "library": recheck.library}
    tournaments = open_tournaments(game.course_id)
    names = [
        name_for_students(one)
        for one in tournaments
        if Conditions.of_tournament(one, game.library).key == key
    ]
    return f"v{agent.version} fails its check with the settings of {listed(names)}" * bool(names)


def _in_matches(agent: Agent) -> list[Failure]:
    """Return the errors of the last tournament with a forfeit, or else of the trial matches."""
    faults = Fault.objects.filter(COUNTED_FAULTS, public_jobs("match__job__"), entry=OuterRef("pk"))
    for played in history(entries_of(agent.team).filter(Exists(faults), agent=agent)[:1]):
        return from_forfeits(forfeits.in_tournament(played), played.entry)
    return from_forfeits(forfeits.in_trial(agent), None)
