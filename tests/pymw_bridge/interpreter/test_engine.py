"""Tests for the address space that a guest reserves, which must not affect its usable memory."""

from __future__ import annotations

from pathlib import Path

import pytest
from wasmtime import Config

from pymw_bridge.interpreter.constants import MEMORY
from pymw_bridge.interpreter.engine import make_engine
from tests.small_address_space import SmallAddressSpaceConfig

PAGE = 65_536


@pytest.fixture
def memory(monkeypatch):
    """Provide `memory(config)`, which returns a store and a new instance's one-page memory."""
    from wasmtime import Instance, Module, Store

    stores = []

    def make(config):
        monkeypatch.setattr("wasmtime.Config", config)
        engine = make_engine()
        store = Store(engine)
        stores.append(store)
        store.set_limits(memory_size=MEMORY)
        module = Module(engine, '(module (memory (export "memory") 1))')
        return store, Instance(store, module, []).exports(store)["memory"]

    yield make
    for store in stores:
        store.close()


def address_space_size() -> int:
    """Return the size of the current process's address space in bytes."""
    return int(Path("/proc/self/statm").read_text().split()[0]) * 4096


@pytest.mark.parametrize(
    ("config", "least", "most"),
    [(Config, 4 << 30, 5 << 30), (SmallAddressSpaceConfig, 0, 150 << 20)],
)
def test_a_guest_reserves_4_gb_or_little_address_space_as_configured(memory, config, least, most):
    memory(config)  # Warm up, so that one-off allocations are not measured.
    before = address_space_size()
    memory(config)
    assert least <= address_space_size() - before < most


@pytest.mark.parametrize("config", [Config, SmallAddressSpaceConfig])
def test_memory_keeps_its_content_while_it_grows_to_its_limit(memory, config):
    from wasmtime import WasmtimeError

    store, grown = memory(config)
    grown.write(store, b"kept", 100)
    for size in (MEMORY // 4, MEMORY // 2, MEMORY // 2 + PAGE, MEMORY):
        grown.grow(store, (size - grown.data_len(store)) // PAGE)
        assert grown.read(store, 100, 104) == b"kept"
    with pytest.raises(WasmtimeError):
        grown.grow(store, 1)
