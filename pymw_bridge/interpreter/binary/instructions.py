"""Splits the body of a WebAssembly function into its locals and instructions, and joins them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from itertools import groupby

from pymw_bridge.interpreter.binary.encoding import Reader, encode_int, encode_uint, encode_vector


class Op:
    """The opcodes that this package refers to by name."""

    BLOCK, LOOP, IF = range(0x02, 0x05)
    END, BR, BR_IF, BR_TABLE, RETURN, CALL = range(0x0B, 0x11)
    LOCAL_GET, LOCAL_SET, LOCAL_TEE, GLOBAL_GET = range(0x20, 0x24)
    I64_LOAD = 0x29
    I32_CONST, I64_CONST, F32_CONST, F64_CONST = range(0x41, 0x45)
    I32_ADD = 0x6A


I32, I64, F32, F64, NO_VALUE = 0x7F, 0x7E, 0x7D, 0x7C, 0x40
_NUMBER = rb"[\x80-\xff]*+[\x00-\x7f]"
_ANY_BUT_BR_TABLE = b"|".join(
    [
        rb"[\x02-\x04\x0c\x0d\x10\x20-\x26\x3f-\x42]" + _NUMBER,
        rb"[\x00\x01\x05\x0b\x0f\x1a\x1b\x45-\xc4]",
        rb"[\x11\x28-\x3e]" + 2 * _NUMBER,
        rb"\x43.{4}|\x44.{8}|\xfc[\x00-\x07]",
        rb"\xfc[\x09\x0b]" + _NUMBER,
        rb"\xfc[\x08\x0a]" + 2 * _NUMBER,
    ]
)
_ONE = re.compile(_ANY_BUT_BR_TABLE, re.DOTALL)
_MANY = re.compile(b"(?:" + _ANY_BUT_BR_TABLE + b")*+", re.DOTALL)


@dataclass
class Body:
    """A function's code.

    `locals` has the type of each local that is not a parameter. Each of the `instructions` is an
    opcode with its operands, and the last one is the function's `end`.
    """

    locals: bytearray
    instructions: list[bytes]

    @classmethod
    def decode(cls, body: bytes) -> Body:
        """Parse a body. Raises `ValueError` for instructions outside clang's default set."""
        reader, decoded = Reader(body), cls(bytearray(), [])
        for _ in range(reader.read_uint()):
            count = reader.read_uint()
            decoded.locals += reader.take(1) * count
        while reader.at < len(body):
            began = reader.at
            if body[began] == Op.BR_TABLE:  # Its length is beyond a regular expression.
                reader.byte()
                for _ in range(reader.read_uint() + 1):
                    reader.read_uint()
                decoded.instructions.append(body[began : reader.at])
            elif (found := _MANY.match(body, began)) and found.end() > began:
                reader.at = found.end()
                decoded.instructions += _ONE.findall(body, began, reader.at)
            else:
                raise ValueError(f"unsupported instruction {body[began]}")
        return decoded

    def __bytes__(self) -> bytes:
        groups = [encode_uint(len([*same])) + bytes([kind]) for kind, same in groupby(self.locals)]
        return encode_vector(groups) + b"".join(self.instructions)


def instruction(code: int, *operands: int) -> bytes:
    """Encode an instruction whose operands are indices."""
    return bytes([code]) + b"".join(map(encode_uint, operands))


def operand(encoded: bytes) -> int:
    """Return the index that is an instruction's first operand."""
    return Reader(encoded, 1).read_uint()


def constant(value: int) -> bytes:
    """Encode an `i32.const`."""
    return bytes([Op.I32_CONST]) + encode_int(value)


def constant_value(encoded: bytes) -> int:
    return Reader(encoded, 1).read_int()
