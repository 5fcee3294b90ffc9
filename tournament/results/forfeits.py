"""The errors by which a team lost matches: each told once, with a match to watch."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache

from django.urls import reverse

from pacman_engine.teams.diagnosis.fault_messages import readable_message
from tournament.core.files import store
from tournament.core.sanitize import plain_text
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments.models import Entry, Fault
from tournament.domain.tournaments.visibility import shown
from tournament.results.standings.aggregates import COUNTED_FAULTS
from tournament.results.standings.selectors import Season

from .agent_status import MATCHES_OF_A_JOB
from .fault_groups import LoggedFault, cause_of_log, group_by_cause, source_location

LOOKED_INTO = 100
"""So many of the latest matches are looked into: whatever goes wrong often shows in them."""
SHOWN = 3
LONGEST = 140  # characters of a message


@dataclass(frozen=True)
class Error:
    """An error, in however many matches; `url` is one of them at the moment when it came."""

    kind: str
    message: str
    place: str
    matches: int
    url: str
    frames: list[LoggedFault]


@dataclass(frozen=True)
class Losses:
    """How many matches errors lost, out of all that were `played`, and the commonest errors."""

    matches: int
    played: int
    number: int
    errors: list[Error]
    agent: Agent


def in_season(season: Season) -> Losses | None:
    """What errors cost the team in a tournament; None if nothing. One query."""
    faults = Fault.objects.filter(COUNTED_FAULTS, shown("match__job__"), entry=season.entry)
    jobs = faults.order_by("-pk").select_related("match__job")
    found = list(jobs.defer("match__job__spec", "match__job__former", "match__fuel"))
    latest = [
        (_told(fault, season.entry), _moment("replays:match", [fault.match_id], fault.move))
        for fault in found[:LOOKED_INTO]
    ]
    played = season.tally.jobs - len(season.entry.byes_in(season.entry.tournament))
    return _losses(season.entry.agent, latest, len(found), played * MATCHES_OF_A_JOB)


def in_trial(agent: Agent) -> Losses | None:
    """What errors cost a version in its whole matches; None if nothing, or if it has none.

    Also none once a tournament tells of its errors. At most one query; `agent` has its trial.
    """
    trial = getattr(agent, "trial", None)
    matches = trial.report.get("matches", []) if trial is not None else []
    found = []
    for number, match in enumerate(matches, 1):
        if fault := match["fault"]:
            place = [agent.pk, number] if "replay" in match else []
            found.append((fault, _moment("agents:match", place, fault["move"])))
    if not found or Fault.objects.filter(shown("match__job__"), entry__agent=agent).exists():
        return None
    return _losses(agent, found, len(found), sum(match["state"] == "played" for match in matches))


def _moment(page: str, match: list[int], move: int) -> str:
    """The address of a match as it stood when the error came; "" if it cannot be watched."""
    return f"{reverse(page, args=match)}#move={move}" if match else ""


def _told(fault: Fault, entry: Entry) -> LoggedFault:
    """What the logs of the team say of a fault; only its kind if they are lost."""
    job = fault.match.job
    logs = job.first_logs if job.first_id == entry.pk else job.second_logs
    try:
        known = _faults(logs)[fault.match.number - 1]
    except (store.Missing, IndexError):
        known = None
    return known or {"kind": fault.kind, "message": "", "traceback": []}


@lru_cache(maxsize=4096)
def _faults(logs: str) -> list[LoggedFault | None]:
    """The faults in the logs of a job. A name in the store means its content for ever."""
    return [log["fault"] for log in json.loads(store.get(logs))]


def _losses(
    agent: Agent, found: Iterable[tuple[LoggedFault, str]], matches: int, played: int
) -> Losses | None:
    """The errors with the commonest first; `found` has those of the latest match first."""
    common = group_by_cause(found, lambda pair: cause_of_log(pair[0]))
    if not common:
        return None
    errors = [_error(same) for same in common[:SHOWN]]
    return Losses(matches, max(played, matches), len(common), errors, agent)


def _error(same: list[tuple[LoggedFault, str]]) -> Error:
    fault, url = same[0]
    message = plain_text(" ".join(readable_message(fault["message"]).split()))
    if len(message) > LONGEST:
        message = f"{message[: LONGEST - 1]}…"
    return Error(fault["kind"], message, source_location(fault), len(same), url, fault["traceback"])
