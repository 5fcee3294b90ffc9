"""Storing and checking the submissions in the download that the `run` command was given."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from django.conf import settings
from django.core.management.base import CommandError
from django.db import transaction

from pacman_engine.check.layout_selection import layouts_to_try
from pacman_engine.layout import Layout
from pacman_engine.match.fault_text import describe_fault
from pacman_engine.numpy_image import Phase, standing
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.diagnosis.hint_codes import parse_hint
from pacman_engine.teams.diagnosis.native_only import imports
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import read_archive
from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.library_uses import uses_of
from tournament.classroom.submission_downloads.contents import FoundTeam, Skipped
from tournament.core import native_packages
from tournament.core.files import store
from tournament.core.plurals import listed
from tournament.domain.agents.models import Agent, Check
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import FIRST
from tournament.domain.games.libraries import load_library
from tournament.domain.games.models import CourseGame
from tournament.domain.games.selectors import check_layouts, game_layout_names, game_of
from tournament.domain.tournaments.conditions import Conditions
from tournament.pipeline.games import read_library
from tournament.pipeline.submissions import checks, uploads
from tournament.processes.run import output
from tournament.processes.run.background import run_tasks
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options
from tournament.processes.run.team_names import teams_for
from tournament.processes.sandbox_images import prepare_numpy_image


@dataclass(frozen=True)
class Entrants:
    """The submissions that the `run` command has checked.

    `skipped` explains each submission that does not play. `unchecked` counts those among them whose
    check failed for a reason other than their code.
    """

    ready: list[Agent]
    rejected: list[Agent]
    skipped: list[Skipped]
    unchecked: int


def check_teams(found: Sequence[FoundTeam], options: Options) -> Entrants:
    """Store the submissions that have changed, check them, and return the outcome for all teams.

    The teams' archives must be in the file store. A team plays only with the submission in the
    download, never with an earlier one. The checks play the course's game.
    """
    game = game_of(FIRST)
    keys = _store_submissions(found, game, options)
    checking = Agent.objects.filter(pk__in=keys, state=AgentState.CHECKING)
    _prepare_numpy(checking, load_library(game.library))
    errors = run_tasks(
        Check.objects.filter(agent__in=keys),
        partial(checks.run_check, gif=False),
        label="Checks",
        workers=options.workers,
    )
    agents = Agent.objects.select_related("team", "check_row").in_bulk(keys)
    ready, rejected, skipped, unchecked = [], [], [], 0
    hints: dict[str, str] = {}
    for team, agent in zip(found, map(agents.__getitem__, keys), strict=True):
        if agent.state == AgentState.READY:
            ready.append(agent)
        elif agent.state == AgentState.REJECTED:
            rejected.append(agent)
            skipped.append(Skipped(team.path, f"{team.name} {_rejection(agent, hints)}"))
        else:
            unchecked += 1
            error = errors.get(agent.check_row.pk) or "numpy is still being set up."
            skipped.append(Skipped(team.path, f"{team.name} could not be checked. {error}"))
    return Entrants(ready, rejected, skipped, unchecked)


@transaction.atomic
def _store_submissions(found: Sequence[FoundTeam], game: CourseGame, options: Options) -> list[int]:
    """Return the primary key of each team's submission, creating the missing rows."""
    teams = teams_for(found, options)
    latest = {agent.team_id: agent for agent in Agent.objects.order_by("version")}
    keys, layouts = {}, check_layouts(game)
    # IDs can reach the report, so they must not follow the order of people's names.
    for one, team in sorted(zip(found, teams, strict=True), key=lambda pair: pair[1].name_key):
        agent = latest.get(team.pk)
        if agent is None or agent.sha256 != one.sha256 or _is_check_outdated(agent, game, layouts):
            archive = replace(read_archive(store.path(one.sha256)), remarks=one.remarks)
            agent = uploads.add_version(
                team=team, user=None, filename=one.path, archive=archive, quota=False
            )
        keys[team] = agent.pk
    return [keys[team] for team in teams]


def _is_check_outdated(agent: Agent, game: CourseGame, layouts: list[Layout]) -> bool:
    """Return True if a submission's check used other settings, or may have lacked a package."""
    if agent.state == AgentState.CHECKING:
        return False
    report = agent.check_row.report
    lacked_numpy = "numpy" in report["lacks"] and settings.NUMPY
    is_same = (report["backend"], report.get(checks.GAME)) == (settings.SANDBOX, game.document())
    if agent.state == AgentState.REJECTED and settings.SANDBOX == "native":
        is_same &= report.get(checks.PACKAGES_FOLDER) == native_packages.folder_digest()
    is_same &= report.get(checks.LAYOUTS) == checks.layouts_digest(layouts)
    return bool(lacked_numpy or not is_same)


def refuse_broken_by_change(rejected: Sequence[Agent]) -> None:
    """Raise RunError if a team's code passed in an earlier run, but fails with today's settings.

    New code counts too if it fails inside the library. Such a team would get no marks.
    A change of settings reuses no results, so a new folder is a
    cheap way to confirm it.
    """
    passed = Agent.objects.filter(state=AgentState.READY, team__in=[a.team_id for a in rejected])
    rows = passed.order_by("version").values_list("team", "sha256", "check_row__report")
    before = {(team, code): report for team, code, report in rows if not checks.fault_in(report)}
    latest = {team: report for (team, _), report in before.items()}
    broken = []
    for agent in rejected:
        report = before.get((agent.team_id, agent.sha256))
        report = report or (latest.get(agent.team_id) if _fails_in_library(agent) else None)
        if report and _conditions(report) != _conditions(agent.check_row.report):
            broken.append(agent.team.known_as)
    if broken:
        raise RunError(
            f"{listed(broken)} passed the check in an earlier run, but not with the new rules, time"
            " limits, library or sandbox. Undo the change. To play without these teams, choose"
            " another --out folder."
        )


def _fails_in_library(agent: Agent) -> bool:
    frames = (agent.check_row.report.get("fault") or {}).get("traceback") or []
    library = load_library(game_of(FIRST).library) if frames else None
    return bool(library and not frames[-1]["own"] and frames[-1]["file"] in library.files)


def _conditions(report: Mapping[str, Any]) -> Conditions:
    return Conditions.of(report["backend"], report.get(checks.GAME) or report.get("match") or {})


def tried_layouts() -> list[str]:
    """Return the names of the tournament's layouts that a submission check tries, in order."""
    game = game_of(FIRST)
    played = game_layout_names(game)
    return [one.name for one in layouts_to_try(check_layouts(game)) if one.name in played]


def try_library(library: Library | None, found: Sequence[FoundTeam], startup: float) -> list[str]:
    """Import the library's modules and return notes. Raises RunError if a team would suffer."""
    game = game_of(FIRST)
    if library is None:
        if previous := load_library(game.library):
            archives = ((one.name, read_archive(store.path(one.sha256))) for one in found)
            for name, team in uses_of(archives, set(previous.modules)).items():
                raise RunError(
                    f"{team} needs `{name}` from the library of the last run. Give that library "
                    "with --library. To play without it, choose another --out folder."
                )
        return []
    game.limits = {"startup": startup}
    teams = [(one.name, one.sha256) for one in found]
    try:
        return read_library(library.to_zip(), "library.zip", game, teams)[1]
    except ArchiveError as error:
        raise RunError(f"--library: {error}") from error


def _prepare_numpy(agents: Iterable[Agent], library: Library | None) -> None:
    if settings.SANDBOX != "wasm" or not settings.NUMPY or standing().phase == Phase.READY:
        return
    for agent in agents:
        if imports(read_archive(store.path(agent.sha256)), "numpy", library):
            output.write(
                f"{agent.team.known_as} uses numpy. The one-time set-up takes a few minutes."
            )
            try:
                prepare_numpy_image(output.write)
            except CommandError:
                output.write("Could not set up numpy. Teams that need it cannot play in this run.")
            return


def _rejection(agent: Agent, hints: dict[str, str]) -> str:
    """Return why a submission failed its check, with a hint on how to fix it.

    `hints` records the first team to get each hint. Later teams get "See the hint for TEAM."
    """
    fault = agent.check_row.report["fault"]
    shown = {**fault, "message": readable_message(fault["message"]), "own_move": None}
    summary = describe_fault(shown).rstrip(".")
    hint = ""
    if text := parse_hint(fault.get("hint") or "").text:
        first = hints.setdefault(text, agent.team.known_as)
        hint = f" Hint: {text}" if first == agent.team.known_as else f" See the hint for {first}."
    advice = " To allow other packages, use --sandbox native." if agent.native_only else ""
    return f"did not pass the check: {summary}.{hint}{advice}"
