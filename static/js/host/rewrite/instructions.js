// WebAssembly opcodes that the rewriter needs, and a decoder for the length of an instruction.
import { Reader, unsupportedImage } from "../bytes.js";

export const I32 = 0x7f, I64 = 0x7e, F32 = 0x7d, F64 = 0x7c, NOTHING = 0x40;
export const op = {
  unreachable: 0x00, nop: 0x01, block: 0x02, loop: 0x03, if: 0x04, else: 0x05, end: 0x0b,
  br: 0x0c, brIf: 0x0d, brTable: 0x0e, return: 0x0f,
  call: 0x10, callIndirect: 0x11, returnCall: 0x12, returnCallIndirect: 0x13, drop: 0x1a, select: 0x1b,
  localGet: 0x20, localSet: 0x21, localTee: 0x22, globalGet: 0x23, globalSet: 0x24,
  memorySize: 0x3f, memoryGrow: 0x40, i32Const: 0x41, i64Const: 0x42, f32Const: 0x43, f64Const: 0x44,
  i32Eqz: 0x45, i32Ne: 0x47, i32LeU: 0x4d, i64LeS: 0x57, f32Eq: 0x5b, f64Eq: 0x61,
  i32Add: 0x6a, i32Sub: 0x6b, i32And: 0x71, i64Sub: 0x7d, i64ExtendI32U: 0xad, more: 0xfc, vector: 0xfd,
};

// The kinds of operands that can follow an opcode.
const UNKNOWN = 0, NONE = 1, NUMBER = 2, TWO = 3, FOUR = 4, EIGHT = 5, TARGETS = 6, MORE = 7, VECTOR = 8;
const SHAPE = new Uint8Array(256).fill(UNKNOWN);
const shape = (kind, from, to = from) => SHAPE.fill(kind, from, to + 1);
shape(NONE, op.unreachable, op.nop);
shape(NUMBER, op.block, op.if);
shape(NONE, op.else);
shape(NONE, op.end);
shape(NUMBER, op.br, op.brIf);
shape(TARGETS, op.brTable);
shape(NONE, op.return);
shape(NUMBER, op.call);
shape(TWO, op.callIndirect);
shape(NUMBER, op.returnCall);
shape(TWO, op.returnCallIndirect);
shape(NONE, op.drop, op.select);
shape(TWO, 0x1c); // `select` with a single result type
shape(NUMBER, op.localGet, 0x26); // locals, globals, tables
shape(TWO, 0x28, 0x3e); // loads and stores (there is only one memory)
shape(NUMBER, op.memorySize, op.i64Const);
shape(FOUR, op.f32Const);
shape(EIGHT, op.f64Const);
shape(NONE, op.i32Eqz, 0xc4); // arithmetic
shape(NUMBER, 0xd0); // ref.null
shape(NONE, 0xd1); // ref.is_null
shape(NUMBER, 0xd2); // ref.func
shape(MORE, op.more);
shape(VECTOR, op.vector);
const PREFIXED_OPERAND_COUNTS = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1, 2, 1, 2, 1, 1, 1];
// Vector opcodes whose NaN results differ between machines. So do those of the relaxed opcodes above 255.
const NONDETERMINISTIC_VECTORS = new Set([94, 95, 103, 104, 105, 106, 116, 117, 122, 148, 227, 228, 229, 230, 231, 232, 233, 239, 240, 241, 242, 243, 244, 245]);

export const numberAt = (bytes, offset) => (bytes[offset] < 128 ? bytes[offset] : new Reader(bytes, offset).number());

// Return the offset after `count` LEB128 numbers.
function skipNumbers(bytes, offset, count) {
  while (count > 0) if (!(bytes[offset++] > 127)) count--;
  return offset;
}

// Return the offset after the instruction that starts at `offset`.
export function instructionEnd(bytes, offset) {
  const code = bytes[offset++];
  switch (SHAPE[code]) {
    case NONE: return offset;
    case NUMBER: return skipNumbers(bytes, offset, 1);
    case TWO: return skipNumbers(bytes, offset, 2);
    case FOUR: return offset + 4;
    case EIGHT: return offset + 8;
    case TARGETS: return skipNumbers(bytes, offset, numberAt(bytes, offset) + 2);
    case VECTOR: return vectorInstructionEnd(bytes, numberAt(bytes, offset), skipNumbers(bytes, offset, 1));
    case MORE: if (bytes[offset] < PREFIXED_OPERAND_COUNTS.length) return skipNumbers(bytes, offset + 1, PREFIXED_OPERAND_COUNTS[bytes[offset]]);
  }
  throw unsupportedImage(`instruction ${code}`);
}

function vectorInstructionEnd(bytes, code, offset) {
  if (code > 255 || NONDETERMINISTIC_VECTORS.has(code)) throw unsupportedImage(`instruction ${code} for vectors`);
  if (code <= 11 || code === 92 || code === 93) return skipNumbers(bytes, offset, 2); // loads and stores
  if (code <= 13) return offset + 16; // constant, shuffle
  if (code >= 21 && code <= 34) return offset + 1; // extract or replace a lane
  return code >= 84 && code <= 91 ? skipNumbers(bytes, offset, 2) + 1 : offset; // load or store a lane
}
