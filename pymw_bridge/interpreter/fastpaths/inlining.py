"""Copies small functions into their callers.

A call is expensive in the sandbox: caller and callee save and reload the fuel counter, and the
callee checks the fuel and the stack. The C compiler did not know these costs.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from pymw_bridge.interpreter.binary.instructions import (
    F32,
    F64,
    I32,
    I64,
    NO_VALUE,
    Body,
    Op,
    instruction,
    operand,
)
from pymw_bridge.interpreter.binary.module import parameters_and_results

_ZEROS = {
    I32: bytes([Op.I32_CONST, 0]),
    I64: bytes([Op.I64_CONST, 0]),
    F32: bytes([Op.F32_CONST]) + bytes(4),
    F64: bytes([Op.F64_CONST]) + bytes(8),
}


def inline_calls(caller: Body, signature: bytes, callees: Mapping[int, tuple[bytes, Body]]) -> Body:
    """Return `caller` with every call to one of the `callees` inlined.

    `callees` maps function indices to signatures and code. Copies of one function share their
    locals, because none of them is entered while another is running.
    """
    inlined = Body(caller.locals[:], [])
    copies: dict[int, list[bytes]] = {}
    for one in caller.instructions:
        if one[0] != Op.CALL or (index := operand(one)) not in callees:
            inlined.instructions.append(one)
            continue
        if index not in copies:
            kinds, callee = callees[index]
            first = len(parameters_and_results(signature)[0]) + len(inlined.locals)
            inlined.locals += parameters_and_results(kinds)[0] + callee.locals
            copies[index] = [*_copy(callee, kinds, first)]
        inlined.instructions += copies[index]
    return inlined


def _copy(callee: Body, signature: bytes, first_local: int) -> Iterator[bytes]:
    """Yield the callee as an inline block, which takes its arguments from the stack."""
    parameters, results = parameters_and_results(signature)
    for index in reversed(range(len(parameters))):
        yield instruction(Op.LOCAL_SET, first_local + index)
    for index, kind in enumerate(callee.locals, first_local + len(parameters)):
        yield from (_ZEROS[kind], instruction(Op.LOCAL_SET, index))
    yield bytes([Op.BLOCK, *(results or [NO_VALUE])])
    depth = 0
    for one in callee.instructions:
        kind = one[0]
        depth += (Op.BLOCK <= kind <= Op.IF) - (kind == Op.END)
        if Op.LOCAL_GET <= kind <= Op.LOCAL_TEE:
            yield instruction(kind, first_local + operand(one))
        else:
            yield instruction(Op.BR, depth) if kind == Op.RETURN else one
