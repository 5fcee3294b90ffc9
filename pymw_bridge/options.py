"""One command line for all programs: which interface, how many workers."""

from __future__ import annotations

import argparse
import contextlib
import inspect
import optparse
import os
import sys
from importlib import import_module
from typing import Any, overload

from pymw_bridge.errors import InterfaceException

__all__ = [
    "INTERFACES",
    "WITHOUT_MEANING",
    "add_options",
    "get_interface",
    "parse_options",
    "tell_once",
    "told_by",
]

INTERFACES = {
    "inline": ("pymw_bridge.interfaces.inline", "InlineInterface"),
    "generic": ("pymw_bridge.interfaces.generic", "GenericInterface"),
    "multicore": ("pymw_bridge.interfaces.multicore", "MulticoreInterface"),
    "boinc": ("pymw_bridge.interfaces.boinc", "BoincInterface"),
    "official": ("pymw_bridge.interfaces.official", "OfficialInterface"),
    "celery": ("pymw_bridge.interfaces.celery", "CeleryInterface"),
    "fallback": ("pymw_bridge.interfaces.fallback", "FallbackInterface"),
    "simulator": ("pymw_bridge.interfaces.simulator", "SimulatorInterface"),
}
_OLD_NAMES = {"grid_simulator": "simulator"}
_MOST_WORKERS = 1024

_WITH_FOLDER = ("boinc", "fallback")
_WITH_PROJECT = (*_WITH_FOLDER, "official")
_WORKERS_OF_2008 = 4
_ABOUT_PROJECT = (
    "folder of a standalone BOINC project (default: $PYMW_BOINC_PROJECT or var/boinc), or URL of"
    " an official one (default with -i official: $PYMW_OFFICIAL_PROJECT)"
)

# Options of 2008 that mean something to what is not here: by its name in the options, why not.
WITHOUT_MEANING = {
    "ganga_loc": ("-g", "the Ganga interface is not supported"),
    "app_path": ("-c", "volunteers always run the app that the project has published"),
    "app_args": ("-a", "the app that the project has published takes no arguments"),
}

_told: set[str] = set()  # why something has no effect, as far as that was said

_NAMES_OF_2008 = {
    "n_workers": "num_workers",
    "g_loc": "ganga_loc",
    "p_home": "project_home",
    "custom_app_dir": "app_path",
    "custom_app_args": "app_args",
}


class _BothNames:
    """Options that answer to their names of 2008, too."""

    def __getattr__(self, name: str) -> Any:
        if name in _NAMES_OF_2008:
            return getattr(self, _NAMES_OF_2008[name])
        raise AttributeError(f"unknown option {name!r}")

    def __setattr__(self, name: str, value: Any) -> None:
        super().__setattr__(_NAMES_OF_2008.get(name, name), value)


class _Namespace(_BothNames, argparse.Namespace):
    """Of an `argparse` parser."""


class _Values(_BothNames, optparse.Values):
    """Of an `optparse` parser."""


def get_interface(name: Any, **options: Any) -> Any:
    """An interface by name ("multicore", workers=2, nice=5), or from parsed options.

    Raises InterfaceException for a name or an option that does not exist.
    """
    if not isinstance(name, str):
        options = {**told_by(name), **options}
        name = name.interface
    name = _OLD_NAMES.get(name, name)
    if name == "boinc" and _is_address(options.get("project")):
        name = "official"
    if name not in INTERFACES:
        known = ", ".join(INTERFACES)
        raise InterfaceException(f"unknown interface {name!r}; choose one of {known}")
    module, kind = INTERFACES[name]
    interface = getattr(import_module(module), kind)
    try:
        inspect.signature(interface).bind(**options)
    except TypeError as error:
        accepted = ", ".join(inspect.signature(interface).parameters)
        raise InterfaceException(
            f"invalid options for the {name!r} interface: {error}; valid options are {accepted}"
        ) from error
    return interface(**options)


def add_options(
    parser: argparse.ArgumentParser, *, interface: str = "generic", workers: int = 1
) -> None:
    """Add `-i/--interface` and `-n/--num_workers` with these defaults to a parser."""
    parser.add_argument(
        "-i",
        "--interface",
        choices=sorted(INTERFACES),
        default=interface,
        help="interface that runs the tasks (default: %(default)s)",
    )
    parser.add_argument(
        "-n",
        "--num_workers",
        type=_number_of_workers,
        default=workers,
        metavar="WORKERS",
        help="number of tasks to run at once (default: %(default)s)",
    )


@overload
def parse_options(
    parser: optparse.OptionParser | None = None, args: list[str] | None = None
) -> tuple[optparse.Values, list[str]]: ...
@overload
def parse_options(
    parser: argparse.ArgumentParser, args: list[str] | None = None
) -> argparse.Namespace: ...
def parse_options(parser: Any = None, args: list[str] | None = None) -> Any:
    """Add the shared options and parse; bad ones end the program with status 2.

    An `argparse` parser gives its namespace. An `optparse` parser, or none, gives a pair as in
    2008: the options, with four workers unless `-n` says otherwise, and the words left over.
    """
    if isinstance(parser, argparse.ArgumentParser):
        add_options(parser)
        parser.set_defaults(project_home="")
        with contextlib.suppress(argparse.ArgumentError):  # a program may have a -p of its own
            parser.add_argument("-p", dest="project_home", metavar="PROJECT", help=_ABOUT_PROJECT)
        options = parser.parse_args(args, _Namespace())
        _check_project(parser, options)
        return options
    return _parse_old(parser or optparse.OptionParser(), args)


def tell_once(what: str, why: str) -> None:
    """Say on stderr that what a program asks for has no effect, unless that was said already."""
    if why not in _told:
        _told.add(why)
        _say(f"{what} has no effect: {why}")


def told_by(parsed: Any) -> dict[str, Any]:
    """What parsed options say to their interface."""
    options = {"workers": parsed.num_workers}
    project = getattr(parsed, "project_home", "")
    if project and parsed.interface in ("boinc", "official"):
        options["project"] = project
    elif project and parsed.interface == "fallback":
        options["first"] = get_interface("boinc", project=project, **options)
    return options


def _parse_old(
    parser: optparse.OptionParser, args: list[str] | None
) -> tuple[optparse.Values, list[str]]:
    _add_old(
        parser,
        ("-i", "--interface"),
        "generic",
        "interface that runs the tasks (default: %default)",
        "INTERFACE",
    )
    _add_old(
        parser,
        ("-n", "--num_workers"),
        _WORKERS_OF_2008,
        "number of tasks to run at once (default: %default)",
        "WORKERS",
    )
    _add_old(parser, ("-p", "--project_home"), "", _ABOUT_PROJECT, "PROJECT")
    for name, (short, _) in WITHOUT_MEANING.items():
        _add_old(parser, (short, f"--{name}"), "", optparse.SUPPRESS_HELP)
    values, rest = parser.parse_args(args, _Values(parser.get_default_values().__dict__))
    if _OLD_NAMES.get(values.interface, values.interface) not in INTERFACES:
        parser.error(
            f"unknown interface {values.interface!r}; choose one of {', '.join(INTERFACES)}"
        )
    try:
        values.num_workers = _number_of_workers(values.num_workers)
    except argparse.ArgumentTypeError as error:
        parser.error(f"-n: {error}")
    _check_project(parser, values)
    for name, (short, why) in WITHOUT_MEANING.items():
        if getattr(values, name):
            _told.discard(why)  # every command line is answered
            tell_once(short, why)
    return values, rest


def _add_old(
    parser: optparse.OptionParser, words: tuple[str, str], default: Any, text: str, value: str = ""
) -> None:
    """Add an option, unless the program has it; words that mean something else there stay so."""
    name = words[1].strip("-")
    if name in {_NAMES_OF_2008.get(taken, taken) for taken in parser.defaults}:
        return
    parser.set_defaults(**{name: default})
    free = [word for word in words if not parser.has_option(word)]
    if free:
        parser.add_option(*free, dest=name, help=text, metavar=value or None)


def _check_project(parser: Any, options: Any) -> None:
    """`-p` names a folder or an address, and is for those who use one."""
    project = options.project_home
    if project and options.interface not in _WITH_PROJECT:
        _say(f"-p has no effect: the {options.interface!r} interface does not use a project")
    elif project and options.interface in _WITH_FOLDER and not _may_be_there(project):
        parser.error(f"-p: the folder {project!r} does not exist")


def _may_be_there(project: str) -> bool:
    """What is behind an address turns out when it is asked."""
    return _is_address(project) or os.path.isdir(project)


def _is_address(project: object) -> bool:
    """Whether a project is an official one."""
    return isinstance(project, str) and project.startswith(("http://", "https://"))


def _say(text: str) -> None:
    print(f"{os.path.basename(sys.argv[0])}: {text}", file=sys.stderr)


def _number_of_workers(text: str) -> int:
    try:
        number = int(text)
    except ValueError:
        number = 0
    if not 1 <= number <= _MOST_WORKERS:
        raise argparse.ArgumentTypeError(
            f"{text!r} is not a whole number from 1 to {_MOST_WORKERS}"
        )
    return number
