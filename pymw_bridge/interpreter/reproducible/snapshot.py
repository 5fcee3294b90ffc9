"""Erases the clock readings and random numbers that C constructors leave in an image's memory.

Most C variables that hold these values are not exported, so their addresses are read from the code
that writes them. Erasing them does not harm a guest: CPython contains mimalloc but does not use it,
and the process clock should start at zero.
"""

from __future__ import annotations

from collections.abc import Iterator

from pymw_bridge.interpreter.binary.encoding import Kind
from pymw_bridge.interpreter.binary.instructions import Body, Op, constant_value, operand
from pymw_bridge.interpreter.binary.linked_image import LIBPYTHON, LinkedImage, unsupported_build

_PROCESS_CLOCKS = "libwasi-emulated-process-clocks.so"
_CHACHA_CONSTANT = b"expand 32-byte k"
_HEAP_KEYS_SIZE, _GENERATOR_SIZE, _TIMESPEC_SIZE, _MILLISECONDS_SIZE = 12, 128, 16, 8
_MAX_HEAP_SIZE = 2048


def erase_build_traces(image: LinkedImage) -> None:
    """Zero the clock readings and random numbers that the build left in the image's memory.

    Raises `ImageError` if the image's C libraries are not the expected builds.
    """
    memory = image.main.memory()
    for start, size in [*_variables(image, memory)]:
        memory[start : start + size] = bytes(size)
    image.main.replace_memory(memory)


def _variables(image: LinkedImage, memory: bytearray) -> Iterator[tuple[int, int]]:
    """Yield the address and size of each area to erase."""
    low, high = image.address("__stack_low"), image.address("__stack_high")
    yield low, high - low
    yield image.address("libc.so:__stack_chk_guard"), 4

    heap, *_ = _static_addresses(image, LIBPYTHON, "mi_heap_main_init")
    generator = memory.find(_CHACHA_CONSTANT, heap, heap + _MAX_HEAP_SIZE)
    clocks = _static_addresses(image, LIBPYTHON, "mi_process_init", used_by=Op.I64_LOAD)
    start = _static_addresses(image, _PROCESS_CLOCKS, "init")
    if generator < 0 or len(clocks) != 2 or len(start) != 1:
        raise unsupported_build("its constructors have changed")
    yield generator - _HEAP_KEYS_SIZE, _HEAP_KEYS_SIZE + _GENERATOR_SIZE
    yield from ((address, _MILLISECONDS_SIZE) for address in clocks)
    yield start[0], _TIMESPEC_SIZE


def _static_addresses(
    image: LinkedImage, library: str, function: str, used_by: int | None = None
) -> list[int]:
    """Return the addresses that a function computes by adding a number to a base address.

    With `used_by`, an address counts only if the next instruction has that opcode and offset zero.
    """
    module = image.module_named(library)
    index = module.function_indices().get(function)
    if index is None:
        raise unsupported_build(f"it has no {function}")
    body = module.functions()[index - len(module.imports(Kind.FUNCTION))].body
    code = Body.decode(body).instructions
    return [
        image.address(f"{library}:memory_base") + constant_value(number)
        for number, add, use in zip(code, code[1:], code[2:], strict=False)
        if (number[0], add[0]) == (Op.I32_CONST, Op.I32_ADD)
        and (used_by is None or (use[0] == used_by and operand(use[1:]) == 0))
    ]
