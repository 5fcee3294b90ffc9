"""Tests that the fast paths patched into an image's interpreter do not change its behaviour."""

from __future__ import annotations

import pytest
import wasmtime
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.fastpaths import add_fast_paths
from pymw_bridge.interpreter.fastpaths.function_patcher import replace_functions
from pymw_bridge.interpreter.fastpaths.module import Module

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


@settings(max_examples=30)
@given(st.lists(VALUE, min_size=2, max_size=12))
def test_values_compare_in_a_guest_as_in_standard_python(texts):
    source = f"texts = {texts!r}\n{COMPARE}"
    outside: dict[str, object] = {}
    exec(source, outside)
    assert result_of(source) == outside["result"]


PLAIN = """
(module
  (import "env" "base" (global i32))
  (import "GOT.mem" "Ten" (global i32))
  (import "env" "print" (func (param i32)))
  (func $half (export "half") (param i32) (result i32) (i32.div_s (local.get 0) (i32.const 2)))
  (func (export "quarter") (param i32) (result i32) (call $half (call $half (local.get 0)))))
"""
FAST_PATHS = """
(module
  (func $is_ten (param i32) (result i32) (i32.eq (local.get 0) (global.get $Ten)))
  (func $half (param $x i32) (result i32)
    (if (call $is_ten (local.get $x)) (then (return (i32.const 55))))
    (call $plain:half (local.get $x))))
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
    with pytest.raises(ImageError, match="no Python interpreter"):
        add_fast_paths(b"\0asm\x0d\0\x01\0")
