"""The steps of `run` in the test's own database, with chosen results in place of real matches."""

from django.db.models import Q

from tests.tournament.classroom.submission_downloads.downloads import agent, write
from tests.tournament.scripted_results import play_script
from tests.tournament.simulated_term import play_to_completion
from tournament.domain.agents.models import Agent, Check
from tournament.processes.run import entrants, matches, steps
from tournament.processes.run.options import parse_options
from tournament.processes.run.private_folder import claim_folders

FAULT = {"kind": "crash", "message": "KeyError", "traceback": []}


def run_without_playing(path, monkeypatch, config, teams, script, *arguments, failing=(), code=0):
    """Return the private folder. `teams` are names, or the path of a download."""

    def check(*_, **__):
        Check.objects.update(state="done", report={"fault": FAULT, "lacks": [], "backend": "wasm"})
        Agent.objects.update(state="ready")
        named = Q(team__name__in=failing) | Q(team__private_name__in=failing)
        Agent.objects.filter(named).update(state="rejected")
        return {}

    def play(tournament, _workers):
        play_to_completion(play_script, script=script)
        tournament.refresh_from_db()

    monkeypatch.setattr(entrants, "run_tasks", check)
    monkeypatch.setattr(matches, "play", play)
    for name in (
        "prepare_quickly",
        "prepare_image",
        "write_report",
        "write_private_files",
        "write_check_reports",
    ):
        monkeypatch.setattr(steps, name, lambda *_, **__: None)
    if isinstance(teams, list):
        teams = write(path / "teams", {f"{name}/myTeam.py": agent(name) for name in teams})
    (path / "course.toml").write_text(config, "utf-8")
    given = [
        teams,
        "--config",
        path / "course.toml",
        "--out",
        path / "out",
        "--no-gifs",
        *arguments,
    ]
    options = parse_options(list(map(str, given)), "pacman-tournament")
    with claim_folders(options.out, options.private_folder) as folder:
        folder.data.mkdir(exist_ok=True)
        assert steps.run_tournament(options, None, folder) == code
    return folder
