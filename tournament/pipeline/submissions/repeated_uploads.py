"""Recognition of uploads that repeat an earlier one, so that they are not counted twice.

An upload is a repeat in two cases:

- The team has sent its idempotency key before.
- It has the same files and main file as the team's newest submission, and storing it again would
  change neither the active submission nor the check's verdict, and the game is still the same.
"""

from __future__ import annotations

import hashlib

from pacman_engine.match.game import DEFAULT_GAME
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Agent, Team, UploadKey
from tournament.domain.agents.selectors import latest_agent
from tournament.domain.agents.states import AgentState
from tournament.domain.games.models import OF_COURSE
from tournament.domain.games.selectors import check_layouts, game_of
from tournament.pipeline.submissions.trial_ladder import changes_since

from .checks import CONDITIONS, GAME, conditions_digest


class RepeatedUpload(Exception):
    """An upload repeats the submission `original`."""

    def __init__(self, original: Agent) -> None:
        super().__init__(original)
        self.original = original


class KeyReused(Refusal):
    """An upload has the idempotency key of a submission with other content."""

    def __init__(self, original: Agent) -> None:
        super().__init__(
            f"This idempotency key was used for v{original.version}, which has different content."
            " Use a new key for each new submission."
        )


def reject_repeat(team: Team, sha256: str, key: str) -> None:
    """Raise RepeatedUpload if an upload is a repeat, or KeyReused if its key has other content.

    `key` is "" if the upload has none. To detect simultaneous uploads, hold the team's lock.
    """
    keys = UploadKey.objects.select_related("agent")
    if key and (known := keys.filter(digest=_digest(team.pk, key)).first()):
        if known.agent.sha256 != sha256:
            raise KeyReused(known.agent)
        raise RepeatedUpload(known.agent)
    newest = latest_agent(team)
    # Code that only the staff have provided was never submitted by the team.
    if newest is None or newest.sha256 != sha256 or newest.added_by_id:
        return
    chose_another = (
        newest.chosen not in (None, newest.pk) and newest.uploaded_at <= newest.chosen_at
    )
    if not chose_another and not _needs_new_check(newest):
        raise RepeatedUpload(newest)


def remember_key(agent: Agent, key: str) -> None:
    """Link the idempotency `key`, if any, to `agent`. The caller must hold the team's lock."""
    if key:
        digest = _digest(agent.team_id, key)
        UploadKey.objects.get_or_create(digest=digest, defaults={"agent": agent})


def _digest(team: int, key: str) -> str:
    return hashlib.sha256(f"{team}:{key}".encode()).hexdigest()


def _needs_new_check(agent: Agent) -> bool:
    """Return True if re-uploading this code could give a better check result or a new level."""
    check = getattr(agent, "check_row", None)
    if check is None or check.state == WorkState.FAILED or agent.native_only:
        return True
    if agent.rechecks.filter(fault__isnull=False).exclude(**OF_COURSE).exists():
        return True
    game = game_of(agent.team.course_id)
    if agent.state != AgentState.REJECTED:
        played = check.report.get(GAME) or DEFAULT_GAME.document()
        trial = getattr(agent, "trial", None)
        is_outdated = played != game.document() or bool(trial and changes_since(trial))
        return agent.state == AgentState.READY and is_outdated
    # Outside the WebAssembly sandbox, a timeout can also depend on the server's load.
    if check.report.get("backend") != "wasm":
        return True
    return bool(
        check.report.get(CONDITIONS) != conditions_digest(game.document(), check_layouts(game))
    )
