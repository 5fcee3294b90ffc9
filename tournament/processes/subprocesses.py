"""Child processes that never outlive their parent (Linux).

How a process of the site starts another command of it.
"""

from __future__ import annotations

import ctypes
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from django.conf import settings

_PR_SET_PDEATHSIG = 1
_prctl = ctypes.CDLL(None, use_errno=True).prctl


def start(
    argv: Sequence[str], *, environment: Mapping[str, str] | None = None, **options: Any
) -> subprocess.Popen[bytes]:
    """Start a child in a session of its own that gets SIGTERM when this process dies, however.

    Call it from the main thread: the kernel watches the thread that forked.
    """
    return subprocess.Popen(  # noqa: S603 - argv is ours, no shell
        argv,
        env=dict(environment) if environment is not None else None,
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        preexec_fn=_tie_to(os.getpid()),
        **options,
    )


def tie_forks() -> None:
    """From now on what this process itself forks is killed when it dies, however early that is."""
    owner = os.getpid()
    tie = _tie_to(owner, signal.SIGKILL)
    forking = [owner]
    os.register_at_fork(
        before=lambda: forking.__setitem__(0, os.getpid()),
        after_in_child=lambda: tie() if forking[0] == owner else None,
    )


def _tie_to(parent: int, last: int = signal.SIGTERM) -> Callable[[], None]:
    def tie() -> None:
        _prctl(_PR_SET_PDEATHSIG, last)
        if os.getppid() != parent:  # the parent died before the line above
            os._exit(1)

    return tie


def end_group(child: subprocess.Popen[bytes], signal_number: int) -> None:
    """Send a signal to a child's whole process group; nothing happens if none of it is left."""
    try:
        os.killpg(child.pid, signal_number)
    except (ProcessLookupError, PermissionError):
        return


def manage(*words: str) -> list[str]:
    """The command line of `manage.py WORDS`, in a checkout or of an installed package."""
    script = settings.BASE_DIR / "manage.py"
    # -P: a folder that is called like the package may lie where the site was started.
    program = [str(script)] if script.is_file() else ["-P", "-m", "tournament"]
    return [sys.executable, "-u", *program, *words]
