"""The steps of the `run` command, from reading the submissions to writing the report."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path
from statistics import fmean

from pacman_engine.job.documents import MATCHES_PER_JOB
from pacman_engine.state import AGENTS
from pacman_engine.teams.library import Library
from pymw_bridge.atomic_file import write_atomically
from tournament.classroom.similarity.starter_files import StarterFiles
from tournament.classroom.submission_downloads.contents import Download, Skipped
from tournament.core.background.work import WorkState
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.core.sanitize import plain_text
from tournament.domain.agents.models import Agent
from tournament.domain.tournaments import time_estimates
from tournament.domain.tournaments.formats import Schedule, System
from tournament.domain.tournaments.labels import format_estimate
from tournament.domain.tournaments.models import TimeoutSearch, Tournament
from tournament.domain.tournaments.states import JobState
from tournament.pipeline.errors import AWAITING_TEAMS, NO_BASELINE, size_error
from tournament.pipeline.timeout_searches import run_whole_search
from tournament.processes.migrate import prepare_quickly
from tournament.processes.run import advice, game, history, matches, output
from tournament.processes.run.background import run_tasks
from tournament.processes.run.entrants import (
    Entrants,
    check_teams,
    refuse_broken_by_change,
    tried_layouts,
    try_library,
)
from tournament.processes.run.errors import RunError
from tournament.processes.run.marks import write_marks
from tournament.processes.run.marks_check import check_marks, marks_lines
from tournament.processes.run.options import Options
from tournament.processes.run.private_folder import PrivateFolder
from tournament.processes.run.references import NONE_GIVEN, GivenReferences
from tournament.processes.run.similarity import write_similarity
from tournament.processes.run.starter_code import NO_STARTER_CODE
from tournament.processes.run.submissions import read_submissions
from tournament.processes.run.team_names import report_lines
from tournament.processes.run.tournament_settings import set_game, tournament_settings
from tournament.processes.sandbox_images import prepare_image
from tournament.processes.terminal import format_standings
from tournament.results.replays.gif_rendering import run_gif
from tournament.results.replays.models import Gif
from tournament.results.statistics.recount import prepare_report
from tournament.web.static_report.pages import PROJECTOR_PAGE
from tournament.web.static_report.private_files import write_check_reports, write_private_files
from tournament.web.static_report.report import write_report

INCOMPLETE = 1


def run_tournament(
    options: Options,
    library: Library | None,
    folder: PrivateFolder,
    references: GivenReferences = NONE_GIVEN,
    starter_code: StarterFiles = NO_STARTER_CODE,
) -> int:
    """Play the tournament, write the report and the private files, and return the exit code."""
    prepare_quickly(output.write)
    settings = tournament_settings(options)
    download = read_submissions(options, save=store.put)
    output.write(*output.download_lines(download), *output.team_lines(download.teams))
    output.write(*game.game_lines(options, settings, library))
    schedule = Schedule(*(settings[name] for name in vars(Schedule())))
    problem = _size_problem(schedule, [team.baseline for team in download.teams])
    if problem and not options.check_only:
        _list_skipped(download.skipped, advice.rules_notes(download, options), folder)
        raise RunError(problem)
    check_marks(options, {team.name: team.baseline for team in download.teams})
    prepare_image(output.write)

    untried = try_library(library, download.teams, settings["limits"]["startup"])
    set_game(settings, library)
    if library:
        folder.keep_library(library)
    entrants = check_teams(download.teams, options)
    reports = [one.check_row.report for one in (*entrants.ready, *entrants.rejected)]
    accepted = {one.team.known_as: one.check_row.report for one in entrants.ready}
    about_rules = advice.rules_notes(download, options, reports)
    notes = [
        *about_rules,
        *advice.layout_notes(accepted, tried_layouts()),
        *advice.library_notes(reports),
        *(note for note in untried if note not in options.notes),
        *references.notes,
        *starter_code.notes,
    ]
    _list_skipped([*download.skipped, *entrants.skipped], notes, folder)
    write_check_reports(settings["name"], folder.teams, [*entrants.ready, *entrants.rejected])
    problem = _size_problem(schedule, [agent.team.is_baseline for agent in entrants.ready])
    if problem or options.check_only:
        output.write(f"{counted(len(entrants.ready), 'submission')} passed the check.")
        output.write(f"Code and check reports: {_short(folder.teams)}")
    found = write_similarity(
        settings["name"], entrants, references.solutions, starter_code, folder.similarity
    )
    output.write(f"Code similarity: {found}. See {_short(folder.similarity / 'index.html')}")
    output.write(*[] if problem else _checked_marks(options, download, entrants.ready))
    if options.check_only:
        length = settings["length"]
        output.write(problem or estimate_line(entrants.ready, schedule, length, options.workers))
        return INCOMPLETE if entrants.unchecked else 0
    refuse_broken_by_change(entrants.rejected)
    if problem:
        raise RunError(problem)
    advice.require_chosen_rules(about_rules, options)

    tournament = history.tournament_for(entrants.ready, settings, options.seed, folder)
    if note := tournament.unplayed_layouts_note:
        output.write(f"Note: {note}")
    matches.play(tournament, options.workers)
    if note := history.mixed_images_note(tournament):
        output.write(f"Note: {note}")
    ranks = history.previous_ranks(tournament)
    output.write("", *format_standings(tournament, ranks).splitlines(), "")

    out = options.out.resolve()
    prepare_report(tournament)
    with folder.keeping_earlier(out / "standings.csv"):
        write_report(tournament, out, previous_ranks=ranks)
    searches = TimeoutSearch.objects.filter(entry__tournament=tournament)
    run_tasks(searches, run_whole_search, label="Timeouts", workers=options.workers)
    write_private_files(tournament, folder.teams, agents=[*entrants.ready, *entrants.rejected])
    output.write(
        *report_lines(_short(out / "index.html"), download.teams, tournament),
        f"Code, logs and check reports:  {_short(folder.teams)}",
    )
    _finish_marks(options, tournament, download, entrants, folder)
    if tournament.is_knockout:
        output.write(f"Projector view:                {_short(out / PROJECTOR_PAGE)}")
    if options.gifs and _render_gifs(tournament, options.workers, folder):
        write_report(tournament, out, previous_ranks=ranks)
    return INCOMPLETE if _report_failures(tournament, entrants.unchecked, folder) else 0


def _checked_marks(options: Options, download: Download, ready: Sequence[Agent]) -> list[str]:
    """Describe the marking scheme, after revalidating it in case a baseline was rejected."""
    plan = check_marks(options, {agent.team.name: agent.team.is_baseline for agent in ready})
    teams = sum(not team.baseline for team in download.teams)
    teams += sum(one.people is not None for one in download.skipped)
    return marks_lines(options, plan, absent=teams - (plan.teams or 0))


def _finish_marks(
    options: Options,
    tournament: Tournament,
    download: Download,
    entrants: Entrants,
    folder: PrivateFolder,
) -> None:
    if options.marks:
        is_complete = not (entrants.unchecked or tournament.jobs.filter(state=JobState.UNDECIDED))
        path = folder.marks if is_complete else folder.incomplete_marks
        with folder.keeping_earlier(folder.marks):
            notes = write_marks(options.marks, tournament, download, entrants.skipped, path)
            (folder.incomplete_marks if is_complete else folder.marks).unlink(missing_ok=True)
        output.write(f"Marks with explanations:       {_short(path)}")
        output.write(*(f"Note: {note}" for note in notes))
    elif folder.marks.exists():
        output.write(f"Note: This run has no marks. {_short(folder.marks)} is from an earlier run.")


def _list_skipped(skipped: Sequence[Skipped], notes: Sequence[str], folder: PrivateFolder) -> None:
    lines = output.skipped_lines(skipped)
    write_atomically(folder.skipped, plain_text("".join(f"{line}\n" for line in lines)).encode())
    output.write(*output.skipped_lines(skipped, is_brief=True), *(f"Note: {one}" for one in notes))


def _size_problem(schedule: Schedule, baselines: list[bool]) -> str:
    """Return a message if the format does not suit the number of teams, or else "".

    `baselines` has one item per team, which is True if that team is a baseline.
    """
    problem = size_error(schedule, baselines.count(False), baselines.count(True))
    if problem == NO_BASELINE:
        return "--format baselines needs a baseline that can play. Add one with --baselines."
    if problem in AWAITING_TEAMS:
        needed = 1 if schedule.system == System.BASELINES else 2
        teams = counted(baselines.count(False), "team")
        return f"{teams} can play, but this tournament needs at least {needed}."
    return f"{problem} Use --top." if problem and schedule.system == System.KNOCKOUT else problem


def _render_gifs(tournament: Tournament, workers: int, folder: PrivateFolder) -> bool:
    """Render the tournament's missing GIFs. Return False if none was missing."""
    gifs = Gif.objects.filter(match__job__tournament=tournament)
    if not gifs.exclude(state=WorkState.DONE).exists():
        return False
    output.write("Adding GIFs to the report. To skip them, press Ctrl-C or use --no-gifs.")
    if errors := run_tasks(gifs, run_gif, label="GIFs", workers=workers):
        output.write(f"Could not render {counted(len(errors), 'GIF')}. See {_short(folder.log)}")
    return True


def _report_failures(tournament: Tournament, unchecked: int, folder: PrivateFolder) -> bool:
    """Report failed pairings and incomplete results. Return True if the results are incomplete."""
    undecided = tournament.jobs.filter(state=JobState.UNDECIDED)
    for job in undecided.select_related("first__team", "second__team"):
        first, second = job.first.team.name_for_staff, job.second.team.name_for_staff
        output.write(f"Could not play {first} against {second}. {job.reason}")
    if not (unchecked or undecided.exists()):
        return False
    output.write(
        "The results are incomplete. Run the same command again to retry. For details, see "
        f"{_short(folder.log)}"
    )
    return True


def _short(path: Path) -> str:
    return os.path.relpath(path) if path.is_relative_to(Path.cwd()) else str(path)


def estimate_line(agents: Sequence[Agent], schedule: Schedule, length: int, workers: int) -> str:
    """Return the number of pairings and their duration, from the times measured in the checks."""
    baselines = sum(agent.team.is_baseline for agent in agents)
    jobs = schedule.jobs(len(agents) - baselines, baselines)
    mean = MATCHES_PER_JOB * fmean(_match_seconds(one, length) for one in agents)
    estimate = time_estimates.estimate_jobs(
        jobs=jobs, mean=mean, deviation=mean / 2, measured=0, side_by_side=workers
    )
    return (
        f"A full run has {counted(jobs, 'pairing')}. With {counted(workers, 'worker')} and no "
        f"earlier results, it takes {format_estimate(estimate)}."
    )


def _match_seconds(agent: Agent, length: int) -> float:
    """Return the duration of a full-length match between two copies of the team."""
    times = agent.check_row.report.get("time") or {}
    move = fmean([seconds for _, seconds in times.get("moves", ())] or [0.0])
    startup = fmean(list(times.get("startup", {}).values()) or [0.0])
    return AGENTS * startup + length * (move + time_estimates.DEFAULT_SECONDS_PER_MOVE)
