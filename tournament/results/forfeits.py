"""Summaries of the errors that made a team forfeit matches, with a replay link for each error."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, NamedTuple

from django.urls import reverse

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.diagnosis.timeout_location import with_location
from pacman_engine.teams.faults import Side
from tournament.core.files import store
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Fault, Match
from tournament.domain.tournaments.visibility import public_jobs
from tournament.results.standings.aggregates import COUNTED_FAULTS, OWN_FAULTS
from tournament.results.standings.selectors import Participation

from .fault_groups import (
    Cause,
    LoggedFault,
    cause_of_log,
    cause_of_row,
    group_by_cause,
    source_location,
)

MAX_FAULTS_INSPECTED = 100
"""The number of a team's latest forfeits to inspect. Any frequent error will be among them."""
MAX_ERRORS_SHOWN = 3


@dataclass(frozen=True)
class ErrorSummary:
    """An error in a team's code, with the number of matches that the team forfeited because of it.

    `place` is the source location. `url` opens one of the matches at the move where the error
    occurred, and `debug_url` opens that match in the editor. Both are empty if there is no replay.
    """

    fault: LoggedFault
    place: str
    matches: int
    url: str
    debug_url: str


class _Forfeit(NamedTuple):
    fault: LoggedFault
    url: str = ""
    debug_url: str = ""
    pruned_cause: Cause | None = None  # from the fault's row, if its log has been pruned

    @property
    def cause(self) -> Cause:
        return self.pruned_cause or cause_of_log(self.fault)


@dataclass(frozen=True)
class ForfeitSummary:
    """The matches that a submission lost through errors, and its most frequent errors.

    `matches` is the number forfeited out of `played`. `number` is the number of distinct errors.
    """

    matches: int
    played: int
    number: int
    errors: list[ErrorSummary]
    agent: Agent


def in_tournament(participation: Participation) -> ForfeitSummary | None:
    faults = Fault.objects.filter(
        COUNTED_FAULTS, public_jobs("match__job__"), entry=participation.entry
    ).exclude(match__job__one_sided=True, match__job__second=participation.entry)
    jobs = faults.order_by("-pk").select_related("match__job")
    found = list(jobs.defer("match__job__spec", "match__job__former", "match__fuel"))
    latest = [_forfeit(fault) for fault in found[:MAX_FAULTS_INSPECTED]]
    played = participation.tally.jobs - len(
        participation.entry.byes_in(participation.entry.tournament)
    )
    return _summarise(participation.entry.agent, latest, len(found), played * MATCHES_PER_JOB)


def in_trial(agent: Agent) -> ForfeitSummary | None:
    """Summarise a submission's forfeits in its trial matches.

    Returns None if there are none, or if the submission has forfeited a public tournament match.
    """
    trial = getattr(agent, "trial", None)
    matches = trial.report.get("matches", []) if trial is not None else []
    found = [
        _trial_forfeit(agent, number, match)
        for number, match in enumerate(matches, 1)
        if match["fault"]
    ]
    faults = Fault.objects.filter(OWN_FAULTS, public_jobs("match__job__"), entry__agent=agent)
    if not found or faults.exists():
        return None
    return _summarise(
        agent, found, len(found), sum(match["state"] == "played" for match in matches)
    )


def in_check(fault: LoggedFault) -> ErrorSummary:
    """Summarise the error that occurred in a submission's check. There is no replay to link to."""
    return _error([_Forfeit({"kind": "", "message": "", "traceback": [], **fault})])


def trial_match_url(agent: int, number: int, match: Mapping[str, Any]) -> str:
    return reverse("agents:match", args=[agent, number]) if "replay" in match else ""


def trial_debug_url(agent: int, number: int, match: Mapping[str, Any]) -> str:
    """Return the URL that opens a trial match in the editor, or "" if it has no replay.

    A match of the team against itself opens on the side that forfeited.
    """
    if "replay" not in match:
        return ""
    side = Side.of(match["fault"]["agent"]) if match["fault"] else match["side"]
    return reverse("agents:match_debug", args=[agent, number, side])


def _trial_forfeit(agent: Agent, number: int, match: Mapping[str, Any]) -> _Forfeit:
    fault = match["fault"]
    if "replay" not in match:
        return _Forfeit(fault)
    return _Forfeit(
        fault,
        f"{trial_match_url(agent.pk, number, match)}#move={fault['move']}",
        trial_debug_url(agent.pk, number, match),
    )


def _forfeit(fault: Fault) -> _Forfeit:
    logged = logged_fault(fault, fault.match)
    if fault.match.job.pruned_after_days:
        return _Forfeit(logged, pruned_cause=cause_of_row(fault))
    return _Forfeit(
        logged,
        f"{reverse('replays:match', args=[fault.match_id])}#move={fault.move}",
        reverse("replays:debug", args=[fault.match_id, fault.side]),
    )


def logged_fault(fault: Fault, match: Match) -> LoggedFault:
    """Return an error's details from the team's logs, or only its kind if they are missing."""
    logs = match.job.logs_of(fault.entry_id)
    try:
        known = _faults(logs)[match.number - 1]
    except store.Missing, IndexError:
        known = None
    logged = known or {"kind": fault.kind, "move": fault.move, "message": "", "traceback": []}
    return with_location(logged, fault.location)


@lru_cache(maxsize=4096)
def _faults(logs: str) -> list[LoggedFault | None]:
    """Return the agent error, or None, for each match in the log file whose digest is `logs`.

    The result can be cached indefinitely, because a stored file never changes.
    """
    return [log["fault"] for log in json.loads(store.get(logs))]


def _summarise(
    agent: Agent, found: Iterable[_Forfeit], matches: int, played: int
) -> ForfeitSummary | None:
    """Build a forfeit summary with the most frequent errors first, or return None without faults.

    `found` must list the forfeits newest first.
    """
    common = group_by_cause(found, lambda forfeit: forfeit.cause)
    if not common:
        return None
    errors = [_error(same) for same in common[:MAX_ERRORS_SHOWN]]
    return ForfeitSummary(matches, max(played, matches), len(common), errors, agent)


def for_display(fault: LoggedFault) -> LoggedFault:
    shown: LoggedFault = plain_document({**fault, "message": readable_message(fault["message"])})
    return shown


def _error(group: list[_Forfeit]) -> ErrorSummary:
    shown = next((one for one in group if one.url), group[0])
    fault = for_display(shown.fault)
    place = source_location(fault) or shown.cause.location
    return ErrorSummary(fault, place, len(group), shown.url, shown.debug_url)
