"""Compiles freestanding C programs to WebAssembly components that act as runtime images."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import wasmtime

ROOT = Path(__file__).resolve().parents[3]
MEMORY = """
(core module $memory
  (memory (export "memory") 1024)
  (global $top (mut i32) (i32.const 0x100000))
  (func (export "allocate") (param i32 i32 i32 i32) (result i32) (local $place i32)
    ;; what was given long ago is forgotten by now
    (if (i32.gt_u (i32.add (global.get $top) (local.get 3)) (i32.const 0x3f00000))
      (then (global.set $top (i32.const 0x100000))))
    (local.set $place (global.get $top))
    (global.set $top (i32.and (i32.add (i32.add (global.get $top) (local.get 3)) (i32.const 15))
                              (i32.const -16)))
    (local.get $place)))
(core instance $memory (instantiate $memory))
"""
IMPORTS = {
    "host-write": '(param "target" u32) (param "text" string)',
    "file-read": '(param "name" string) (result string)',
    "guest-open": '(param "image" string) (param "seed" string) (param "terms" string)'
    " (result string)",
    "guest-call": '(param "guest" u32) (param "fuel" u64) (param "request" string) (result string)',
    "job-progress": '(param "share" f64)',
    "checkpoint-save": '(param "text" string)',
    "checkpoint-load": "(result string)",
}
OPTIONS = '(memory (core memory $memory "memory")) (realloc (core func $memory "allocate"))'
CORE_MODULE = 1
"""The ID of a core module section in the component binary format."""


def component(source: Path) -> bytes:
    """Compile a C program into a component. The program's `call` function handles requests."""
    core = _compiled(source)
    head, mark, tail = wasmtime.wat2wasm(_wrapper()).partition(_section(_empty()))
    assert mark
    return head + _section(core) + tail


def _wrapper() -> str:
    """Return the WAT source of a component that wraps an empty placeholder module."""
    imports = [f'(import "{name}" (func ${name} {kind}))' for name, kind in IMPORTS.items()]
    lowered = [f"(core func ${name} (canon lower (func ${name}) {OPTIONS}))" for name in IMPORTS]
    given = " ".join(f'(export "{name}" (func ${name}))' for name in IMPORTS)
    return f"""(component {" ".join(imports)} {MEMORY} {" ".join(lowered)}
      (core module {_EMPTY})
      (core instance $program (instantiate 1
        (with "env" (instance $memory)) (with "host" (instance {given}))))
      (func (export "call") (param "request" string) (result string)
        (canon lift (core func $program "call") {OPTIONS})))"""


_EMPTY = '(func (export "call") (param i32 i32) (result i32) unreachable)'


def _empty() -> bytes:
    return bytes(wasmtime.wat2wasm(f"(module {_EMPTY})"))


def _section(module: bytes) -> bytes:
    size, length = bytearray(), len(module)
    while length > 127:
        size.append(length & 127 | 128)
        length >>= 7
    return bytes([CORE_MODULE, *size, length]) + module


def compiler() -> list[str]:
    """Return the command for the Zig C cross-compiler, which also builds the native worker."""
    sys.path.append(str(ROOT / "packaging" / "worker"))
    from pinned import CACHE
    from pinned import compiler as zig

    os.environ.setdefault("ZIG_GLOBAL_CACHE_DIR", str(CACHE / "compiled"))
    return [str(zig()), "cc", "-std=c11", "-Wall", "-Wextra", "-Werror"]


def _compiled(source: Path) -> bytes:
    with tempfile.TemporaryDirectory() as folder:
        made = Path(folder, "program.wasm")
        command = [*compiler(), "-target", "wasm32-freestanding", "-O1", "-nostdlib", "-s"]
        command += ["-Wl,--no-entry", "-Wl,--import-memory", "-Wl,--export=call"]
        command += ["-Wl,-z,stack-size=65536", str(source), "-o", str(made)]
        subprocess.run(command, check=True)
        return made.read_bytes()
