"""Render the match that the front page shows until a course has a public match of its own.

Run `.venv/bin/python -m scripts.sample_match` after changing how matches are rendered.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path

from pacman_engine.match.replay import parse_replay
from pacman_engine.render import render_gif, render_still

OUTPUT = Path(__file__).parents[1] / "static" / "img"
PLAY = (
    *(sys.executable, "-m", "pacman_engine", "play", "--no-course", "--seed", "2"),
    *("--red", "tactician", "--red-name", "Tactician"),
    *("--blue", "capsule_hunter", "--blue-name", "Capsule hunter"),
)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "match.json"
        subprocess.run([*PLAY, "--replay", path], check=True)
        replay = parse_replay(path.read_bytes())
    (OUTPUT / "sample-match.gif").write_bytes(render_gif(replay))
    (OUTPUT / "sample-match.png").write_bytes(render_still(replay, len(replay["moves"]) // 2))


if __name__ == "__main__":
    main()
