"""Helpers that set up and play tournaments between the built-in agents."""

from __future__ import annotations

from django.core.management import call_command

from pacman_engine.teams.upload.archive import find_team
from tests.tournament.factories import make_teams
from tournament.core.files import store
from tournament.domain.courses.models import FIRST
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.planning.start_guard import OPEN_DEADLINE

LAYOUTS = ["glowworm", "fireflies"]


def make_builtin_teams(*names):
    """Create a team for each named built-in agent, with that agent as its ready submission."""
    teams = make_teams(len(names))
    for team, name in zip(teams, names, strict=True):
        team.name = team.name_key = name
        team.save()
        team.agents.update(sha256=store.put(find_team(name).to_zip()))
    return teams


def started_tournament(teams, *, actor=None, name="Tiny cup", length=24, **fields):
    """Create and start a tournament of `teams`. Its jobs stay queued until a master runs."""
    fields = {"course": FIRST, "layouts": LAYOUTS, "rounds": 1, **fields}
    draft = create_tournament(name=name, actor=actor, teams=teams, length=length, **fields)
    return start_tournament(tournament=draft, actor=actor, confirmed=[OPEN_DEADLINE])


def run_master(workers=2):
    """Run the real master until no job is left."""
    call_command("master", workers=workers, until_idle=True)
