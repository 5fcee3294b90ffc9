"""Configuration of the wasmtime engine that compiles and runs guests (sandboxed programs).

Each guest reserves all the virtual address space that it could ever address, so its code needs no
bounds checks. Reserving address space uses no physical memory.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pymw_bridge.interpreter.constants import WASM_STACK

if TYPE_CHECKING:
    from wasmtime import Engine

STORE_LIMITS = {"table_elements": 50_000, "instances": 200, "tables": 50, "memories": 10}
"""wasmtime's limits on a sandbox's resources other than memory.

They are higher than any runtime image needs.
"""


def make_engine() -> Engine:
    """Create a wasmtime engine that meters fuel and gives identical results on all machines."""
    from wasmtime import Config, Engine, _bindings

    config = Config()
    config.consume_fuel = True
    config.cranelift_nan_canonicalization = True
    config.wasm_relaxed_simd = False
    config.wasm_threads = False
    # wasmtime aborts the process unless the async stack is larger than `max_wasm_stack`.
    _bindings.wasmtime_config_async_stack_size_set(config.ptr(), 2 * WASM_STACK)
    config.max_wasm_stack = WASM_STACK
    return Engine(config)
