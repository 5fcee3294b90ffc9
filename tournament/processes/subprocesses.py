"""Helpers for starting child processes that never outlive their parent (Linux only)."""

from __future__ import annotations

import ctypes
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from django.conf import settings

from pymw_bridge.child.main import lower_session_priority

MAX_WORKERS = 256
"""The highest value of the `--workers` option."""
_PR_SET_PDEATHSIG = 1
_PRIORITY_ATTEMPTS = 20
_prctl = ctypes.CDLL(None, use_errno=True).prctl


def start(
    argv: Sequence[str],
    *,
    environment: Mapping[str, str] | None = None,
    death_signal: int = signal.SIGTERM,
    nice: int = 0,
    **options: Any,
) -> subprocess.Popen[bytes]:
    """Start a child in a new session. It gets `death_signal` when this process dies in any way.

    Call this from the main thread. Linux sends the signal as soon as the thread that started the
    child exits, even if the rest of this process is still running.

    `nice` lowers the CPU priority of the child and of its session.
    """
    tie = _die_with_parent(os.getpid(), death_signal)

    def prepare() -> None:
        tie()
        if nice:
            os.nice(nice)
            for _ in range(_PRIORITY_ATTEMPTS):
                if lower_session_priority():
                    break
                time.sleep(0.05)

    return subprocess.Popen(  # noqa: S603 - our own argv, no shell
        argv,
        env=dict(environment) if environment is not None else None,
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        preexec_fn=prepare,
        **options,
    )


def stop_with_parent() -> None:
    """Ensure that this process gets SIGTERM when its parent dies."""
    _die_with_parent(os.getppid())()


def kill_forks_on_exit() -> None:
    """Ensure that every process forked from now on is killed when this process dies.

    This holds even just after the fork. Grandchildren are not affected.
    """
    owner = os.getpid()
    tie = _die_with_parent(owner, signal.SIGKILL)
    forking = [owner]
    os.register_at_fork(
        before=lambda: forking.__setitem__(0, os.getpid()),
        after_in_child=lambda: tie() if forking[0] == owner else None,
    )


def _die_with_parent(parent: int, death_signal: int = signal.SIGTERM) -> Callable[[], None]:
    def tie() -> None:
        _prctl(_PR_SET_PDEATHSIG, death_signal)
        if os.getppid() != parent:  # The parent died before the `prctl` call.
            os._exit(1)

    return tie


def signal_group(child: subprocess.Popen[bytes], signal_number: int) -> None:
    """Send a signal to a child's process group. Do nothing if the group no longer exists."""
    try:
        os.killpg(child.pid, signal_number)
    except ProcessLookupError, PermissionError:
        return


def manage_command(*args: str) -> list[str]:
    """Return the command line for `manage.py ARGS`, in a checkout or an installed package."""
    script = settings.BASE_DIR / "manage.py"
    # -P keeps a folder named `tournament` in the working directory from shadowing the package.
    program = [str(script)] if script.is_file() else ["-P", "-m", "tournament"]
    return [sys.executable, "-u", *program, *args]
