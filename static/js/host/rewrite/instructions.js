// WebAssembly's instructions: the numbers of some, and how long each one is.
import { Reader, ofAnotherMake } from "../bytes.js";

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

// What follows the first byte.
const UNKNOWN = 0, NONE = 1, NUMBER = 2, TWO = 3, FOUR = 4, EIGHT = 5, TARGETS = 6, MORE = 7, VECTOR = 8;
const SHAPE = new Uint8Array(256).fill(UNKNOWN);
const shape = (what, from, to = from) => SHAPE.fill(what, from, to + 1);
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
shape(TWO, 0x1c); // select with its one type
shape(NUMBER, op.localGet, 0x26); // locals, globals, tables
shape(TWO, 0x28, 0x3e); // loads and stores, in the one memory that there is
shape(NUMBER, op.memorySize, op.i64Const);
shape(FOUR, op.f32Const);
shape(EIGHT, op.f64Const);
shape(NONE, op.i32Eqz, 0xc4); // arithmetic
shape(NUMBER, 0xd0); // ref.null
shape(NONE, 0xd1); // ref.is_null
shape(NUMBER, 0xd2); // ref.func
shape(MORE, op.more);
shape(VECTOR, op.vector);
const NUMBERS_OF_MORE = [0, 0, 0, 0, 0, 0, 0, 0, 2, 1, 2, 1, 2, 1, 2, 1, 1, 1];
// Vectors whose NaNs differ between machines. So do the relaxed ones, above 255.
const FLOATS = new Set([94, 95, 103, 104, 105, 106, 116, 117, 122, 148, 227, 228, 229, 230, 231, 232, 233, 239, 240, 241, 242, 243, 244, 245]);

export const numberAt = (bytes, at) => (bytes[at] < 128 ? bytes[at] : new Reader(bytes, at).number());

// Where so many numbers end.
function after(bytes, at, count) {
  while (count > 0) if (!(bytes[at++] > 127)) count--;
  return at;
}

// Where the instruction at `at` ends.
export function next(bytes, at) {
  const code = bytes[at++];
  switch (SHAPE[code]) {
    case NONE: return at;
    case NUMBER: return after(bytes, at, 1);
    case TWO: return after(bytes, at, 2);
    case FOUR: return at + 4;
    case EIGHT: return at + 8;
    case TARGETS: return after(bytes, at, numberAt(bytes, at) + 2);
    case VECTOR: return vector(bytes, numberAt(bytes, at), after(bytes, at, 1));
    case MORE: if (bytes[at] < NUMBERS_OF_MORE.length) return after(bytes, at + 1, NUMBERS_OF_MORE[bytes[at]]);
  }
  throw ofAnotherMake(`instruction ${code}`);
}

function vector(bytes, code, at) {
  if (code > 255 || FLOATS.has(code)) throw ofAnotherMake(`instruction ${code} for vectors`);
  if (code <= 11 || code === 92 || code === 93) return after(bytes, at, 2); // loads and stores
  if (code <= 13) return at + 16; // constant, shuffle
  if (code >= 21 && code <= 34) return at + 1; // a lane
  return code >= 84 && code <= 91 ? after(bytes, at, 2) + 1 : at; // a lane in memory
}
