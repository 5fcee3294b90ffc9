// Rewrites a core WebAssembly module so that it enforces the limits that wasmtime would enforce from outside.
//
// The new module imports two globals from "host": `fuel`, the remaining fuel, and `pages`, the memory limit
// (see fuel.js). If the original module defined a memory, the new module imports `memory` instead. Function
// indices do not change, so traps still name the right functions.
import { Reader, Writer, appendItems, unsupportedImage, sections, withSections } from "../bytes.js";
import { addMetering } from "./fuel.js";
import { I32, I64, instructionEnd, numberAt, op } from "./instructions.js";
import { addStackSwitching } from "./stacks.js";

const SECTIONS = ["custom", "types", "imports", "functions", "tables", "memories", "globals", "exports", "start", "elements", "code", "data"];
const FUNCTION = 0, TABLE = 1, MEMORY = 2, GLOBAL = 3;
const MUTABLE = 1, EMPTY = Uint8Array.of(0);

const nameOf = (id, content) => (!id && new Reader(content).name() === "name" ? "names" : SECTIONS[id]);

// Rewrite a module and return { file, pages }. `file` is the new module as a Blob. `pages` is the initial
// size of the memory that the module defined, or 0 if it defined none.
export function rewritten(bytes, { stacks = false } = {}) {
  const all = sections(bytes);
  const parts = Object.fromEntries(all.map(([id, content]) => [nameOf(id, content), content]));
  if (!parts.code) return { file: withSections(bytes, all), pages: 0 };
  if (!parts.imports) all.splice(all.findIndex(([id]) => SECTIONS[id] === "functions"), 0, [SECTIONS.indexOf("imports")]);
  const info = analyseModule(parts);
  const pages = parts.memories ? initialPages(parts.memories) : 0;
  const hostImport = (name, ...type) => new Writer().name("host").name(name).bytes(...type);
  const addedImports = [hostImport("fuel", GLOBAL, I64, MUTABLE), hostImport("pages", GLOBAL, I32, MUTABLE)];
  if (parts.memories) addedImports.push(hostImport("memory", MEMORY, 0).number(pages));
  const changed = { functions: parts.functions, names: parts.names, imports: appendItems(parts.imports ?? EMPTY, ...addedImports), memories: EMPTY };
  for (const name of Object.keys(ITEM_WRITERS)) if (parts[name]) changed[name] = rewriteSection(parts[name], ITEM_WRITERS[name], info);
  // The module that defines the memory only forwards calls, so it needs no extra stacks.
  if (stacks && !parts.memories) addStackSwitching(changed, info);
  return { file: withSections(bytes, all.map(([id, content]) => [id, changed[nameOf(id, content)] ?? content])), pages };
}

function readList(section, read) {
  const reader = new Reader(section ?? EMPTY);
  return reader.list(() => read(reader));
}

function initialPages(memories) {
  const reader = new Reader(memories);
  if (reader.number() !== 1 || reader.byte() > 1) throw unsupportedImage("its memory");
  return reader.number();
}

function analyseModule(parts) {
  const kinds = readList(parts.imports, readImportKind);
  const imported = (kind) => kinds.filter((each) => each === kind).length;
  const fuel = imported(GLOBAL);
  return {
    parameters: readList(parts.types, readParameterCount), // Number of parameters, by type index.
    // Type index of each function that the module defines.
    types: readList(parts.functions, (reader) => reader.number()),
    firstFunction: imported(FUNCTION),
    globals: { fuel, pages: fuel + 1, first: fuel + 2, moved: (index) => (index < fuel ? index : index + 2) },
    body: new Writer(), // Scratch buffer, reused for each function body.
  };
}

function readParameterCount(reader) {
  if (reader.byte() !== 0x60) throw unsupportedImage("its types");
  const [parameters] = [reader.sized(), reader.sized()];
  return parameters.length;
}

function readImportKind(reader) {
  const [, , kind] = [reader.sized(), reader.sized(), reader.byte()];
  if (kind > GLOBAL) throw unsupportedImage("its imports");
  if (kind === TABLE || kind === GLOBAL) reader.byte(); // Skip the value type.
  if ((kind === TABLE || kind === MEMORY) && reader.byte() & 1) reader.number(); // Skip the first of two limits.
  reader.number();
  return kind;
}

function rewriteSection(section, copy, info) {
  const reader = new Reader(section);
  const out = new Writer(section.length * 2).number(numberAt(section, 0));
  reader.list((index) => { copy(reader, out, info, index); });
  return out.finish();
}

// Functions that copy one item of a section, for each section that can refer to globals.
const ITEM_WRITERS = {
  globals(reader, out, info) {
    copyConstantExpression(reader, out.bytes(reader.byte(), reader.byte()), info);
  },
  exports(reader, out, { globals }) {
    const [name, kind, index] = [reader.sized(), reader.byte(), reader.number()];
    out.sized(name).with(kind, kind === GLOBAL ? globals.moved(index) : index);
  },
  elements(reader, out, info) {
    const kind = copySegmentHeader(reader, out, info);
    if (kind & 3) out.byte(reader.byte());
    out.number(numberAt(reader.bytes, reader.at));
    reader.list(() => (kind & 4 ? copyConstantExpression(reader, out, info) : out.number(reader.number())));
  },
  data(reader, out, info) {
    copySegmentHeader(reader, out, info);
    out.sized(reader.sized());
  },
  code(reader, out, { body, parameters, types, globals }, index) {
    body.at = 0;
    addMetering(body, reader.sized(), parameters[types[index]], globals);
    out.sized(body.finish());
  },
};

// Copy the header of an element or data segment, including its destination if it has one. Return the
// segment's kind.
function copySegmentHeader(reader, out, info) {
  const kind = reader.byte();
  out.byte(kind);
  if ((kind & 3) === 2) out.number(reader.number());
  if (!(kind & 1)) copyConstantExpression(reader, out, info);
  return kind;
}

function copyConstantExpression(reader, out, { globals }) {
  for (let code = op.nop; code !== op.end;) {
    const { bytes, at } = reader;
    [code, reader.at] = [bytes[at], instructionEnd(bytes, at)];
    if (code === op.globalGet) out.with(code, globals.moved(numberAt(bytes, at + 1)));
    else out.copy(bytes, at, reader.at);
  }
}
