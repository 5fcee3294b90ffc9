"""Summaries of the errors that made a team forfeit matches, with a replay link for each error."""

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
"""The number of most recent faults to inspect. Any frequent error will be among them."""
SHOWN = 3
LONGEST = 140  # In characters.


@dataclass(frozen=True)
class Error:
    """One error and the number of matches that it cost.

    `place` is the source location. `url` opens one of the matches at the move where the error
    occurred.
    """

    kind: str
    message: str
    place: str
    matches: int
    url: str
    frames: list[LoggedFault]


@dataclass(frozen=True)
class Losses:
    """The matches that a submission lost through errors, and its most frequent errors.

    `matches` is the number forfeited out of `played`. `number` is the number of distinct errors.
    """

    matches: int
    played: int
    number: int
    errors: list[Error]
    agent: Agent


def in_season(season: Season) -> Losses | None:
    """Summarise a team's forfeits in one tournament, or return None if it had none.

    Takes one query.
    """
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
    """Summarise a submission's forfeits in its trial matches, or return None if it had none.

    Also returns None once the submission has visible faults in a tournament. Takes at most one
    query if `agent.trial` is already loaded.
    """
    trial = getattr(agent, "trial", None)
    matches = trial.report.get("matches", []) if trial is not None else []
    found = []
    for number, match in enumerate(matches, 1):
        if fault := match["fault"]:
            url_args = [agent.pk, number] if "replay" in match else []
            found.append((fault, _moment("agents:match", url_args, fault["move"])))
    if not found or Fault.objects.filter(shown("match__job__"), entry__agent=agent).exists():
        return None
    return _losses(agent, found, len(found), sum(match["state"] == "played" for match in matches))


def _moment(page: str, match: list[int], move: int) -> str:
    """Return the URL that opens a replay at `move`, or "" if `match` (the URL
    arguments) is empty.
    """
    return f"{reverse(page, args=match)}#move={move}" if match else ""


def _told(fault: Fault, entry: Entry) -> LoggedFault:
    """Return a fault's details from the team's logs, or only its kind if the logs are missing."""
    job = fault.match.job
    logs = job.first_logs if job.first_id == entry.pk else job.second_logs
    try:
        known = _faults(logs)[fault.match.number - 1]
    except (store.Missing, IndexError):
        known = None
    return known or {"kind": fault.kind, "message": "", "traceback": []}


@lru_cache(maxsize=4096)
def _faults(logs: str) -> list[LoggedFault | None]:
    """Return the fault, or None, for each match in a job's stored log file.

    The result can be cached indefinitely, because stored files are named by their content.
    """
    return [log["fault"] for log in json.loads(store.get(logs))]


def _losses(
    agent: Agent, found: Iterable[tuple[LoggedFault, str]], matches: int, played: int
) -> Losses | None:
    """Build a forfeit summary with the most frequent errors first, or return None without faults.

    `found` contains `(fault, replay URL)` pairs, starting with the latest match.
    """
    common = group_by_cause(found, lambda pair: cause_of_log(pair[0]))
    if not common:
        return None
    errors = [_error(same) for same in common[:SHOWN]]
    return Losses(matches, max(played, matches), len(common), errors, agent)


def _error(group: list[tuple[LoggedFault, str]]) -> Error:
    fault, url = group[0]
    message = plain_text(" ".join(readable_message(fault["message"]).split()))
    if len(message) > LONGEST:
        message = f"{message[: LONGEST - 1]}…"
    return Error(
        fault["kind"], message, source_location(fault), len(group), url, fault["traceback"]
    )
