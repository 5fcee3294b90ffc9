"""Speeds up CPython in a built runtime image by patching its WebAssembly, without a C compiler.

Start with `add_fast_paths` below. The replacement functions are in the `.wat` files.
`append_fix.wat` fixes a crash rather than adding speed.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from pymw_bridge.interpreter.binary.encoding import Kind
from pymw_bridge.interpreter.binary.instructions import Body, Op, instruction, operand
from pymw_bridge.interpreter.binary.linked_image import LIBPYTHON, LinkedImage, unsupported_build
from pymw_bridge.interpreter.binary.module import Function
from pymw_bridge.interpreter.fastpaths.constant_folding import fold_addresses
from pymw_bridge.interpreter.fastpaths.function_patcher import replace_functions
from pymw_bridge.interpreter.fastpaths.inlining import inline_calls

__all__ = ["SCRATCH_FILE", "add_fast_paths", "scratch_library"]

SCRATCH_FILE = "scratch.abi3.so"
_SCRATCH = """(module (@dylink.0 (mem-info (memory 1040 4)))
  (import "env" "__memory_base" (global i32)))"""
_EVERYWHERE = ""
_INLINED = (
    ("take_block keep_block small_value asked is_dict subscript_of", _EVERYWHERE),
    ("known_hash first_coordinate", _EVERYWHERE),
    ("_Py_NewReference PyObject_GC_UnTrack _PyThreadState_PopFrame", _EVERYWHERE),
    ("relation", "PyObject_RichCompare PyObject_RichCompareBool"),
    ("find", "PyObject_GetItem PyDict_GetItemRef"),
    ("PyObject_Hash", "tuple_hash"),
    ("PyObject_RichCompareBool", "list_count unsafe_tuple_compare"),
    ("PyObject_Malloc", "long_alloc _PyType_AllocNoTrack"),
    ("PyMem_Malloc", "list_new_prealloc"),
    ("PyObject_Free PyMem_Free", "PyObject_GC_Del list_dealloc long_dealloc float_dealloc"),
    ("_PyFrame_ClearExceptCode", "_PyEval_FrameClearAndPop"),
    ("PyIter_Next", "min_max builtin_sum"),
)
"""Pairs of callees and callers, in the order in which they are inlined.

They come from profiles of the teams in `benchmarks/students`. Inlining more gained nothing.
"""


def scratch_library() -> bytes:
    """Return a library that only reserves memory for `allocation.wat`, to link into the image."""
    from wasmtime import wat2wasm

    return bytes(wat2wasm(_SCRATCH))


def add_fast_paths(image: LinkedImage) -> None:
    """Make the image's CPython faster. Python code behaves the same, but may use less fuel.

    Raises `ImageError` if the image does not contain the CPython build that the patches were
    written for.
    """
    module = image.module_named(LIBPYTHON)
    texts = [path.read_text("utf-8") for path in sorted(Path(__file__).parent.glob("*.wat"))]
    scratch = image.address(f"{SCRATCH_FILE}:memory_base")
    added = replace_functions(module, "".join(texts), {"scratch": scratch})
    functions, first = module.functions(), len(module.imports(Kind.FUNCTION))
    signatures = {index: one.signature for index, one in enumerate(functions, first)}
    bodies = {index: Body.decode(one.body) for index, one in enumerate(functions, first)}
    fold_addresses(image, LIBPYTHON, [*bodies.values()])
    indices = module.function_indices() | added
    _apply_append_fix(bodies, indices)
    for callees, callers in _INLINED:
        copied = {i: (signatures[i], bodies[i]) for i in _find(callees.split(), indices)}
        for i in _find(callers.split(), indices) or signatures:
            bodies[i] = inline_calls(bodies[i], signatures[i], copied)
    module.replace_functions([Function(signatures[i], bytes(body)) for i, body in bodies.items()])


def _apply_append_fix(bodies: Mapping[int, Body], indices: Mapping[str, int]) -> None:
    """Make the bytecode loop call `append_fix.wat` instead of `PyUnicode_Append`.

    Other callers keep the original, because they expect a null pointer after a failure.
    """
    names = ("_PyEval_EvalFrameDefault", "PyUnicode_Append", "append_to_local")
    loop, plain, fixed = _find(names, indices)
    code = bodies[loop].instructions
    calls = [at for at, one in enumerate(code) if one[0] == Op.CALL and operand(one) == plain]
    if len(calls) != 1:
        raise unsupported_build("its bytecode loop does not call PyUnicode_Append exactly once")
    code[calls[0]] = instruction(Op.CALL, fixed)


def _find(names: Sequence[str], indices: Mapping[str, int]) -> list[int]:
    if missing := [name for name in names if name not in indices]:
        raise unsupported_build(f"it has no {missing[0]}")
    return [indices[name] for name in names]
