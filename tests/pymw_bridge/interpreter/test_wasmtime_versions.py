"""Tests that every supported wasmtime release charges the same fuel for each instruction."""

from __future__ import annotations

from importlib.metadata import version

import pytest
from wasmtime import Instance, Module, Store

from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.engine import make_engine
from pymw_bridge.interpreter.wasmtime_versions import RELEASE, is_compatible

COSTS = {
    "numbers": (
        "(local.set $x (i32.mul (i32.add (local.get $n) (i32.const 3)) (i32.clz (local.get $n))))"
        "(drop (f64.sqrt (f64.convert_i32_s (local.get $x)))) (drop (i64.rem_u (i64.const 7)"
        " (i64.const 3))) nop (drop (select (i32.const 1) (i32.const 2) (local.get $x)))"
    ),
    "loops": (
        "(loop $l (block $b (br_if $b (i32.eqz (local.get $n))) (local.set $n (i32.sub"
        " (local.get $n) (i32.const 1))) (br $l)))"
    ),
    "ways": (
        "(block $a (block $b (block $c (br_table $a $b $c (local.get $n))) nop) (local.set $x"
        " (i32.const 1))) (if (local.get $n) (then (return)) (else nop)) unreachable"
    ),
    "calls": "(call $twice (call_indirect (type $f) (local.get $n) (i32.const 0)))",
    "memory": (
        "(i32.store (i32.const 8) (i32.load8_u (i32.const 9))) (drop (memory.grow (i32.const 1)))"
        "(memory.copy (i32.const 0) (i32.const 50) (local.get $n)) (drop (memory.size))"
        "(memory.fill (i32.const 0) (i32.const 7) (i32.mul (local.get $n) (i32.const 300)))"
        "(memory.init $d (i32.const 9) (i32.const 0) (i32.const 4))"
    ),
    "tables": (
        "(table.copy $u $t (i32.const 0) (i32.const 0) (i32.const 1)) (table.fill $u (i32.const 0)"
        " (ref.null func) (local.get $n)) (drop (table.grow $u (ref.null func) (local.get $n)))"
        "(table.init $u $e (i32.const 0) (i32.const 0) (i32.const 1)) (drop (table.size $u))"
    ),
}
EXPECTED_FUEL = {
    "numbers": (18, 18),
    "loops": (20, 244),
    "ways": (7, 7),
    "calls": (12, 12),
    "memory": (629, 9057),
    "tables": (23, 79),
}
PARTS = " ".join(
    f'(func (export "{name}") (param $n i32) (local $x i32) {code})' for name, code in COSTS.items()
)
MODULE = f"""(module (type $f (func (param i32) (result i32)))
  (memory 1 9) (table $t 1 funcref) (table $u 40 90 funcref)
  (func $same (type $f) (local.get 0)) (func $twice (param i32) (drop (call $same (local.get 0))))
  (elem (table $t) (i32.const 0) func $same) (elem $e func $same) (data $d "abcd") {PARTS})"""


def fuel_used(name: str, number: int) -> int:
    engine = make_engine()
    store = Store(engine)
    store.set_fuel(100_000)
    instance = Instance(store, Module(engine, MODULE), [])
    store.set_fuel(100_000)
    instance.exports(store)[name](store, number)
    return 100_000 - store.get_fuel()


def test_instruction_costs_match_the_reference_wasmtime_release():
    assert {name: (fuel_used(name, 2), fuel_used(name, 30)) for name in COSTS} == EXPECTED_FUEL


@pytest.mark.parametrize(
    ("release", "known"),
    [(WASMTIME, True), (RELEASE, True), ("51.0.7", True), ("48.0.0", False), ("510.0.0", False)],
)
def test_guests_run_only_in_releases_with_known_fuel_costs(release, known):
    assert is_compatible(release) is known


def test_the_installed_wasmtime_is_the_pinned_release():
    assert version("wasmtime") == RELEASE
