"""The `new` command, which creates a starter team, or prepares a team's folder for editors."""

from __future__ import annotations

import argparse
from pathlib import Path

from pacman_engine.cli.errors import UsageError
from pacman_engine.client.errors import ClientError
from pacman_engine.client.shell import command, quote
from pacman_engine.teams.library import Library
from pacman_engine.teams.upload.archive import TeamArchive, read_files

STYLES = ("classic", "contest")
_STARTERS = Path(__file__).parent / "starters"
_FILE = "myTeam.py"
_NEXT_STEPS = """\
Created {file}.
It is a working team with one attacker and one defender. Edit it, then try:

  {command} check {team}
  {command} play --red {team} --blue baseline --watch
  {command} play --red {team} --blue baseline --gif match.gif

The other files in the folder are for your editor, and are not submitted.
Teams run in the same sandbox as on the server. To use a debugger, press F5
in VS Code, or add --sandbox none, which runs them without the sandbox.

To submit, drop the folder on the "My team" page of your course's site, or run:
  {command} login URL  (only the first time)
  {command} submit {team}
"""
_ADDED = "Added these files for your editor. They are not submitted.\n  {files}"


def run(options: argparse.Namespace) -> int:
    """Create a folder with the starter team. None of the user's files is ever changed."""
    # Every command imports this module.
    from pacman_engine.cli.local.editor_files import add_editor_files

    if options.editor_files:
        added = add_editor_files(Path(options.team), _existing_team(options.team), _library())
        print(_ADDED.format(files="\n  ".join(added)) if added else "No file was missing.")
        return 0
    folder = _new_folder(options.team)
    text = starter(options.style)
    folder.mkdir()
    (folder / _FILE).write_bytes(text.encode())
    add_editor_files(folder, TeamArchive({_FILE: text.encode()}, _FILE), _library())
    file, team = (quote(str(path)) for path in (folder / _FILE, folder))
    print(_NEXT_STEPS.format(file=file, team=team, command=command()), end="")
    return 0


def starter(style: str) -> str:
    return (_STARTERS / style / _FILE).read_text(encoding="utf-8")


def _library() -> Library | None:
    from pacman_engine.cli.course_game import course_library, log
    from pacman_engine.cli.local.course_defaults import course_of_login

    try:
        course = course_of_login()
        return course_library(course) if course else None
    except ClientError as error:
        log(f"Note: The course's library was not added. {str(error).splitlines()[0]}")
        return None


def _existing_team(name: str) -> TeamArchive:
    """Return the team whose main file is directly in the folder `name`, or raise `UsageError`."""
    folder = Path(name)
    team = read_files(folder) if name and any(folder.glob("*.py")) else None
    if team is None or "/" in team.main or not (folder / team.main).is_file():
        raise UsageError(f"{name!r} is not the folder that contains your team's main file.")
    return team


def _new_folder(name: str) -> Path:
    folder = Path(name)
    if not name.strip() or folder.suffix in (".py", ".zip") or name.startswith("-"):
        raise UsageError(
            f"{name!r} cannot be used as the folder name. Choose a name such as myteam."
        )
    if folder.exists() or folder.is_symlink():
        raise UsageError(
            f"{name} already exists and has not been changed. Choose a different name, or add "
            "--editor-files to prepare an existing team for your editor."
        )
    if not folder.absolute().parent.is_dir():
        raise UsageError(f"The parent folder of {name} does not exist. Create it first.")
    return folder
