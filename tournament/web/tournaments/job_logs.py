"""The teams' debug logs and time usage on a pairing's page."""

from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from django.http import HttpRequest
from django.template.defaultfilters import floatformat
from django.urls import reverse

from pacman_engine.match.log import LogDoc, log_for_display
from tournament.core.files import store
from tournament.core.sanitize import plain_document
from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.models import Entry, Job, Match
from tournament.domain.tournaments.rulings import result_for
from tournament.results.fault_groups import LoggedFault
from tournament.results.timeout_locations import log_with_location, timeout_location
from tournament.web.common.output_streams import OutputStream, output_streams
from tournament.web.common.time_plot import TimePlot, TimeUse, time_plot


@dataclass(frozen=True)
class MatchLog:
    """The log of the "first" or "second" team (`side`) in one match.

    `plot` and `debug_url` need the match's replay. Without it, the times come from the log.
    """

    log: LogDoc
    side: str
    number: int
    is_open: bool = False
    plot: TimePlot | None = None
    debug_url: str = ""

    @property
    def fault(self) -> LoggedFault | None:
        return self.log.get("fault")

    @property
    def fault_id(self) -> str:
        return f"{self.side}-error-{self.number}"

    @property
    def time_summary(self) -> str:
        if self.plot:
            return f"{self.plot.total} in total · slowest move {self.plot.largest}"
        seconds = self.log.get("seconds")
        return f"{floatformat(seconds['total'], 2)} s" if seconds else ""

    @property
    def time_details(self) -> str:
        """The text that is shown if there is no plot."""
        seconds = self.log.get("seconds")
        if not seconds:
            return ""
        total = f"{floatformat(seconds['total'], 2)} s in total"
        if not seconds.get("slowest"):
            return total
        slowest = floatformat(seconds["slowest"], 3)
        return f"{total}, slowest move {slowest} s (move {seconds['slowest_move']})"

    @property
    def streams(self) -> list[OutputStream]:
        return output_streams(
            self.log,
            stdout=(f"{self.side}-out-{self.number}", "Output"),
            stderr=(f"{self.side}-err-{self.number}", "Error output"),
        )

    @property
    def is_silent(self) -> bool:
        return not self.streams and not self.fault


@dataclass(frozen=True)
class TeamLogs:
    """One team's debug logs from a job's three matches. Only the team and the staff see them."""

    entry: Entry
    matches: list[MatchLog]
    missing: bool = False

    @property
    def has_plots(self) -> bool:
        return any(match.plot for match in self.matches)


def readable_logs(request: HttpRequest, job: Job) -> list[TeamLogs]:
    """Return the debug logs that the visitor may read, each with plots of its time usage."""
    pairs = [(job.first, "first", job.first_logs), (job.second, "second", job.second_logs)]
    readable = [
        pair for pair in pairs if pair[2] and allowed(request.user, Resource.LOGS, pair[0].team)
    ]
    replays = [_replay(match) for match in job.matches.all()] if readable else []
    shown = job.representative or 1
    return [_read_logs(entry, side, sha256, replays, shown) for entry, side, sha256 in readable]


def _read_logs(
    entry: Entry, side: str, sha256: str, replays: list[tuple[Match, dict[str, Any]]], shown: int
) -> TeamLogs:
    """Load one team's debug logs. `shown` is the number of the match whose log starts expanded."""
    try:
        stored = json.loads(store.get(sha256))
    except store.Missing:
        return TeamLogs(entry, [], missing=True)
    timeouts = [timeout_location(match.faults.all(), entry) for match, _ in replays]
    logs = plain_document(
        [log_for_display(log) for log in map(log_with_location, stored, timeouts)]
    )
    matches = [
        MatchLog(
            log,
            side,
            match.number,
            is_open=match.number == shown,
            plot=_plot(replay, colour),
            debug_url=reverse("replays:debug", args=[match.pk, colour]) if replay else "",
        )
        for log, (match, replay) in zip(logs, replays, strict=False)
        for colour in [result_for(match, entry).side]
    ]
    return TeamLogs(entry, matches)


def _replay(match: Match) -> tuple[Match, dict[str, Any]]:
    try:
        return match, json.loads(store.get(match.replay_sha256))
    except store.Missing:
        return match, {}


def _plot(replay: dict[str, Any], colour: str) -> TimePlot | None:
    if "evidence" not in replay:
        return None
    return time_plot(TimeUse.of_match(replay["evidence"], replay["starter"], colour))
