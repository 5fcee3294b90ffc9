"""Choosing the `run` command's tournament: the latest if nothing has changed, or else a new one.

Earlier tournaments stay in the database, so that a new one can reuse their results.
"""

from __future__ import annotations

import hashlib
import json
import os
import secrets
from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from django.db import transaction

from tournament.core.obstacles import Unconfirmed
from tournament.core.plurals import counted, listed
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST
from tournament.domain.games.selectors import game_of
from tournament.domain.layouts.selectors import layouts_named
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.selectors import images_used
from tournament.domain.tournaments.settings_table import SCORING, SETTING_OPTIONS, SETTINGS
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.errors import CannotStart
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.pinned_versions import pins_for
from tournament.pipeline.planning.start import start_tournament
from tournament.processes.run import output
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import flag
from tournament.processes.run.private_folder import PrivateFolder
from tournament.results.standings.selectors import standings

_ENDED = (TournamentState.FINISHED, TournamentState.CANCELLED)


def tournament_for(
    agents: Sequence[Agent], settings: dict[str, Any], seed: str, folder: PrivateFolder
) -> Tournament:
    """Return a started tournament between `agents`, and print how it differs from the last one.

    `settings` are keyword arguments for `create_tournament`. Without a `seed`, the last
    tournament's secret is used again, or a random one if there is none.
    """
    last = Tournament.objects.exclude(started_at=None).order_by("pk").last()
    secret = hashlib.sha256(os.fsencode(seed)).hexdigest() if seed else last and last.secret
    settings = {**settings, "secret": secret or secrets.token_hex(32)}
    if settings["system"] == System.KNOCKOUT:
        settings |= _seeding(settings["top"], agents)
    inputs = _digest(agents, settings)
    if last and last.pk == folder.tournament_for(inputs) and _can_continue(last):
        resuming = "Resuming the interrupted run."
        output.write("Nothing has changed since the last run." if last.has_ended else resuming)
        return last
    tournament = _start(agents, settings)
    folder.record(inputs, tournament.pk)
    if last:
        output.write(*_changes(last, tournament))
    return tournament


def _seeding(top: int | None, agents: Sequence[Agent]) -> dict[str, Any]:
    """Return a knockout's `seeded_from` and `top` settings.

    The seeds come from the last tournament that was not a knockout, so that repeating the command
    keeps them. `top` admits only that many of the best teams. If fewer than two teams have a rank,
    `top` is ignored if it would admit every team, and otherwise raises RunError.
    """
    finished = Tournament.objects.filter(state=TournamentState.FINISHED)
    source = finished.exclude(system=System.KNOCKOUT).order_by("pk").last()
    teams = {agent.team_id for agent in agents if not agent.team.is_baseline}
    ranked = teams & _ranks(source).keys() if source else set()
    advice = "first run a round robin with the same --out folder."
    if top and len(ranked) < 2:
        if top < len(teams):
            raise RunError(f"--top needs ranks. To rank the teams, {advice}")
        top = None
    if source:
        output.write(f"The seeds are the ranks of an earlier run ({source.get_system_display()}).")
    else:
        output.write(f"The seeds are random. To seed by rank, {advice}")
    return {"seeded_from": source.slug if source else "", "top": top}


def previous_ranks(tournament: Tournament) -> dict[int, int] | None:
    """Return the ranks by team ID in the last finished tournament before this one, or None."""
    finished = Tournament.objects.filter(state=TournamentState.FINISHED, pk__lt=tournament.pk)
    previous = finished.order_by("pk").last()
    return _ranks(previous) if previous else None


def _ranks(tournament: Tournament) -> dict[int, int]:
    return {line.entry.team_id: line.rank for line in standings(tournament) if line.rank}


def mixed_images_note(tournament: Tournament) -> str:
    """Return a warning if some results came from another runtime image than the tournament's."""
    used = images_used(tournament)
    if used.keys() <= {tournament.image}:
        return ""
    parts = [f"{sha256[:12]} ({counted(count, 'pairing')})" for sha256, count in used.most_common()]
    return (
        f"This run uses the runtime image {tournament.image[:12]}, but has kept results of another "
        f"one. The results are from {listed(parts)}. To play every pairing with one image, use a "
        "new --out folder."
    )


def _digest(agents: Sequence[Agent], settings: dict[str, Any]) -> str:
    """Return a digest of everything that determines a tournament's results."""
    library = game_of(FIRST).library
    # The usual scoring is left out, because earlier releases had no such settings.
    usual = {name for name in SCORING if settings[name] == SETTINGS[name].default}
    inputs = [
        {name: value for name, value in settings.items() if name not in usual},
        sorted((agent.team.known_as, agent.team.is_baseline, agent.sha256) for agent in agents),
        [layout.text for layout in layouts_named(settings["layouts"], FIRST)],
        asdict(pins_for(settings["backend"], agents, library)),
        *([library] if library else []),  # Without one, earlier releases had the same digest.
    ]
    return hashlib.sha256(json.dumps(inputs, sort_keys=True).encode()).hexdigest()


def _can_continue(tournament: Tournament) -> bool:
    """Return False if the tournament has stopped with pairings that could not be played."""
    if tournament.state == TournamentState.FINISHED:
        return not tournament.jobs.filter(state=JobState.UNDECIDED).exists()
    return tournament.state == TournamentState.RUNNING


def _start(agents: Sequence[Agent], settings: dict[str, Any]) -> Tournament:
    for earlier in Tournament.objects.exclude(state__in=_ENDED):
        controls.cancel(tournament=earlier, actor=None, why="A later run replaced it.")
    with transaction.atomic():
        teams = [agent.team for agent in agents]
        draft = create_tournament(
            course=FIRST, actor=None, teams=teams, incremental=True, **settings
        )
        # Release the name, so that the next run can use it too.
        Tournament.objects.filter(pk=draft.pk).update(name_key=f" {draft.pk}")
    try:
        return start_tournament(tournament=draft, actor=None, wait=False)
    except (CannotStart, Unconfirmed) as problem:
        raise RunError(str(problem)) from problem


def _changes(last: Tournament, current: Tournament) -> list[str]:
    before, after = (
        {
            entry.team.name_for_staff: entry.agent.sha256
            for entry in one.entries.select_related("team", "agent")
        }
        for one in (last, current)
    )
    old, new = _option_values(last), _option_values(current)
    changes = {
        "Changed teams": [name for name in after if before.get(name, after[name]) != after[name]],
        "New teams": [name for name in after if name not in before],
        "Teams that do not play" if current.is_knockout else "Removed teams": [
            name for name in before if name not in after
        ],
        "Changed options": [option for option in new if old[option] != new[option]],
    }
    return [f"{title}: {listed(names)}" for title, names in changes.items() if names]


def _option_values(tournament: Tournament) -> dict[str, Any]:
    values = {**vars(tournament), **tournament.limits}
    fields = {option: one.name for option, one in SETTING_OPTIONS.items()}
    fields |= {"seed": "secret", "library": "library"}
    return {flag(option): values.get(field) for option, field in fields.items()}
