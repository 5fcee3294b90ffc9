// More stack for deep recursion. A browser's has 1 MB at most, and CPython needs up to 24 before it says
// itself that a recursion is too deep. So functions through which it recurses go on, after so many calls
// inside each other, on a stack of their own. That takes JavaScript Promise Integration, and costs no fuel.
import { Reader, Writer, longer } from "../bytes.js";
import { I32, NOTHING, numberAt, op } from "./instructions.js";

// How many numbers each takes and gives, and after how many calls (a power of two) it moves.
const RECURSING = {
  _PyEval_EvalFrameDefault: { takes: 3, gives: 1, every: 64 },
  _Py_Dealloc: { takes: 1, gives: 0, every: 1024 }, // a long chain of nodes or frames is freed
};
const MOST_STACKS = 128; // of one function: what the server's stack is too small for must not fit here
const GLOBAL = 3, OF_FUNCTIONS = 1;

export const hasStacks = Boolean(globalThis.WebAssembly?.promising);

const placeOf = (name) => `stacks:${name}`;
const passed = (takes) => Array.from({ length: takes }, (_, local) => [op.localGet, local]).flat();

// Changes the sections of CPython's module so; leaves those of any other.
export function withStacks(parts, { types, firstFunction, globals }) {
  if (!parts.exports) return;
  const names = new Reader(parts.exports), code = new Reader(parts.code);
  const found = names.list(() => [names.name(), names.byte(), names.number()]).filter(([name]) => Object.hasOwn(RECURSING, name));
  if (!found.length) return;
  const bodies = code.list(() => code.sized());
  const zero = new Writer().bytes(I32, 1, op.i32Const, 0, op.end);
  for (const [name, , index] of found) {
    const own = index - firstFunction, depth = globals.first + numberAt(parts.globals, 0), place = depth + 1;
    parts.functions = longer(parts.functions, new Writer().number(types[own]));
    parts.globals = longer(parts.globals, zero, zero);
    parts.exports = longer(parts.exports, new Writer().name(placeOf(name)).with(GLOBAL, place));
    const moved = firstFunction + bodies.push(bodies[own]) - 1;
    parts.names = naming(parts.names, moved, name);
    bodies[own] = wrapper(RECURSING[name], { type: types[own], moved, depth, place });
  }
  const out = new Writer(parts.code.length + 1000).number(bodies.length);
  for (const body of bodies) out.sized(body);
  parts.code = out.done();
}

// Verdicts are read from the name of the function that a trap was in.
function naming(names, index, name) {
  const from = new Reader(names), out = new Writer().sized(from.sized());
  while (from.at < names.length) {
    const [kind, list] = [from.byte(), from.sized()];
    out.byte(kind).sized(kind === OF_FUNCTIONS ? longer(list, new Writer().number(index).name(name)) : list);
  }
  return out.done();
}

// Calls the function, which has `moved`; every so many calls inside each other what lies at a place of the table.
function wrapper({ takes, gives, every }, { type, moved, depth, place }) {
  const out = new Writer().byte(0);
  const count = (way) => out.with(op.globalGet, depth).bytes(op.i32Const, 1, way).with(op.globalSet, depth);
  count(op.i32Add).with(op.globalGet, depth).byte(op.i32Const).number(every - 1, 63).bytes(op.i32And, op.i32Eqz);
  out.bytes(op.if, gives ? I32 : NOTHING, ...passed(takes)).with(op.globalGet, place).with(op.callIndirect, type).byte(0);
  out.bytes(op.else, ...passed(takes)).with(op.call, moved).byte(op.end);
  return count(op.i32Sub).byte(op.end).done();
}

// A table takes only functions of modules. This one exports as "" one that calls what it imports as "" "".
function bridge({ takes, gives }) {
  const type = new Writer().bytes(1, 0x60).sized(Array(takes).fill(I32)).sized(Array(gives).fill(I32));
  const code = new Writer().byte(1).sized([0, ...passed(takes), op.call, 0, op.end]);
  const sections = { 1: type.done(), 2: [1, 0, 0, 0, 0], 3: [1, 0], 7: [1, 0, 0, 1], 10: code.done() };
  const out = new Writer().bytes(0, 97, 115, 109, 1, 0, 0, 0);
  for (const [id, content] of Object.entries(sections)) out.byte(Number(id)).sized(content);
  return new WebAssembly.Module(out.done());
}

// Makes the places that they go on from, once their instance is there.
export function giveStacks(exports, imports) {
  for (const [name, shape] of Object.entries(RECURSING)) {
    if (!exports[placeOf(name)]) continue;
    const apart = WebAssembly.promising(exports[name]);
    let stacks = 0;
    const elsewhere = new WebAssembly.Suspending(async (...given) => {
      if (++stacks > MOST_STACKS) throw new RangeError("call stack exhausted");
      const result = await apart(...given);
      stacks--;
      return result;
    });
    const instance = new WebAssembly.Instance((shape.bridge ??= bridge(shape)), { "": { "": elsewhere } });
    exports[placeOf(name)].value = imports.env.__indirect_function_table.grow(1, instance.exports[""]);
  }
}
