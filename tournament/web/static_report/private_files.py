"""A private folder for each team, with its code, the library, check report, results and logs."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from pacman_engine.match.log import LogDoc, log_for_display
from pacman_engine.teams.diagnosis.hint_codes import parse_hint
from pacman_engine.teams.diagnosis.timeout_location import Location
from tournament.core.database.transactions import snapshot
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.core.sanitize import plain_text
from tournament.domain.agents.file_names import file_name
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.labels import end_label
from tournament.domain.tournaments.models import Entry, Tournament
from tournament.domain.tournaments.rulings import result_for
from tournament.results.exports.rows import Columns, Rows
from tournament.results.exports.tables import as_csv
from tournament.results.fault_groups import LoggedFault, cause_of_row, group_by_cause
from tournament.results.forfeits import MAX_ERRORS_SHOWN, for_display, logged_fault
from tournament.results.standings.selectors import StandingsLine
from tournament.results.timeout_locations import log_with_location, timeout_location
from tournament.web.common.failure_card import fault_title
from tournament.web.static_report.contents import (
    Contents,
    Pairing,
    load_contents,
    private_stem,
)
from tournament.web.static_report.folder import PRIVATE, Files, OutputFile, key_of, update_folder
from tournament.web.static_report.private_page import CheckedSubmission, PrivatePage
from tournament.web.static_report.rendering import font_files, render_page, style_sheet
from tournament.web.static_report.statistics import private_cards
from tournament.web.static_report.team_results import (
    PairingRow,
    match_result,
    team_context,
)
from tournament.web.tournaments.views.job import verdict_of

INDEX = "teams.csv"
_LIBRARY = "library.zip"
_STYLE_SHEET = "assets/style.css"


class _IndexEntry(NamedTuple):
    team: Team
    state: str
    line: StandingsLine | None


_INDEX_COLUMNS: Columns[_IndexEntry] = {
    "team": lambda one: one.team.known_as,
    "folder": lambda one: private_stem(one.team),
    "state": lambda one: one.state,
    "rank": lambda one: (one.line and one.line.rank) or None,
    "baseline": lambda one: one.team.is_baseline,
    "public_name": lambda one: one.team.name,
}


def write_private_files(
    tournament: Tournament, folder: Path, *, agents: Sequence[Agent] = ()
) -> None:
    """Write a subfolder for each team, which can be sent to that team as it is, and an index.

    `agents` are further submissions that did not play. They get their source code and check
    report. Files that an earlier call wrote for other teams are deleted. All other files in
    `folder` are kept.
    """
    with snapshot():
        files = _private_files(load_contents(tournament), agents)
    update_folder(folder, PRIVATE, files)


def write_check_reports(name: str, folder: Path, agents: Sequence[Agent]) -> None:
    """Write the source code and check report of submissions that have not played yet.

    `name` is the tournament's name. An accepted submission that already has a page keeps it,
    because that page may have results too.
    """
    checks = {one.agent_id: one for one in Check.objects.filter(agent__in=agents)}
    files: Files = {}
    for agent in agents:
        stem = private_stem(agent.team)
        if agent.state != AgentState.READY or not (folder / stem / _source_name(agent)).exists():
            own = _team_files({"tournament": {"name": name}}, [agent], checks, library="")
            files |= {f"{stem}/{path}": file for path, file in own.items()}
    update_folder(folder, PRIVATE, files, keep=True)


def _source_name(agent: Agent) -> str:
    return f"source-v{agent.version}.zip"


def _private_files(contents: Contents, agents: Sequence[Agent]) -> Files:
    lines = {line.entry.team_id: line for line in contents.lines}
    wanted = {one.pk for one in agents} | {line.entry.agent_id for line in lines.values()}
    checks = {one.agent_id: one for one in Check.objects.filter(agent__in=wanted)}
    by_team: dict[int, list[Agent]] = {team: [] for team in lines}
    for agent in Agent.objects.filter(pk__in=wanted).select_related("team"):
        by_team.setdefault(agent.team_id, []).append(agent)
    files, index, library = {}, [], contents.tournament.library
    cards = private_cards(contents)
    for own in by_team.values():
        team, line = own[0].team, lines.get(own[0].team_id)
        logs: Files = {}
        context: dict[str, Any] = {"tournament": contents.tournament}
        if line:
            context |= team_context(contents, line, partial(_add_log, logs, line.entry))
            context["errors"] = match_errors(contents, line.entry)
            context["cards"] = cards.get(team.pk)
        for path, file in (logs | _team_files(context, own, checks, library)).items():
            files[f"{private_stem(team)}/{path}"] = file
        index.append(_IndexEntry(team, line.entry.state if line else own[0].state, line))
    files[INDEX] = OutputFile.of("".join(as_csv(Rows(_INDEX_COLUMNS, index))).encode())
    return files


def _team_files(
    results: dict[str, Any], agents: list[Agent], checks: dict[int, Check], library: str
) -> Files:
    files = {f"assets/{name}": file for name, file in font_files().items()}
    files[_STYLE_SHEET] = style_sheet()
    if store.has(library):
        files[_LIBRARY] = OutputFile(library[:20], partial(store.get, library))
    submissions = []
    for agent in agents:
        source = _source_name(agent) if store.has(agent.sha256) else ""
        if source:
            files[source] = OutputFile(agent.sha256[:20], partial(store.get, agent.sha256))
        submissions.append(CheckedSubmission(agent, checks.get(agent.pk), source))
    context = {
        "team": agents[0].team,
        "page": PrivatePage(submissions, results.get("line")),
        "errors": [],
        "library": _LIBRARY if _LIBRARY in files else "",
        "assets": {"style": _STYLE_SHEET},
    }
    files["index.html"] = render_page("private.html", context | results)
    return files


def _add_log(files: Files, own: Entry, row: PairingRow, pairing: Pairing, opponent: Entry) -> None:
    """Add the team's own log of a pairing to `files`, and link to the log from `row`."""
    job = pairing.job
    sha256 = job.logs_of(own.pk)
    if job.annulled:
        row["note"] += f" Reason: {job.annulled}"
    for cell, match in zip(row["matches"], pairing.matches, strict=True):
        if match.ruling and match.reason:
            cell["note"] += f". Reason: {match.reason}"
    if not store.has(sha256):
        return
    headings = [
        f"Match {match.number}: {match_result(match, result)} as {result.side}"
        f" on {match.layout_name} ({end_label(match.end)}, move {match.moves})"
        for match in pairing.matches
        for result in [result_for(match, own)]
    ]
    title = f"{own.team.name} vs {opponent.team.name}, round {job.round}\n{verdict_of(job)}"
    row["log"] = path = f"logs/round-{job.round}-vs-{file_name(opponent.team)}.txt"
    timeouts = [timeout_location(pairing.faults[match.pk], own) for match in pairing.matches]
    inputs = title, headings, sha256, timeouts
    files[path] = OutputFile(key_of(*inputs), partial(_log_file, *inputs))


def _log_file(
    title: str, headings: list[str], sha256: str, timeouts: list[Location | None]
) -> bytes:
    parts = [title]
    logs = map(log_with_location, json.loads(store.get(sha256)), timeouts)
    for heading, log in zip(headings, logs, strict=False):
        parts += [f"{heading}\n{'=' * len(heading)}", *_paragraphs(log_for_display(log))]
    return plain_text("\n\n".join(parts) + "\n").encode(errors="replace")


def _paragraphs(log: LogDoc) -> Iterator[str]:
    if seconds := log.get("seconds"):
        yield (
            f"Time: {seconds['total']:.2f} s in total, slowest move {seconds['slowest']:.3f} s"
            f" (move {seconds['slowest_move']})"
        )
    for one in log.get("warnings", ()):
        yield f"Warning: agent {one['agent']} took {one['seconds']} s for move {one['move']}."
    if log["fault"]:
        yield from _fault_paragraphs(log["fault"])
    for stream, title in (("stdout", "Output"), ("stderr", "Error output")):
        if log[stream]:
            yield f"{title}\n{'-' * len(title)}\n{log[stream].rstrip()}"
    if log.get("truncated"):
        yield "The output was too long, so parts of it were left out."
    if not (log["stdout"] or log["stderr"]):
        yield "The agents printed no output."


def _fault_paragraphs(fault: dict[str, Any]) -> Iterator[str]:
    when = f" at move {fault['move']}" if fault.get("move") else ""
    yield f"{fault_title(fault['kind'])}{when}."
    lines = ["Traceback (most recent call last):"] if fault.get("traceback") else []
    for frame in fault.get("traceback") or ():
        function = f", in {frame['function']}" if frame.get("function") else ""
        lines.append(f'  File "{frame.get("file")}", line {frame.get("line")}{function}')
        if frame.get("code"):
            lines.append(f"    {frame['code'].strip()}")
    yield "\n".join([*lines, fault["message"]])
    if fault.get("hint"):
        yield f"Hint: {parse_hint(fault['hint'])[1]}"


class TeamError(NamedTuple):
    """The parameters of `components/failure.html`."""

    fault: LoggedFault
    place: str
    cost: str


def match_errors(contents: Contents, entry: Entry) -> list[TeamError]:
    """Return the team's most frequent errors in the matches that the report shows."""
    matches = {
        fault: match
        for pairing in contents.pairings_of[entry.pk]
        for match in pairing.matches
        for fault in pairing.faults[match.pk]
        if fault.entry_id == entry.pk
    }
    return [
        TeamError(
            for_display(logged_fault(same[0], matches[same[0]])),
            same[0].place,
            f"This error ended {counted(len(same), 'match', 'matches')}",
        )
        for same in group_by_cause(matches, cause_of_row)[:MAX_ERRORS_SHOWN]
    ]
