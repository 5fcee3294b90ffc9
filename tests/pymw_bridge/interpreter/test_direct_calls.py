"""Tests of the calls through wasmtime's C API, with small components instead of a runtime image."""

import ctypes

import pytest
from wasmtime import Engine, Store, WasmtimeError, _ffi
from wasmtime.component import Component, Linker

from pymw_bridge.interpreter.direct_calls import DirectImports, TextFunction, Value

COMPONENT = """(component
  (import "host" (func $host {imported}))
  (core module $memory (memory (export "memory") 1)
    (func (export "realloc") (param i32 i32 i32 i32) (result i32) (i32.const 64)))
  (core instance $memory (instantiate $memory))
  (alias core export $memory "memory" (core memory $bytes))
  (alias core export $memory "realloc" (core func $realloc))
  (core func $lowered (canon lower (func $host) (memory $bytes)))
  (core module $main (import "" "memory" (memory 1)) (import "" "host" (func $host {lowered}))
    (func (export "call") (param $at i32) (param $size i32) (result i32)
      (i32.store (i32.const 0) (local.get $at))
      (i32.store (i32.const 4) (local.get $size))
      {body}
      (i32.const 0)))
  (core instance $main (instantiate $main
    (with "" (instance (export "memory" (memory $bytes)) (export "host" (func $lowered))))))
  (func (export "call") (param "request" string) (result {result})
    (canon lift (core func $main "call") (memory $bytes) (realloc $realloc))))
"""
WRITER = {
    "imported": '(param "number" u32) (param "text" string)',
    "lowered": "(param i32 i32 i32)",
    "body": "(call $host (i32.const -2) (local.get $at) (local.get $size))",
}
READER = {
    "imported": "(result u64)",
    "lowered": "(result i64)",
    "body": "(i64.store (local.get $at) (call $host))",
}
NUMBERS = {
    "imported": '(param "one" u32) (param "other" u64)',
    "lowered": "(param i32 i64)",
    "body": "(call $host (i32.const 1) (i64.const 8))",
}
NOTHING = {"imported": "", "lowered": "", "body": "(call $host)"}


class Echo:
    """A guest that calls one host function, and then returns the memory of its request."""

    def __init__(self, parts, add, function, result="string"):
        engine, self.failures = Engine(), []
        self._store, linker = Store(engine), Linker(engine)
        self._imports = DirectImports(self.failures.append)
        with linker.root() as root:
            add(self._imports, root, "host", function)
        component = Component(engine, COMPONENT.format(**parts, result=result))
        instance = linker.instantiate(self._store, component)
        self._function = TextFunction(instance.get_func(self._store, "call"))

    def call(self, text):
        return self._function(self._store, text)


def test_a_value_has_the_layout_of_the_installed_wasmtime():
    theirs = _ffi.wasmtime_component_val_t
    assert ctypes.sizeof(Value) == ctypes.sizeof(theirs)
    assert Value.content.offset == theirs.of.offset


def test_text_passes_unchanged_in_every_direction():
    written, texts = [], ["plain", "", "before\0after", "żółć 🙂", "x" * 60_000]
    guest = Echo(WRITER, DirectImports.add_writer, lambda *call: written.append(call[1:]))
    assert [guest.call(text) for text in texts] == texts
    assert written == [(2**32 - 2, text) for text in texts]


def test_a_reader_returns_all_64_bits():
    guest = Echo(READER, DirectImports.add_reader, lambda _: int.from_bytes(b"abcdefgh", "little"))
    assert guest.call("12345678") == "abcdefgh"


@pytest.mark.parametrize(
    ("parts", "add"), [(WRITER, DirectImports.add_writer), (READER, DirectImports.add_reader)]
)
def test_an_error_in_a_host_function_ends_the_guest_and_is_reported(parts, add):
    guest = Echo(parts, add, lambda *call: 1 // 0)
    with pytest.raises(WasmtimeError, match="a host function failed"):
        guest.call("12345678")
    assert [type(error) for error in guest.failures] == [ZeroDivisionError]


@pytest.mark.parametrize(
    ("parts", "add"),
    [
        *((parts, DirectImports.add_writer) for parts in (NUMBERS, READER, NOTHING)),
        *((parts, DirectImports.add_reader) for parts in (NUMBERS, WRITER, NOTHING)),
    ],
)
def test_an_image_that_declares_another_signature_cannot_call_the_function(parts, add):
    calls = []
    guest = Echo(parts, add, lambda *call: calls.append(call))
    with pytest.raises(WasmtimeError):
        guest.call("12345678")
    assert calls == []
    assert [type(error) for error in guest.failures] == [TypeError]


def test_a_reply_that_is_not_text_is_refused():
    guest = Echo(WRITER, DirectImports.add_writer, lambda *call: None, result="u32")
    with pytest.raises(TypeError, match="not a string"):
        guest.call("text")
