"""Tests that the commands and course files in the user docs work as they are shown."""

import argparse
import re
from importlib import import_module
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import get_commands, load_command_class

from pacman_engine.cli.parser import build_parser
from tests.live_site import ROOT
from tournament.processes.run import options as run
from tournament.processes.run.tournament_settings import tournament_settings

PAGES = [ROOT / "README.md", *sorted((ROOT / "docs").glob("*.md"))]
GUIDE = "\n".join(page.read_text("utf-8") for page in PAGES).replace("\\\n", " ")
COURSE_FILES = [
    *re.findall(r"```toml\n(.*?)```", GUIDE, re.DOTALL),
    *(path.read_text("utf-8") for path in sorted((ROOT / "examples").rglob("*.toml"))),
]
PROGRAMS = {
    "engine": r"pacman-engine|-m pacman_engine",
    "site": r"manage\.py|pacman-tournament(?! manage)",
    "boinc": r"-m pymw_bridge\.boinc",
    "celery": r"-m pymw_bridge\.celery",
}


def parser_of(program, words):
    """Return the parser of the innermost subcommand. A KeyError names one that does not exist."""
    if program == "engine":
        parser = build_parser()
    elif program != "site":
        parser = import_module(f"pymw_bridge.{program}.__main__")._parser()
    elif (name := words.pop(0)) == "run":
        parser = run.build_parser("manage.py")
    else:
        parser = load_command_class(get_commands()[name], name).create_parser("", name)
    for word in words:
        for action in parser._actions:
            if isinstance(action, argparse._SubParsersAction) and word.isalpha():
                parser = action.choices[word]
    return parser


@pytest.mark.parametrize("program", PROGRAMS)
def test_every_command_exists_and_has_the_options_that_are_shown(program):
    lines = re.findall(rf"(?:{PROGRAMS[program]}) ([a-z][^`#|<>&;$\n]*)", GUIDE)
    assert lines
    for line in lines:
        known = parser_of(program, re.split(r"[\s.]+", line))._option_string_actions
        assert set(re.findall(r"(?<!\S)--[\w-]+", line)) <= known.keys(), line


@pytest.mark.parametrize("text", COURSE_FILES, ids=range(len(COURSE_FILES)))
def test_a_course_file_is_accepted_by_run_and_by_a_site(
    text, client_of, ada, tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    Path("course.toml").write_text(text, "utf-8")
    assert tournament_settings(run.parse_options(["teams", "--config", "course.toml"], ""))
    file = SimpleUploadedFile("course.toml", text.encode())
    assert client_of(ada).post("/instructor/game/import/", {"file": file}).status_code == 200
