"""Tests that modules rewritten for browsers give exactly wasmtime's results and fuel counts."""

from __future__ import annotations

import hashlib
import random

from wasmtime import Instance, Module, Store, Trap, wat2wasm

from pymw_bridge.interpreter.engine import make_engine
from tests.live_site import ROOT
from tests.pymw_bridge.interpreter.test_wasmtime_versions import COSTS, MODULE

PAGES, AMPLE_FUEL = 9, 20_000
# Productions for a value (V), a float (F) and a statement (S). Beyond a certain depth, only the
# first two productions of each symbol are used.
GRAMMAR = {
    "V": [
        "(local.get 0)",
        "(global.get 0)",
        *(f"(i32.const {number})" for number in (0, 1, 130)),
        *(f"(i32.{name} V V)" for name in ("add", "xor", "lt_s")),
        "(if (result i32) V (then V) (else V))",
        "(call $other V)",
        "(memory.grow (i32.and (local.get 0) (i32.const 7)))",
        *(f"(memory.grow (i32.const {pages}))" for pages in (3, 100, 200)),
        "(i32.wrap_i64 (i64.shr_u (i64.reinterpret_f64 F) (i64.const 32)))",
    ],
    "F": [
        "(f64.const inf)",
        "(f64.const -nan:0x1230000000000)",
        *(f"(f64.{name} F F)" for name in ("sub", "div", "min", "copysign")),
        "(f64.promote_f32 (f32.sqrt (f32.demote_f64 (f64.neg F))))",
    ],
    "S": [
        "(global.set 0 V)",
        "(br_if $out V)",
        "(block $out S S S)",
        "(block $out S (br $out) S)",
        "(block $in (br_table $in $out $in V))",
        "(if V (then S S))",
        "(if $out V (then S (br $out)) (else S (return V)))",
        "(if V (then S (return V)) (else S))",
        "(loop S (br_if 0 (i32.and (local.tee 1 (i32.add (local.get 1) (i32.const 1))) V)))",
        *(f"(memory.fill (i32.const 9) V (i32.const {size}))" for size in (128, 129)),
        "(memory.copy (i32.const 9) (i32.const 0) (local.get 0))",
    ],
}


def expand_grammar(text: str, rng: random.Random, depth: int = 0) -> str:
    return "".join(
        expand_grammar(rng.choice(GRAMMAR[letter][: 2 if depth > 3 else None]), rng, depth + 1)
        if letter in GRAMMAR
        else letter
        for letter in text
    )


def in_wasmtime(code, calls):
    engine = make_engine()
    module = Module(engine, code)
    for name, number, fuel in calls:
        store = Store(engine)
        store.set_fuel(AMPLE_FUEL)
        function = Instance(store, module, []).exports(store)[name]
        store.set_fuel(fuel)
        try:
            result = function(store, number)
        except Trap:
            result = "trap"
        yield [result, store.get_fuel()]
        store.close()


def compare(tab, text, calls):
    code = bytes(wat2wasm(text))
    expected = list(in_wasmtime(code, calls))
    assert tab.ask("counted", code.decode("latin-1"), PAGES, calls) == expected
    return expected


def test_each_kind_of_instruction_costs_what_wasmtime_charges(tab):
    compare(tab, MODULE, [[name, number, AMPLE_FUEL] for name in COSTS for number in (2, 30)])


def test_random_functions_match_wasmtime_with_high_and_low_fuel(tab):
    rng = random.Random(1)
    body = "(block $out S S S) (drop (br_if 0 V V)) (block $out S S) (i32.xor V (global.get 0))"
    functions = [
        f'(func (export "{name}") (param i32) (result i32) (local i32) {expand_grammar(body, rng)})'
        for name in range(60)
    ]
    text = f"""(module (memory 1 {PAGES}) (global (mut i32) (i32.const 5)) {" ".join(functions)}
      (func $other (param i32) (result i32) (i32.popcnt (local.get 0))))"""
    calls = [
        [str(name), rng.choice((0, 3, 205)), fuel]
        for name in range(len(functions))
        for fuel in (AMPLE_FUEL, AMPLE_FUEL, *rng.sample(range(1, 200), 3))
    ]
    traps = sum(result == "trap" for result, _ in compare(tab, text, calls))
    assert 20 < traps < len(calls) / 2


def test_digests_match_hashlib_for_every_input_length(tab):
    data = [random.randbytes(size) for size in range(400)]
    expected = [[hashlib.shake_128(d).hexdigest(len(d)), hashlib.md5(d).hexdigest()] for d in data]
    assert tab.ask("digests", [each.decode("latin-1") for each in data]) == expected


def test_the_browser_cache_key_matches_the_rewriter_sources():
    host = ROOT / "static/js/host"
    texts = [path.read_text() for path in (host / "bytes.js", *sorted(host.glob("rewrite/*.js")))]
    digest = hashlib.sha256("".join(texts).encode()).hexdigest()[:8]
    assert f'MAKE = "{digest}"' in (host / "loader.js").read_text()
