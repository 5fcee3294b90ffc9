"""What the hosts in C and JavaScript have written down is what they have in common with others."""

from __future__ import annotations

import ctypes
import json
import re
import subprocess

import pytest
from wasmtime import _bindings as wasmtime
from wasmtime import _ffi as kinds

from pymw_bridge.interpreter import constants, engine, host_functions, wasm
from pymw_bridge.interpreter.nested import STAND_INS

from .native import ROOT, SOURCES, c_compiler

DEFINED = dict(
    re.findall(r"^ *#define (\w+) (.+?)(?: /\*.*)?$", (SOURCES / "constants.h").read_text(), re.M)
)
KEPT = re.search(r"^KEPT = (.+)$", STAND_INS["pymw_bridge.interpreter.wasm"].read_text(), re.M)
IN_PYTHON = {
    **vars(constants),
    **vars(host_functions),
    **vars(wasm),
    **{name.upper(): value for name, value in engine.MOST.items()},
    "KEPT": eval(KEPT[1]),
}


def in_python(name: str) -> object:
    """A constant as C writes it."""
    value = IN_PYTHON[name]
    if isinstance(value, dict):
        pairs = ", ".join(f'{{"{key}", "{text}"}}' for key, text in value.items())
        return f"{{{pairs}}}"
    return f'"{value}"' if isinstance(value, str) else round(value)


@pytest.mark.parametrize("name", DEFINED)
def test_constants_are_those_of_the_interpreter(name):
    text = DEFINED[name]
    while text in DEFINED:
        text = DEFINED[text]
    value = int(text.removesuffix("ull")) if text[0].isdigit() else text
    assert value == in_python(name)


def test_constants_of_browsers_are_those_of_the_interpreter():
    text = (ROOT / "static/js/host/constants.js").read_text()
    written = dict(re.findall(r"^export const (\w+) = (.+?)n?;$", text, re.M))
    found = {name: json.loads(written.get(value, value)) for name, value in written.items()}
    found["ENVIRONMENT"] = dict(found["ENVIRONMENT"])
    assert len(found) == text.count("export")
    assert found == {name: IN_PYTHON[name] for name in found}


# -- the library -----------------------------------------------------------------------------------

HEADER = (SOURCES / "wasmtime.h").read_text()
FUNCTIONS = re.findall(r"^    F\((.+), (wasm\w+), \((.*)\)\) ?\\?$", HEADER, re.M)
NUMBERS = {
    "bool": ctypes.c_bool,
    "size_t": ctypes.c_size_t,
    "uint64_t": ctypes.c_uint64,
    "int64_t": ctypes.c_int64,
    "void": None,
}


def kind_of(written: str) -> object:
    """What a C type is to a caller: a pointer, or a number of some size."""
    pointer = "*" in written or written == "wt_callback"
    return "pointer" if pointer else NUMBERS[written]


def kind_there(declared: object) -> object:
    pointer = isinstance(declared, type) and not hasattr(declared, "_type_")
    pointer = pointer or not isinstance(getattr(declared, "_type_", ""), str)
    return "pointer" if pointer or declared is ctypes.c_void_p else declared


@pytest.mark.parametrize(("result", "name", "arguments"), FUNCTIONS, ids=[f[1] for f in FUNCTIONS])
def test_functions_of_the_library_are_called_as_its_package_calls_them(result, name, arguments):
    declared = getattr(wasmtime, f"_{name}")
    plain = re.sub(r"\(\*\)\(.*?\)", "*", arguments)  # a callback
    ours = [] if plain == "void" else plain.split(", ")
    assert [kind_of(one) for one in ours] == [kind_there(one) for one in declared.argtypes]
    assert kind_of(result) == (declared.restype and kind_there(declared.restype))


def test_no_function_of_the_library_is_left_out():
    assert len(FUNCTIONS) == HEADER.count("    F(")


SHAPES = {
    "wt_bytes": wasmtime.wasm_byte_vec_t,
    "wt_val": wasmtime.wasmtime_component_val_t,
    "wt_list": wasmtime.wasmtime_component_vallist_t,
    "wt_field": wasmtime.wasmtime_component_valrecord_entry_t,
    "wt_func": wasmtime.wasmtime_component_func_t,
    "wt_instance": wasmtime.wasmtime_component_instance_t,
}


def test_values_have_the_shapes_that_the_library_gives_them(tmp_path):
    lines = ['#include "wasmtime.h"']
    for name, shape in SHAPES.items():
        lines.append(f'_Static_assert(sizeof({name}) == {ctypes.sizeof(shape)}, "{name}");')
    for name, value in re.findall(r"WT_(\w+) = (\d+)", HEADER):
        assert int(value) == getattr(kinds, f"WASMTIME_COMPONENT_{name}").value
    union = wasmtime.wasmtime_component_val_t.of.offset
    lines.append(f'_Static_assert(offsetof(wt_val, of) == {union}, "of");')
    source = tmp_path / "shapes.c"
    source.write_text("\n".join(lines) + "\n")
    command = [*c_compiler(), "-std=c11", f"-I{SOURCES}", "-c", source]
    subprocess.run([*command, "-o", tmp_path / "shapes.o"], check=True)
