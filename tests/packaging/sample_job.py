"""A short Pacman job for testing the volunteer app, with the engine's own result for comparison."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from pacman_engine.job import job_spec, play_job
from pacman_engine.layout import Layout
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.images import Image

BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
TEAM = b"""\
import random
from capture_agents import CaptureAgent

def create_team(first_index, second_index, is_red):
    return [Agent(first_index), Agent(second_index)]

class Agent(CaptureAgent):
    def choose_action(self, game_state):
        return random.choice(game_state.get_legal_actions(self.index))
"""


def make_sample_job(image: Image, folder: Path) -> Any:
    """Return a short job's spec, the path of its team archive, and the expected
    evidence digests.
    """
    team = TeamArchive({"myTeam.py": TEAM}, "myTeam.py")
    archive = folder / f"{team.sha256}.zip"
    archive.write_bytes(team.to_zip())
    board = Layout.parse(BOARD, "own")
    spec = job_spec(
        tournament="own",
        job="own",
        red={"name": "red", "sha256": team.sha256},
        blue={"name": "blue", "sha256": team.sha256},
        layouts=[board, board],
        length=40,
        secret="own",
        image=image.sha256,
    )
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(folder)
        patch.setenv("IMAGES_DIR", str(image.path.parent))
        return spec, archive, digests(play_job(spec))


def digests(result: Any) -> list[str]:
    return [match["evidence_digest"] for match in result["matches"]]
