// Provides extra stack space for deep recursion.
//
// A browser's stack has at most 1 MB, but CPython needs up to 24 MB before it raises RecursionError. The
// functions through which CPython recurses therefore switch to a new stack after a fixed number of nested
// calls. This requires JavaScript Promise Integration (JSPI), and costs no fuel.
import { Reader, Writer, appendItems } from "../bytes.js";
import { I32, NOTHING, numberAt, op } from "./instructions.js";

// CPython's recursive functions. `takes` and `gives` are the numbers of parameters and results. `every` is
// the number of nested calls per stack, and must be a power of two.
const RECURSIVE_FUNCTIONS = {
  _PyEval_EvalFrameDefault: { takes: 3, gives: 1, every: 64 },
  _Py_Dealloc: { takes: 1, gives: 0, every: 1024 }, // Recurses when a long chain of nodes or frames is freed.
};
// Limit per function. Recursion that overflows the server's stack must overflow in the browser too.
const MAX_STACKS = 128;
const GLOBAL = 3, FUNCTION_NAMES = 1;

const tableIndexExport = (name) => `stacks:${name}`;
const pushArguments = (takes) => Array.from({ length: takes }, (_, local) => [op.localGet, local]).flat();

// Add stack switching to the sections of CPython's module, in place. Other modules are left unchanged.
export function addStackSwitching(parts, { types, firstFunction, globals }) {
  if (!parts.exports) return;
  const names = new Reader(parts.exports), code = new Reader(parts.code);
  const found = names.list(() => [names.name(), names.byte(), names.number()]).filter(([name]) => Object.hasOwn(RECURSIVE_FUNCTIONS, name));
  if (!found.length) return;
  const bodies = code.list(() => code.sized());
  const zero = new Writer().bytes(I32, 1, op.i32Const, 0, op.end);
  for (const [name, , index] of found) {
    const bodyIndex = index - firstFunction, depth = globals.first + numberAt(parts.globals, 0), tableIndex = depth + 1;
    parts.functions = appendItems(parts.functions, new Writer().number(types[bodyIndex]));
    parts.globals = appendItems(parts.globals, zero, zero);
    parts.exports = appendItems(parts.exports, new Writer().name(tableIndexExport(name)).with(GLOBAL, tableIndex));
    const moved = firstFunction + bodies.push(bodies[bodyIndex]) - 1;
    parts.names = addFunctionName(parts.names, moved, name);
    bodies[bodyIndex] = buildWrapper(RECURSIVE_FUNCTIONS[name], { type: types[bodyIndex], moved, depth, tableIndex });
  }
  const out = new Writer(parts.code.length + 1000).number(bodies.length);
  for (const body of bodies) out.sized(body);
  parts.code = out.finish();
}

// Return the name section with one function name added. The name matters because the cause of a trap is
// determined from the function in which the trap occurred.
function addFunctionName(names, index, name) {
  const reader = new Reader(names), out = new Writer().sized(reader.sized());
  while (reader.at < names.length) {
    const [kind, list] = [reader.byte(), reader.sized()];
    out.byte(kind).sized(kind === FUNCTION_NAMES ? appendItems(list, new Writer().number(index).name(name)) : list);
  }
  return out.finish();
}

// Build the body of a wrapper that calls the original function at index `moved`. When the nesting depth is a
// multiple of `every`, the wrapper instead calls the table entry that switches to a new stack.
function buildWrapper({ takes, gives, every }, { type, moved, depth, tableIndex }) {
  const out = new Writer().byte(0);
  const adjustDepth = (opcode) => out.with(op.globalGet, depth).bytes(op.i32Const, 1, opcode).with(op.globalSet, depth);
  adjustDepth(op.i32Add).with(op.globalGet, depth).byte(op.i32Const).number(every - 1, 63).bytes(op.i32And, op.i32Eqz);
  out.bytes(op.if, gives ? I32 : NOTHING, ...pushArguments(takes)).with(op.globalGet, tableIndex).with(op.callIndirect, type).byte(0);
  out.bytes(op.else, ...pushArguments(takes)).with(op.call, moved).byte(op.end);
  return adjustDepth(op.i32Sub).byte(op.end).finish();
}

// Build a module that imports one function and exports a wrapper for it, both under empty names. This is
// needed because a table can hold only WebAssembly functions.
function buildBridge({ takes, gives }) {
  const type = new Writer().bytes(1, 0x60).sized(Array(takes).fill(I32)).sized(Array(gives).fill(I32));
  const code = new Writer().byte(1).sized([0, ...pushArguments(takes), op.call, 0, op.end]);
  const sections = { 1: type.finish(), 2: [1, 0, 0, 0, 0], 3: [1, 0], 7: [1, 0, 0, 1], 10: code.finish() };
  const out = new Writer().bytes(0, 97, 115, 109, 1, 0, 0, 0);
  for (const [id, content] of Object.entries(sections)) out.byte(Number(id)).sized(content);
  return new WebAssembly.Module(out.finish());
}

// Add the stack-switching functions to the function table. Call this after instantiating a module.
export function linkStacks(exports, imports) {
  for (const [name, shape] of Object.entries(RECURSIVE_FUNCTIONS)) {
    if (!exports[tableIndexExport(name)]) continue;
    const callOnNewStack = WebAssembly.promising(exports[name]);
    let stacks = 0;
    const switchStack = new WebAssembly.Suspending(async (...args) => {
      if (++stacks > MAX_STACKS) throw new RangeError("call stack exhausted");
      const result = await callOnNewStack(...args);
      stacks--;
      return result;
    });
    const instance = new WebAssembly.Instance((shape.bridge ??= buildBridge(shape)), { "": { "": switchStack } });
    exports[tableIndexExport(name)].value = imports.env.__indirect_function_table.grow(1, instance.exports[""]);
  }
}
