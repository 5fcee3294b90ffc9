"""Hints that name the limit on memory, files or threads which a team has reached.

The numbers cannot be part of a fault's message, whose wording is fixed (see `fault_messages`).
"""

from __future__ import annotations

import re

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.limits import Resource, ResourceLimits

# Packages and C libraries report an exhausted resource only as text.
_SIGNS = {
    Resource.THREADS: r"can't start new thread|pthread_create|[Tt]hread creation failed"
    r"|std::system_error|unable to open shared memory",
    Resource.MEMORY: r"MemoryError|std::bad_alloc|[Cc]an(no|')t allocate memory"
    r"|Memory allocation (still )?failed|failed to map segment|cannot map zero-fill pages",
    Resource.OPEN_FILES: r"Too many open files|No file descriptors available",
    Resource.FILES: r"No space left on device|File too large|name too long: '.{1,255}'$",
}
LESS_DATA = Hint(
    HintCode.OUT_OF_MEMORY,
    "Store less data. The usual causes are saving every game state, a cache without a size "
    "limit, and a list or string that keeps growing.",
)
_NO_THREADS = Hint(
    HintCode.NO_CONCURRENCY,
    "Agents in native tournaments cannot start threads or processes, not even through a package. "
    "Do all the work directly in your agent's methods, and remove num_workers and share_memory().",
)
_ABOUT_MEMORY = (HintCode.OUT_OF_MEMORY, HintCode.SOURCE_TOO_LARGE, HintCode.VALUE_TOO_LARGE)


def exhausted_resource(error_text: str) -> Resource | None:
    return next((one for one, sign in _SIGNS.items() if re.search(sign, error_text)), None)


def limit_hint(fault: TeamFault) -> Hint | None:
    limits = fault.limits
    if limits is None:
        return None
    # `multiprocessing` already fails at its first lock, for lack of /dev/shm.
    last = [(frame["file"], frame["own"]) for frame in fault.traceback[-1:]]
    if limits.is_native and last == [("synchronize.py", False)]:
        return _NO_THREADS
    match fault.exhausted or exhausted_resource(fault.message):
        case Resource.MEMORY:
            return LESS_DATA
        case Resource.THREADS if limits.is_native:
            return _NO_THREADS
        case Resource.OPEN_FILES:
            return Hint(
                HintCode.FILE_LIMIT,
                f"The limit is {limits.open_files} open files. Open each file inside "
                "`with open(name) as file:`, so that it is closed again.",
            )
        case Resource.FILES:
            depth = f", at most {limits.depth} folders deep" if limits.depth else ""
            return Hint(
                HintCode.FILE_LIMIT,
                f"The limit for writing is {limits.written} in {limits.files:,} files and folders"
                f"{depth}. Remove the code that saves logs or checkpoints, because its files are "
                "deleted after the match anyway.",
            )
    return None


def with_limit(hint: Hint, fault: TeamFault) -> Hint:
    """Append to a generic hint the backend's limit that may have caused the fault."""
    if fault.limits is None:
        return hint
    sentence = _limit_sentence(hint.code, fault, fault.limits)
    return hint._replace(text=f"{hint.text} {sentence}".strip())


def _limit_sentence(code: HintCode, fault: TeamFault, limits: ResourceLimits) -> str:
    is_too_deep = code is HintCode.RECURSION_TOO_DEEP
    if code in _ABOUT_MEMORY or (is_too_deep and fault.kind is FaultKind.MEMORY):
        return f"The memory limit is {limits.memory} for both of your agents together."
    if is_too_deep and limits.recursion:
        return f"sys.setrecursionlimit cannot raise the limit above {limits.recursion:,} calls."
    if code is HintCode.PROCESS_EXITED and limits.is_native:
        return (
            f"A package can also crash when it reaches the memory limit of {limits.memory}, or "
            "because it cannot start a thread."
        )
    return ""
