// More stack for deep recursion. A browser's has 1 MB at most, and CPython needs up to 24 before it says
// itself that a recursion is too deep. So its evaluation loop goes on, after so many calls inside each
// other, on a stack of its own. That takes JavaScript Promise Integration, and costs no fuel.
import { Reader, Writer, longer } from "../bytes.js";
import { I32, numberAt, op } from "./instructions.js";

const LOOP = "_PyEval_EvalFrameDefault";
const PLACE = "stacks:place";
const EVERY = 64; // a power of two, 64 at most
const GLOBAL = 3;
const GIVEN = [op.localGet, 0, op.localGet, 1, op.localGet, 2]; // what the loop takes

export const hasStacks = Boolean(globalThis.WebAssembly?.promising);

// Changes the sections of CPython's module so; leaves those of any other.
export function withStacks(parts, { types, firstFunction, globals }) {
  if (!parts.exports) return;
  const from = new Reader(parts.exports);
  const loop = from.list(() => [from.name(), from.byte(), from.number()]).find(([name]) => name === LOOP);
  if (!loop) return;
  const own = loop[2] - firstFunction;
  const depth = globals.first + numberAt(parts.globals, 0), place = depth + 1;
  const zero = new Writer().bytes(I32, 1, op.i32Const, 0, op.end);
  parts.functions = longer(parts.functions, new Writer().number(types[own]));
  parts.globals = longer(parts.globals, zero, zero);
  parts.exports = longer(parts.exports, new Writer().name(PLACE).with(GLOBAL, place));
  parts.code = moving(parts.code, own, wrapper(types[own], firstFunction + types.length, depth, place));
}

// Calls the loop, which has `moved`; every so many calls inside each other what lies at a place of the table.
function wrapper(type, moved, depth, place) {
  const out = new Writer().byte(0);
  const count = (way) => out.with(op.globalGet, depth).bytes(op.i32Const, 1, way).with(op.globalSet, depth);
  count(op.i32Add).with(op.globalGet, depth).bytes(op.i32Const, EVERY - 1, op.i32And, op.i32Eqz);
  out.bytes(op.if, I32, ...GIVEN).with(op.globalGet, place).with(op.callIndirect, type).byte(0);
  out.bytes(op.else, ...GIVEN).with(op.call, moved).byte(op.end);
  return count(op.i32Sub).byte(op.end).done();
}

// The code with another body for a function, whose own becomes that of a new one at the end.
function moving(code, index, body) {
  const from = new Reader(code);
  const bodies = from.list(() => from.sized());
  bodies.push(...bodies.splice(index, 1, body));
  const out = new Writer(code.length + 2 * body.length).number(bodies.length);
  for (const each of bodies) out.sized(each);
  return out.done();
}

// A table takes only functions of modules:
// (import "" "" (func $f (param i32 i32 i32) (result i32))) and "b", which calls $f.
const BRIDGE = Uint8Array.of(
  0, 97, 115, 109, 1, 0, 0, 0, 1, 8, 1, 96, 3, I32, I32, I32, 1, I32, 2, 5, 1, 0, 0, 0, 0, 3, 2, 1, 0,
  7, 5, 1, 1, 98, 0, 1, 10, 12, 1, 10, 0, ...GIVEN, op.call, 0, op.end,
);
let bridge;

// Makes the place that the loop goes on from, once its instance is there.
export function giveStacks(exports, imports) {
  if (!exports[PLACE]) return;
  const loop = WebAssembly.promising(exports[LOOP]);
  bridge ??= new WebAssembly.Module(BRIDGE);
  const { b } = new WebAssembly.Instance(bridge, { "": { "": new WebAssembly.Suspending((...given) => loop(...given)) } }).exports;
  exports[PLACE].value = imports.env.__indirect_function_table.grow(1, b);
}
