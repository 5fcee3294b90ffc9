"""Helpers that run `manage.py run` in a subprocess and read its output folders."""

from __future__ import annotations

import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

from pacman_engine.teams.upload.archive import builtin_team
from tests.live_site import ROOT

SAMPLES = ROOT / "tests" / "data" / "submissions"


class Workspace:
    """A working directory with the submissions in `teams/` and the report in `results/`."""

    def __init__(self, path: Path, images: Path) -> None:
        self.path = path
        self.out, self.private = path / "results", path / "results-private"
        self.environment = {"IMAGES_DIR": str(images), "NUMPY": "0"}

    def add(self, name: str, team: str = "baseline", extra: str = "") -> None:
        """Submit a built-in team under `name`, with the code `extra` appended."""
        archive = builtin_team(team)
        self.write(f"teams/{name}/myTeam.py", archive.files[archive.main].decode() + extra)

    def write(self, name: str, text: str) -> None:
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        (self.path / name).write_text(text, "utf-8")

    def argv(self, *options: str, submissions: str | Path = "teams") -> list[str]:
        program = ["env", "-C", str(self.path), sys.executable, str(ROOT / "manage.py"), "run"]
        return [*program, str(submissions), "--length", "40", "--no-gifs", *options]

    def run(self, *options: str, code: int = 0, **more) -> subprocess.CompletedProcess[str]:
        """Run the command with short matches, and assert that it exits with `code`."""
        done = subprocess.run(
            self.argv(*options, **more),
            env=os.environ | self.environment,
            capture_output=True,
            text=True,
        )
        assert done.returncode == code, done.stdout + done.stderr
        assert len(done.stderr.splitlines()) == (1 if code == 2 else 0), done.stderr
        return done

    def query(self, sql: str) -> list[tuple]:
        with closing(sqlite3.connect(self.private / "data" / "site.sqlite3")) as database:
            return database.execute(sql).fetchall()

    def played(self) -> int:
        """Return the number of pairings that all runs together have played rather than copied."""
        return self.query("SELECT count(*) FROM tournaments_job WHERE outcome != '' AND attempt")[
            0
        ][0]

    def export(self, table: str) -> list[dict]:
        return json.loads((self.out / f"{table}.json").read_bytes())[table]

    def teams(self) -> set[str]:
        return {row["team"] for row in self.export("standings")}

    def digests(self) -> set[str]:
        return {row["evidence_digest"] for row in self.export("matches")}
