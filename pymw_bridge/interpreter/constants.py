"""Fuel costs, limits and environment of a sandboxed guest, which make results reproducible.

Fuel is wasmtime's count of executed instructions. Changing any of these values changes what guests
compute, so code that stores results must give the results a new version.
"""

from __future__ import annotations

WASMTIME = "50.0.1"
"""The wasmtime version whose table of fuel costs per instruction is used."""
FUEL_PER_SECOND = 10**10
"""Fuel (executed WebAssembly instructions) that counts as one second of a program's time.

This is about one second of real run time on a typical machine.
"""
HOST_CALL = 10**5
"""Fuel (instruction count) charged for each call out of the sandbox, which takes about 10 µs."""
RANDOM_BYTE = 10**4
"""Fuel (instruction count) charged for each random byte that the sandbox's C library requests.

The library receives the bytes one by one.
"""
TEXT_BYTE = 10
"""Fuel (instruction count) charged for each byte that enters or leaves the sandbox as text.

This applies to output, and to random bytes that are transferred as a string.
"""
RANDOM_LIMIT = 64 * 1024
"""Maximum number of random bytes that sandboxed code can request in one call."""
TEXT_LIMIT = 64 * 1024
"""Maximum bytes of output that sandboxed code can write in one call.

A larger write would take more real time than the program is charged for.
"""
EPOCH = 1_700_000_000
"""The value of `time.time()` when a guest starts, which is in November 2023."""
TICK = FUEL_PER_SECOND // 10**9
"""Fuel (instruction count) that advances the sandbox's clock by one nanosecond."""

MEMORY = 256 * 1024 * 1024
"""Maximum memory of one guest, in bytes."""
WASM_STACK = 64 * 1024 * 1024
"""Size of a guest's native stack, in bytes.

CPython's own stack check (at about 1 MB) must trigger before this limit does. 24 MB is enough for
that.
"""
THREAD_STACK = 256 * 1024 * 1024
"""Stack size in bytes of the volunteer app's thread, on which one guest calls another."""

ENVIRONMENT = {"HOME": "/home", "TMPDIR": "/tmp", "TZ": "UTC", "LANG": "C.UTF-8"}  # noqa: S108
"""The complete set of environment variables inside the sandbox."""
