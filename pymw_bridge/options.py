"""The command-line options that all PyMW programs share, and look-up of interfaces by name."""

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
    "IGNORED_OPTIONS",
    "INTERFACES",
    "add_options",
    "get_interface",
    "interface_options",
    "parse_options",
    "warn_ignored",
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
_LEGACY_INTERFACE_NAMES = {"grid_simulator": "simulator"}
_MAX_WORKERS = 1024

_FOLDER_INTERFACES = ("boinc", "fallback")
_PROJECT_INTERFACES = (*_FOLDER_INTERFACES, "official")
_LEGACY_DEFAULT_WORKERS = 4
_PROJECT_HELP = (
    "folder of a standalone BOINC project (default: $PYMW_BOINC_PROJECT or var/boinc), or URL of"
    " an official one (default with -i official: $PYMW_OFFICIAL_PROJECT)"
)

# Legacy options that are accepted but ignored: attribute name -> (flag, reason).
IGNORED_OPTIONS = {
    "ganga_loc": ("-g", "the Ganga interface is not supported"),
    "app_path": ("-c", "volunteers always run the app that the project has published"),
    "app_args": ("-a", "the app that the project has published takes no arguments"),
}

_warned: set[str] = set()  # Reasons for which a warning has already been printed.

_LEGACY_OPTION_NAMES = {
    "n_workers": "num_workers",
    "g_loc": "ganga_loc",
    "p_home": "project_home",
    "custom_app_dir": "app_path",
    "custom_app_args": "app_args",
}


class _LegacyAliases:
    """Mixin that makes parsed options available under their legacy PyMW names too."""

    def __getattr__(self, name: str) -> Any:
        if name in _LEGACY_OPTION_NAMES:
            return getattr(self, _LEGACY_OPTION_NAMES[name])
        raise AttributeError(f"unknown option {name!r}")

    def __setattr__(self, name: str, value: Any) -> None:
        super().__setattr__(_LEGACY_OPTION_NAMES.get(name, name), value)


class _Namespace(_LegacyAliases, argparse.Namespace):
    """Options parsed by `argparse`, with legacy aliases."""


class _Values(_LegacyAliases, optparse.Values):
    """Options parsed by `optparse`, with legacy aliases."""


def get_interface(name: Any, **options: Any) -> Any:
    """Create an interface from its name or from parsed command-line options.

    Keyword arguments go to the interface, as in `get_interface("multicore", workers=2, nice=5)`.
    Raise InterfaceException for an unknown name or keyword.
    """
    if not isinstance(name, str):
        options = {**interface_options(name), **options}
        name = name.interface
    name = _LEGACY_INTERFACE_NAMES.get(name, name)
    if name == "boinc" and _is_url(options.get("project")):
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
    """Add `-i/--interface` and `-n/--num_workers` to a parser, with the given defaults."""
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
    """Add the shared options to a parser and parse the command line.

    For an `argparse` parser, return the namespace. For an `optparse` parser or no parser, return
    `(options, remaining arguments)` and default to four workers, as the legacy PyMW API did.
    Invalid options exit the program with status 2.
    """
    if isinstance(parser, argparse.ArgumentParser):
        add_options(parser)
        parser.set_defaults(project_home="")
        with contextlib.suppress(argparse.ArgumentError):  # The program may define its own -p.
            parser.add_argument("-p", dest="project_home", metavar="PROJECT", help=_PROJECT_HELP)
        options = parser.parse_args(args, _Namespace())
        _check_project(parser, options)
        return options
    return _parse_with_optparse(parser or optparse.OptionParser(), args)


def warn_ignored(setting: str, reason: str) -> None:
    """Warn on stderr that a setting has no effect, once for each `reason`."""
    if reason not in _warned:
        _warned.add(reason)
        _warn(f"{setting} has no effect: {reason}")


def interface_options(parsed: Any) -> dict[str, Any]:
    """Convert parsed command-line options to keyword arguments for the chosen interface."""
    options = {"workers": parsed.num_workers}
    project = getattr(parsed, "project_home", "")
    if project and parsed.interface in ("boinc", "official"):
        options["project"] = project
    elif project and parsed.interface == "fallback":
        options["first"] = get_interface("boinc", project=project, **options)
    return options


def _parse_with_optparse(
    parser: optparse.OptionParser, args: list[str] | None
) -> tuple[optparse.Values, list[str]]:
    _add_optparse_option(
        parser,
        ("-i", "--interface"),
        "generic",
        "interface that runs the tasks (default: %default)",
        "INTERFACE",
    )
    _add_optparse_option(
        parser,
        ("-n", "--num_workers"),
        _LEGACY_DEFAULT_WORKERS,
        "number of tasks to run at once (default: %default)",
        "WORKERS",
    )
    _add_optparse_option(parser, ("-p", "--project_home"), "", _PROJECT_HELP, "PROJECT")
    for name, (short, _) in IGNORED_OPTIONS.items():
        _add_optparse_option(parser, (short, f"--{name}"), "", optparse.SUPPRESS_HELP)
    values, rest = parser.parse_args(args, _Values(parser.get_default_values().__dict__))
    if _LEGACY_INTERFACE_NAMES.get(values.interface, values.interface) not in INTERFACES:
        parser.error(
            f"unknown interface {values.interface!r}; choose one of {', '.join(INTERFACES)}"
        )
    try:
        values.num_workers = _number_of_workers(values.num_workers)
    except argparse.ArgumentTypeError as error:
        parser.error(f"-n: {error}")
    _check_project(parser, values)
    for name, (short, why) in IGNORED_OPTIONS.items():
        if getattr(values, name):
            _warned.discard(why)  # Warn again for each command line that is parsed.
            warn_ignored(short, why)
    return values, rest


def _add_optparse_option(
    parser: optparse.OptionParser, flags: tuple[str, str], default: Any, text: str, value: str = ""
) -> None:
    """Add an `optparse` option, unless the program already defines it.

    Flags that the program uses for another purpose are left alone.
    """
    name = flags[1].strip("-")
    if name in {_LEGACY_OPTION_NAMES.get(taken, taken) for taken in parser.defaults}:
        return
    parser.set_defaults(**{name: default})
    free = [flag for flag in flags if not parser.has_option(flag)]
    if free:
        parser.add_option(*free, dest=name, help=text, metavar=value or None)


def _check_project(parser: Any, options: Any) -> None:
    """Warn if the interface ignores `-p`, and exit if `-p` names a folder that does not exist."""
    project = options.project_home
    if project and options.interface not in _PROJECT_INTERFACES:
        _warn(f"-p has no effect: the {options.interface!r} interface does not use a project")
    elif project and options.interface in _FOLDER_INTERFACES and not _project_may_exist(project):
        parser.error(f"-p: the folder {project!r} does not exist")


def _project_may_exist(project: str) -> bool:
    """Return True for an existing folder or any URL. URLs are only checked on first use."""
    return _is_url(project) or os.path.isdir(project)


def _is_url(project: object) -> bool:
    """Return True for an HTTP(S) URL, which denotes a project on BOINC's own server software."""
    return isinstance(project, str) and project.startswith(("http://", "https://"))


def _warn(text: str) -> None:
    print(f"{os.path.basename(sys.argv[0])}: {text}", file=sys.stderr)


def _number_of_workers(text: str) -> int:
    try:
        number = int(text)
    except ValueError:
        number = 0
    if not 1 <= number <= _MAX_WORKERS:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number from 1 to {_MAX_WORKERS}")
    return number
