"""The text that the demo prints: its accounts, its checks and how to verify the results."""

from __future__ import annotations

import hashlib
import shlex
import sys
from collections.abc import Iterable

from pacman_engine.agents import good_team_names
from pacman_engine.runtime import expected
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.models import Backend, Match, Tournament
from tournament.processes.demo import entrants
from tournament.processes.demo.people import Login


def format_logins(accounts: Iterable[Login]) -> str:
    """Return a table of the demo accounts and their passwords, which are shown only once."""
    lines = [f"  {a.username:<6} {a.password}   {a.role}" for a in accounts]
    return "\n".join(
        ["Demo accounts (save these passwords; they will not be shown again):", *lines]
    )


def format_check_results(agents: Iterable[Agent]) -> str:
    """Return one line that counts the accepted submissions and names the rejected ones."""
    agents = list(agents)
    ready = sum(agent.state == AgentState.READY for agent in agents)
    rejected = [agent.team.name for agent in agents if agent.state == AgentState.REJECTED]
    return f"{ready} of {len(agents)} submissions passed the check" + (
        f"; rejected: {', '.join(rejected)}." if rejected else "."
    )


def verification_lines(tournament: Tournament) -> list[str]:
    """Return lines on how to verify the results, or a warning if they were not sandboxed."""
    if tournament.backend != Backend.WASM:
        return [
            f"The matches used the {tournament.backend} backend, so results may vary between runs."
        ]
    played = [
        f"The matches ran in the sandbox with runtime image {tournament.image[:12]}.",
        "This version's demo gives the same results on every installation."
        if tournament.image == expected.IMAGE
        else "That is not the image that this version expects, so other installations will differ.",
        f"Fingerprint of all results: {fingerprint(tournament)}",
    ]
    match = _verifiable_match(tournament)
    if match is None:
        return played
    return [*played, "To verify one of the matches, run:", f"  {_verify_command(match)}"]


def fingerprint(tournament: Tournament) -> str:
    """Return one SHA-256 over the replay and evidence digests of all matches, in job order."""
    matches = Match.objects.filter(job__tournament=tournament).order_by("job__pk", "number")
    rows = matches.values_list("job__key", "number", "digest", "evidence_digest")
    text = "".join(f"{key} {number} {digest} {proof}\n" for key, number, digest, proof in rows)
    return hashlib.sha256(text.encode()).hexdigest()


def _verifiable_match(tournament: Tournament) -> Match | None:
    """Return a match between two unmodified sample teams, or None if the tournament has none.

    The `verify` command can re-run such a match, because the engine includes both teams.
    """
    ours = [entrants.archive_of(name).sha256 for name in good_team_names()]
    matches = Match.objects.filter(
        job__tournament=tournament,
        job__first__agent__sha256__in=ours,
        job__second__agent__sha256__in=ours,
    )
    return matches.order_by("job__pk", "number").first()


def _verify_command(match: Match) -> str:
    # `verify` does not read compressed files, so store an uncompressed copy too.
    replay = store.path(store.put(store.get(match.replay_sha256)))
    argv = [sys.executable, "-m", "pacman_engine", "verify", "--replay-agents", str(replay)]
    return shlex.join(argv)
