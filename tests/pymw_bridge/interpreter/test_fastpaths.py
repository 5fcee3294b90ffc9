"""Tests that the fast paths patched into an image's interpreter do not change its behaviour."""

from __future__ import annotations

import pytest
import wasmtime
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.interpreter.binary.instructions import Body
from pymw_bridge.interpreter.binary.linked_image import LinkedImage
from pymw_bridge.interpreter.binary.module import Function, Module
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths import add_fast_paths
from pymw_bridge.interpreter.fastpaths.function_patcher import replace_functions
from pymw_bridge.interpreter.fastpaths.inlining import inline_calls

from .guests import result_of

COMPARE = """
import operator

nan, north, seen = float("nan"), "North", []
class Whole(int): pass
class Real(float): pass
class Pair(tuple): pass
class Equal:
    __hash__ = None
    def __eq__(self, other): seen.append(repr(other)); return True
    def __lt__(self, other): seen.append("<"); return 1
    def __repr__(self): return "Equal()"

def told(call, *values):
    try: return repr(call(*values))
    except (TypeError, ValueError) as error: return type(error).__name__

values = [eval(text) for text in texts]
calls = [getattr(operator, name) for name in ("lt", "le", "eq", "ne", "gt", "ge")]
calls += [lambda a, b: a in [b], lambda a, b: a in [b, *values], lambda a, b: a in (b,),
          lambda a, b: {b: 1}.get(a), lambda a, b: [b, *values].index(a), max,
          lambda a, b: [(a, 1), (b, 2)] < [(a, 1), (b, 2.0)], lambda a, b: [b, a, b].count(a)]
result = [[told(call, a, b) for call in calls] for a in values for b in values] + [seen]
"""
NUMBERS = (
    *("0", "-0.0", "1", "1.0", "True", "False", "-1", "-1.0", "7", "300", "-300", "1.5", "nan"),
    *("float('nan')", "float('inf')", "2**30 - 1", "1 - 2**30", "2**30", "2.0**30", "-(2**30)"),
    *("2**60", "2.0**60", "10**400", "Whole(1)", "Real(1)", "1j", "int('300')", "int('0')"),
)
OTHERS = ("None", "north", "'Nor' + 'th'", "'x'", "b'x'", "[1, 2]", "Equal()", "Pair((1, 2))")


def tuples(inner: st.SearchStrategy[str]) -> st.SearchStrategy[str]:
    return st.lists(inner, max_size=3).map(lambda items: f"({''.join(f'{i}, ' for i in items)})")


NUMBER = st.sampled_from(NUMBERS)
VALUE = NUMBER | tuples(NUMBER) | st.recursive(NUMBER | st.sampled_from(OTHERS), tuples)


def assert_same_as_standard_python(source):
    outside: dict[str, object] = {}
    exec(source, outside)
    assert result_of(source) == outside["result"]


@settings(max_examples=30)
@given(st.lists(VALUE, min_size=2, max_size=12))
def test_values_compare_in_a_guest_as_in_standard_python(texts):
    assert_same_as_standard_python(f"texts = {texts!r}\n{COMPARE}")


POSITIONS = """
import collections, random
pick = random.Random(1).choice
numbers = [-6, -5, -2, -1, -1.0, -0.0, 0, False, 1, True, 1.0, 1.5, 255, 255.0]
numbers += [256, 257, 2**30, 2.0**32, *range(2, 30)]
class Own(dict):
    def __getitem__(self, key): return "own"
class Missing(dict):
    def __missing__(self, key): return "missing"

def key():
    return pick([(pick(numbers), pick(numbers))] * 8 + [pick(numbers), (pick(numbers),), (), "a"])

def value_in(table, key):
    try: return table[key]
    except KeyError: return None

result = []
for size in (0, 1, 5, 80, 90, 400, 22_000):  # Slots take one, two or four bytes.
    keys = [key() for _ in range(min(size, 400))]
    for kind in (dict, Own, Missing, collections.OrderedDict):
        table = kind((one, number) for number, one in enumerate([*keys, *range(999, size)]))
        for one in keys[::3]:
            table.pop(one, None)
        for one in [*keys[:40], *(key() for _ in range(40))]:
            hash(one)
            result.append([value_in(table, one), one in keys, keys.count(one)])
result.append([hash(-1), hash(-2), hash(0), hash(2**30 - 1), hash((1, -1)) == hash((1.0, -2))])
"""


def test_positions_are_found_in_lists_and_dicts_as_in_standard_python():
    assert_same_as_standard_python(POSITIONS)


ALLOCATIONS = """
import random, zlib
dice = random.Random(2)
kept, digest = {}, 0
for step in range(20_000):
    size, slot = dice.randrange(1100), dice.randrange(50)
    digest = zlib.crc32(bytes(kept.get(slot, b"")), digest)
    if step % 4 == 0: kept[slot] = bytes([step % 256]) * size
    elif step % 4 == 1: kept[slot] = [step % 256] * (size // 4)
    elif step % 4 == 2: kept[slot] = [int(digit) for digit in str(step) * (size // 20)]
    else:
        kept[slot] = bytearray(kept.get(slot, b""))[: size // 2]
        kept[slot] += bytes(size // 3)
result = digest
"""


def test_reused_memory_never_changes_a_live_object():
    assert_same_as_standard_python(ALLOCATIONS)


def test_tracemalloc_sees_every_allocation_although_freed_blocks_are_reused():
    source = """
        import tracemalloc
        [bytes(100) for _ in range(50)]
        tracemalloc.start()
        blocks = [bytes(100) for _ in range(50)]
        result = [tracemalloc.get_traced_memory()[0]]
        del blocks
        result.append(tracemalloc.get_traced_memory()[0])
    """
    allocated, freed = result_of(source)
    assert allocated > 50 * 100 > 10 * freed


PLAIN = """
(module
  (import "env" "base" (global i32))
  (import "GOT.mem" "Ten" (global i32))
  (import "env" "print" (func (param i32)))
  (func $half (export "half") (param i32) (result i32) (i32.div_s (local.get 0) (i32.const 2)))
  (func (export "quarter") (param i32) (result i32) (call $half (call $half (local.get 0)))))
"""
FAST_PATHS = """
  (func $is_ten (param i32) (result i32) (i32.eq (local.get 0) (global.get $Ten)))
  (func $half (param $x i32) (result i32)
    (if (call $is_ten (local.get $x)) (then (return (i32.const 55))))
    (call $plain:half (local.get $x)))
"""


def module(text: str) -> Module:
    return Module(bytes(wasmtime.wat2wasm(text)))


def test_a_replacement_function_can_call_the_original():
    changed = module(PLAIN)
    replace_functions(changed, FAST_PATHS)
    store = wasmtime.Store()
    kind = wasmtime.GlobalType(wasmtime.ValType.i32(), mutable=False)
    numbers = [wasmtime.Global(store, kind, wasmtime.Val.i32(value)) for value in (0, 10)]
    ignore = wasmtime.Func(store, wasmtime.FuncType([wasmtime.ValType.i32()], []), print)
    compiled = wasmtime.Module(store.engine, bytes(changed))
    made = wasmtime.Instance(store, compiled, [*numbers, ignore]).exports(store)
    assert [made["half"](store, x) for x in (8, 10)] == [4, 55]
    assert [made["quarter"](store, x) for x in (8, 20)] == [2, 55]


def test_an_unexpected_interpreter_build_is_rejected_with_a_reason():
    with pytest.raises(ImageError, match="it has no Ten"):
        replace_functions(module("(module)"), FAST_PATHS)
    with pytest.raises(ImageError, match="it has no libpython"):
        add_fast_paths(LinkedImage(b"\0asm\x0d\0\x01\0"))


CALLS = """
(module
  (func $sum (param $n i32) (param $limit i32) (result i32) (local $total i32)
    (loop $next
      (local.set $total (i32.add (local.get $total) (local.get $n)))
      (if (i32.gt_s (local.get $total) (local.get $limit)) (then (return (i32.const -1))))
      (br_if $next (local.tee $n (i32.sub (local.get $n) (i32.const 1)))))
    (block (block (br_table 0 1 (i32.and (local.get $total) (i32.const 1))))
      (br 1 (i32.const 7)))
    (local.get $total))
  (func (export "twice") (param $n i32) (result i32)
    (i32.sub (call $sum (local.get $n) (i32.const 20)) (call $sum (i32.const 2) (local.get $n)))))
"""


def test_an_inlined_function_starts_with_fresh_locals_and_returns_early():
    changed = module(CALLS)
    callee, caller = changed.functions()
    copied = {0: (callee.signature, Body.decode(callee.body))}
    body = inline_calls(Body.decode(caller.body), caller.signature, copied)
    trap = Function(callee.signature, b"\0\0\x0b")
    changed.replace_functions([trap, Function(caller.signature, bytes(body))])

    def results(one):
        store = wasmtime.Store()
        made = wasmtime.Instance(store, wasmtime.Module(store.engine, bytes(one)), [])
        return [made.exports(store)["twice"](store, n) for n in range(1, 8)]

    assert results(changed) == results(module(CALLS)) == [2, 4, 4, 4, 12, -4, -4]
