"""Command line of a standalone BOINC project: `python -m pymw_bridge.boinc COMMAND`.

The `check` command is the exception: it inspects an external project that runs the official BOINC
server.

The exit code is 0 on success, 1 if `check` found a problem, and 2 for bad input or a missing
prerequisite. Exit code 2 comes with a one-line error message.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from pymw_bridge.boinc.official import setup_check
from pymw_bridge.boinc.standalone import commands
from pymw_bridge.boinc.standalone.commands import folder, whole_number
from pymw_bridge.boinc.standalone.project import ProjectError, default_folder
from pymw_bridge.boinc.store import StoreUnavailable
from pymw_bridge.boinc.worker_build_folder import DEFAULT_PLATFORM, UnusableFolder
from pymw_bridge.errors import InterfaceException

__all__ = ["main"]

BAD_INPUT = 2
_PROGRAM = "python -m pymw_bridge.boinc"


def main(arguments: Sequence[str] | None = None) -> int:
    """Run one command and return its exit code. For invalid options, argparse exits with code 2."""
    options = _parser().parse_args(arguments)
    try:
        code = options.run(options)
        sys.stdout.flush()
    except (
        InterfaceException,
        ProjectError,
        StoreUnavailable,
        UnusableFolder,
        ValueError,
    ) as error:
        return _print_error(str(error))
    except OSError as error:
        name = f"{error.filename}: " if error.filename else ""
        return _print_error(f"{name}{error.strerror or error}")
    return code or 0


def _print_error(message: str) -> int:
    print(f"pymw_bridge.boinc: {message}", file=sys.stderr)
    return BAD_INPUT


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog=_PROGRAM,
        description="Run a standalone BOINC project on this machine, so that BOINC clients can"
        " compute your PyMW tasks. To send a PyMW program's tasks to the project, run"
        " the program with `-i boinc`.",
    )
    dir_option = argparse.ArgumentParser(add_help=False)
    dir_option.add_argument(
        "--dir",
        type=folder,
        default=default_folder(),
        help="project folder (default: $PYMW_BOINC_PROJECT, or var/boinc if that is not set)",
    )
    subparsers = parser.add_subparsers(title="commands", required=True, metavar="COMMAND")
    _add_serve(
        subparsers.add_parser(
            "serve", parents=[dir_option], help="serve the project, creating it if needed"
        )
    )
    _add_device(
        subparsers.add_parser(
            "device", help="add, list or revoke devices (one account key per computer)"
        ),
        dir_option,
    )
    _add_release(
        subparsers.add_parser(
            "release", parents=[dir_option], help="sign and publish a version of the volunteer app"
        )
    )
    status = subparsers.add_parser(
        "status",
        parents=[dir_option],
        help="show statistics, app versions and the last client contact",
    )
    status.description = (
        "Show the project's statistics, its app versions and when a client last contacted it."
    )
    status.set_defaults(run=commands.status)
    _add_check(
        subparsers.add_parser("check", help="check a project that runs the official BOINC server")
    )
    return parser


def _add_check(parser: argparse.ArgumentParser) -> None:
    parser.set_defaults(run=setup_check.check)
    parser.description = (
        "Check whether a project that runs the official BOINC server accepts tasks, and list"
        " anything its operator needs to change. Set PYMW_OFFICIAL_KEY to your account key for"
        " that project first."
    )
    parser.add_argument(
        "project", metavar="ADDRESS", help="project URL, such as https://example.org/project/"
    )
    parser.add_argument("--app", default="pymw", help="BOINC app name (default: %(default)s)")
    parser.add_argument(
        "--job",
        type=whole_number(1, 1_000_000),
        metavar="SECONDS",
        help="also submit a small test task, and wait up to SECONDS for a host to compute it",
    )


def _add_serve(parser: argparse.ArgumentParser) -> None:
    parser.set_defaults(run=commands.serve)
    parser.description = "Serve the project until you press Ctrl-C. The first run creates it."
    parser.add_argument(
        "--host", help="IP address or host name to listen on (default: taken from the project URL)"
    )
    parser.add_argument(
        "--port",
        type=whole_number(1, 65_535),
        help="port to listen on (default: taken from the project URL; 8080 for a new project)",
    )
    parser.add_argument("--name", help="name for a new project (default: PyMW)")
    parser.add_argument(
        "--url", help="URL that clients attach to, for a new project (default: http://HOST:PORT/)"
    )


def _add_device(parser: argparse.ArgumentParser, dir_option: argparse.ArgumentParser) -> None:
    parser.description = (
        "Manage the computers that may attach to the project. Each computer has its own account "
        "key."
    )
    subparsers = parser.add_subparsers(title="commands", required=True, metavar="COMMAND")
    add = subparsers.add_parser(
        "add", parents=[dir_option], help="add a device and print its account key"
    )
    add.set_defaults(run=commands.add_device)
    add.add_argument("name", metavar="NAME", help="name of the computer or its owner")
    listing = subparsers.add_parser("list", parents=[dir_option], help="list devices")
    listing.set_defaults(run=commands.list_devices)
    revoke = subparsers.add_parser(
        "revoke", parents=[dir_option], help="revoke a device's account key"
    )
    revoke.set_defaults(run=commands.revoke_device)
    revoke.add_argument(
        "number",
        metavar="NUMBER",
        type=whole_number(1, 10**9),
        help="device number, as shown by `device list`",
    )


def _add_release(parser: argparse.ArgumentParser) -> None:
    parser.set_defaults(run=commands.release)
    parser.description = "Sign and publish the volunteer app, which clients download and run."
    parser.add_argument(
        "worker",
        metavar="WORKER",
        type=Path,
        help="the folder created by `make worker`, or a single executable",
    )
    parser.add_argument(
        "--platform",
        help=f"BOINC platform, if WORKER is a single executable (default: {DEFAULT_PLATFORM})",
    )
    parser.add_argument(
        "--number",
        type=whole_number(1, 1_000_000),
        help="version number, where 102 means 1.02 (default: the next number)",
    )
    parser.add_argument("--app", default="pymw", help="BOINC app name (default: %(default)s)")
    parser.add_argument(
        "--friendly-name",
        metavar="NAME",
        help="app name shown in BOINC Manager (default: same as --app)",
    )


if __name__ == "__main__":
    sys.exit(main())
