"""Tests that constants and declarations in the C and JavaScript runtimes match their originals.

The originals are in the Python runtime and in the wasmtime package.
"""

from __future__ import annotations

import ctypes
import json
import re
import subprocess

import pytest
from wasmtime import _bindings as wasmtime
from wasmtime import _ffi as kinds

from pymw_bridge.interpreter import constants, engine, host_functions, wasm
from pymw_bridge.interpreter.nested import REPLACEMENTS

from .native_host import ROOT, SOURCES, c_compiler

DEFINED = dict(
    re.findall(r"^ *#define (\w+) (.+?)(?: /\*.*)?$", (SOURCES / "constants.h").read_text(), re.M)
)
KEPT = re.search(r"^KEPT = (.+)$", REPLACEMENTS["pymw_bridge.interpreter.wasm"].read_text(), re.M)
IN_PYTHON = {
    **vars(constants),
    **vars(host_functions),
    **vars(wasm),
    **{name.upper(): value for name, value in engine.STORE_LIMITS.items()},
    "KEPT": eval(KEPT[1]),
}


def in_python(name: str) -> object:
    """Return the value of a Python constant in the form that the C header uses."""
    value = IN_PYTHON[name]
    if isinstance(value, dict):
        pairs = ", ".join(f'{{"{key}", "{text}"}}' for key, text in value.items())
        return f"{{{pairs}}}"
    return f'"{value}"' if isinstance(value, str) else round(value)


@pytest.mark.parametrize("name", DEFINED)
def test_c_constants_match_the_python_constants(name):
    text = DEFINED[name]
    while text in DEFINED:
        text = DEFINED[text]
    value = int(text.removesuffix("ull")) if text[0].isdigit() else text
    assert value == in_python(name)


def test_javascript_constants_match_the_python_constants():
    text = (ROOT / "static/js/host/constants.js").read_text()
    written = dict(re.findall(r"^export const (\w+) = (.+?)n?;$", text, re.M))
    found = {name: json.loads(written.get(value, value)) for name, value in written.items()}
    found["ENVIRONMENT"] = dict(found["ENVIRONMENT"])
    assert len(found) == text.count("export")
    assert found == {name: IN_PYTHON[name] for name in found}


# -- wasmtime declarations --

HEADER = (SOURCES / "wasmtime.h").read_text()
FUNCTIONS = re.findall(r"^    F\((.+), (wasm\w+), \((.*)\)\) ?\\?$", HEADER, re.M)
NUMBERS = {
    "bool": ctypes.c_bool,
    "size_t": ctypes.c_size_t,
    "uint64_t": ctypes.c_uint64,
    "int64_t": ctypes.c_int64,
    "void": None,
}


def c_type_kind(written: str) -> object:
    """Return "pointer" for a C pointer type, and the matching ctypes type for any other C type."""
    pointer = "*" in written or written == "wt_callback"
    return "pointer" if pointer else NUMBERS[written]


def ctypes_kind(declared: object) -> object:
    pointer = isinstance(declared, type) and not hasattr(declared, "_type_")
    pointer = pointer or not isinstance(getattr(declared, "_type_", ""), str)
    return "pointer" if pointer or declared is ctypes.c_void_p else declared


@pytest.mark.parametrize(("result", "name", "arguments"), FUNCTIONS, ids=[f[1] for f in FUNCTIONS])
def test_function_signatures_match_the_wasmtime_package(result, name, arguments):
    declared = getattr(wasmtime, f"_{name}")
    plain = re.sub(r"\(\*\)\(.*?\)", "*", arguments)  # function pointers
    ours = [] if plain == "void" else plain.split(", ")
    assert [c_type_kind(one) for one in ours] == [ctypes_kind(one) for one in declared.argtypes]
    assert c_type_kind(result) == (declared.restype and ctypes_kind(declared.restype))


def test_every_declared_wasmtime_function_is_checked():
    assert len(FUNCTIONS) == HEADER.count("    F(")


STRUCTS = {
    "wt_bytes": wasmtime.wasm_byte_vec_t,
    "wt_val": wasmtime.wasmtime_component_val_t,
    "wt_list": wasmtime.wasmtime_component_vallist_t,
    "wt_field": wasmtime.wasmtime_component_valrecord_entry_t,
    "wt_func": wasmtime.wasmtime_component_func_t,
    "wt_instance": wasmtime.wasmtime_component_instance_t,
}


def test_struct_layouts_match_the_wasmtime_package(tmp_path):
    lines = ['#include "wasmtime.h"']
    for name, shape in STRUCTS.items():
        lines.append(f'_Static_assert(sizeof({name}) == {ctypes.sizeof(shape)}, "{name}");')
    for name, value in re.findall(r"WT_(\w+) = (\d+)", HEADER):
        assert int(value) == getattr(kinds, f"WASMTIME_COMPONENT_{name}").value
    union = wasmtime.wasmtime_component_val_t.of.offset
    lines.append(f'_Static_assert(offsetof(wt_val, of) == {union}, "of");')
    source = tmp_path / "shapes.c"
    source.write_text("\n".join(lines) + "\n")
    command = [*c_compiler(), "-std=c11", f"-I{SOURCES}", "-c", source]
    subprocess.run([*command, "-o", tmp_path / "shapes.o"], check=True)
