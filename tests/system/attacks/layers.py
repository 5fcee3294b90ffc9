"""Names of the isolation layers described in `docs/sandbox.md`, and common expected outcomes."""

from __future__ import annotations

from .expected import Stopped

IN_MEMORY = "In-memory file system"
NO_FOLDER = "No preopened directories"
UNLINKED = "Not linked to the guest"
ABSENT = "Not in the runtime image"
STAND_IN = "Stub in the guest"
LIMIT = "Guest memory limit"
OVERLAY = "In-memory file system limits"
CLAMP = "Capped recursion limit"
OWN_INSTANCE = "Guest isolation"
OWN_MEMORY = "Separate memory"
FUEL = "Fuel limit"
IMPORTS = "Host function limits"

MOUNTS = "bubblewrap mounts and Landlock"
SECCOMP = "seccomp"
PIDS = "PID namespace"
RLIMITS = "rlimits"
TMPFS = "Size-limited tmpfs"
STREAMS = "Redirected standard streams"
OWN_PROCESS = "Process isolation"
CPU_CLOCK = "CPU time limit"

PYTHON = "Python's own checks"
CUT = "Bounded error reports"
REFEREE = "Reply validation"
RULES = "Legal action check"

_NOT_DONE = "The move was not done after"
OUT_OF_FUEL = Stopped(FUEL, _NOT_DONE, "move_time")
TOO_SLOW = Stopped(CPU_CLOCK, _NOT_DONE, "move_time")
ILLEGAL = Stopped(RULES, "Illegal action", "illegal")
