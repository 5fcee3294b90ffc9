"""The engine's command line, `python -m pacman_engine COMMAND`.

Start with `parser`, which defines the commands and names the module that implements each one. The
exit code is 0 for success and 1 for a rejected team or a failed verification. It is 2 for invalid
input or a missing requirement, with a message on stderr that explains what to do.

`local/` has the commands that work on this computer, and `site/` those that need a site's API. The
two do not import each other. The modules beside them parse the command line or serve both.
"""

from __future__ import annotations

import io
import sys
from collections.abc import Sequence

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.parser import build_parser
from pacman_engine.cli.site_parser import parse_arguments
from pacman_engine.cli.system_errors import describe_system_error, discard_output_if_closed
from pacman_engine.client.errors import ClientError
from pacman_engine.layout import LayoutError
from pacman_engine.match.replay import ReplayError
from pacman_engine.rules import UnknownRules
from pacman_engine.teams.interface import BackendUnavailable, HostFault
from pacman_engine.teams.upload.archive import ArchiveError

__all__ = ["main"]

BAD_INPUT = 2
_INTERRUPTED = 130
_CHOOSE_MAIN_HINT = (
    " Choose the main file with --main FILE, or in a match with --red-main or --blue-main."
)
_EXPECTED = (
    *(UsageError, ArchiveError, LayoutError, ReplayError, UnknownRules),
    *(BackendUnavailable, HostFault, ClientError),
)


def main(arguments: Sequence[str] | None = None) -> int:
    """Run one command and return its exit code. For invalid options, argparse exits with 2."""
    words = sys.argv[1:] if arguments is None else arguments
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="backslashreplace")  # the terminal may lack some characters
    options = parse_arguments(build_parser(words[0] if words else ""), words)
    try:
        code: int = options.run(options)
        sys.stdout.flush()
    except _EXPECTED as error:
        print(
            f"Error: {error}{_CHOOSE_MAIN_HINT if _needs_main_file(error) else ''}",
            file=sys.stderr,
        )
        return BAD_INPUT
    except OSError as error:
        return _system_error(error)
    except KeyboardInterrupt:
        return _INTERRUPTED
    return code


def _needs_main_file(error: Exception) -> bool:
    """Return True if the error only means that the user must choose the team's main file."""
    return isinstance(error, ArchiveError) and bool(error.choices)


def _system_error(error: OSError) -> int:
    if discard_output_if_closed(error):
        return 0
    print(f"Error: {describe_system_error(error)}", file=sys.stderr)
    return BAD_INPUT
