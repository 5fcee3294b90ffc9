"""The meaning of command lines: of each option's abbreviations, and of the guide's examples."""

import argparse
import io
import os
import re
import shlex
from contextlib import redirect_stderr, redirect_stdout
from functools import cache
from importlib import import_module
from pathlib import Path

from django.core.management import BaseCommand, CommandError, get_commands, load_command_class

from pacman_engine.cli.parser import build_parser
from tournament.processes.run import options as run
from tournament.processes.run.errors import RunError

_PROGRAMS = {
    "pacman-engine": r"pacman-engine|python3? -m pacman_engine",
    "manage.py": r"manage\.py|pacman-tournament",
    "pymw_bridge.boinc": r"-m pymw_bridge\.boinc",
    "pymw_bridge.celery": r"-m pymw_bridge\.celery",
}
_DEPEND_ON_THE_MACHINE = {"--dir", "--processes", "--workers", "--threads", "--images"}
_REFUSALS = (SystemExit, CommandError, RunError)


class _Chosen(Exception):
    pass


class _Spy(argparse.Action):
    def __call__(self, parser, namespace, values, option_string=None):
        known = self.option_strings
        raise _Chosen(option_string if option_string in known else known[-1], self.nargs != 0)


def _new_parsers():
    found = {"pacman-engine": build_parser(), "manage.py run": run.build_parser("manage.py")}
    for name in ("pymw_bridge.boinc", "pymw_bridge.celery"):
        found[name] = import_module(f"{name}.__main__")._parser()
    for name, app in sorted(get_commands().items()):
        if app.startswith("tournament") and name not in ("run", "migrate", "runserver"):
            found[f"manage.py {name}"] = load_command_class(app, name).create_parser("", name)
    return found


_parsers = cache(_new_parsers)


@cache
def _spying_parsers():
    """Return parsers that stop at the first option, and tell which one they took it for."""
    found = _new_parsers()
    for name, parser in found.items():
        for _, action in _options(name, parser):
            action.__class__, action.type, action.choices = _Spy, None, None
    return found


def _subcommands(parser):
    found = (one.choices for one in parser._actions if isinstance(one, argparse._SubParsersAction))
    return next(found, {})


def _options(command, parser):
    yield from ((command, one) for one in parser._actions if one.option_strings)
    for name, inner in _subcommands(parser).items():
        yield from _options(f"{command} {name}", inner)


@cache
def _djangos_options():
    parser = BaseCommand().create_parser("", "")
    return {name for _, action in _options("", parser) for name in action.option_strings}


def _is_own(command, option):
    is_djangos = command.startswith("manage.py") and not command.startswith("manage.py run")
    return option != "--help" and not (is_djangos and option in _djangos_options())


def _parse(parsers, line):
    """Return the command's parser, the words and their values, or None if they are refused."""
    name = max((one for one in parsers if f"{line} ".startswith(f"{one} ")), key=len, default="")
    try:
        words = shlex.split(line.removeprefix(name))
        with redirect_stderr(io.StringIO()), redirect_stdout(io.StringIO()):
            return name and (parsers[name], words, parsers[name].parse_args(words))
    except (*_REFUSALS, ValueError):
        return None


def _chosen(command, word):
    try:
        _parse(_spying_parsers(), f"{command} {word} value")
    except _Chosen as chosen:
        return chosen.args
    return "", False


def abbreviations():
    """Return the shortest abbreviation of every option, after its command."""
    found = []
    for name, parser in _parsers().items():
        for command, action in _options(name, parser):
            for option in action.option_strings:
                if option.startswith("--") and _is_own(command, option):
                    prefixes = (option[:end] for end in range(3, len(option) + 1))
                    word = next(one for one in prefixes if _chosen(command, one)[0] == option)
                    found.append(f"{command} {word}")
    return found


def abbreviation(line):
    """The longer prefixes of the option must mean it too."""
    command, _, word = line.rpartition(" ")
    option, takes_value = _chosen(command, word)
    longer = {_chosen(command, option[:end])[0] for end in range(len(word), len(option) + 1)}
    return {"option": option, "takes a value": takes_value} if longer == {option} else None


def guide():
    paths = [Path("README.md"), *sorted(Path("docs").glob("*.md"))]
    return "\n".join(path.read_text("utf-8") for path in paths)


def guide_commands():
    """Return the complete command lines in the guide's code blocks and code spans."""
    text = guide().replace("\\\n", " ")
    found = {
        f"{name} {' '.join(words.split())}"
        for name, pattern in _PROGRAMS.items()
        for words in re.findall(rf"(?:{pattern}) ([a-z][^`#|<>&;$\n]*)", text)
    }
    return sorted(filter(command_line, found))


def command_line(line):
    """Return the values by option or position, so that their names in the code do not matter."""
    if not (parsed := _parse(_parsers(), line)):
        return None
    parser, words, values = parsed
    actions = list(parser._actions)
    for word in words:
        if inner := _subcommands(parser).get(word):
            parser = inner
            actions += inner._actions
    positional = [
        one for one in actions if not (one.option_strings or isinstance(one.choices, dict))
    ]
    names = {f"argument {at}": one for at, one in enumerate(positional, 1)}
    names |= {one.option_strings[-1]: one for one in actions if one.option_strings}
    return {
        name: plain(getattr(values, action.dest))
        for name, action in names.items()
        if action.dest in values and _is_own(line, name) and name not in _DEPEND_ON_THE_MACHINE
    }


def plain(value):
    """Return a value as JSON would, without the paths of this computer."""
    if isinstance(value, list | tuple):
        return [plain(one) for one in value]
    if isinstance(value, dict):
        return {str(key): plain(one) for key, one in value.items()}
    if value is None or isinstance(value, bool | int | float):
        return value
    text = str(value if isinstance(value, str | Path) else getattr(value, "name", value))
    return text.replace(f"{os.getcwd()}/", "").replace(f"{Path.home()}/", "~/")
