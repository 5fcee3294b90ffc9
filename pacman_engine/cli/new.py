"""The `new` command, which creates a starter team in a new folder."""

from __future__ import annotations

import argparse
import shlex
from pathlib import Path

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.program_name import command

STYLES = ("classic", "contest")
_STARTERS = Path(__file__).parent / "starters"
_FILE = "myTeam.py"
_NEXT_STEPS = """\
Created {file}.
It is a working team with one attacker and one defender. Edit it, then try:

  {command} check {team}
  {command} play --red {team} --blue baseline --watch
  {command} play --red {team} --blue baseline --gif match.gif

Teams run in the same sandbox as on the server. To use a debugger, add
--sandbox none, which runs them directly, without the sandbox.

To submit, drop the folder on the "My team" page of your course's site, or run:
  {command} login URL  (only the first time)
  {command} submit {team}
"""


def run(options: argparse.Namespace) -> int:
    """Create a folder with the starter team. Raises `UsageError` if the path already exists."""
    folder = _new_folder(options.team)
    text = starter(options.style)
    folder.mkdir()
    (folder / _FILE).write_text(text, encoding="utf-8")
    file, team = (shlex.quote(str(path)) for path in (folder / _FILE, folder))
    print(_NEXT_STEPS.format(file=file, team=team, command=command()), end="")
    return 0


def starter(style: str) -> str:
    return (_STARTERS / style / _FILE).read_text(encoding="utf-8")


def _new_folder(name: str) -> Path:
    folder = Path(name)
    if not name.strip() or folder.suffix in (".py", ".zip") or name.startswith("-"):
        raise UsageError(
            f"{name!r} cannot be used as the folder name. Choose a name such as myteam."
        )
    if folder.exists() or folder.is_symlink():
        raise UsageError(
            f"{name} already exists and has not been changed. Choose a different name."
        )
    if not folder.absolute().parent.is_dir():
        raise UsageError(f"The parent folder of {name} does not exist. Create it first.")
    return folder
