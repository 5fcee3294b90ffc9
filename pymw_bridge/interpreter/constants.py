"""Fuel costs, limits and environment of a sandboxed guest, which make results reproducible.

Fuel is wasmtime's count of executed instructions. Changing any of these values changes what guests
compute, so code that stores results must give the results a new version.
"""

from __future__ import annotations

WASMTIME = "50.0.1"
"""The wasmtime version whose table of fuel costs per instruction is used."""
FUEL_PER_SECOND = 10**10
"""Fuel per reference second, which is about one second of run time on a typical machine."""
HOST_CALL = 10**5
"""Fuel charged for each call from the guest to the host. Such a call takes about 10 µs."""
RANDOM_BYTE = 10**4
"""Fuel charged per random byte for the guest's C library, which receives the bytes one by one."""
TEXT_BYTE = 10
"""Fuel charged per byte of output, and per random byte that is transferred as part of a string."""
RANDOM_LIMIT = 64 * 1024
"""Maximum number of random bytes per host call."""
TEXT_LIMIT = 64 * 1024
"""Maximum bytes of output per host call. Larger writes take more time than their fuel covers."""
EPOCH = 1_700_000_000
"""The value of `time.time()` when a guest starts, which is in November 2023."""
TICK = FUEL_PER_SECOND // 10**9
"""Fuel per nanosecond of the guest's clock."""

MEMORY = 256 * 1024 * 1024
"""Maximum memory of one guest, in bytes."""
WASM_STACK = 64 * 1024 * 1024
"""Size of a guest's native stack, in bytes.

CPython's own stack check (at about 1 MB) must trigger before this limit does. 24 MB is enough for
that.
"""
THREAD_STACK = 256 * 1024 * 1024
"""Stack size of a host thread that runs guests, in bytes."""

ENVIRONMENT = {"HOME": "/home", "TMPDIR": "/tmp", "TZ": "UTC", "LANG": "C.UTF-8"}  # noqa: S108
"""The complete set of environment variables inside a guest."""
